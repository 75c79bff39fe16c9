package io.raftkv.raft.sim;

import io.raftkv.raft.node.Environment;
import io.raftkv.raft.node.Loop;
import io.raftkv.raft.node.LoopBody;
import io.raftkv.raft.node.StepObserver;
import io.raftkv.raft.transport.Transport;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The environment of one server from its start to its end. Afterwards, nothing that the server started continues. */
final class SimulatedEnvironment implements Environment {

    private enum Life {
        RUNS,
        /** The log writer waits for the disk; the other loops run. */
        WAITS_FOR_DISK,
        PAUSED,
        OVER
    }

    private static final String JOURNAL = "raft-journal";
    private static final Set<String> WAIT_FOR_DISK = Set.of("raft-log-writer", JOURNAL);

    private final Simulation simulation;
    private final RandomGenerator random;
    private final SimulatedDisk disk;

    private final SimulatedClock clock;
    private final Transport transport;
    private final StepObserver observer;
    private final Runnable afterEach;
    private final List<SimulatedLoop> loops = new ArrayList<>();
    private final Map<String, SimulatedLoop> byName = new HashMap<>();
    private final Set<SimulatedLoop> logWriters = new HashSet<>();
    private final Set<SimulatedLoop> journals = new HashSet<>();
    private final Set<SimulatedLoop> stalled = new HashSet<>();
    private Life life = Life.RUNS;

    /** The loop whose body is running; null between runs. */
    private @Nullable SimulatedLoop running;

    /**
     * The environment of a server that starts now. {@code afterEach} is called after each of its events, for checks.
     */
    SimulatedEnvironment(
            Simulation simulation,
            RandomGenerator random,
            SimulatedDisk disk,
            SimulatedClock clock,
            Transport transport,
            StepObserver observer,
            Runnable afterEach) {
        this.simulation = simulation;
        this.random = random;
        this.disk = disk;

        this.clock = clock;
        this.transport = transport;
        this.observer = observer;
        this.afterEach = afterEach;
        clock.beginAnew();
        clock.onChange(this::setAlarms);
    }

    @Override
    public long nanoTime() {
        return clock.readingAt(simulation.now() + (running == null ? 0 : running.nanosAhead()));
    }

    @Override
    public RandomGenerator random() {
        return random;
    }

    @Override
    public SimulatedDisk disk() {
        return disk;
    }

    @Override
    public Transport transport() {
        return transport;
    }

    @Override
    public StepObserver observer() {
        return observer;
    }

    @Override
    public Loop newLoop(String name, LoopBody body) {
        var loop = new SimulatedLoop(this, simulation, body);
        if (WAIT_FOR_DISK.contains(name)) {
            logWriters.add(loop);
        }
        if (name.equals(JOURNAL)) {
            journals.add(loop);
        }
        loops.add(loop);
        byName.putIfAbsent(name, loop);
        return loop;
    }

    // For the server's loops.

    SimulatedClock clock() {
        return clock;
    }

    boolean letsRun(SimulatedLoop loop) {
        return !stalled.contains(loop)
                && (life == Life.RUNS || (life == Life.WAITS_FOR_DISK && !logWriters.contains(loop)));
    }

    /** Runs the body of a loop and then the checks. Returns the time at which the body wants to run again. */
    long run(SimulatedLoop loop, LoopBody body) {
        running = loop;
        long deadline = body.run(nanoTime());
        running = null;
        afterEach.run();
        return deadline;
    }

    /** The delay until a thread or a disk starts to work. */
    long nanosToWakeUp() {
        return simulation.nanosToWakeUp(random);
    }

    // Events in the server's life.

    /** Suspends the process, like SIGSTOP; the clock and the network continue. */
    void pause() {
        if (life != Life.OVER) {
            life = Life.PAUSED;
        }
    }

    /** The disk hangs, and the log writer with it; everything else continues. */
    void hangDisk() {
        if (life == Life.RUNS) {
            life = Life.WAITS_FOR_DISK;
        }
    }

    /** Stalls each loop with this probability until the next call, and lets the others continue. */
    void stallLoops(double probability) {
        stalled.clear();
        loops.stream().filter(loop -> random.nextDouble() < probability).forEach(stalled::add);
        setAlarms();
    }

    /** Stalls the first loop with this name until the next {@link #stallLoops}. */
    void stallLoop(String name) {
        stalled.add(Objects.requireNonNull(byName.get(name), name));
    }

    boolean isPaused() {
        return life == Life.PAUSED || life == Life.WAITS_FOR_DISK;
    }

    /** The process continues, and so does its disk. */
    void resume() {
        if (isPaused()) {
            life = Life.RUNS;
            setAlarms();
        }
    }

    private void setAlarms() {
        loops.forEach(SimulatedLoop::setAlarm);
    }

    /**
     * The machine loses power now. If the disk was working, queued data may be written but not forced, and no other
     * server learns of it.
     */
    void losePower() {
        disk.beginPowerFailure();
        finishOrNot();
        disk.losePower();
    }

    /** The process is killed now. Data queued for the disk may still be written and even forced. */
    void kill() {
        finishOrNot();
        loseProcess();
    }

    /** The process is gone. Its last write may have been torn by a power failure, and then the machine restarts. */
    void loseProcess() {
        if (disk.isWithoutPower()) {
            disk.losePower();
        } else {
            disk.loseProcess();
        }
    }

    private void finishOrNot() {
        transport.close();
        if (life == Life.RUNS && random.nextBoolean()) {
            // A force that the power failure interrupts returns here, so no node may run after the journal.
            var journalsLast = new ArrayList<>(loops);
            journalsLast.sort(Comparator.comparing(journals::contains));
            journalsLast.forEach(SimulatedLoop::runLast);
        }
        end();
    }

    /** Stops everything. */
    void end() {
        transport.close();
        life = Life.OVER;
        clock.onChange(() -> {});
    }
}
