package io.raftkv.client;

import io.grpc.Status;
import io.raftkv.client.internal.Verdict;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/** The kind of a request, which decides whether it needs a leader and when it may be sent again. */
enum RequestKind {
    /** Changes the store. Sent again only if it certainly had no effect. */
    WRITE,
    /**
     * A write of a {@link Session}, which the cluster executes at most once. Sent again whenever no response arrives.
     */
    SESSION_WRITE,
    /** A write that is harmless even if it is executed twice or late. Sent again whenever no response arrives. */
    REPEATABLE_WRITE,
    /** A linearizable read. Sent again whenever no response arrives. */
    READ,
    /** A read that any single member can answer. Sent again whenever no response arrives. */
    LOCAL_READ,
    /** Asks one member about its own state. Never sent again, because a missing response is a result, too. */
    PROBE;

    static RequestKind of(Op op) {
        if (!op.isReadOnly()) {
            return WRITE;
        }
        return isSerializable(op) ? LOCAL_READ : READ;
    }

    /**
     * A transaction of reads is serializable only if all of its reads are. Without any reads it is linearizable,
     * because its compares still have a result.
     */
    private static boolean isSerializable(Op op) {
        return switch (op) {
            case Get get -> get.consistency() == Get.Consistency.SERIALIZABLE;
            case Txn txn -> {
                List<Op> ops = Stream.concat(txn.success().stream(), txn.failure().stream())
                        .toList();
                yield !ops.isEmpty() && ops.stream().allMatch(RequestKind::isSerializable);
            }
            case Put put -> false;
            case Delete delete -> false;
        };
    }

    /** Whether a member without a leader must fail the request at once instead of waiting for a leader. */
    boolean needsLeader() {
        return isWrite() || this == READ;
    }

    /** Whether the request may have changed the store although no response arrived. */
    boolean isWrite() {
        return this == WRITE || this == SESSION_WRITE || this == REPEATABLE_WRITE;
    }

    /** Whether the request may be sent to another server while this one may still be processing it. */
    boolean mayBeSentTwice() {
        return this == SESSION_WRITE || this == REPEATABLE_WRITE || this == READ || this == LOCAL_READ;
    }

    boolean mayBeRepeated(Verdict verdict, Status failure) {
        return switch (this) {
            case WRITE -> verdict == Verdict.NOT_DONE;
            case SESSION_WRITE, REPEATABLE_WRITE, READ, LOCAL_READ ->
                verdict == Verdict.NOT_DONE || (verdict == Verdict.UNKNOWN && noAnswer(failure));
            case PROBE -> false;
        };
    }

    /** If a connection breaks while a call begins, gRPC reports an unknown error, with the exception of the network. */
    private static boolean noAnswer(Status failure) {
        return switch (failure.getCode()) {
            case UNAVAILABLE, DEADLINE_EXCEEDED, CANCELLED -> true;
            case UNKNOWN -> failure.getCause() instanceof IOException;
            default -> false;
        };
    }
}
