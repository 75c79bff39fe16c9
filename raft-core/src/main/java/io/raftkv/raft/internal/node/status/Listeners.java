package io.raftkv.raft.internal.node.status;

import io.raftkv.common.Uninterrupted;
import io.raftkv.raft.core.Raft;
import io.raftkv.raft.node.Loop;
import io.raftkv.raft.node.LoopBody;
import io.raftkv.raft.node.RaftListener;
import io.raftkv.raft.node.RaftStatus;
import io.raftkv.raft.node.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the events of a node after each turn of its consensus loop, and queues them for each {@link RaftListener}. */
public final class Listeners {
    /** How far the state machine has applied the log. */
    public interface ApplyProgress {
        long appliedIndex();

        /** Asks for a turn of the consensus loop when the next batch has been applied. */
        void reportNextBatch();
    }

    /** The name is part of the log format. */
    private static final Logger LOG = LoggerFactory.getLogger("io.raftkv.raft.node.Listeners");

    /** The name of the loops that call listeners. */
    public static final String LOOP = "raft-listener";

    private static final Duration JOB_END_TIMEOUT = Duration.ofSeconds(10);

    private final Scheduler scheduler;
    private final Raft raft;
    private final ApplyProgress applier;
    private final List<Subscription> subscriptions = new CopyOnWriteArrayList<>();

    /** The threads of leader jobs that may still run. */
    private final List<Thread> jobs = new CopyOnWriteArrayList<>();

    /** The fencing token as of the last turn; 0 if this node does not lead. */
    private volatile long currentToken;

    /** Guarded by this object's lock. */
    private boolean isClosed;

    /** The last term in which this node led with all earlier entries applied. Belongs to the consensus loop. */
    private long readyTerm;

    public Listeners(Scheduler scheduler, Raft raft, ApplyProgress applier) {
        this.scheduler = scheduler;
        this.raft = raft;
        this.applier = applier;
    }

    /** Adds a listener, which receives its first event after the next turn. Any thread may call it. */
    public synchronized void add(RaftListener listener) {
        if (!isClosed) {
            var subscription = new Subscription(listener);
            subscription.loop.start();
            subscriptions.add(subscription);
        }
    }

    /** Called at the end of each turn. */
    void observe(RaftStatus status, boolean isRemoved) {
        if (!subscriptions.isEmpty()) {
            long token = isReadyToLead() ? status.term() : 0;
            currentToken = token;
            subscriptions.forEach(subscription -> subscription.observe(status, token, isRemoved));
        }
    }

    /** Whether this node leads and has applied an entry of its own term. All entries of earlier leaders precede that entry. */
    private boolean isReadyToLead() {
        if (raft.isLeader() && readyTerm != raft.currentTerm()) {
            applier.reportNextBatch(); // first, or a batch that ends just now would cause no further turn
            long applied = applier.appliedIndex();
            if (applied >= raft.log().firstIndex() - 1 && raft.log().termAt(applied) == raft.currentTerm()) {
                readyTerm = raft.currentTerm();
            }
        }
        return raft.isLeader() && readyTerm == raft.currentTerm();
    }

    /** Called when the consensus loop has stopped. Does not wait, because a listener may be closing the node. */
    synchronized void close() {
        isClosed = true;
        currentToken = 0;
        subscriptions.forEach(Subscription::close);
    }

    boolean leadsIn(long term) {
        return currentToken == term;
    }

    /** Starts the thread of a job, unless the node is closed. */
    synchronized void startJob(Thread job) {
        if (!isClosed) {
            jobs.removeIf(former -> !former.isAlive());
            job.start();
            jobs.add(job);
        }
    }

    /** Waits for the jobs of a closed node. A job that closes the node waits for none, because another may do the same. */
    public void awaitJobs() {
        if (jobs.contains(Thread.currentThread())) {
            return;
        }
        long deadline = System.nanoTime() + JOB_END_TIMEOUT.toNanos();
        try {
            for (Thread job : jobs) {
                if (!job.join(Duration.ofNanos(deadline - System.nanoTime()))) {
                    LOG.warn(
                            "the leader's job still runs {} s after its node was closed; let it end when it is interrupted stack={}",
                            JOB_END_TIMEOUT.toSeconds(),
                            List.of(job.getStackTrace()));
                }
            }
            jobs.clear();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** One listener, the state last reported to it, and the loop that calls it. */
    private final class Subscription implements LoopBody {
        private final RaftListener listener;
        private final Queue<Runnable> events = new ConcurrentLinkedQueue<>();
        private final Loop loop;

        private @Nullable RaftStatus toldStatus;

        /** The fencing token last passed to the listener; 0 unless the listener was told that this node leads. */
        private long toldToken;

        private boolean toldRemoval;

        Subscription(RaftListener listener) {
            this.listener = listener;
            this.loop = scheduler.newLoop(LOOP, this);
        }

        void observe(RaftStatus status, long token, boolean isRemoved) {
            if (token != toldToken) {
                endLeadership();
            }
            if (toldStatus == null || differs(toldStatus, status)) {
                toldStatus = status;
                tell(() -> listener.statusChanged(status));
            }
            if (token != toldToken) {
                toldToken = token;
                tell(() -> new Fence(Listeners.this, token).run(() -> listener.becameLeader(token)));
            }
            if (isRemoved && !toldRemoval) {
                toldRemoval = true;
                tell(listener::removed);
            }
        }

        private static boolean differs(RaftStatus before, RaftStatus now) {
            return before.role() != now.role()
                    || before.term() != now.term()
                    || before.leader() != now.leader()
                    || before.configurationIsCommitted() != now.configurationIsCommitted()
                    || !before.configuration().equals(now.configuration());
        }

        private void endLeadership() {
            if (toldToken != 0) {
                toldToken = 0;
                tell(listener::stoppedLeading);
            }
        }

        void close() {
            endLeadership();
            tell(loop::close);
        }

        private void tell(Runnable event) {
            events.add(event);
            loop.wake();
        }

        @Override
        public long run(long now) {
            for (Runnable event = events.poll(); event != null; event = events.poll()) {
                try {
                    Uninterrupted.run(event::run);
                } catch (Throwable e) { // a listener in another language may throw a checked exception
                    LOG.error(
                            "a listener threw an exception; it is still told of later events listener={}",
                            listener.getClass().getName(),
                            e);
                }
            }
            return WHEN_WOKEN;
        }
    }
}
