package io.raftkv.jepsen.sim;

import io.raftkv.client.proto.etcdserverpb.LeaseGrantRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseGrantResponse;
import io.raftkv.client.proto.etcdserverpb.LeaseKeepAliveRequest;
import io.raftkv.client.proto.etcdserverpb.TxnRequest;
import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.workload.Etcd;
import io.raftkv.jepsen.workload.Store;
import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.MembershipChange;
import io.raftkv.raft.core.PeerProgress;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.raft.sim.Link;
import io.raftkv.raft.sim.Parcel;
import io.raftkv.raft.sim.SimulatedCluster;
import io.raftkv.raft.sim.SimulatedNetwork;
import io.raftkv.raft.sim.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Stages situations that random faults and requests rarely produce, on key-value servers that have recovered. Only a
 * wrong answer counts. A drill that cannot be carried out, for example because of a late election, proves nothing.
 */
final class Drills {

    private static final String KEY = "drill";

    /** Shorter than the outage, and much longer than the elections before and after it. */
    private static final Duration LEASE = Duration.ofSeconds(20);

    private static final Duration OUTAGE = Duration.ofSeconds(25);

    /** One run of so many has an outage, which takes longer than the other drills. */
    private static final int RUNS_PER_OUTAGE = 10;

    /** A log that may hold this much for a follower has room for all writes of a drill. */
    private static final long AMPLE_LOG_BYTES = 1 << 20;

    private static final int WRITES_AT_ONCE = 10;

    /** Longer than a server lets a request wait. */
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private final Simulation simulation;
    private final SimulatedServers servers;
    private final SimulatedCluster<?> cluster;

    Drills(Simulation simulation, SimulatedServers servers) {
        this.simulation = simulation;
        this.servers = servers;
        this.cluster = servers.cluster();
    }

    /** Carries out the drills and heals the network. Returns the first wrong answer. */
    Optional<Verdict> run() {
        if (cluster.leaders().size() != 1) {
            return Optional.empty();
        }
        long leader = cluster.leaders().getFirst();
        Configuration members = cluster.node(leader).raft().configuration();
        var followers = new ArrayList<>(members.voters());
        followers.remove((Long) leader);
        if (members.isJoint()
                || followers.isEmpty()
                || !members.voters().stream().allMatch(cluster::isRunning)) {
            return Optional.empty();
        }
        Optional<String> wrong;
        if (simulation.random("drills").nextInt(RUNS_PER_OUTAGE) == 0) {
            wrong = leaseInOutage(leader);
        } else {
            long isolated = followers.removeFirst();
            isolate(isolated);
            wrong = followers.isEmpty()
                    ? Optional.empty()
                    : staleAnswer(leader, isolated)
                            .or(() -> fatalRemoval(leader, isolated, followers))
                            .or(() -> snapshotInVain(leader, isolated));
        }
        cluster.network().heal();
        cluster.network().release();
        return wrong.map(text -> new Verdict.Invalid(text, Set.of("wrong answer"), List.of()));
    }

    /** A server that is cut off must answer no request that has to see the latest write. */
    private Optional<String> staleAnswer(long leader, long isolated) {
        if (answerTo(leader, store -> store.put(Etcd.put(KEY, "1"))).isEmpty() || !cluster.isRunning(isolated)) {
            return Optional.empty();
        }
        Store store = servers.store(isolated);
        var read = TxnRequest.newBuilder().addSuccess(Etcd.op(Etcd.get(KEY)));
        var staleRead = Etcd.op(Etcd.get(KEY).toBuilder().setSerializable(true).build());
        var requests = new LinkedHashMap<String, CompletableFuture<?>>();
        requests.put("a Range", store.range(Etcd.get(KEY)));
        requests.put("a Txn that reads", store.txn(read.build()));
        requests.put(
                "a Txn in which not all reads are serializable",
                store.txn(read.addFailure(staleRead).build()));
        requests.put(
                "a Txn that only compares",
                store.txn(TxnRequest.newBuilder()
                        .addCompare(Etcd.valueIs(KEY, "1"))
                        .build()));
        simulation.runFor(Calm.INTERVAL);
        return requests.entrySet().stream()
                .filter(request -> request.getValue().state() == Future.State.SUCCESS)
                .map(request -> "S" + isolated + " answered " + request.getKey()
                        + " from its own data, although it was cut off and the others had changed the key")
                .findFirst();
    }

    /** A leader must refuse to remove the followers without which it has no majority. */
    private Optional<String> fatalRemoval(long leader, long isolated, List<Long> reachable) {
        if (!cluster.isRunning(leader)) {
            return Optional.empty();
        }
        RaftNode<?> node = cluster.node(leader);
        simulation.runFor(node.raft().config().electionTimeout());
        Configuration before = node.raft().configuration();
        if (before.isJoint() || !before.isVoter(isolated) || before.voters().size() != reachable.size() + 2) {
            return Optional.empty();
        }
        var steps = reachable.stream().<MembershipChange.Step>map(MembershipChange.Step.Remove::new);
        var change =
                node.changeMembers(new MembershipChange(steps.toList(), MembershipChange.Safety.KEEP_LIVING_QUORUM));
        simulation.runUntil(change::isDone, PATIENCE);
        return Set.copyOf(node.raft().configuration().voters()).equals(Set.of(leader, isolated))
                ? Optional.of("S" + leader + " accepted the removal of all voters but itself and S" + isolated
                        + ", which it had not heard from for an election timeout; so it has no majority any more")
                : Optional.empty();
    }

    /** While it sends a snapshot, a leader must keep the entries after it. Otherwise the follower may never catch up. */
    private Optional<String> snapshotInVain(long leader, long isolated) {
        if (servers.config().snapshots().maxHeldLogBytes() < AMPLE_LOG_BYTES || !cluster.isRunning(leader)) {
            return Optional.empty();
        }
        RaftNode<?> node = cluster.node(leader);
        SimulatedNetwork network = cluster.network();
        compactLog(leader);
        network.hold(Parcel.OfSnapshot.class::isInstance);
        network.heal();
        simulation.runUntil(() -> network.held().stream().anyMatch(part -> part.to() == isolated), PATIENCE);
        Optional<Long> needed = entryAfterSnapshot(node, isolated);
        long term = node.raft().currentTerm();
        compactLog(leader);
        return needed.filter(index -> node.raft().currentTerm() == term
                        && index < node.raft().log().firstIndex())
                .map(index -> "S" + leader + " deleted entry " + index + ", which S" + isolated
                        + " needs after the snapshot that it is receiving, although the log had room for it");
    }

    private static Optional<Long> entryAfterSnapshot(RaftNode<?> leader, long follower) {
        return leader.raft().progress().stream()
                .filter(peer -> peer.server() == follower && peer.state() == PeerProgress.State.SNAPSHOT)
                .map(PeerProgress::nextIndex)
                .findFirst();
    }

    /** Writes more entries than the log retains, and makes the store durable. */
    private void compactLog(long server) {
        for (int written = 0; written <= servers.config().raft().retainedEntries(); written += WRITES_AT_ONCE) {
            var unused = answerTo(
                    server,
                    store -> CompletableFuture.allOf(Stream.generate(() -> store.put(Etcd.put(KEY, "2")))
                                    .limit(WRITES_AT_ONCE)
                                    .toArray(CompletableFuture<?>[]::new))
                            .thenApply(done -> true));
        }
        if (cluster.isRunning(server)) {
            cluster.node(server).persist();
            simulation.runFor(Calm.INTERVAL);
        }
    }

    /** The time without a leader must not count against a lease, because nobody can renew it then. */
    private Optional<String> leaseInOutage(long leader) {
        var grant = LeaseGrantRequest.newBuilder().setTTL(LEASE.toSeconds()).build();
        long begun = simulation.now();
        Optional<LeaseGrantResponse> granted = answerTo(leader, store -> store.grantLease(grant));
        if (granted.isEmpty()) {
            return Optional.empty();
        }
        cluster.ids().forEach(this::isolate);
        simulation.runFor(OUTAGE);
        cluster.network().heal();
        simulation.runUntil(() -> !cluster.leaders().isEmpty(), PATIENCE);
        simulation.runFor(Duration.ofSeconds(1));
        var renewal =
                LeaseKeepAliveRequest.newBuilder().setID(granted.get().getID()).build();
        return answerTo(leader, store -> store.keepAlive(renewal))
                .filter(renewed -> renewed.getTTL() <= 0)
                .filter(ended ->
                        simulation.now() - begun < OUTAGE.plus(PATIENCE).toNanos())
                .map(ended -> "a lease of " + LEASE.toSeconds() + " s ended in an outage of " + OUTAGE.toSeconds()
                        + " s, during which there was no leader to renew it");
    }

    private void isolate(long server) {
        cluster.trace().note(simulation.now(), "drill: S" + server + " is cut off");
        for (long other : cluster.ids()) {
            if (other != server) {
                cluster.network().cut(List.of(new Link(server, other), new Link(other, server)));
            }
        }
    }

    private <T> Optional<T> answerTo(long server, Function<Store, CompletableFuture<T>> request) {
        if (!cluster.isRunning(server)) {
            return Optional.empty();
        }
        CompletableFuture<T> answer = request.apply(servers.store(server));
        simulation.runUntil(answer::isDone, PATIENCE);
        return answer.state() == Future.State.SUCCESS ? Optional.of(answer.resultNow()) : Optional.empty();
    }
}
