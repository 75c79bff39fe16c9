package io.raftkv.server.state;

import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.RequestOp;
import io.raftkv.client.proto.etcdserverpb.TxnRequest;
import io.raftkv.server.proto.InternalRequest;
import java.util.List;

/**
 * Estimates the space that a request needs in the store. Only requests that put something or grant a lease need any.
 * All others are accepted even if the disk is almost full, the quota is reached, or the alarm NOSPACE is active.
 */
public final class SpaceNeeded {
    /** The approximate size of a key's metadata, in both orders of the store. */
    private static final int PAIR_BYTES = 100;

    private static final int LEASE_BYTES = 64;

    private SpaceNeeded() {}

    /** The estimated size in bytes; 0 if the request adds no data. */
    public static long by(InternalRequest request) {
        return switch (request.getRequestCase()) {
            case PUT -> by(request.getPut());
            case TXN -> by(request.getTxn());
            case GRANT_LEASE, REQUEST_NOT_SET -> LEASE_BYTES;
            case SESSION_WRITE -> by(request.getSessionWrite().getWrite());
            case DELETE_RANGE, COMPACTION, RAISE_REVISION, REVOKE_LEASE, RENEW_LEASES, JUDGE_LEASES, ALARM -> 0;
            case MEMBER_ATTRIBUTES, RETIRE_MEMBER, CLAIM_MEMBER ->
                0; // adding a member with a larger disk may solve the problem
            case CHANGE_CATALOG -> 0; // so may moving or removing a keyspace
            case OPEN_SESSION -> 0; // the next write may be a deletion
            case AUTH_ENABLE,
                    AUTH_DISABLE,
                    USER_ADD,
                    USER_DELETE,
                    USER_CHANGE_PASSWORD,
                    USER_GRANT_ROLE,
                    USER_REVOKE_ROLE,
                    ROLE_ADD,
                    ROLE_DELETE,
                    ROLE_GRANT_PERMISSION,
                    ROLE_REVOKE_PERMISSION,
                    SET_TOKEN_KEY,
                    COPY_AUTH -> 0; // an operator must be able to log in, and to lock out a client that fills the disk
        };
    }

    private static long by(PutRequest put) {
        return PAIR_BYTES + (long) put.getKey().size() + put.getValue().size();
    }

    /** The larger branch, because it is not known yet which one will be executed. Nested transactions count too. */
    private static long by(TxnRequest txn) {
        return Math.max(by(txn.getSuccessList()), by(txn.getFailureList()));
    }

    private static long by(List<RequestOp> operations) {
        long bytes = 0;
        for (RequestOp operation : operations) {
            if (operation.hasRequestPut()) {
                bytes += by(operation.getRequestPut());
            } else if (operation.hasRequestTxn()) {
                bytes += by(operation.getRequestTxn());
            }
        }
        return bytes;
    }
}
