package io.raftkv.server.config;

import io.raftkv.raft.core.MembershipChange;

/**
 * Limits for requests, and for membership changes.
 *
 * @param maxTxnOps the maximum number of compares, and of operations in one branch, of a transaction
 * @param maxRequestBytes the maximum size of a request
 * @param maxLearners the maximum number of learners at the same time
 * @param memberSafety whether a change is refused that would leave too few running voters
 */
public record RequestLimits(int maxTxnOps, int maxRequestBytes, int maxLearners, MembershipChange.Safety memberSafety) {

    /** etcd's defaults: 128 operations, 1.5 MiB, 1 learner. */
    public static final RequestLimits DEFAULTS = new RequestLimits(128, 1_572_864, 1);

    /** With the check of membership changes. */
    public RequestLimits(int maxTxnOps, int maxRequestBytes, int maxLearners) {
        this(maxTxnOps, maxRequestBytes, maxLearners, MembershipChange.Safety.KEEP_LIVING_QUORUM);
    }

    /** The size of the largest message: as in etcd, 512 KiB more than a request, whose limit leaves out its encoding. */
    public int maxMessageBytes() {
        return maxRequestBytes + (512 << 10);
    }

    /** The upper bound of {@code maxRequestBytes} in every version of the server. */
    public static final int LARGEST_REQUEST_BYTES = 64 << 20;

    /**
     * Checks all values.
     *
     * @throws StartRefusedException if a value is out of bounds
     */
    public RequestLimits {
        Flag.requireAtLeastOne("--max-txn-ops", maxTxnOps);
        if (maxRequestBytes < 1 || maxRequestBytes > LARGEST_REQUEST_BYTES) {
            throw new StartRefusedException("--max-request-bytes " + maxRequestBytes + ": must be between 1 and "
                    + LARGEST_REQUEST_BYTES + " (64 MiB)");
        }
        Flag.requireAtLeastOne("--max-learners", maxLearners);
    }
}
