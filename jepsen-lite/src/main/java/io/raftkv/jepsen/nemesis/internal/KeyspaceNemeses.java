package io.raftkv.jepsen.nemesis.internal;

import io.raftkv.jepsen.nemesis.Nemesis;
import io.raftkv.jepsen.nemesis.internal.RecurringNemesis.Episode;
import io.raftkv.jepsen.workload.internal.KeyspacesWorkload;
import io.raftkv.raft.sim.Fault;
import io.raftkv.raft.sim.Target;
import java.util.List;
import java.util.random.RandomGenerator;

/** The faults that need the workload {@code keyspaces}. */
public final class KeyspaceNemeses {

    private static final Fault RESTART = new Fault.Restart(Target.Group.ALL);

    public static final List<Nemesis> ALL = List.of(
            new RecurringNemesis(
                    "move-replica", "a replica of a keyspace moves to another machine", KeyspaceNemeses::move),
            new RecurringNemesis(
                    "drain",
                    "all replicas leave a machine, and may return later",
                    (random, victims) -> Episode.of(
                            new Fault.Drain(victims.oneOrLeaders(), true), new Fault.Drain(Target.Group.ALL, false))),
            new RecurringNemesis(
                    "lose-machine",
                    "a machine is lost with all its data, and a new one joins later",
                    (random, victims) -> new Episode(
                            List.of(new Fault.LoseMachine(victims.oneOrLeaders())),
                            List.of(RESTART, new Fault.Rebuild(Target.Group.ALL)))),
            new RecurringNemesis(
                    "lose-replica",
                    "a machine is killed, and starts again without the directory or the store of a replica",
                    (random, victims) -> Episode.of(new Fault.LoseReplica(replicated(random), victims.one()), RESTART)),
            new RecurringNemesis(
                    "renew-keyspace",
                    "a keyspace is removed, and added again by the same name",
                    KeyspaceNemeses::renew));

    private KeyspaceNemeses() {}

    private static Episode move(RandomGenerator random, Victims victims) {
        String wanted = replicated(random);
        boolean hasSpace = victims.nodes() > KeyspacesWorkload.replicasOf(wanted, victims.nodes());
        String keyspace = hasSpace && random.nextInt(4) > 0 ? wanted : KeyspacesWorkload.SINGLE;
        return Episode.of(new Fault.MoveReplica(keyspace, victims.one()));
    }

    private static Episode renew(RandomGenerator random, Victims victims) {
        String keyspace = replicated(random);
        var remove = new Fault.RemoveKeyspace(keyspace);
        var add = new Fault.AddKeyspace(keyspace);
        return random.nextBoolean() ? Episode.of(remove, add) : new Episode(List.of(remove, add), List.of());
    }

    /** Any keyspace with several replicas. */
    private static String replicated(RandomGenerator random) {
        List<String> names = KeyspacesWorkload.NAMES.stream()
                .filter(name -> !name.equals(KeyspacesWorkload.SINGLE))
                .toList();
        return names.get(random.nextInt(names.size()));
    }
}
