package io.raftkv.server.api;

import io.grpc.stub.StreamObserver;
import io.raftkv.client.proto.etcdserverpb.ClusterGrpc;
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
import io.raftkv.server.api.admission.Authentication;
import io.raftkv.server.api.admission.Responses;
import io.raftkv.server.members.ClusterMember;
import io.raftkv.server.members.MemberChanges;
import io.raftkv.server.members.MemberDirectory;
import io.raftkv.server.members.Roster;
import io.raftkv.server.state.MvccStore;
import java.util.List;

/** etcd's Cluster service. */
public final class ClusterService extends ClusterGrpc.ClusterImplBase {

    private final MemberDirectory directory;
    private final MemberChanges changes;
    private final MvccStore store;

    /** Serves requests about the members of this cluster. */
    public ClusterService(MemberDirectory directory, MemberChanges changes, MvccStore store) {
        this.directory = directory;
        this.changes = changes;
        this.store = store;
    }

    @Override
    public void memberList(MemberListRequest request, StreamObserver<MemberListResponse> observer) {
        Responses.send(
                request.getLinearizable() ? directory.latest() : directory.known(),
                roster -> MemberListResponse.newBuilder()
                        .setHeader(store.header())
                        .addAllMembers(print(roster))
                        .build(),
                observer);
    }

    @Override
    public void memberAdd(MemberAddRequest request, StreamObserver<MemberAddResponse> observer) {
        var role = request.getIsLearner() ? ClusterMember.Role.LEARNER : ClusterMember.Role.VOTER;
        Responses.send(
                changes.as(Authentication.caller()).add(request.getPeerURLsList(), role),
                added -> MemberAddResponse.newBuilder()
                        .setHeader(store.header())
                        .setMember(print(added.member()))
                        .addAllMembers(print(added.roster()))
                        .build(),
                observer);
    }

    @Override
    public void memberRemove(MemberRemoveRequest request, StreamObserver<MemberRemoveResponse> observer) {
        Responses.send(
                changes.as(Authentication.caller()).remove(request.getID()),
                roster -> MemberRemoveResponse.newBuilder()
                        .setHeader(store.header())
                        .addAllMembers(print(roster))
                        .build(),
                observer);
    }

    @Override
    public void memberUpdate(MemberUpdateRequest request, StreamObserver<MemberUpdateResponse> observer) {
        Responses.send(
                changes.as(Authentication.caller()).move(request.getID(), request.getPeerURLsList()),
                roster -> MemberUpdateResponse.newBuilder()
                        .setHeader(store.header())
                        .addAllMembers(print(roster))
                        .build(),
                observer);
    }

    @Override
    public void memberPromote(MemberPromoteRequest request, StreamObserver<MemberPromoteResponse> observer) {
        Responses.send(
                changes.as(Authentication.caller()).promote(request.getID()),
                roster -> MemberPromoteResponse.newBuilder()
                        .setHeader(store.header())
                        .addAllMembers(print(roster))
                        .build(),
                observer);
    }

    private static List<io.raftkv.client.proto.etcdserverpb.Member> print(Roster roster) {
        return roster.members().stream().map(ClusterService::print).toList();
    }

    static io.raftkv.client.proto.etcdserverpb.Member print(ClusterMember member) {
        return io.raftkv.client.proto.etcdserverpb.Member.newBuilder()
                .setID(member.id())
                .setName(member.name())
                .addAllPeerURLs(member.peerUrls())
                .addAllClientURLs(member.clientUrls())
                .setIsLearner(member.role() != ClusterMember.Role.VOTER)
                .build();
    }
}
