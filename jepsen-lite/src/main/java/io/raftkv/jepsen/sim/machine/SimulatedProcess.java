package io.raftkv.jepsen.sim.machine;

import io.raftkv.raft.node.Loop;
import io.raftkv.raft.node.LoopBody;
import io.raftkv.raft.node.Scheduler;
import io.raftkv.raft.sim.SimulatedCluster;
import io.raftkv.raft.sim.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/**
 * The threads and timers of a server outside its Raft nodes, from a start of the server to its end. They do nothing while the
 * process is paused. Loops use the server's clock; {@link #after} ignores its faults.
 */
public final class SimulatedProcess implements Scheduler, Executor {
    private final Simulation simulation;
    private final RandomGenerator random;
    private final Scheduler server;
    private final BooleanSupplier isAlive;
    private final BooleanSupplier isPaused;

    /** The tasks that became due during a pause, and the loop that runs them, in order, once loops run again. */
    private final List<Runnable> held = new ArrayList<>();

    private final Loop resumption;

    /** @param isAlive whether the running server {@code id} has not stopped since this start */
    public SimulatedProcess(
            Simulation simulation,
            RandomGenerator random,
            SimulatedCluster<?> cluster,
            long id,
            BooleanSupplier isAlive) {
        this.simulation = simulation;
        this.random = random;
        this.server = cluster.environment(id);
        this.isAlive = isAlive;
        this.isPaused = () -> cluster.isPaused(id);
        this.resumption = server.newLoop("held tasks", now -> {
            held.forEach(Runnable::run); // they can only schedule further ones
            held.clear();
            return LoopBody.WHEN_WOKEN;
        });
        resumption.start();
    }

    public boolean isAlive() {
        return isAlive.getAsBoolean();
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
            if (isAlive() && (isPaused.getAsBoolean() || !held.isEmpty())) {
                held.add(task);
                resumption.wake();
            } else if (isAlive()) {
                task.run();
            }
        });
    }

    @Override
    public long nanoTime() {
        return server.nanoTime();
    }

    @Override
    public RandomGenerator random() {
        return random;
    }

    @Override
    public Loop newLoop(String name, LoopBody body) {
        return server.newLoop(name, body);
    }
}
