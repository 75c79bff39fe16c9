package io.raftkv.raft.internal.node.status;

import io.raftkv.common.Backoff;
import io.raftkv.raft.node.RaftListener;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** See {@link RaftListener#whileLeader}. */
public final class LeaderJob implements RaftListener {
    /** The name is part of the log format. */
    private static final Logger LOG = LoggerFactory.getLogger("io.raftkv.raft.node.LeaderJob");

    private static final Duration MIN_PAUSE = Duration.ofMillis(100);
    private static final Duration MAX_PAUSE = Duration.ofSeconds(10);

    /** Lets time pass, which a simulation does in its own way. */
    @FunctionalInterface
    public interface Sleep {
        void sleep(Duration time) throws InterruptedException;
    }

    private final ThrowingJob job;
    private @Nullable Thread thread;
    private volatile boolean isStopping;

    public LeaderJob(ThrowingJob job) {
        this.job = Objects.requireNonNull(job, "job");
    }

    @Override
    public void becameLeader(long fencingToken) {
        Fence fence = Fence.current();
        isStopping = false;
        Runnable runs = () ->
                repeat(job, fencingToken, () -> isStopping || fence.isOver(), Thread::sleep, new SplittableRandom());
        thread = Thread.ofPlatform().name("raft-leader-job").unstarted(() -> fence.run(runs));
        if (fence.node() == null) {
            thread.start();
        } else {
            fence.node().startJob(thread);
        }
    }

    /** Runs a job until it returns or its term is over, with a growing pause after each failure. */
    public static void repeat(ThrowingJob job, long term, BooleanSupplier isOver, Sleep sleep, RandomGenerator random) {
        var backoff = new Backoff(MIN_PAUSE, MAX_PAUSE, random);
        while (!isOver.getAsBoolean()) {
            try {
                job.runOrThrow(term);
                return;
            } catch (Exception | Error e) {
                if (isOver.getAsBoolean()) { // An interrupt arrives as many kinds of exception.
                    LOG.debug("the leader's job has ended with its term term={}", term, e);
                    return;
                }
                LOG.error("the leader's job failed, and is started again after a pause term={}", term, e);
            }
            try {
                var _ = Thread.interrupted(); // one that the job has left would skip the pause
                if (!isOver.getAsBoolean()) {
                    sleep.sleep(Duration.ofNanos(backoff.nextNanos()));
                }
            } catch (InterruptedException e) {
                // The condition of the loop decides.
            }
        }
    }

    @Override
    public void stoppedLeading() {
        isStopping = true;
        if (thread != null) {
            thread.interrupt();
            try {
                while (thread.isAlive() && !thread.join(MAX_PAUSE)) {
                    LOG.warn(
                            "the job of an earlier term has not ended, so it cannot run in a later one; let it end when it is interrupted stack={}",
                            List.of(thread.getStackTrace()));
                    thread.interrupt();
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
