package io.raftkv.jepsen.workload;

import com.google.protobuf.Message;
import io.raftkv.client.proto.etcdserverpb.ResponseHeader;
import io.raftkv.jepsen.model.EtcdStore;
import io.raftkv.jepsen.workload.Attempt.Answer;
import io.raftkv.jepsen.workload.internal.NotDoneException;
import io.raftkv.raft.node.RaftNode;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Turns requests of etcd's API into operations with the arguments and answers that a {@code StoreChecker} expects. */
final class StoreAttempts {
    /** A method of a store. */
    interface Method<Q, A> {
        CompletableFuture<A> on(Store store, Q request);
    }

    private StoreAttempts() {}

    static <Q extends Message, A extends Message> Attempt of(String function, Q request, Method<Q, A> method) {
        return of(function, request, Map.of(), method);
    }

    /** The same, with further fields in the argument that say how the request is sent. */
    static <Q extends Message, A extends Message> Attempt of(
            String function, Q request, Map<String, Object> further, Method<Q, A> method) {
        var argument = PlainMessage.of(request);
        argument.putAll(further);
        return new Attempt(
                function,
                null,
                argument,
                store -> method.on(store, request)
                        .thenApply(response -> new Answer(Collections.unmodifiableMap(withRevision(response))))
                        .exceptionallyCompose(StoreAttempts::refusal));
    }

    /** A response as plain data, with the revision in place of its header. */
    static Map<String, Object> withRevision(Message response) {
        var fields = PlainMessage.of(response);
        var header = response.getField(response.getDescriptorForType().findFieldByName("header"));
        fields.put("revision", header instanceof ResponseHeader known ? known.getRevision() : 0L);
        return fields;
    }

    private static CompletableFuture<Answer> refusal(Throwable failure) {
        Throwable cause = RaftNode.causeOf(failure);
        String reason = String.valueOf(cause.getMessage());
        return cause instanceof NotDoneException && EtcdStore.REASONS.contains(reason)
                ? CompletableFuture.completedFuture(new Answer(Map.of(EtcdStore.REFUSED, reason)))
                : CompletableFuture.failedFuture(failure);
    }
}
