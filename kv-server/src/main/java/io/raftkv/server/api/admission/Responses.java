package io.raftkv.server.api.admission;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.raftkv.raft.core.Refusal;
import io.raftkv.raft.node.RaftException;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.server.api.flow.ResponseMemory;
import io.raftkv.server.catalog.CatalogException;
import io.raftkv.server.members.Admission;
import io.raftkv.server.members.MemberException;
import io.raftkv.server.mvcc.KvException;
import io.raftkv.server.mvcc.ResponseLimit;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Turns the result of a request into a response, or into a status with a message that clients know. */
public final class Responses {

    private static final Logger LOG = LoggerFactory.getLogger(Responses.class);

    private Responses() {}

    /** Sends a response when it is available. */
    public static <A> void send(CompletableFuture<A> response, StreamObserver<A> observer) {
        send(response, Function.identity(), observer);
    }

    /** Sends {@code outcome} when it is available, after converting it with {@code complete}. */
    public static <T, A> void send(CompletableFuture<T> outcome, Function<T, A> complete, StreamObserver<A> observer) {
        var _ = outcome.whenComplete((response, failure) -> {
            if (failure != null) {
                observer.onError(statusOf(RaftNode.causeOf(failure)).asRuntimeException());
                return;
            }
            try {
                observer.onNext(complete.apply(response));
                observer.onCompleted();
            } catch (StatusRuntimeException cancelled) {
                LOG.debug("response not sent, client disconnected cause={}", cancelled.toString());
            } catch (RuntimeException | Error e) { // gRPC has closed the call without logging this
                LOG.error("could not send a response cause={}", e.toString(), e);
            }
        });
    }

    /** Builds a response within the memory of the current call, and sends it. */
    public static <A> void build(Function<ResponseLimit, CompletableFuture<A>> response, StreamObserver<A> observer) {
        send(ResponseMemory.current().build(response), observer);
    }

    /** Ends a call before its request is read. */
    public static <Q> ServerCall.Listener<Q> refuse(ServerCall<Q, ?> call, Status status) {
        call.close(status, new Metadata());
        return new ServerCall.Listener<>() {};
    }

    /** The status for the cause of a failure. */
    public static Status statusOf(Throwable failure) {
        return switch (failure) {
            case KvException refused ->
                Status.fromCode(Status.Code.valueOf(refused.error().statusCode()))
                        .withDescription(refused.error().text());
            case MemberException refused ->
                Status.fromCode(Status.Code.valueOf(refused.error().statusCode()))
                        .withDescription(refused.error().text());
            case CatalogException refused ->
                Status.fromCode(Status.Code.valueOf(refused.kind().name())).withDescription(refused.getMessage());
            case Admission.RefusedException refused -> Status.FAILED_PRECONDITION.withDescription(refused.getMessage());
            case RaftException raft -> statusOf(raft);
            case CancellationException stopped -> Status.UNAVAILABLE.withDescription("etcdserver: server stopped");
            default -> {
                LOG.error("request failed because of an internal error cause={}", failure.toString(), failure);
                yield Status.INTERNAL.withDescription("etcdserver: internal error: " + failure);
            }
        };
    }

    private static Status statusOf(RaftException failure) {
        return switch (failure) {
            case RaftException.NoLeader _ -> Status.UNAVAILABLE.withDescription("etcdserver: no leader");
            case RaftException.OutcomeUnknown _ ->
                Status.UNAVAILABLE.withDescription(
                        "etcdserver: request timed out, possibly due to previous leader failure");
            case RaftException.TimedOut _ ->
                Status.UNAVAILABLE.withDescription(
                        "etcdserver: request timed out, waiting for the applied index took too long");
            case RaftException.Overloaded _ ->
                Status.RESOURCE_EXHAUSTED.withDescription("etcdserver: too many requests");
            case RaftException.DiskFull _ ->
                Status.RESOURCE_EXHAUSTED.withDescription("etcdserver: mvcc: database space exceeded");
            case RaftException.ChangeRefused refused -> statusOf(refused.refusal());
            case RaftException.TransferFailed _ -> Status.UNAVAILABLE.withDescription("etcdserver: request timed out");
            case RaftException.Stopped _ -> Status.UNAVAILABLE.withDescription("etcdserver: server stopped");
        };
    }

    /**
     * Refused membership changes that may succeed later all get the one message that tells clients that nothing has
     * happened and that they can retry.
     */
    private static Status statusOf(Refusal refusal) {
        return switch (refusal) {
            case NOT_LEADER -> Status.UNAVAILABLE.withDescription("etcdserver: no leader");
            case TOO_MANY_UNCOMMITTED, LEADERSHIP_TRANSFER, CHANGE_IN_PROGRESS, LEADER_NOT_READY ->
                Status.RESOURCE_EXHAUSTED.withDescription("etcdserver: too many requests");
            case QUORUM_WOULD_BE_LOST ->
                Status.FAILED_PRECONDITION.withDescription(
                        "etcdserver: re-configuration failed due to not enough started members");
            case LEARNER_NOT_READY ->
                Status.FAILED_PRECONDITION.withDescription(
                        "etcdserver: can only promote a learner member which is in sync with leader");
            case IMPOSSIBLE_CHANGE -> Status.NOT_FOUND.withDescription("etcdserver: member not found");
        };
    }
}
