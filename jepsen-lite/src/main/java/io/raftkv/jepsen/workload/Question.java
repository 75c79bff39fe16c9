package io.raftkv.jepsen.workload;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.raftkv.jepsen.model.EtcdMessage;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * A request of the {@link AuthWorkload}, which any user can send.
 *
 * @param function the name of its method
 * @param request as the history shows it
 * @param send sends it, and completes with the answer for the history
 * @param isLinearizable whether a member checks the permissions against the latest state, even if it lags
 * @param lease that root grants before the request; 0 for none
 * @param leased the keys that root attaches to that lease
 */
record Question(
        String function,
        EtcdMessage request,
        Function<Rpc, CompletableFuture<Map<String, Object>>> send,
        boolean isLinearizable,
        long lease,
        List<String> leased) {

    /** A request whose response matters only as far as {@code answer} picks something from it. */
    static <Q extends Message, A> Question of(
            MethodDescriptor<Q, A> method, Q request, Function<A, Map<String, Object>> answer) {
        return of(
                Objects.requireNonNull(method.getBareMethodName()),
                new EtcdMessage(PlainMessage.of(request)),
                rpc -> rpc.ask(method, request).thenApply(answer));
    }

    /** A request that is more than one call. */
    static Question of(
            String function, EtcdMessage request, Function<Rpc, CompletableFuture<Map<String, Object>>> send) {
        return new Question(function, request, send, false, 0, List.of());
    }

    /** A request whose response does not matter. */
    static <Q extends Message, A> Question of(MethodDescriptor<Q, A> method, Q request) {
        return of(method, request, response -> Map.of());
    }

    Question linearizable(boolean isSo) {
        return new Question(function, request, send, isSo, lease, leased);
    }

    Question sentBy(Function<Rpc, CompletableFuture<Map<String, Object>>> other) {
        return new Question(function, request, other, isLinearizable, lease, leased);
    }

    Question withLease(long id, List<String> keys) {
        return new Question(function, request, send, isLinearizable, id, keys);
    }
}
