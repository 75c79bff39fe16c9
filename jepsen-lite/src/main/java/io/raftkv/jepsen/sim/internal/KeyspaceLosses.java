package io.raftkv.jepsen.sim.internal;

import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.MembershipChange;
import io.raftkv.raft.core.MembershipChange.Step;
import io.raftkv.raft.sim.Fault;
import io.raftkv.raft.sim.Target;
import io.raftkv.server.catalog.Assignment;
import io.raftkv.server.catalog.Keyspace;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Destroys machines and replicas, but only as many as every keyspace can survive. A machine whose first keyspace is
 * damaged, or that is removed from it, is lost too.
 */
final class KeyspaceLosses {

    /** A machine never starts with damage in this file. */
    private static final String VITAL_FILE = "identity";

    /** With fewer machines, nothing can be lost any more. */
    private static final int ENOUGH_MACHINES = 3;

    private final KeyspaceServers servers;

    /** The machines whose removal was requested. It may happen at any later time. */
    private final Set<Long> removed = new TreeSet<>();

    private final Set<Long> retired = new HashSet<>();

    KeyspaceLosses(KeyspaceServers servers) {
        this.servers = servers;
    }

    /** Whether a machine's replicas are gone, or may go at any time. */
    boolean isLost(long machine) {
        return removed.contains(machine) || isDestroyed(machine);
    }

    private boolean isDestroyed(long machine) {
        return servers.cluster().identityOf(machine) != machine
                || servers.cluster().isDamaged(machine);
    }

    /** Whether a machine will certainly never run its replicas again. */
    boolean isGone(long machine) {
        return isRetired(machine) || servers.cluster().identityOf(machine) != machine;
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
    Optional<Fault> accept(Fault fault) {
        if (fault instanceof Fault.Members(var change)) {
            return accept(change).map(Fault.Members::new);
        }
        boolean isAffordable = switch (fault) {
            case Fault.DiskCorrupt(var target, var path) -> canLose(target.in(servers.cluster()));
            case Fault.LoseMachine(var target) -> dispensable(target).isPresent();
            case Fault.LoseReplica(var name, var target) ->
                withDispensableReplica(name, target).isPresent();
            default -> true;
        };
        return isAffordable ? Optional.of(fault) : Optional.empty();
    }

    /**
     * A change removes only one machine, and another one if the keyspaces cannot do without the one that it names. As in
     * a real cluster, a machine that was removed never returns.
     */
    private Optional<MembershipChange> accept(MembershipChange change) {
        var steps = new ArrayList<>(change.steps());
        steps.removeIf(Step.Remove.class::isInstance);
        List<Long> joiningMembers = steps.stream().map(this::machineOf).toList();
        if (!servers.operator().hasBegun() || joiningMembers.stream().anyMatch(removed::contains)) {
            return Optional.empty();
        }
        List<Long> named = change.steps().stream()
                .filter(Step.Remove.class::isInstance)
                .map(this::machineOf)
                .toList();
        if (named.isEmpty()) {
            return Optional.of(change);
        }
        Set<Long> members = servers.members().orElse(Configuration.NONE).members();
        boolean hasSpare = Stream.concat(members.stream(), joiningMembers.stream())
                        .distinct()
                        .count()
                > ENOUGH_MACHINES;
        Optional<Long> leaver = servers.machinesFrom(new Target.Server(named.getFirst())).stream()
                .map(KeyspaceMachine::id)
                .filter(id -> hasSpare || named.equals(List.of(id)))
                .filter(id -> members.contains(id) && !joiningMembers.contains(id) && canLose(List.of(id)))
                .findFirst();
        if (leaver.isEmpty()) {
            return Optional.empty();
        }
        removed.add(leaver.get());
        steps.add(new Step.Remove(leaver.get()));
        return Optional.of(new MembershipChange(steps, change.safety()));
    }

    private long machineOf(Step step) {
        return servers.cluster().identityOf(step.server());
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

    /**
     * Only one machine at a time, because the controller cannot know of a loss and may place new keyspaces there. A
     * request to remove a machine may have failed, so that machine can be hit again.
     */
    private boolean canLose(List<Long> machines) {
        return machines.size() == 1
                && servers.operator().hasBegun()
                && servers.members()
                        .filter(members -> members.members().stream()
                                .noneMatch(id -> machines.contains(id) ? isDestroyed(id) : isLost(id)))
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

    /** The fault must just have been {@linkplain #accept accepted}. */
    BooleanSupplier loseReplica(String name, Target target) {
        KeyspaceMachine machine = withDispensableReplica(name, target).orElseThrow();
        long group = Objects.requireNonNull(servers.catalog().named(name)).group();
        servers.cluster().kill(machine.id());
        machine.lose(machine.storedOf(group).orElseThrow());
        return Boolean.TRUE::booleanValue;
    }

    /** The first machine from a target on whose replica of a keyspace can be lost. */
    private Optional<KeyspaceMachine> withDispensableReplica(String name, Target target) {
        Keyspace keyspace = servers.catalog().named(name);
        return servers.machinesFrom(target).stream()
                .filter(machine -> keyspace != null
                        && machine.storedOf(keyspace.group()).isPresent()
                        && survives(keyspace, machine.id()))
                .findFirst();
    }
}
