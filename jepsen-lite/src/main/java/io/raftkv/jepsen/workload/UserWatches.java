package io.raftkv.jepsen.workload;

import io.raftkv.client.proto.etcdserverpb.WatchCreateRequest;
import io.raftkv.client.proto.etcdserverpb.WatchGrpc;
import io.raftkv.client.proto.etcdserverpb.WatchRequest;
import io.raftkv.client.proto.etcdserverpb.WatchResponse;
import io.raftkv.jepsen.checker.AuthChecker;
import io.raftkv.jepsen.model.EtcdMessage;
import io.raftkv.jepsen.model.EtcdStore;
import io.raftkv.jepsen.workload.internal.Etcd;
import io.raftkv.jepsen.workload.internal.NotDoneException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * The watches of the {@link AuthWorkload}. They stay open during later operations, so that their users lose the right
 * meanwhile. Those of other servers end at once, because etcd checks the right only when a watch begins.
 */
final class UserWatches {

    /** The number of operations for which a watch stays open. */
    private static final int LIFE = 200;

    private record Open(long id, Call<WatchResponse> call) {}

    private final Queue<Open> open = new ConcurrentLinkedQueue<>();

    /** Begins a watch, whose id is the number of the operation. */
    Question begin(WatchCreateRequest create) {
        var request = WatchRequest.newBuilder().setCreateRequest(create).build();
        return Question.of("Watch", new EtcdMessage(PlainMessage.of(create)), rpc -> {
            var call = rpc.open(WatchGrpc.getWatchMethod(), request);
            return call.first().thenApply(first -> {
                if (first.getCanceled() || !rpc.isRaftKv()) {
                    var _ = call.cancel();
                } else {
                    open.add(new Open(create.getWatchId(), call));
                }
                if (first.getCanceled()) {
                    throw new NotDoneException(first.getCancelReason());
                }
                return Map.of();
            });
        });
    }

    /** Ends a watch that is old enough, and answers what it has seen. */
    Optional<Question> end(long operation) {
        Open oldest = open.peek();
        if (oldest == null || operation < oldest.id + LIFE) {
            return Optional.empty();
        }
        return Optional.of(Question.of(AuthChecker.END_WATCH, new EtcdMessage(Map.of("watchId", oldest.id)), rpc -> {
                    open.remove(oldest);
                    List<WatchResponse> responses = oldest.call.cancel();
                    List<String> seen = responses.stream()
                            .flatMap(response -> response.getEventsList().stream())
                            .map(event -> Etcd.value(event.getKv()))
                            .toList();
                    String refusal = Visit.refusalIn(responses.getLast().getCancelReason());
                    return CompletableFuture.completedFuture(Map.of(EtcdStore.REFUSED, refusal, "seen", seen));
                })
                .linearizable(true));
    }
}
