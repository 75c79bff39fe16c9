package io.raftkv.jepsen.selftest;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.raftkv.client.proto.etcdserverpb.ClusterGrpc;
import io.raftkv.client.proto.etcdserverpb.Member;
import io.raftkv.client.proto.etcdserverpb.MemberAddRequest;
import io.raftkv.client.proto.etcdserverpb.MemberAddResponse;
import io.raftkv.client.proto.etcdserverpb.MemberListRequest;
import io.raftkv.client.proto.etcdserverpb.MemberListResponse;
import io.raftkv.client.proto.etcdserverpb.MemberPromoteRequest;
import io.raftkv.client.proto.etcdserverpb.MemberPromoteResponse;
import io.raftkv.client.proto.etcdserverpb.MemberRemoveRequest;
import io.raftkv.client.proto.etcdserverpb.MemberRemoveResponse;
import io.raftkv.client.proto.etcdserverpb.MemberUpdateRequest;
import io.raftkv.client.proto.etcdserverpb.MemberUpdateResponse;
import io.raftkv.jepsen.workload.Rpc;
import io.raftkv.raft.core.AppendEntries;
import io.raftkv.raft.core.EntryType;
import io.raftkv.raft.core.ForwardedChange;
import io.raftkv.raft.sim.Packet;
import io.raftkv.raft.sim.SimulatedCluster;
import io.raftkv.raft.sim.SimulatedNetwork;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Adds, updates, promotes and removes a learner through the Cluster service, and often cuts off the leader while a
 * change is on its way. A change that is reported as made must show in the answer, and in the next linearizable list of
 * the former leader. The scenario ends at the first change that fails, because that may still take effect later.
 */
final class MemberScenario {

    /** The id of a machine that no fault adds. */
    private static final long JOINING_MEMBER = 900;

    private static final String FIRST_URL = "http://127.0.0.1:1";
    private static final String SECOND_URL = "http://127.0.0.1:2";

    /** About the time that a quiet cluster needs for a change. */
    private static final long CHANGE_NANOS = 4_000_000;

    private final ScenarioCluster tested;
    private final SimulatedCluster<?> cluster;
    private final RandomGenerator random;
    private final boolean asksLeader;
    private @Nullable String wrong;

    MemberScenario(ScenarioCluster tested, RandomGenerator random, boolean asksLeader) {
        this.asksLeader = asksLeader;
        this.tested = tested;
        this.cluster = tested.cluster();
        this.random = random;
    }

    /** Returns the first wrong answer. */
    Optional<String> run() {
        var _ = (random.nextInt(3) == 0 ? promoteJoiningMember() : add())
                .flatMap(this::update)
                .flatMap(this::remove);
        return Optional.ofNullable(wrong);
    }

    /** A learner needs no server, as long as it is not promoted. */
    private Optional<Long> add() {
        var request = MemberAddRequest.newBuilder().addPeerURLs(FIRST_URL).setIsLearner(true);
        return change(
                        ClusterGrpc.getMemberAddMethod(),
                        request.build(),
                        MemberAddResponse::getMembersList,
                        members ->
                                members.stream().anyMatch(member -> member.getIsLearner() && isAt(member, FIRST_URL)))
                .map(added -> added.getMember().getID());
    }

    private Optional<Long> promoteJoiningMember() {
        tested.addLearner(JOINING_MEMBER);
        var request = MemberPromoteRequest.newBuilder().setID(JOINING_MEMBER);
        return change(
                        ClusterGrpc.getMemberPromoteMethod(),
                        request.build(),
                        MemberPromoteResponse::getMembersList,
                        has(JOINING_MEMBER, member -> !member.getIsLearner()))
                .map(promoted -> JOINING_MEMBER);
    }

    private Optional<Long> update(long id) {
        var request = MemberUpdateRequest.newBuilder().setID(id).addPeerURLs(SECOND_URL);
        return change(
                        ClusterGrpc.getMemberUpdateMethod(),
                        request.build(),
                        MemberUpdateResponse::getMembersList,
                        has(id, member -> isAt(member, SECOND_URL)))
                .map(updated -> id);
    }

    private Optional<MemberRemoveResponse> remove(long id) {
        var request = MemberRemoveRequest.newBuilder().setID(id);
        return change(
                ClusterGrpc.getMemberRemoveMethod(),
                request.build(),
                MemberRemoveResponse::getMembersList,
                has(id, member -> true).negate());
    }

    private static Predicate<List<Member>> has(long id, Predicate<Member> condition) {
        return members ->
                members.stream().filter(member -> member.getID() == id).anyMatch(condition);
    }

    private static boolean isAt(Member member, String url) {
        return member.getPeerURLsList().equals(List.of(url));
    }

    /** Asks for a change. Empty if it has failed, or its answer is wrong. */
    private <Q extends Message, A> Optional<A> change(
            MethodDescriptor<Q, A> method, Q request, Function<A, List<Member>> shown, Predicate<List<Member>> isMade) {
        var now = ScenarioCluster.of(tested.simulation(), tested.servers());
        if (now.isEmpty()) {
            return Optional.empty();
        }
        long leader = now.get().leader();
        long asked = asksLeader ? leader : now.get().followers().getFirst();
        var response = ScenarioCluster.rpcOf(tested.servers().store(asked)).ask(method, request);
        if (random.nextBoolean()) {
            loseLeader(leader, response);
        }
        Optional<A> answer = tested.await(response);
        tested.heal();
        if (answer.isEmpty()) {
            return answer;
        }
        tested.hasChecked().set(true);
        String made = "S" + asked + " reported " + method.getBareMethodName() + " as made, but ";
        if (!isMade.test(shown.apply(answer.get()))) {
            wrong = made + "the members in its answer do not show the change: " + textOf(shown.apply(answer.get()));
        } else {
            wrong = tested.answerTo(leader, store -> list(ScenarioCluster.rpcOf(store)))
                    .filter(isMade.negate())
                    .map(members -> made + "a later linearizable MemberList of S" + leader
                            + " does not show the change: " + textOf(members))
                    .orElse(null);
        }
        return answer.filter(right -> wrong == null);
    }

    private static List<String> textOf(List<Member> members) {
        return members.stream()
                .map(member -> (member.getIsLearner() ? "learner S" : "voter S") + member.getID() + " at "
                        + member.getPeerURLsList())
                .toList();
    }

    /** Cuts off the leader before the change reaches it, or while it makes the change. */
    private void loseLeader(long leader, CompletableFuture<?> response) {
        SimulatedNetwork network = cluster.network();
        network.hold(packet -> packet instanceof Packet.OfMessage(var message)
                && (asksLeader ? carriesChange(message) : message instanceof ForwardedChange));
        tested.simulation().runUntil(() -> response.isDone() || !network.held().isEmpty(), ScenarioCluster.TIMEOUT);
        if (asksLeader && random.nextBoolean()) {
            network.held().forEach(network::drop); // only the leader has the entry
            tested.isolate(leader);
        }
        network.release();
        if (random.nextBoolean()) {
            tested.simulation().runFor(Duration.ofNanos(random.nextLong(CHANGE_NANOS)));
        }
        tested.isolate(leader);
    }

    private static boolean carriesChange(Object message) {
        return message instanceof AppendEntries request
                && request.entries().stream().anyMatch(entry -> entry.type() == EntryType.CONFIGURATION);
    }

    /** Lists the members, linearizably. */
    static CompletableFuture<List<Member>> list(Rpc rpc) {
        var request = MemberListRequest.newBuilder().setLinearizable(true);
        return rpc.ask(ClusterGrpc.getMemberListMethod(), request.build())
                .thenApply(MemberListResponse::getMembersList);
    }
}
