package io.raftkv.raft.sim;

import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.raftkv.common.Internal;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.core.Raft;
import io.raftkv.raft.internal.storage.RaftStorage;
import io.raftkv.raft.node.Environment;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.raft.node.RaftNodeConfig;
import io.raftkv.raft.node.StateMachine;
import io.raftkv.raft.sim.internal.ObservedStateMachine;
import io.raftkv.raft.storage.Identity;
import io.raftkv.raft.storage.StorageException;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One machine: a disk and a clock, which outlast restarts, and a node while it runs. Most users need a whole {@link
 * SimulatedCluster}.
 *
 * <p>A node may stop by itself after its disk has failed, lied or been damaged. This is recorded. If it stops for any other
 * reason, the program has a bug, which is reported.
 *
 * @hidden
 */
@Internal
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden
public final class SimulatedServer<R> {

    private static final String KILLED = "is killed";
    private static final String LOSES_POWER = "loses power";
    private static final String STOPS = "stops: ";
    private static final String DOES_NOT_START = "does not start: ";

    /** How the trace tells a torn write. An ordinary loss of power follows it. */
    public static final String TORN_WRITE = LOSES_POWER + " in the middle of a write";

    /** A node with its environment, which is new at each start. */
    private record Running<R>(SimulatedEnvironment environment, RaftNode<R> node) {}

    private final long id;
    private final Simulation simulation;
    private final Trace trace;
    private final SimulatedNetwork network;
    private final Consumer<Raft> check;
    private final Consumer<AssertionError> onError;
    private final RandomGenerator random;
    private final SimulatedDisk disk;
    private final SimulatedClock clock;
    private @Nullable Running<R> running;

    /** The configuration of its last start. */
    private @Nullable RaftNodeConfig config;

    /** How many bits of the disk had been flipped before the last start that succeeded. */
    private long damagesAtStart;
    /** How many operations of the disk had failed before the last start. */
    private long errorsAtStart;

    /** Whether the last start was refused because of damaged data. */
    private boolean refused;

    /**
     * A server that is not running yet.
     *
     * @param check called after each event of the server
     * @param onError receives the reason if the node stops by itself without a fault of its disk
     */
    public SimulatedServer(
            long id,
            Simulation simulation,
            Trace trace,
            SimulatedNetwork network,
            Consumer<Raft> check,
            Consumer<AssertionError> onError) {
        this.id = id;
        this.simulation = simulation;
        this.trace = trace;
        this.network = network;
        this.check = check;
        this.onError = onError;
        this.random = simulation.random("S" + id);
        this.disk = new SimulatedDisk("disk of S" + id, simulation.random("disk of S" + id));
        this.clock = new SimulatedClock(simulation, simulation.random("clock of S" + id));
    }

    long id() {
        return id;
    }

    /** Its disk. */
    public SimulatedDisk disk() {
        return disk;
    }

    /** Its clock. */
    public SimulatedClock clock() {
        return clock;
    }

    /** The running or suspended node; null if there is none. */
    public @Nullable RaftNode<R> node() {
        return running == null ? null : running.node();
    }

    /** The environment of the running or suspended node; null if there is none. */
    @Nullable
    Environment environment() {
        return running == null ? null : running.environment();
    }

    boolean isDamaged() {
        return refused || disk.damages() > damagesAtStart;
    }

    boolean isPaused() {
        return running != null && running.environment().isPaused();
    }

    boolean hasRefused() {
        return refused;
    }

    /**
     * Starts a node, which must not run already, with what the disk holds. It stays down if the disk is faulty.
     *
     * @param onApply receives each command before the state machine applies it
     * @throws StorageException when the node refuses to start for any other reason
     */
    public void start(RaftNodeConfig newConfig, StateMachine<R> stateMachine, Consumer<LogEntry> onApply) {
        note("starts");
        config = newConfig;
        refused = false;
        var environment = new SimulatedEnvironment(
                simulation, random, disk, clock, network.transportOf(id), trace.observer(simulation), this::check);
        disk.onTornWrite(() -> endInTheMiddleOfAWrite(environment));
        errorsAtStart = disk.errors();
        try {
            var noMeters = new CompositeMeterRegistry(); // empty, so it records nothing
            RaftNode<R> node =
                    RaftNode.start(newConfig, environment, ObservedStateMachine.of(stateMachine, onApply), noMeters);
            running = new Running<>(environment, node);
            damagesAtStart = disk.damages();
            node.failure().exceptionally(cause -> {
                stopped(environment, cause);
                return null;
            });
        } catch (StorageException e) {
            if (!isDiskToBlame()) {
                throw e;
            }
            refused = disk.damages() > 0 && disk.errors() == errorsAtStart;
            endFor(DOES_NOT_START + e.getMessage(), environment);
        }
    }

    /** Cuts the server off from network, disk and time. The rest of its current turn has no effect. */
    private void endInTheMiddleOfAWrite(SimulatedEnvironment environment) {
        end(TORN_WRITE);
        environment.end();
        simulation.schedule(0, () -> {
            if (running != null && running.environment().equals(environment)) {
                losePower();
            }
        });
    }

    private void stopped(SimulatedEnvironment environment, Throwable cause) {
        if (isDiskToBlame()) {
            endFor(STOPS + cause.getMessage(), environment);
        } else {
            onError.accept(new AssertionError("S" + id + " stops: " + cause.getMessage(), cause));
        }
    }

    /** A part of the running process other than its node has failed, which ends the process. */
    void stop(Throwable cause) {
        if (running != null) {
            stopped(running.environment(), cause);
        }
    }

    boolean isDiskToBlame() {
        return disk.errors() > errorsAtStart || disk.isUnfaithful();
    }

    /**
     * The node has stopped because of its disk. The machine keeps running, so data that did not reach the disk can still
     * be read until the power fails.
     */
    private void endFor(String reason, SimulatedEnvironment environment) {
        end(reason);
        environment.end();
        environment.loseProcess();
        running = null;
    }

    /**
     * The core as it would start again if the power failed now; null if the disk has lied or is damaged.
     *
     * @throws AssertionError if the server would not start again, or with other members
     */
    @Nullable
    Raft afterPowerLoss() {
        if (config == null || disk.isUnfaithful()) {
            return null;
        }
        var identity = new Identity(config.clusterId(), id);
        try (var storage = RaftStorage.open(disk.afterPowerLoss(), identity, config.storage())) {
            var restarted = new Raft(config.raft(), storage.recovered(0), new SplittableRandom(id), 0);
            if (running != null) {
                requireSameConfiguration(running.node().raft(), restarted);
            }
            return restarted;
        } catch (StorageException e) {
            throw new AssertionError("S" + id + " would not start after a power loss: " + e.getMessage(), e);
        }
    }

    /** A server always uses the latest configuration in its log (P 6), so the same log means the same members. */
    private static void requireSameConfiguration(Raft now, Raft restarted) {
        boolean isSameLog = now.log().last().equals(restarted.log().last());
        if (isSameLog && !now.configuration().equals(restarted.configuration())) {
            throw new AssertionError("S" + now.self() + " uses the configuration " + now.configuration()
                    + ", but the latest one in its log is " + restarted.configuration());
        }
    }

    private void check() {
        if (running != null) {
            check.accept(running.node().raft());
        }
    }

    /** Whether these words, which follow a server's name in the trace, say that its process has ended. */
    public static boolean tellsAnEnd(String words) {
        return Stream.of(KILLED, LOSES_POWER, STOPS, DOES_NOT_START).anyMatch(words::startsWith);
    }

    /** The machine loses power: see {@link SimulatedCluster#crash}. */
    public void losePower() {
        if (running != null) {
            end(LOSES_POWER);
            running.environment().losePower();
            running = null;
        }
    }

    /** The process is killed: see {@link SimulatedCluster#kill}. */
    public void kill() {
        if (running != null) {
            end(KILLED);
            running.environment().kill();
            running = null;
        }
    }

    /** Suspends the process until {@link #resume}. Messages to it wait. */
    public void pause() {
        if (running != null) {
            note("is paused");
            running.environment().pause();
        }
    }

    /** From now on, the disk completes no write to the log, until {@link #resume} or the end of the process. */
    public void hangDisk() {
        if (running != null) {
            note("waits for its disk");
            running.environment().hangDisk();
        }
    }

    /** The process and its disk continue. */
    public void resume() {
        if (running != null && isPaused()) {
            note("goes on");
            running.environment().resume();
        }
    }

    private void end(String how) {
        trace.ended(simulation.now(), id, how);
    }

    private void note(String what) {
        trace.note(simulation.now(), "S" + id + " " + what);
    }
}
