package io.raftkv.server.api;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.raftkv.client.proto.mvccpb.KeyValue;
import io.raftkv.client.proto.v3electionpb.CampaignRequest;
import io.raftkv.client.proto.v3electionpb.CampaignResponse;
import io.raftkv.client.proto.v3electionpb.ElectionGrpc;
import io.raftkv.client.proto.v3electionpb.LeaderKey;
import io.raftkv.client.proto.v3electionpb.LeaderRequest;
import io.raftkv.client.proto.v3electionpb.LeaderResponse;
import io.raftkv.client.proto.v3electionpb.ProclaimRequest;
import io.raftkv.client.proto.v3electionpb.ProclaimResponse;
import io.raftkv.client.proto.v3electionpb.ResignRequest;
import io.raftkv.client.proto.v3electionpb.ResignResponse;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.server.api.admission.Authentication;
import io.raftkv.server.api.admission.Responses;
import io.raftkv.server.lock.LeaderObservation;
import io.raftkv.server.lock.QueueEntry;
import io.raftkv.server.lock.WaitQueue;
import io.raftkv.server.lock.Waiters;
import io.raftkv.server.mvcc.KvError;
import io.raftkv.server.mvcc.KvException;
import java.util.concurrent.CompletableFuture;

/** etcd's Election service. */
public final class ElectionService extends ElectionGrpc.ElectionImplBase {
    private final Waiters waiting;
    private final ResponseHeaders headers;

    /** Serves the elections of this member's cluster. */
    public ElectionService(Waiters waiting, ResponseHeaders headers) {
        this.waiting = waiting;
        this.headers = headers;
    }

    @Override
    public void campaign(CampaignRequest request, StreamObserver<CampaignResponse> observer) {
        var turn = waiting.as(Authentication.caller()).begin(request.getName(), request.getLease(), request.getValue());
        ((ServerCallStreamObserver<?>) observer).setOnCancelHandler(turn::giveUp);
        Responses.send(
                turn.outcome(),
                won -> CampaignResponse.newBuilder()
                        .setHeader(headers.at(won.revision()))
                        .setLeader(LeaderKey.newBuilder()
                                .setName(request.getName())
                                .setKey(won.place().key())
                                .setRev(won.place().created())
                                .setLease(won.lease()))
                        .build(),
                observer);
    }

    @Override
    public void proclaim(ProclaimRequest request, StreamObserver<ProclaimResponse> observer) {
        if (!request.hasLeader()) {
            refuseWithoutKey(observer);
            return;
        }
        var leader = request.getLeader();
        Responses.send(
                line().setValue(placeOf(leader), leader.getLease(), request.getValue()),
                revision -> ProclaimResponse.newBuilder()
                        .setHeader(headers.at(revision))
                        .build(),
                observer);
    }

    @Override
    public void leader(LeaderRequest request, StreamObserver<LeaderResponse> observer) {
        Responses.send(
                line().first(request.getName())
                        .thenCompose(first -> first.getKvsCount() == 0
                                ? CompletableFuture.failedFuture(new KvException(KvError.NOBODY_ELECTED))
                                : CompletableFuture.completedFuture(first)),
                first -> LeaderResponse.newBuilder()
                        .setHeader(first.getHeader())
                        .setKv(first.getKvs(0))
                        .build(),
                observer);
    }

    /**
     * Sends the current leader, and again each time the leader or its value changes. A client that reads slowly
     * receives only the latest state.
     */
    @Override
    public void observe(LeaderRequest request, StreamObserver<LeaderResponse> observer) {
        var call = (ServerCallStreamObserver<LeaderResponse>) observer;
        var observation = new LeaderObservation(line(), request.getName(), new LeaderObservation.Observer() {
            @Override
            public boolean isReady() {
                return call.isReady();
            }

            @Override
            public void tell(KeyValue first, long revision) {
                call.onNext(LeaderResponse.newBuilder()
                        .setHeader(headers.at(revision))
                        .setKv(first)
                        .build());
            }

            @Override
            public void fail(Throwable cause) {
                call.onError(Responses.statusOf(RaftNode.causeOf(cause)).asRuntimeException());
            }
        });
        call.setOnCancelHandler(observation::close);
        call.setOnCloseHandler(observation::close);
        call.setOnReadyHandler(observation::look);
        observation.look();
    }

    @Override
    public void resign(ResignRequest request, StreamObserver<ResignResponse> observer) {
        if (!request.hasLeader()) {
            refuseWithoutKey(observer);
            return;
        }
        Responses.send(
                line().leave(placeOf(request.getLeader())),
                revision -> ResignResponse.newBuilder()
                        .setHeader(headers.at(revision))
                        .build(),
                observer);
    }

    private WaitQueue line() {
        return waiting.as(Authentication.caller()).line();
    }

    private static void refuseWithoutKey(StreamObserver<?> observer) {
        observer.onError(
                Responses.statusOf(new KvException(KvError.NO_LEADER_KEY)).asRuntimeException());
    }

    private static QueueEntry placeOf(LeaderKey leader) {
        return new QueueEntry(leader.getKey(), leader.getRev());
    }
}
