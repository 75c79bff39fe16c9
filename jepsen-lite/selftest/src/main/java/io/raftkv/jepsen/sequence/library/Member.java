package io.raftkv.jepsen.sequence.library;

import static io.raftkv.jepsen.sequence.ScenarioFailure.await;
import static io.raftkv.jepsen.sequence.ScenarioFailure.eventually;
import static io.raftkv.jepsen.sequence.ScenarioFailure.require;
import static io.raftkv.jepsen.sequence.ScenarioFailure.requireEqual;
import static io.raftkv.jepsen.sequence.ScenarioFailure.until;
import static io.raftkv.jepsen.sequence.library.CommandOrder.check;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftkv.jepsen.sequence.VirtualTime;
import io.raftkv.raft.node.RaftException;
import io.raftkv.raft.node.RaftListener;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.raft.node.RaftStatus;
import io.raftkv.raft.service.Leadership;
import io.raftkv.raft.service.RaftServer;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** A server from its start to its stop, with a listener and a leader job that check their contracts. */
final class Member implements RaftListener {

    private static final Duration JOB_INTERVAL = Duration.ofMillis(500);

    final int id;
    final ListState state;
    final RaftServer server;
    final CompletableFuture<Boolean> removal = new CompletableFuture<>();

    private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
    private final AtomicLong toldToken = new AtomicLong();
    private final AtomicLong jobToken = new AtomicLong();
    private final AtomicLong failedToken = new AtomicLong();
    private volatile List<Object> toldStatus = List.of();

    Member(int id, RaftServer.Builder builder, ListState state, CommandOrder model) {
        this.id = id;
        this.state = state;
        builder.meters(meters).listener(this).whileLeader(leader -> work(leader, model));
        this.server = builder.start(state);
    }

    RaftStatus status() {
        return server.node().status();
    }

    long meter(String name) {
        return (long) meters.get(name).meter().measure().iterator().next().getValue();
    }

    /** Returns false if the disk has no space for that. */
    boolean makeDurable() {
        return LibraryCluster.succeed(
                "makeDurable at " + this,
                server.node()
                        .makeDurable()
                        .thenApply(index -> true)
                        .exceptionallyCompose(failure -> RaftNode.causeOf(failure) instanceof RaftException.DiskFull
                                ? CompletableFuture.completedFuture(false)
                                : CompletableFuture.failedFuture(failure)));
    }

    long refusals(String use) {
        return (long) meters.counter("raft.disk.refusals", "use", use).count();
    }

    /** Returns when the state has begun to take this long for one command. */
    void stall(Duration time) {
        var begun = new CompletableFuture<Boolean>();
        state.fault.set(() -> {
            begun.complete(true);
            VirtualTime.sleep(time);
        });
        await("the next command at " + this, begun);
    }

    /** Blocks the thread that reads and writes the log, as a hanging disk would, until the result is run. */
    Runnable stallLog() {
        var begun = new CompletableFuture<Boolean>();
        var end = new CompletableFuture<Boolean>();
        Thread caller = Thread.currentThread();
        until(this + " does not read its log", () -> {
            var _ = server.node().readLog(1, 1).thenRun(() -> {
                // If the read is complete already, this runs on the caller's thread.
                if (!Thread.currentThread().equals(caller) && begun.complete(true)) {
                    end.join();
                }
            });
            return begun.isDone();
        });
        return () -> end.complete(true);
    }

    private void work(Leadership leader, CommandOrder model) throws InterruptedException {
        long token = leader.fencingToken();
        if (failedToken.getAndSet(token) != token) {
            throw new IllegalStateException("injected: the job fails once in each term");
        }
        String job = "the job of " + this + " in term " + token;
        check(() -> requireEqual("the term of a job that runs beside " + job, jobToken.getAndSet(token), 0L));
        try {
            for (; ; leader.sleep(JOB_INTERVAL)) {
                var _ = model.write(job, leader.server()::propose);
                int before = model.size();
                ByteBuffer request = model.command(job);
                ByteBuffer answer = before % 2 == 0 ? leader.query(request) : proposeWhenThereIsSpace(leader, request);
                check(() -> model.requireCurrent("an answer to " + job, answer.getInt(Integer.BYTES), before));
            }
        } catch (InterruptedException termIsOver) {
            var _ = leader.server().propose(model.forbidden(job + ", after that term"));
            leader.propose(model.forbidden(job + ", after that term"));
        } finally {
            jobToken.set(0);
        }
    }

    /** {@link #requireInformed} expects a running job on each leader, so a full disk must not end the job. */
    private static ByteBuffer proposeWhenThereIsSpace(Leadership leader, ByteBuffer command)
            throws InterruptedException {
        while (true) {
            try {
                return leader.propose(command);
            } catch (RaftException.DiskFull hadNoEffect) {
                leader.sleep(JOB_INTERVAL);
            }
        }
    }

    @Override
    public void statusChanged(RaftStatus status) {
        toldStatus = summary(status);
    }

    @Override
    public void becameLeader(long token) {
        check(() -> requireEqual("the token of " + this + " before becameLeader", toldToken.getAndSet(token), 0L));
    }

    @Override
    public void stoppedLeading() {
        check(() -> require(toldToken.getAndSet(0) != 0, this + " got stoppedLeading, but expected becameLeader"));
    }

    @Override
    public void removed() {
        removal.complete(true);
    }

    /** Holds soon after each change of the status. */
    void requireInformed() {
        RaftStatus now = status();
        requireEqual("the last statusChanged of " + this, toldStatus, summary(now));
        requireEqual("whether the member " + this + " was told of its removal", removal.isDone(), false);
        requireToken(now.leader() == id ? now.term() : 0);
    }

    private void requireToken(long token) {
        requireEqual("the token of the listener of " + this + " (0 for none)", toldToken.get(), token);
        requireEqual("the token of the job of " + this + " (0 for none)", jobToken.get(), token);
    }

    private static List<Object> summary(RaftStatus of) {
        return List.of(of.role(), of.term(), of.leader(), of.configuration(), of.configurationIsCommitted());
    }

    void close() {
        server.close();
        requireEqual("the token of a job that runs after the close of " + this, jobToken.get(), 0L);
        eventually(() -> requireToken(0));
    }

    @Override
    public String toString() {
        return "n" + id;
    }
}
