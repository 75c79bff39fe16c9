package io.raftkv.client;

import io.raftkv.client.proto.etcdserverpb.ClusterGrpc;
import io.raftkv.client.proto.etcdserverpb.MemberAddRequest;
import io.raftkv.client.proto.etcdserverpb.MemberListRequest;
import io.raftkv.client.proto.etcdserverpb.MemberPromoteRequest;
import io.raftkv.client.proto.etcdserverpb.MemberRemoveRequest;
import io.raftkv.client.proto.etcdserverpb.MemberUpdateRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The requests of etcd's Cluster service. {@link KvClient} states their contracts. */
final class MemberRequests {

    private final RequestSender sender;

    MemberRequests(RequestSender sender) {
        this.sender = sender;
    }

    CompletableFuture<MemberList> list() {
        var request = MemberListRequest.newBuilder().setLinearizable(true).build();
        return Cancellation.map(
                sender.send(ClusterGrpc.getMemberListMethod(), request, RequestKind.READ), ResponseMessages::of);
    }

    CompletableFuture<MemberList> list(Endpoint endpoint) {
        return Cancellation.map(
                sender.ask(endpoint, ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance()),
                ResponseMessages::of);
    }

    CompletableFuture<MemberAddResult> add(List<String> peerUrls, Member.Role role) {
        var request = MemberAddRequest.newBuilder()
                .addAllPeerURLs(peerUrls)
                .setIsLearner(role == Member.Role.LEARNER)
                .build();
        return Cancellation.map(
                sender.send(ClusterGrpc.getMemberAddMethod(), request, RequestKind.WRITE), ResponseMessages::of);
    }

    CompletableFuture<MemberList> remove(long id) {
        var request = MemberRemoveRequest.newBuilder().setID(id).build();
        return Cancellation.map(
                sender.send(ClusterGrpc.getMemberRemoveMethod(), request, RequestKind.WRITE),
                answer -> ResponseMessages.of(answer.getHeader(), answer.getMembersList()));
    }

    CompletableFuture<MemberList> update(long id, List<String> peerUrls) {
        var request = MemberUpdateRequest.newBuilder()
                .setID(id)
                .addAllPeerURLs(peerUrls)
                .build();
        return Cancellation.map(
                sender.send(ClusterGrpc.getMemberUpdateMethod(), request, RequestKind.WRITE),
                answer -> ResponseMessages.of(answer.getHeader(), answer.getMembersList()));
    }

    CompletableFuture<MemberList> promote(long id) {
        var request = MemberPromoteRequest.newBuilder().setID(id).build();
        return Cancellation.map(
                sender.send(ClusterGrpc.getMemberPromoteMethod(), request, RequestKind.WRITE),
                answer -> ResponseMessages.of(answer.getHeader(), answer.getMembersList()));
    }
}
