package io.raftkv.server.api.route;

import io.grpc.Channel;
import io.raftkv.server.proto.CallOrigin;
import io.raftkv.server.proto.ExcuseRequest;
import io.raftkv.server.proto.ForwardingGrpc;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Tells the machines that execute forwarded calls for which clients this machine waits for memory. They see only that a
 * response is not read, and would take a healthy client for a suspended one. Thread-safe.
 */
final class BackpressureNotices {

    /** Several of these intervals fit into the timeout of {@link ForwardedClients}. */
    private static final Duration INTERVAL = Duration.ofSeconds(2);

    private record Wait(Channel machine, CallOrigin client, CompletableFuture<?> reservation) {}

    private final Function<Duration, CompletableFuture<Void>> timer;
    private final List<Wait> waits = new ArrayList<>();

    private boolean isDue;

    BackpressureNotices(Function<Duration, CompletableFuture<Void>> timer) {
        this.timer = timer;
    }

    /** A response of {@code machine} stays unread until {@code reservation} completes. */
    synchronized void add(Channel machine, CallOrigin.Builder origin, CompletableFuture<?> reservation) {
        var client = CallOrigin.newBuilder().setAddress(origin.getAddress()).setPort(origin.getPort());
        waits.add(new Wait(machine, client.build(), reservation));
        sendLater();
    }

    private synchronized void sendLater() {
        if (!isDue && !waits.isEmpty()) {
            isDue = true;
            var _ = timer.apply(INTERVAL).thenRun(this::send);
        }
    }

    /** Ignores the answers. */
    private void send() {
        var byMachine = new HashMap<Channel, Set<CallOrigin>>();
        synchronized (this) {
            waits.removeIf(wait -> wait.reservation().isDone());
            for (var wait : waits) {
                byMachine
                        .computeIfAbsent(wait.machine(), first -> new LinkedHashSet<>())
                        .add(wait.client());
            }
            isDue = false;
            sendLater();
        }
        byMachine.forEach((machine, clients) -> {
            var _ = ForwardingGrpc.newFutureStub(machine)
                    .withDeadlineAfter(INTERVAL.multipliedBy(5))
                    .excuse(ExcuseRequest.newBuilder().addAllClients(clients).build());
        });
    }
}
