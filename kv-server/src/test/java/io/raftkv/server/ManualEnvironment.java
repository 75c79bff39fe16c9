package io.raftkv.server;

import io.raftkv.raft.node.Environment;
import io.raftkv.raft.node.Loop;
import io.raftkv.raft.node.LoopBody;
import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.transport.Transport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** Time and loops in the hand of a test: nothing runs unless it says so. Has neither disk nor network. */
public final class ManualEnvironment implements Environment {
    private static final int MAX_TURNS = 100_000;

    private final List<LoopBody> loops = new ArrayList<>();
    private long now;
    private boolean isWoken;

    /** Runs all loops until none has anything to do now. */
    public void run() {
        for (LoopBody loop : loops) {
            for (int turn = 0; hasMore(loop); turn++) {
                if (turn > MAX_TURNS) {
                    throw new IllegalStateException("a loop finds no rest");
                }
            }
        }
    }

    /** Gives each loop one turn. */
    public void runOnce() {
        loops.forEach(this::hasMore);
    }

    /** Runs a loop, and returns whether it has to run again now. A wake from outside a run changes nothing. */
    private boolean hasMore(LoopBody loop) {
        isWoken = false;
        return loop.run(now) <= now || isWoken;
    }

    /** Lets time pass, and runs all loops. */
    public void letPass(Duration time) {
        now += time.toNanos();
        run();
    }

    @Override
    public long nanoTime() {
        return now;
    }

    @Override
    public Loop newLoop(String name, LoopBody body) {
        return new Loop() {
            @Override
            public void start() {
                loops.add(body);
            }

            @Override
            public void wake() {
                isWoken = true;
            }

            @Override
            public void close() {
                loops.remove(body);
            }
        };
    }

    @Override
    public RandomGenerator random() {
        throw new UnsupportedOperationException();
    }

    @Override
    public Disk disk() {
        throw new UnsupportedOperationException();
    }

    @Override
    public Transport transport() {
        throw new UnsupportedOperationException();
    }
}
