package io.raftkv.jepsen.sim.internal;

import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.RoleName;
import io.raftkv.raft.node.RaftStatus;
import io.raftkv.raft.sim.Fault;
import io.raftkv.raft.sim.FaultInjector;
import io.raftkv.raft.sim.PartitionKind;
import io.raftkv.raft.sim.Simulation;
import io.raftkv.raft.sim.Target;
import io.raftkv.raft.storage.Replica;
import io.raftkv.server.catalog.Assignment;
import io.raftkv.server.catalog.Keyspace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Judges the keyspaces after the last fault. It only looks at replicas and sends them no request, because that would
 * wake a group that has gone to rest without a leader.
 *
 * <p>Each keyspace must have a leader, its voters on distinct machines, and equal stores, and no data of a removed replica
 * may remain. All groups must then quiesce, and must elect new leaders by themselves when the machine of a leader is cut
 * off.
 *
 * @param await is {@link SimulationProbe#await}
 */
record KeyspaceRecovery(Simulation simulation, KeyspaceServers servers, Predicate<BooleanSupplier> await) {

    private static final List<PartitionKind> CUTS =
            List.of(PartitionKind.PARTITION_ONE, PartitionKind.ONE_WAY_MUTE, PartitionKind.ONE_WAY_DEAF);

    /** Something that is not as it should be. Flaws of one kind are alike when a run is shrunk. */
    private record Flaw(String kind, String text) {}

    /** Null if all keyspaces recover, and then replace a leader that is cut off while they rest. */
    @Nullable
    Verdict run() {
        if (!await.test(() -> flaw().isEmpty())) {
            Flaw flaw = flaw().orElseThrow();
            return violation(
                    new Flaw(flaw.kind(), SimulationProbe.LIMIT.toSeconds() + " s after the faults, " + flaw.text()));
        }
        return differentStores()
                .or(this::neverAtRest)
                .or(this::loseLeaderAtRest)
                .map(this::violation)
                .or(() -> servers.catalog().keyspaces().stream()
                        .flatMap(keyspace -> justificationOf(keyspace).stream())
                        .findFirst()
                        .map(Verdict.Unknown::new))
                .orElse(null);
    }

    /**
     * Why no server can make a keyspace recover, if that is so. Losses are chosen so that all keyspaces survive them, but
     * a machine that is damaged or about to be removed may still run, and get new replicas.
     */
    Optional<String> justificationOf(Keyspace keyspace) {
        return keyspace.term() > 0
                        && servers.keyspace(keyspace.group()).dependsOnDoomedReplica(servers.losses()::isGone)
                ? Optional.of(nameOf(keyspace) + " needs a replica that began on a machine that was about to be lost")
                : Optional.empty();
    }

    /** Says where a keyspace is led. A machine also answers "no leader" if it forwards a request to the wrong machines. */
    String whyUnserved(Keyspace keyspace) {
        var replicas = replicasOf(keyspace);
        return leaderAmong(replicas)
                .map(leader -> keyspace.replica(leader.self()))
                .map(leader ->
                        ", but " + nameOf(keyspace) + " has a leader on S" + leader.machine() + " and replicas on "
                                + replicas.keySet().stream().map(id -> "S" + id).toList()
                                + ", so the route to them may be stale")
                .orElse(", and no replica of " + nameOf(keyspace) + " leads");
    }

    /** The keyspaces that must recover. */
    private Stream<Keyspace> keyspaces() {
        return servers.catalog().keyspaces().stream()
                .filter(keyspace -> justificationOf(keyspace).isEmpty());
    }

    private Optional<Flaw> flaw() {
        Configuration members = servers.members().orElse(null);
        if (members == null || !servers.operator().isDone()) {
            return flaw("no operator", "the first keyspace has not served the requests of the operator");
        }
        for (String name : servers.operator().promised()) {
            if (servers.catalog().named(name) == null) {
                return flaw("lost keyspace", "keyspace " + name + " was added, but is not in the catalog");
            }
        }
        List<Long> open = openAmong(members);
        return Stream.concat(
                        keyspaces().map(keyspace -> flawOf(keyspace, members, open)),
                        servers.machines().stream()
                                .filter(machine -> members.contains(machine.id()))
                                .map(this::orphanOn))
                .flatMap(Optional::stream)
                .findFirst();
    }

    /** {@code open} are the machines that can take replicas. */
    private Optional<Flaw> flawOf(Keyspace keyspace, Configuration machines, List<Long> open) {
        String it = nameOf(keyspace);
        if (keyspace.initialMembers().isEmpty() && 2 * open.size() <= keyspace.wantedReplicas()) {
            return Optional.empty();
        }
        SortedMap<Long, KeyspaceMachine.Running> replicas = replicasOf(keyspace);
        RaftStatus leader = leaderAmong(replicas).orElse(null);
        if (leader == null) {
            return flaw("no leader", it + " has no leader");
        }
        Configuration members = leader.configuration();
        var listed = new TreeSet<>(
                keyspace.replicas().stream().map(Assignment::server).toList());
        if (members.isJoint()
                || !members.members().equals(listed)
                || members.voters().size() != listed.size()) {
            return flaw("wrong voters", it + " has the members " + members + ", but the voters should be " + listed);
        }
        boolean hasSpace = hasSpace(keyspace, open);
        if (listed.size() > keyspace.wantedReplicas() || (hasSpace && listed.size() < keyspace.wantedReplicas())) {
            return flaw("wrong voters", it + " has " + listed.size() + " voters, not " + keyspace.wantedReplicas());
        }
        if (keyspace.replicas().stream().map(Assignment::machine).distinct().count() < listed.size()) {
            return flaw("misplaced", it + " has two replicas on one machine");
        }
        for (Assignment replica : keyspace.replicas()) {
            String there = it + " has a replica on S" + replica.machine();
            KeyspaceMachine.Running store = replicas.get(replica.machine());
            if (!machines.contains(replica.machine())) {
                return flaw("misplaced", there + ", which is no longer a member");
            }
            if (hasSpace && !open.contains(replica.machine())) {
                return flaw("misplaced", there + ", which is drained");
            }
            if (replica.isLost() || (replica.isLeaving() && open.size() >= keyspace.wantedReplicas())) {
                return flaw("misplaced", there + " that is " + (replica.isLost() ? "lost" : "leaving"));
            }
            if (store == null || store.node().status().self() != replica.server()) {
                return flaw("behind", there + " that does not run");
            }
            if (store.node().status().appliedIndex() != leader.lastLogIndex()) {
                return flaw(
                        "behind",
                        there + " that has applied " + store.node().status().appliedIndex() + " of the leader's "
                                + leader.lastLogIndex() + " entries");
            }
        }
        return Optional.empty();
    }

    private Optional<Flaw> orphanOn(KeyspaceMachine machine) {
        if (!servers.cluster().isRunning(machine.id())) {
            return flaw("behind", "S" + machine.id() + " does not run");
        }
        for (Replica replica : machine.list()) {
            Keyspace keyspace = servers.catalog().keyspace(replica.group());
            if (keyspace == null || keyspace.replica(replica.server()) == null) {
                return flaw(
                        "orphan",
                        "S" + machine.id() + " still has data of replica " + replica.server() + " of keyspace "
                                + servers.keyspace(replica.group()).label() + ", which was removed");
            }
        }
        return Optional.empty();
    }

    /** All replicas have applied the same entries by now. */
    private Optional<Flaw> differentStores() {
        return keyspaces()
                .filter(keyspace -> {
                    var replicas = replicasOf(keyspace);
                    replicas.keySet().removeIf(machine -> keyspace.replicaOn(machine) == null);
                    return replicas.values().stream()
                                    .map(store -> SimulatedServers.stateOf(store.data()))
                                    .distinct()
                                    .count()
                            > 1;
                })
                .findFirst()
                .map(keyspace -> new Flaw("different stores", "the stores of " + nameOf(keyspace) + " differ"));
    }

    /** Waits until all groups rest at the same time, and are still as they should be. */
    private Optional<Flaw> neverAtRest() {
        var _ = await.test(() -> restless().isEmpty() && flaw().isEmpty());
        String text = " got no request for " + SimulationProbe.LIMIT.toSeconds() + " s, and did not quiesce";
        return flaw().or(() -> restless().map(keyspace -> new Flaw("no rest", nameOf(keyspace) + text)));
    }

    private Optional<Keyspace> restless() {
        Duration longerThanHeartbeats = servers.config().raft().electionTimeout();
        return keyspaces()
                .filter(keyspace -> !servers.keyspace(keyspace.group()).hasRestedFor(longerThanHeartbeats))
                .findFirst();
    }

    /** Cuts off the machine of a leader, while all groups rest. They must go on without it. */
    private Optional<Flaw> loseLeaderAtRest() {
        Configuration members = servers.members().orElseThrow();
        List<Keyspace> able = keyspaces()
                .filter(keyspace ->
                        keyspace.replicas().stream().filter(keyspace::votes).count() >= 3)
                .toList();
        if (able.isEmpty()) {
            return Optional.empty();
        }
        var random = simulation.random("recovery of keyspaces");
        Keyspace chosen = able.get(random.nextInt(able.size()));
        Assignment victim = leaderAmong(replicasOf(chosen))
                .map(leader -> chosen.replica(leader.self()))
                .orElse(null);
        if (victim == null) {
            return flaw("no leader", nameOf(chosen) + " is quiescent without a leader");
        }
        long machine = victim.machine();
        var injector = new FaultInjector(simulation, servers.cluster());
        var cut = new Fault.Partition(CUTS.get(random.nextInt(CUTS.size())), List.of(new Target.Server(machine)));
        // Waiting for replacements takes long, so only some runs do it.
        boolean mustReplace = cut.kind() == PartitionKind.PARTITION_ONE && members.isMajority(id -> id != machine);
        String limit = " within " + SimulationProbe.LIMIT.toSeconds() + " s of '" + cut.text() + "'";
        injector.inject(cut);
        Optional<Flaw> flaw = firstThatNever(able, keyspace -> hasLeaderBeside(keyspace, machine))
                .map(name -> new Flaw("no leader", name + " was idle, and elected no new leader" + limit))
                .or(() -> firstThatNever(
                                mustReplace ? able : List.of(), keyspace -> hasLeftIfItCan(keyspace, machine, members))
                        .map(name -> new Flaw("not replaced", name + " did not replace its replica" + limit)));
        injector.inject(new Fault.HealNetwork());
        return flaw;
    }

    /** Waits until a condition has held for each keyspace, and names one for which it did not. */
    private Optional<String> firstThatNever(List<Keyspace> keyspaces, Predicate<Keyspace> condition) {
        var waiting = new ArrayList<>(keyspaces);
        var _ = await.test(() -> {
            waiting.removeIf(then -> {
                Keyspace now = servers.catalog().keyspace(then.group());
                return now == null || condition.test(now);
            });
            return waiting.isEmpty();
        });
        return waiting.stream().findFirst().map(this::nameOf);
    }

    private boolean hasLeaderBeside(Keyspace keyspace, long machine) {
        var others = replicasOf(keyspace);
        others.remove(machine);
        return leaderAmong(others).isPresent();
    }

    private boolean hasLeftIfItCan(Keyspace keyspace, long machine, Configuration members) {
        Assignment replica = keyspace.replicaOn(machine);
        List<Long> open = openAmong(members);
        boolean hasSuccessor = keyspace.staying().stream()
                        .filter(other -> other.machine() != machine)
                        .count()
                >= keyspace.wantedReplicas();
        return replica == null || (!hasSuccessor && !hasSpace(keyspace, open));
    }

    private List<Long> openAmong(Configuration members) {
        return members.members().stream()
                .filter(id -> !servers.catalog().machine(id).draining())
                .toList();
    }

    private static boolean hasSpace(Keyspace keyspace, List<Long> open) {
        return open.stream().anyMatch(id -> keyspace.replicaOn(id) == null);
    }

    /** The replicas that run, by machine. */
    private SortedMap<Long, KeyspaceMachine.Running> replicasOf(Keyspace keyspace) {
        var replicas = new TreeMap<Long, KeyspaceMachine.Running>();
        for (KeyspaceMachine machine : servers.machines()) {
            machine.replicaOf(keyspace.group()).ifPresent(store -> replicas.put(machine.id(), store));
        }
        return replicas;
    }

    private static Optional<RaftStatus> leaderAmong(Map<Long, KeyspaceMachine.Running> replicas) {
        return replicas.values().stream()
                .map(store -> store.node().status())
                .filter(status -> status.role() == RoleName.LEADER)
                .max(Comparator.comparingLong(RaftStatus::term));
    }

    private String nameOf(Keyspace keyspace) {
        return "keyspace " + servers.keyspace(keyspace.group()).label();
    }

    private static Optional<Flaw> flaw(String kind, String text) {
        return Optional.of(new Flaw(kind, text));
    }

    /** Adds what the catalog says about each replica, and what the replica says itself. */
    private Verdict violation(Flaw flaw) {
        var lines = new ArrayList<>(List.of(flaw.text()));
        keyspaces()
                .filter(keyspace -> flaw.text().contains(nameOf(keyspace) + " "))
                .forEach(keyspace -> {
                    var running = replicasOf(keyspace);
                    keyspace.replicas()
                            .forEach(replica -> lines.add(describe(replica, running.get(replica.machine()))));
                });
        return new Verdict.Invalid(String.join("\n  ", lines), Set.of(flaw.kind()), List.of());
    }

    private String describe(Assignment replica, KeyspaceMachine.@Nullable Running store) {
        String listed = "replica " + replica.server() + " on S" + replica.machine()
                + (servers.catalog().machine(replica.machine()).draining() ? " (drained)" : "") + ": "
                + replica.stage().name().toLowerCase(Locale.ROOT)
                + (replica.isLost() ? ", lost because " + replica.trouble() : "")
                + (replica.isLeaving() ? ", leaving because " + replica.whyLeaving() : "");
        if (store == null) {
            return listed + "; does not run";
        }
        RaftStatus status = store.node().status();
        return listed + "; " + status.role().name().toLowerCase(Locale.ROOT) + " in term " + status.term()
                + ", has applied " + status.appliedIndex() + " of " + status.lastLogIndex() + " entries, "
                + SimulatedServers.stateOf(store.data()) + ", members " + status.configuration();
    }
}
