package io.raftkv.client.internal;

import io.grpc.Status;
import java.util.Map;

/** The retry decision: what a failed attempt says about the effect of its request. This keeps a write from being executed twice. */
public enum Verdict {
    /** The request had no effect, and would be refused again. */
    REFUSED,
    /** The request had no effect. Another server may accept it, or the same one later. */
    NOT_DONE,
    /** The request may have taken effect, or may still do so. */
    UNKNOWN;

    /**
     * Answers whose text says more about a write than their status code, by which {@link #of} classifies all others.
     * These are complete texts of raft-kv, of etcd and of proxies.
     */
    private static final Map<String, Verdict> BY_TEXT = Map.ofEntries(
            // Rejected before any member could execute it.
            Map.entry("etcdserver: no leader", NOT_DONE),
            Map.entry("etcdserver: too many requests", NOT_DONE),
            Map.entry(
                    "etcdserver: corrupt cluster; the data of this member is wrong, so use another one, and replace it",
                    NOT_DONE),
            Map.entry("etcdserver: not capable", NOT_DONE),
            Map.entry("etcdserver: unhealthy cluster", NOT_DONE),
            Map.entry("etcdserver: rpc not supported for learner", NOT_DONE),
            Map.entry("no healthy upstream", NOT_DONE),
            // Executed by no member, and refused by all of them.
            Map.entry("etcdserver: corrupt cluster", REFUSED),
            Map.entry("etcdserver: too many leases; revoke some, or attach more keys to each of them", REFUSED),
            Map.entry("etcdserver: too many watches on this member; use another one", REFUSED),
            Map.entry("etcdserver: too many watches on this connection; cancel some, or open another one", REFUSED),
            Map.entry("raft-kv: too many unanswered writes in this session; wait for some of the answers", REFUSED),
            Map.entry(
                    "etcdserver: the disk is too full for this deletion; compact the history, then delete smaller ranges",
                    REFUSED),
            Map.entry("election: not leader", REFUSED),
            Map.entry("election: no leader", REFUSED),
            Map.entry("\"leader\" field must be provided", REFUSED));

    /** The server did not process the call (RFC 9113, 8.7). */
    private static final String REFUSED_STREAM = "HTTP/2 error code: REFUSED_STREAM";

    /** Only reads fail with this message: raft-kv executes a write regardless of the size of its response. */
    private static final String RESPONSE_TOO_LARGE = "etcdserver: the response is too large";

    /**
     * Classifies a failed attempt.
     *
     * @param failure how the attempt ended, on a channel that accepts responses of any size
     * @param departure whether a server may have seen the request
     */
    public static Verdict of(Status failure, Departure departure) {
        if (!departure.isPossible()) {
            // NOT_FOUND is the answer to the question about the keyspace, which is asked before the request is sent.
            return failure.getCode() == Status.Code.INVALID_ARGUMENT || failure.getCode() == Status.Code.NOT_FOUND
                    ? REFUSED
                    : NOT_DONE;
        }
        String text = failure.getDescription() == null ? "" : failure.getDescription();
        if (text.contains(REFUSED_STREAM)) {
            return NOT_DONE;
        }
        Verdict known = BY_TEXT.get(text);
        if (known != null) {
            return known;
        }
        return switch (failure.getCode()) {
            case INVALID_ARGUMENT,
                    NOT_FOUND,
                    ALREADY_EXISTS,
                    FAILED_PRECONDITION,
                    OUT_OF_RANGE,
                    PERMISSION_DENIED,
                    UNAUTHENTICATED,
                    UNIMPLEMENTED -> REFUSED;
            // With "database space exceeded", raft-kv says that the write had no effect. etcd does not, because it
            // executes the write that exceeds the quota.
            case RESOURCE_EXHAUSTED ->
                departure.isWithoutEffect() || isTooLarge(text) || text.startsWith(RESPONSE_TOO_LARGE)
                        ? REFUSED
                        : UNKNOWN;
            case UNKNOWN -> isHttp(413, text) ? REFUSED : UNKNOWN;
            case UNAVAILABLE -> isHttp(429, text) ? NOT_DONE : UNKNOWN;
            case OK, CANCELLED, DEADLINE_EXCEEDED, ABORTED, INTERNAL, DATA_LOSS -> UNKNOWN;
        };
    }

    /** Whether a server refused to read the request because of its size, in the words of gRPC for Java or Go. */
    private static boolean isTooLarge(String text) {
        return text.startsWith("gRPC message exceeds maximum size")
                || text.startsWith("grpc: received message larger than max");
    }

    /** Whether a proxy that does not support gRPC answered with this HTTP status. */
    private static boolean isHttp(int status, String text) {
        return text.startsWith("HTTP status code " + status);
    }
}
