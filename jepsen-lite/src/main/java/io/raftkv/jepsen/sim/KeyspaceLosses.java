package io.raftkv.jepsen.sim;

import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.MembershipChange;
import io.raftkv.raft.sim.Fault;
import io.raftkv.raft.sim.Target;
import io.raftkv.raft.storage.Replica;
import io.raftkv.server.catalog.Assignment;
import io.raftkv.server.catalog.Keyspace;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/**
 * Destroys machines and replicas, but only as many as every keyspace can survive. A machine whose first keyspace is
 * damaged, or that is removed from it, is lost too.
 */
final class KeyspaceLosses {

    /** A machine never starts with damage in this file. */
    private static final String VITAL_FILE = "identity";

    private final KeyspaceServers servers;

    /** The machines whose removal was requested. It may happen at any later time. */
    private final Set<Long> removed = new TreeSet<>();

    private final Set<Long> retired = new HashSet<>();

    KeyspaceLosses(KeyspaceServers servers) {
        this.servers = servers;
    }

    /** Whether a machine's replicas are gone, or may go at any time. */
    boolean isLost(long machine) {
        var cluster = servers.cluster();
        return removed.contains(machine) || cluster.identityOf(machine) != machine || cluster.isDamaged(machine);
    }

    /** Whether a machine was removed, and no longer runs replicas. */
    boolean isRetired(long machine) {
        return retired.contains(machine);
    }

    /** A real server ends when it is removed. A simulated one must run at the end, so it goes on without replicas. */
    void retireRemovedMachines() {
        for (long id : removed) {
            boolean isOut =
                    servers.members().filter(members -> !members.contains(id)).isPresent();
            if (isOut && servers.cluster().identityOf(id) == id && retired.add(id)) {
                servers.cluster().kill(id);
                servers.cluster().restart(id);
            }
        }
    }

    /** See {@link Servers#accept}. */
    boolean accept(Fault fault) {
        return switch (fault) {
            case Fault.DiskCorrupt(var target, var path) -> canLose(target.in(servers.cluster()));
            case Fault.LoseMachine(var target) -> dispensable(target).isPresent();
            case Fault.Members(var change) -> accept(change);
            default -> true;
        };
    }

    /** As in a real cluster, a machine that was removed never returns. */
    private boolean accept(MembershipChange change) {
        var leavers = new ArrayList<Long>();
        for (MembershipChange.Step step : change.steps()) {
            long id = servers.cluster().identityOf(step.server());
            if (removed.contains(id)) {
                return false;
            }
            if (step instanceof MembershipChange.Step.Remove) {
                leavers.add(id);
            }
        }
        boolean isAccepted = leavers.isEmpty() ? servers.operator().hasBegun() : canLose(leavers);
        if (isAccepted) {
            removed.addAll(leavers);
        }
        return isAccepted;
    }

    /** The first machine from a target on that can be lost. */
    private Optional<Long> dispensable(Target target) {
        return servers.machinesFrom(target).stream()
                .map(KeyspaceMachine::id)
                .filter(id -> servers.cluster().disk(id).exists(VITAL_FILE) && canLose(List.of(id)))
                .filter(id -> AffordableDamage.isAffordable(
                        servers.cluster(), new Fault.DiskCorrupt(new Target.Server(id), VITAL_FILE)))
                .findFirst();
    }

    /** Only one machine at a time, because the controller cannot know of a loss and may place new keyspaces there. */
    private boolean canLose(List<Long> machines) {
        return machines.size() == 1
                && servers.operator().hasBegun()
                && servers.members()
                        .filter(members -> members.members().stream().noneMatch(this::isLost))
                        .isPresent()
                && servers.catalog().keyspaces().stream().allMatch(keyspace -> survives(keyspace, machines.getFirst()));
    }

    /**
     * Whether a keyspace keeps a majority without its replica on a machine. Every dead replica counts, because a
     * learner may still get a vote, and so does the smallest configuration that any replica knows.
     */
    private boolean survives(Keyspace keyspace, long machine) {
        if (keyspace.term() == 0) {
            return false;
        }
        SimulatedKeyspace known = servers.keyspace(keyspace.group());
        var dead = new HashSet<Long>();
        int voters = keyspace.wantedReplicas();
        for (Assignment replica : keyspace.replicas()) {
            if (replica.machine() == machine
                    || replica.isLost()
                    || isLost(replica.machine())
                    || known.isDead(replica.server())) {
                dead.add(replica.server());
            }
        }
        for (Configuration members : known.configurations()) {
            members.members().stream().filter(known::isDead).forEach(dead::add);
            voters = Math.min(voters, members.voters().size());
            voters = members.isJoint() ? Math.min(voters, members.oldVoters().size()) : voters;
        }
        return 2 * dead.size() < voters;
    }

    /** The fault must just have been {@linkplain #accept accepted}. */
    BooleanSupplier loseMachine(Target target) {
        long id = dispensable(target).orElseThrow();
        servers.note("S" + id + " is lost");
        servers.cluster().crash(id);
        servers.cluster().disk(id).corrupt(VITAL_FILE);
        return Boolean.TRUE::booleanValue;
    }

    /** Does nothing if the keyspace would not survive it. */
    BooleanSupplier loseReplica(String name, Target target) {
        Keyspace keyspace = servers.catalog().named(name);
        if (keyspace != null) {
            for (KeyspaceMachine machine : servers.machinesFrom(target)) {
                Replica replica = machine.storedOf(keyspace.group()).orElse(null);
                if (replica != null && survives(keyspace, machine.id())) {
                    servers.cluster().kill(machine.id());
                    machine.lose(replica);
                    return Boolean.TRUE::booleanValue;
                }
            }
        }
        return Boolean.FALSE::booleanValue;
    }
}
