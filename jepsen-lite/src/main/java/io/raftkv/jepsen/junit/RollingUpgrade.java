package io.raftkv.jepsen.junit;

import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.sim.internal.SimulatedRun;
import io.raftkv.raft.internal.node.StateRunner;
import io.raftkv.raft.internal.node.VersionSwitch;
import io.raftkv.raft.node.InMemoryStateMachine.State;
import io.raftkv.raft.node.StateMachine;
import io.raftkv.raft.node.StoredStateMachine;
import io.raftkv.raft.sim.SimulatedCluster;
import io.raftkv.raft.sim.SimulatedCluster.StateMachines;
import io.raftkv.raft.storage.Disk;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.function.Supplier;

/** Which program each simulated server runs, and the switches of the version that a {@code RaftServer} would propose. */
final class RollingUpgrade {
    private static final Duration BETWEEN_POLLS = Duration.ofMillis(250);

    /** The new program of the servers that have it. */
    private final Map<Long, Supplier<? extends State<?>>> programs = new HashMap<>();

    /** The latest state machine on each disk. */
    private final Map<Disk, StateRunner<?>> runners = new WeakHashMap<>();

    /** The newest version of the first program, as after {@code init}; 0 before the first server. */
    private int firstVersion;

    private int version = 1;
    private int wantedVersion = 1;

    @SuppressWarnings("unchecked") // both programs have the same clients, and so the same results
    <R> StateMachine<R> open(long server, Disk disk, StateMachines<R> firstProgram) {
        var program = programs.get(server);
        StateMachine<R> machine =
                program == null ? firstProgram.of(server, disk) : StoredStateMachine.of(disk, (State<R>) program.get());
        if (machine instanceof StoredStateMachine<R> stored) {
            int max = StateRunner.of(stored).versions().max();
            if (firstVersion == 0) {
                firstVersion = max;
                version = max;
            }
            wantedVersion = Math.max(wantedVersion, max);
            if (stored.appliedIndex() == 0) {
                StateRunner.of(stored).beginAt(firstVersion);
            }
            if (max > 1) {
                runners.put(disk, StateRunner.of(stored));
            }
        }
        return machine;
    }

    int version() {
        return version;
    }

    /** Replaces the programs during the first half of this time. */
    void schedule(SimulatedRun<?> run, Supplier<? extends State<?>> states, Duration time) {
        SimulatedCluster<?> cluster = run.cluster();
        List<Long> ids = List.copyOf(cluster.ids());
        for (long id : ids) {
            run.after(time.multipliedBy(ids.indexOf(id)).dividedBy(2L * ids.size()), () -> {
                programs.put(id, states);
                if (cluster.isRunning(id)) { // otherwise the end of its fault starts it
                    cluster.kill(id);
                    cluster.restart(id);
                }
            });
        }
        poll(run);
    }

    private void poll(SimulatedRun<?> run) {
        SimulatedCluster<?> cluster = run.cluster();
        var members = cluster.ids().stream().map(id -> ask(cluster, id)).toList();
        VersionSwitch.next(members)
                .ifPresent(entry -> cluster.leaders().forEach(leader -> {
                    var _ = cluster.node(leader).propose(entry);
                }));
        run.after(BETWEEN_POLLS, () -> poll(run));
    }

    private VersionSwitch.Member ask(SimulatedCluster<?> cluster, long id) {
        StateRunner<?> runner = runners.get(cluster.disk(id));
        if (runner == null || !cluster.isRunning(id) || cluster.isPaused(id)) {
            return VersionSwitch.Member.SILENT;
        }
        var member = runner.versions();
        version = Math.max(version, member.applied());
        if (member.durable() < member.applied()) {
            cluster.node(id).persist();
        }
        return member;
    }

    /** Unknown if the clients have not seen the new version. */
    Optional<Verdict> untested() {
        return version >= wantedVersion
                ? Optional.empty()
                : Optional.of(new Verdict.Unknown("the cluster stayed at version " + version + ", so version "
                        + wantedVersion + " was not tested; give the upgrade more time, or fewer faults"));
    }
}
