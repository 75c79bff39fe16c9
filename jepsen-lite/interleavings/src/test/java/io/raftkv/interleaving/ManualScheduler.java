package io.raftkv.interleaving;

import io.raftkv.raft.node.Loop;
import io.raftkv.raft.node.LoopBody;
import io.raftkv.raft.node.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * Loops that run only when a thread calls {@link #runDue}. While one such thread is preempted in a loop, another one runs all
 * other loops. Time does not pass by itself, so no timer makes up for a lost wake-up.
 */
public class ManualScheduler implements Scheduler {

    private final List<ManualLoop> loops = new ArrayList<>();
    private final SplittableRandom random = new SplittableRandom(1);
    private long now;

    /** Runs turns until each loop sleeps, or is run by another thread. */
    public final void runDue() {
        for (var loop = claimAtomically(); loop != null; loop = claimAtomically()) {
            loop.runTurn();
        }
    }

    public final void advance(Duration time) {
        now += time.toNanos();
        runDue();
    }

    private ManualLoop claimAtomically() {
        for (var loop : loops) {
            if (!loop.isClaimed && !loop.isClosed && (loop.isWoken || loop.deadline <= now)) {
                loop.isClaimed = true;
                loop.isWoken = false;
                return loop;
            }
        }
        return null;
    }

    @Override
    public final long nanoTime() {
        return now;
    }

    @Override
    public final RandomGenerator random() {
        return random;
    }

    @Override
    public final Loop newLoop(String name, LoopBody body) {
        return new ManualLoop(body);
    }

    private final class ManualLoop implements Loop {
        private final LoopBody body;
        private long deadline;
        private boolean isWoken;
        private boolean isClaimed;
        private boolean isClosed;

        ManualLoop(LoopBody body) {
            this.body = body;
        }

        synchronized void runTurn() {
            if (!isClosed) {
                releaseAtomically(body.run(now));
            }
        }

        private void releaseAtomically(long next) {
            deadline = next;
            isClaimed = false;
        }

        @Override
        public void start() {
            loops.add(this);
        }

        @Override
        public void wake() {
            isWoken = true;
        }

        @Override
        public synchronized void close() {
            isClosed = true;
        }
    }
}
