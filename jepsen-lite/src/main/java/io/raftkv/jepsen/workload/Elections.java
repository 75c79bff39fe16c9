package io.raftkv.jepsen.workload;

import com.google.protobuf.ByteString;
import io.raftkv.client.proto.v3electionpb.CampaignRequest;
import io.raftkv.client.proto.v3electionpb.CampaignResponse;
import io.raftkv.client.proto.v3electionpb.ElectionGrpc;
import io.raftkv.client.proto.v3electionpb.LeaderKey;
import io.raftkv.client.proto.v3electionpb.LeaderRequest;
import io.raftkv.client.proto.v3electionpb.ProclaimRequest;
import io.raftkv.client.proto.v3electionpb.ProclaimResponse;
import io.raftkv.client.proto.v3electionpb.ResignRequest;
import io.raftkv.client.proto.v3electionpb.ResignResponse;
import io.raftkv.jepsen.checker.HandoverChecker;
import io.raftkv.jepsen.workload.internal.Etcd;
import io.raftkv.jepsen.workload.internal.UnknownOutcomeException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** The calls of etcd's Election service, and the {@link Handovers} that are made of them. */
final class Elections implements Handovers.Line<CampaignResponse> {

    /** Each begins at another moment, so one of them is more likely to hit the moment of the change. */
    private static final int OBSERVERS = 5;

    /** The answer if all observers were told of the last change. */
    static final String OBSERVED = "observed";

    private static final String LAST = "last";

    private record Observer(Duration start, Duration pause) {

        static Observer draw(RandomGenerator random) {
            return new Observer(
                    Handovers.moment(random), random.nextInt(4) > 0 ? Duration.ZERO : Handovers.moment(random));
        }

        /** Completes when the observer has been told of the last value of the leader with this lease. */
        CompletableFuture<?> await(Rpc rpc, String name, long lease) {
            return rpc.after(start).thenCompose(over -> {
                var call = rpc.open(ElectionGrpc.getObserveMethod(), about(name), pause);
                return call.until(report -> report.getKv().getLease() == lease
                                && Etcd.value(report.getKv()).equals(LAST))
                        .whenComplete((report, failure) -> call.cancel());
            });
        }
    }

    @Override
    public Call<CampaignResponse> join(Rpc rpc, ByteString name, long lease) {
        return campaign(rpc, name, lease, "");
    }

    @Override
    public CompletableFuture<?> leave(Rpc rpc, CampaignResponse turn) {
        return resign(rpc, turn.getLeader());
    }

    static Call<CampaignResponse> campaign(Rpc rpc, ByteString name, long lease, String value) {
        var request = CampaignRequest.newBuilder().setName(name).setLease(lease).setValue(Etcd.bytes(value));
        return rpc.open(ElectionGrpc.getCampaignMethod(), request.build());
    }

    static CompletableFuture<ProclaimResponse> proclaim(Rpc rpc, LeaderKey key, String value) {
        var request = ProclaimRequest.newBuilder().setLeader(key).setValue(Etcd.bytes(value));
        return rpc.ask(ElectionGrpc.getProclaimMethod(), request.build());
    }

    static CompletableFuture<ResignResponse> resign(Rpc rpc, LeaderKey key) {
        var request = ResignRequest.newBuilder().setLeader(key);
        return rpc.ask(ElectionGrpc.getResignMethod(), request.build());
    }

    static LeaderRequest about(String name) {
        return LeaderRequest.newBuilder().setName(Etcd.bytes(name)).build();
    }

    /** Under a new name, observers must learn of the last change, which comes at about the moment at which they begin. */
    static Attempt observeLastChange(Handovers<CampaignResponse> handovers, RandomGenerator random) {
        String name = handovers.newName();
        List<Observer> observers =
                Stream.generate(() -> Observer.draw(random)).limit(OBSERVERS).toList();
        boolean hasSuccessor = random.nextBoolean();
        String debt = "an observer of " + name + " has not been told of the last change";
        return new Attempt(
                HandoverChecker.HAND_OVER,
                name,
                hasSuccessor ? "observe a successor" : "observe a value",
                store -> Rpc.at(
                        store,
                        rpc -> handovers.begin(rpc, name).thenCompose(pair -> {
                            var told = CompletableFuture.allOf(observers.stream()
                                    .map(observer ->
                                            observer.await(rpc, name, hasSuccessor ? pair.next() : pair.holder()))
                                    .toArray(CompletableFuture<?>[]::new));
                            var proclaimed = proclaim(rpc, pair.turn().getLeader(), LAST);
                            CompletableFuture<?> last =
                                    hasSuccessor ? proclaimed.thenCompose(done -> succeed(rpc, pair)) : proclaimed;
                            return last.thenCompose(done -> handovers.expect(rpc, debt, told, pair, OBSERVED));
                        })));
    }

    /** The successor has the same value, so only its key shows the change. */
    private static CompletableFuture<?> succeed(Rpc rpc, Handovers.Pair<CampaignResponse> pair) {
        var successor = campaign(rpc, pair.name(), pair.next(), LAST).first();
        return resign(rpc, pair.turn().getLeader())
                .thenCompose(resigned -> rpc.within(Handovers.TIMEOUT, successor))
                .thenAccept(hasWon -> {
                    if (!hasWon) {
                        throw new UnknownOutcomeException("the successor has not won yet");
                    }
                });
    }
}
