package io.raftkv.server.members;

import io.raftkv.server.kv.ReplicatedStore;
import io.raftkv.server.proto.ClaimMember;
import io.raftkv.server.proto.ClaimMemberAnswer;
import io.raftkv.server.proto.InternalRequest;
import io.raftkv.server.proto.MemberAttributes;
import java.util.List;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;

/** What the members have stored about themselves. All methods return immediately, and are safe for use by any thread. */
public record MemberRecords(ReplicatedStore store) {

    /** Stores the attributes of a member on all members. */
    public CompletableFuture<MemberAttributes> remember(MemberAttributes attributes) {
        return store.propose(
                InternalRequest.newBuilder().setMemberAttributes(attributes).build(), MemberAttributes.class);
    }

    /** The attributes of all members, as far as this member has applied the log. */
    public CompletableFuture<List<MemberAttributes>> attributes() {
        return store.readNow(store.local()::memberAttributes);
    }

    /**
     * Claims a member id for a server that starts for the first time, and stores its attributes on all members.
     *
     * @return whether the claim was granted, because no other server has claimed this id
     */
    CompletableFuture<Boolean> claim(MemberAttributes attributes) {
        var request = ClaimMember.newBuilder().setAttributes(attributes);
        return store.propose(
                        InternalRequest.newBuilder().setClaimMember(request).build(), ClaimMemberAnswer.class)
                .thenApply(ClaimMemberAnswer::getGranted);
    }

    /** The ids that no other member may get, as far as this member has applied the log. */
    CompletableFuture<SortedSet<Long>> retired() {
        return store.readNow(store.local()::retiredMembers);
    }
}
