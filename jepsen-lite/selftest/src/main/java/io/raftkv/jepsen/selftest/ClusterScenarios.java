package io.raftkv.jepsen.selftest;

import static io.raftkv.jepsen.selftest.ScenarioCluster.KEY;
import static io.raftkv.jepsen.selftest.ScenarioCluster.TIMEOUT;

import io.raftkv.client.proto.etcdserverpb.AlarmRequest;
import io.raftkv.client.proto.etcdserverpb.AuthGrpc;
import io.raftkv.client.proto.etcdserverpb.AuthRoleListRequest;
import io.raftkv.client.proto.etcdserverpb.AuthStatusRequest;
import io.raftkv.client.proto.etcdserverpb.AuthUserListRequest;
import io.raftkv.client.proto.etcdserverpb.AuthenticateRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseGrantResponse;
import io.raftkv.client.proto.etcdserverpb.LeaseLeasesRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseTimeToLiveRequest;
import io.raftkv.client.proto.etcdserverpb.TxnRequest;
import io.raftkv.client.proto.v3electionpb.ElectionGrpc;
import io.raftkv.client.proto.v3electionpb.LeaderRequest;
import io.raftkv.jepsen.checker.ElectionChecker;
import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.model.Accounts;
import io.raftkv.jepsen.sim.internal.SimulatedServers;
import io.raftkv.jepsen.sim.invariant.StablePeriod;
import io.raftkv.jepsen.workload.Store;
import io.raftkv.jepsen.workload.internal.Etcd;
import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.MembershipChange;
import io.raftkv.raft.core.PeerProgress;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.raft.sim.Packet;
import io.raftkv.raft.sim.SimulatedCluster;
import io.raftkv.raft.sim.SimulatedNetwork;
import io.raftkv.raft.sim.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Stages situations that random faults and requests rarely produce, on key-value servers that have recovered. Only a
 * wrong answer counts. A scenario that cannot be carried out, for example because of a late election, proves nothing.
 */
final class ClusterScenarios {

    /** Shorter than the outage, and much longer than the elections before and after it. */
    private static final Duration LEASE = Duration.ofSeconds(20);

    private static final Duration OUTAGE = Duration.ofSeconds(25);

    /** Enough for an election, and for revoking a lease. */
    private static final Duration AFTER_JUMP = Duration.ofSeconds(4);

    /** One run of so many has an outage, which takes longer than the other scenarios. */
    private static final int RUNS_PER_OUTAGE = 10;

    /** Each of the last scenarios has a few runs of so many. */
    private static final int RUNS_PER_LAST_SCENARIO = 12;

    /** The first ones may time out in an election. */
    private static final int ATTEMPTS = 5;

    /** Refusals that say something about the data, and are therefore answers. */
    private static final Set<String> TELLING_REFUSALS = Set.of(Accounts.NOT_ENABLED, ElectionChecker.NO_LEADER);

    /** A log that may hold this much for a follower has space for all writes of a scenario. */
    private static final long AMPLE_LOG_BYTES = 1 << 20;

    private final ScenarioCluster tested;
    private final Simulation simulation;
    private final SimulatedServers servers;
    private final SimulatedCluster<?> cluster;

    ClusterScenarios(ScenarioCluster tested) {
        this.tested = tested;
        this.simulation = tested.simulation();
        this.servers = tested.servers();
        this.cluster = tested.cluster();
    }

    /** Carries out the scenarios after which the stores can still be compared. Returns the first wrong answer. */
    Optional<Verdict> run() {
        long leader = tested.leader();
        if (simulation.random("drills").nextInt(RUNS_PER_OUTAGE) == 0) {
            return end(leaseInOutage(leader));
        }
        return tested.followers().size() < 2 ? Optional.empty() : end(isolatedFollower());
    }

    /** Cuts off one of at least two followers, and returns the first wrong answer. */
    Optional<String> isolatedFollower() {
        long leader = tested.leader();
        var followers = new ArrayList<>(tested.followers());
        long isolated = followers.removeFirst();
        tested.isolate(isolated);
        return staleAnswer(leader, isolated)
                .or(() -> staleLearner(leader))
                .or(() -> fatalRemoval(leader, isolated, followers))
                .or(() -> snapshotInVain(leader, isolated));
    }

    /** In some runs, carries out a scenario that compacts the stores or changes the members. Nothing may follow it. */
    Optional<Verdict> runLast() {
        RandomGenerator random = simulation.random("last drill");
        if (tested.followers().size() < 2) {
            return Optional.empty();
        }
        return switch (random.nextInt(RUNS_PER_LAST_SCENARIO)) {
            case 0 -> end(new MemberScenario(tested, random, /* asksLeader= */ false).run());
            case 1 -> end(new CatchUpScenario(tested).run());
            case 2, 3 -> end(new MemberScenario(tested, random, /* asksLeader= */ true).run());
            case 4, 5, 6, 7 ->
                cluster.ids().stream().anyMatch(cluster::isDiskToBlame) ? Optional.empty() : judgeSecondCrash();
            default -> Optional.empty();
        };
    }

    /** Empty only if a write was read back. */
    Optional<Verdict> judgeSecondCrash() {
        return end(secondCrash())
                .or(() -> tested.hasChecked().get()
                        ? Optional.empty()
                        : Optional.of(new Verdict.Unknown(
                                "no write was acknowledged before the second crash, so nothing was read back")));
    }

    /** The servers have worked since their recovery. Whatever that has left on their disks must survive a power loss of all. */
    Optional<String> secondCrash() {
        var written = Stream.generate(() -> tested.answerTo(tested.leader(), store -> store.put(Etcd.put(KEY, "4"))))
                .limit(ATTEMPTS)
                .flatMap(Optional::stream)
                .findFirst();
        tested.hasChecked().set(written.isPresent());
        cluster.trace().note(simulation.now(), "all servers lose power");
        cluster.ids().forEach(cluster::crash);
        cluster.ids().forEach(cluster::restart);
        simulation.runUntil(() -> !cluster.leaders().isEmpty(), TIMEOUT);
        return written.map(put -> put.getHeader().getRevision())
                .flatMap(revision -> cluster.ids().stream()
                        .filter(id ->
                                id == tested.leader() || tested.followers().contains(id))
                        .flatMap(id -> lostWrite(id, revision).stream())
                        .findFirst());
    }

    private Optional<String> lostWrite(long server, long revision) {
        var answer = Stream.generate(() -> tested.answerTo(server, store -> store.range(Etcd.get(KEY))))
                .limit(ATTEMPTS)
                .flatMap(Optional::stream)
                .findFirst();
        if (answer.isEmpty()) {
            return Optional.of("after a power loss of all servers, S" + server
                    + " should serve again, but answered none of " + ATTEMPTS + " reads");
        }
        return answer.map(read -> read.getKvsCount() == 0 ? 0 : read.getKvs(0).getModRevision())
                .filter(found -> found < revision) // an earlier attempt may be applied later
                .map(found -> "after a power loss of all servers, S" + server + " has the key " + KEY
                        + " from revision " + found + ", but its write was acknowledged with revision " + revision);
    }

    private Optional<Verdict> end(Optional<String> wrong) {
        tested.heal();
        return wrong.map(text -> new Verdict.Invalid(text, Set.of("wrong answer"), List.of()));
    }

    private Optional<String> staleLearner(long leader) {
        Optional<Long> learner = cluster.ids().stream()
                .filter(id -> cluster.isRunning(leader)
                        && cluster.node(leader)
                                .raft()
                                .configuration()
                                .learners()
                                .contains(id))
                .findFirst();
        learner.ifPresent(tested::isolate);
        return learner.flatMap(id -> staleAnswer(leader, id));
    }

    /** A server that is cut off must answer no request that has to see the latest write. */
    private Optional<String> staleAnswer(long leader, long isolated) {
        if (tested.answerTo(leader, store -> store.put(Etcd.put(KEY, "1"))).isEmpty() || !cluster.isRunning(isolated)) {
            return Optional.empty();
        }
        tested.hasChecked().set(true);
        var requests = linearizableRequests(servers.store(isolated));
        simulation.runFor(StablePeriod.INTERVAL);
        return requests.entrySet().stream()
                .filter(request -> isAnswered(request.getValue()))
                .map(request -> "S" + isolated + " answered " + request.getKey()
                        + " from its own data, although it was cut off and the others had gone on")
                .findFirst();
    }

    /** Sends each kind of request that only reads, and whose answer must be up to date. */
    private static Map<String, CompletableFuture<?>> linearizableRequests(Store store) {
        var read = TxnRequest.newBuilder().addSuccess(Etcd.op(Etcd.get(KEY)));
        var staleRead = Etcd.op(Etcd.get(KEY).toBuilder().setSerializable(true).build());
        var requests = new LinkedHashMap<String, CompletableFuture<?>>();
        requests.put("a Range", store.range(Etcd.get(KEY)));
        requests.put("a RangeStream", store.rangeStream(Etcd.get(KEY)));
        requests.put("a Txn that reads", store.txn(read.build()));
        requests.put(
                "a Txn in which not all reads are serializable",
                store.txn(read.addFailure(staleRead).build()));
        requests.put(
                "a Txn that only compares",
                store.txn(TxnRequest.newBuilder()
                        .addCompare(Etcd.valueIs(KEY, "1"))
                        .build()));
        requests.put(
                "LeaseTimeToLive",
                store.timeToLive(LeaseTimeToLiveRequest.newBuilder().setID(1).build()));
        requests.put("LeaseLeases", store.leases(LeaseLeasesRequest.getDefaultInstance()));
        requests.put("a list of alarms", store.alarm(AlarmRequest.getDefaultInstance()));
        store.rpc().ifPresent(rpc -> {
            var election = LeaderRequest.newBuilder().setName(Etcd.bytes(KEY));
            var login = AuthenticateRequest.newBuilder().setName(KEY);
            requests.put("a linearizable MemberList", MemberScenario.list(rpc));
            requests.put("Leader", rpc.ask(ElectionGrpc.getLeaderMethod(), election.build()));
            requests.put("Authenticate", rpc.ask(AuthGrpc.getAuthenticateMethod(), login.build()));
            requests.put("AuthStatus", rpc.ask(AuthGrpc.getAuthStatusMethod(), AuthStatusRequest.getDefaultInstance()));
            requests.put("UserList", rpc.ask(AuthGrpc.getUserListMethod(), AuthUserListRequest.getDefaultInstance()));
            requests.put("RoleList", rpc.ask(AuthGrpc.getRoleListMethod(), AuthRoleListRequest.getDefaultInstance()));
        });
        return requests;
    }

    private static boolean isAnswered(CompletableFuture<?> request) {
        return request.state() == Future.State.SUCCESS
                || (request.state() == Future.State.FAILED
                        && TELLING_REFUSALS.contains(
                                String.valueOf(request.exceptionNow().getMessage())));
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
        simulation.runUntil(change::isDone, TIMEOUT);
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
        tested.compactLog(leader);
        network.hold(Packet.OfSnapshot.class::isInstance);
        network.heal();
        simulation.runUntil(() -> network.held().stream().anyMatch(part -> part.to() == isolated), TIMEOUT);
        Optional<Long> needed = entryAfterSnapshot(node, isolated);
        long term = node.raft().currentTerm();
        tested.compactLog(leader);
        return needed.filter(index -> node.raft().currentTerm() == term
                        && index < node.raft().log().firstIndex())
                .map(index -> "S" + leader + " deleted entry " + index + ", which S" + isolated
                        + " needs after the snapshot that it is receiving, although the log had space for it");
    }

    private static Optional<Long> entryAfterSnapshot(RaftNode<?> leader, long follower) {
        return leader.raft().progress().stream()
                .filter(peer -> peer.server() == follower && peer.state() == PeerProgress.State.SNAPSHOT)
                .map(PeerProgress::nextIndex)
                .findFirst();
    }

    /** The time without a leader must not count against a lease, because nobody can renew it then. */
    Optional<String> leaseInOutage(long leader) {
        var grant = Etcd.grant(0, LEASE.toSeconds());
        long begun = simulation.now();
        Optional<LeaseGrantResponse> granted = tested.answerTo(leader, store -> store.grantLease(grant));
        if (granted.isEmpty()) {
            return Optional.empty();
        }
        cluster.ids().forEach(tested::isolate);
        simulation.runFor(OUTAGE);
        cluster.network().heal();
        simulation.runUntil(() -> !cluster.leaders().isEmpty(), TIMEOUT);
        simulation.runFor(Duration.ofSeconds(1));
        var renewal = Etcd.keepAlive(granted.get().getID());
        var answer = tested.answerTo(leader, store -> store.keepAlive(renewal));
        tested.hasChecked().set(answer.isPresent());
        return answer.filter(renewed -> renewed.getTTL() <= 0)
                .filter(ended -> simulation.now() - begun < OUTAGE.plus(TIMEOUT).toNanos())
                .map(ended -> "a lease of " + LEASE.toSeconds() + " s ended in an outage of " + OUTAGE.toSeconds()
                        + " s, during which there was no leader to renew it")
                .or(() -> leaseInClockJump(leader));
    }

    /** A jump of the clocks must not count against a lease either, because its client has had no time to renew it. */
    private Optional<String> leaseInClockJump(long server) {
        var granted = tested.answerTo(server, store -> store.grantLease(Etcd.grant(0, LEASE.toSeconds())));
        long begun = simulation.now();
        if (granted.isEmpty()) {
            return Optional.empty();
        }
        simulation.runFor(Duration.ofSeconds(1)); // until all members count its time
        cluster.trace().note(simulation.now(), "drill: all clocks jump ahead");
        cluster.ids().forEach(id -> cluster.clock(id).jump(OUTAGE));
        simulation.runFor(AFTER_JUMP);
        var renewal = Etcd.keepAlive(granted.get().getID());
        return tested.answerTo(server, store -> store.keepAlive(renewal))
                .filter(renewed -> renewed.getTTL() <= 0)
                .map(ended -> "a lease of " + LEASE.toSeconds() + " s ended after "
                        + Duration.ofNanos(simulation.now() - begun).toSeconds() + " s, because the clocks jumped by "
                        + OUTAGE.toSeconds() + " s");
    }
}
