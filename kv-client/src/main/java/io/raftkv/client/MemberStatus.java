package io.raftkv.client;

import java.util.List;

/**
 * The state that a member reports about itself.
 *
 * @param header the member, with the revision that it has applied
 * @param version the supported level of the API, as an etcd version
 * @param dbSize size of its store on disk, in bytes
 * @param dbSizeInUse the part of {@code dbSize} that holds data, in bytes
 * @param leader the leader that the member knows, 0 for none
 * @param raftTerm its Raft term
 * @param raftIndex the highest log index that it knows to be committed
 * @param raftAppliedIndex the highest log index that its store has applied
 * @param role whether it votes
 * @param errors active alarms and other problems
 * @param storageVersion the supported format of the store, as an etcd version; empty if the server does not say
 * @param dbSizeQuota the size at which the store accepts no more data, in bytes; 0 for none
 * @param downgradeTarget the version to which the cluster is being downgraded, or empty
 */
public record MemberStatus(
        Header header,
        String version,
        long dbSize,
        long dbSizeInUse,
        long leader,
        long raftTerm,
        long raftIndex,
        long raftAppliedIndex,
        Member.Role role,
        List<String> errors,
        String storageVersion,
        long dbSizeQuota,
        String downgradeTarget) {

    /** Copies the list. */
    public MemberStatus {
        errors = List.copyOf(errors);
    }

    /** Whether this member considers itself the leader. */
    public boolean isLeader() {
        return leader != 0 && leader == header.memberId();
    }
}
