package io.raftkv.raft.sim;

import io.raftkv.raft.node.Loop;
import io.raftkv.raft.node.LoopBody;
import java.util.ArrayDeque;
import java.util.List;

/**
 * A loop as a series of events. It runs shortly after it was woken, or when the server's clock shows the time that its
 * body requested. It does not run before a slow disk would have finished the work of the last run.
 *
 * <p>A run takes no virtual time, even on a slow disk. So it is scheduled for the moment at which its force should be
 * complete, and no other server sees its work earlier. The body sees a clock that starts earlier by the duration of the
 * force.
 */
final class SimulatedLoop implements Loop {

    private static final long NEVER = SimulatedClock.NEVER;

    private final SimulatedEnvironment environment;
    private final Simulation simulation;
    private final LoopBody body;

    /**
     * The times of this loop's events in the simulation, the next one first. Events cannot be cancelled, so a new one is
     * added only if it is the earliest. Otherwise a loop that is woken often would fill the queue with its deadline.
     */
    private final ArrayDeque<Long> alarms = new ArrayDeque<>(List.of(NEVER));

    private boolean open = true;

    /** When the loop notices that it was woken, in virtual time. */
    private long awakeAt = NEVER;

    /** The time requested by the body, on the server's clock. */
    private long deadline = LoopBody.WHEN_WOKEN;

    /** When the disk has finished the work of the last run, in virtual time. */
    private long diskReadyAt;

    /** Whether the disk was slow in the last run. If it is repaired, the remaining work needs no time. */
    private boolean diskWasSlow;

    /** Whether this loop has ever forced the disk. If so, its next run is assumed to do so again. */
    private boolean forces;

    /** The disk's total time at which the current run has caught up with virtual time. */
    private long diskNanosAwaited;

    SimulatedLoop(SimulatedEnvironment environment, Simulation simulation, LoopBody body) {
        this.environment = environment;
        this.simulation = simulation;
        this.body = body;
    }

    @Override
    public void start() {
        wake();
    }

    @Override
    public void wake() {
        if (awakeAt == NEVER) {
            awakeAt = simulation.now() + environment.nanosToWakeUp();
            setAlarm();
        }
    }

    @Override
    public void close() {
        open = false;
    }

    /** Schedules the next run. Must be called again when the clock has changed or the server is resumed. */
    void setAlarm() {
        long due = due();
        if (due < alarms.getFirst()) {
            alarms.addFirst(due);
            simulation.schedule(due - simulation.now(), this::ring);
        }
    }

    private long due() {
        if (!open || !environment.letsRun(this)) {
            return NEVER;
        }
        long byClock =
                deadline == LoopBody.WHEN_WOKEN ? NEVER : environment.clock().timeOf(deadline);
        boolean isRepaired = diskWasSlow && environment.disk().nanosPerForce() == 0;
        long readyAt = isRepaired ? awakeAt : Math.max(awakeAt, diskReadyAt);
        long byDisk = awakeAt == NEVER ? NEVER : readyAt + nanosToAwait();
        return Math.max(simulation.now(), Math.min(byClock, byDisk));
    }

    private long nanosToAwait() {
        return forces ? environment.disk().nanosPerForce() : 0;
    }

    private void ring() {
        alarms.removeFirst();
        if (environment.clock().nanoTime() >= deadline) {
            deadline = LoopBody.WHEN_WOKEN;
            awakeAt = Math.min(awakeAt, simulation.now());
        }
        if (due() == simulation.now()) {
            runNow(nanosToAwait());
        }
        setAlarm();
    }

    private void runNow(long nanosAwaited) {
        awakeAt = NEVER;
        SimulatedDisk disk = environment.disk();
        long forcesBefore = disk.forces();
        diskNanosAwaited = disk.nanosSpent() + nanosAwaited;
        deadline = environment.run(this, body);
        diskReadyAt = simulation.now() + Math.max(0, nanosAhead());
        diskWasSlow = disk.nanosPerForce() > 0;
        forces |= disk.forces() != forcesBefore;
    }

    /** How far the running body is ahead of virtual time, in nanoseconds; negative if it is behind. */
    long nanosAhead() {
        return environment.disk().nanosSpent() - diskNanosAwaited;
    }

    /** Runs the body a last time before the server ends, as if its current work had just been finished. */
    void runLast() {
        if (open) {
            runNow(0);
        }
    }
}
