package io.raftkv.jepsen.sim;

import io.raftkv.raft.node.Loop;
import io.raftkv.raft.node.LoopBody;
import io.raftkv.raft.node.Scheduler;
import io.raftkv.raft.sim.SimulatedClock;
import io.raftkv.raft.sim.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/**
 * The threads and timers of a server outside its Raft nodes, from a start of the server to its end. They use the server's
 * clock, and do nothing while the process is paused.
 */
final class SimulatedProcess implements Scheduler, Executor {
    private static final long MIN_WAKE_UP_NANOS = 5_000;
    private static final long MAX_WAKE_UP_NANOS = 200_000;

    /**
     * The maximum time between two checks of the clock. A loop cannot rely on its deadline alone, because a fault may
     * set the clock.
     */
    private static final long LONGEST_SLEEP_NANOS = Duration.ofMillis(100).toNanos();

    private final Simulation simulation;
    private final RandomGenerator random;
    private final SimulatedClock clock;
    private final BooleanSupplier isAlive;
    private final List<Runnable> held = new ArrayList<>();
    private boolean isPaused;

    /** @param isAlive whether the server has not stopped since this start */
    SimulatedProcess(Simulation simulation, RandomGenerator random, SimulatedClock clock, BooleanSupplier isAlive) {
        this.simulation = simulation;
        this.random = random;
        this.clock = clock;
        this.isAlive = isAlive;
    }

    /** Whether the server has not stopped since this start. */
    boolean isAlive() {
        return isAlive.getAsBoolean();
    }

    /** Suspends or resumes the process. */
    void setPaused(boolean paused) {
        isPaused = paused;
        if (!paused) {
            held.forEach(this::execute);
            held.clear();
        }
    }

    /** Runs a task as the next event, or when the process is resumed, or never if it has ended. */
    @Override
    public void execute(Runnable task) {
        schedule(0, task);
    }

    /** Completes after a time, on the same terms. */
    CompletableFuture<Void> after(Duration time) {
        var passed = new CompletableFuture<Void>();
        schedule(time.toNanos(), () -> passed.complete(null));
        return passed;
    }

    private void schedule(long nanos, Runnable task) {
        simulation.schedule(nanos, () -> {
            if (isPaused) {
                held.add(task);
            } else if (isAlive()) {
                task.run();
            }
        });
    }

    @Override
    public long nanoTime() {
        return clock.nanoTime();
    }

    @Override
    public RandomGenerator random() {
        return random;
    }

    @Override
    public Loop newLoop(String name, LoopBody body) {
        return new ServiceLoop(body);
    }

    private final class ServiceLoop implements Loop {
        private static final long NEVER = Long.MAX_VALUE;

        private final LoopBody body;
        private boolean isOpen = true;
        private boolean isAwake;

        /** The time at which the body wants to run, by the server's clock. */
        private long deadline = LoopBody.WHEN_WOKEN;

        /** The virtual time of the next check. Checks that were scheduled for other times have no effect. */
        private long nextLook = NEVER;

        ServiceLoop(LoopBody body) {
            this.body = body;
        }

        @Override
        public void start() {
            wake();
        }

        @Override
        public void wake() {
            if (!isAwake) {
                isAwake = true;
                lookAfter(random.nextLong(MIN_WAKE_UP_NANOS, MAX_WAKE_UP_NANOS));
            }
        }

        @Override
        public void close() {
            isOpen = false;
        }

        private void lookAfter(long nanos) {
            long time = simulation.now() + nanos;
            if (time < nextLook) {
                nextLook = time;
                simulation.schedule(nanos, () -> {
                    if (nextLook == time) {
                        nextLook = NEVER;
                        look();
                    }
                });
            }
        }

        private void look() {
            if (!isOpen || !isAlive.getAsBoolean()) {
                return;
            }
            if (!isPaused && (isAwake || clock.nanoTime() >= deadline)) {
                isAwake = false;
                deadline = body.run(clock.nanoTime());
            }
            if (isPaused) {
                lookAfter(LONGEST_SLEEP_NANOS);
            } else if (deadline != LoopBody.WHEN_WOKEN) {
                lookAfter(Math.clamp(deadline - clock.nanoTime(), 0, LONGEST_SLEEP_NANOS));
            }
        }
    }
}
