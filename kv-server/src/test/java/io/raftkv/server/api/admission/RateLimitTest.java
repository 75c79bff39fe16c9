package io.raftkv.server.api.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftkv.client.proto.etcdserverpb.KVGrpc;
import io.raftkv.client.proto.etcdserverpb.LeaseGrpc;
import io.raftkv.client.proto.etcdserverpb.MaintenanceGrpc;
import io.raftkv.client.proto.etcdserverpb.WatchGrpc;
import io.raftkv.client.proto.etcdserverpb.WatchRequest;
import io.raftkv.server.FakeCall;
import io.raftkv.server.ManualEnvironment;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RateLimitTest {
    private static final int WINDOW = 64;

    private final ManualEnvironment environment = new ManualEnvironment();
    private final MeterRegistry registry = new SimpleMeterRegistry();
    private final RateLimit limit = new RateLimit(environment, registry, "a");

    /** A call of a service that always asks for {@link #WINDOW} requests ahead. */
    private final class Call<Q, A> extends FakeCall<Q, A> {
        final Listener<Q> listener;
        boolean isServed;
        int read;

        Call(MethodDescriptor<Q, A> method) {
            super(method);
            var service = ServerServiceDefinition.builder(method.getServiceName())
                    .addMethod(method, (call, headers) -> serve(call))
                    .build();
            listener = start(() -> ServerInterceptors.intercept(service, limit), new Metadata());
        }

        private Listener<Q> serve(ServerCall<Q, A> call) {
            isServed = true;
            call.request(WINDOW);
            return new Listener<>() {
                @Override
                public void onMessage(Q request) {
                    read++;
                    call.request(1);
                }
            };
        }

        /** Sends as many requests as are read, but at most 1000. */
        void flood(Q request) {
            for (int sent = 0; asked > 0 && sent < 1_000; sent++) {
                asked--;
                listener.onMessage(request);
            }
        }
    }

    private List<Call<?, ?>> puts(int count) {
        return Stream.<Call<?, ?>>generate(() -> new Call<>(KVGrpc.getPutMethod()))
                .limit(count)
                .toList();
    }

    private void letPass(int millis, Runnable meanwhile) {
        for (int passed = 0; passed < millis; passed += 10) {
            environment.letPass(Duration.ofMillis(10));
            meanwhile.run();
        }
    }

    private double throttled(String action) {
        return registry.get("raftkv.keyspace.throttled")
                .tag("action", action)
                .functionCounter()
                .count();
    }

    @Test
    void callsBeyondTheBurstAreServedInOrderAtTheRateAndRefusedAfterASecond() {
        limit.setRate(200);

        var calls = puts(300);
        assertThat(calls).filteredOn(call -> call.isServed).isEqualTo(calls.subList(0, 20));
        letPass(990, () -> {});
        assertThat(calls).allMatch(call -> call.status == null);
        letPass(10, () -> {});

        assertThat(calls.subList(0, 220)).allMatch(call -> call.isServed && call.status == null);
        assertThat(calls.subList(220, 300))
                .allMatch(
                        call -> !call.isServed && call.status.getDescription().equals("etcdserver: too many requests"));
        assertThat(List.of(throttled("delayed"), throttled("refused"))).containsExactly(280.0, 80.0);
    }

    @Test
    void fullQueueRefusesAtOnceButNotKeepAlivesOrTheStatus() {
        limit.setRate(1);
        puts(10 + RateLimit.MAX_WAITING_CALLS);

        assertThat(puts(1).getFirst().status.getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
        assertThat(new Call<>(LeaseGrpc.getLeaseKeepAliveMethod()).asked).isEqualTo(WINDOW);
        assertThat(new Call<>(MaintenanceGrpc.getStatusMethod()).isServed).isTrue();

        environment.letPass(RateLimit.MAX_WAIT);
        assertThat(puts(1).getFirst().status).isNull();
    }

    @Test
    void cancelledCallTakesNoToken() {
        limit.setRate(10);
        var calls = puts(12);

        calls.get(10).isCancelled = true;
        letPass(110, () -> {});

        assertThat(calls.get(10).isServed).isFalse();
        assertThat(calls.get(11).isServed).isTrue();
    }

    @Test
    void removingTheLimitServesTheWaitingCalls() {
        limit.setRate(1);
        var calls = puts(100);

        limit.setRate(0);
        environment.run();

        assertThat(calls).allMatch(call -> call.isServed);
        assertThat(puts(2_000)).allMatch(call -> call.isServed);
    }

    @Test
    void streamKeepsItsTurnAmongMoreCallsThanTheRateAdmits() {
        var stream = new Call<>(WatchGrpc.getWatchMethod());
        Runnable flood = () -> stream.flood(WatchRequest.getDefaultInstance());
        limit.setRate(2);
        letPass(2_000, () -> puts(5));
        flood.run();
        int before = stream.read;

        letPass(10_000, () -> {
            puts(5);
            flood.run();
        });

        assertThat(stream.read - before).isGreaterThanOrEqualTo(6);
    }

    @Test
    void streamFromBeforeTheLimitIsSlowedDownAndNeverEnded() {
        var stream = new Call<>(WatchGrpc.getWatchMethod());
        Runnable flood = () -> stream.flood(WatchRequest.getDefaultInstance());
        flood.run();
        assertThat(stream.read).isEqualTo(1_000);

        limit.setRate(50);
        flood.run();
        int before = stream.read;
        letPass(2_000, flood);
        assertThat(stream.read - before).isBetween(99, 101);

        letPass(3_000, () -> puts(5));
        letPass(1_100, () -> {});
        limit.setRate(0);
        environment.run();
        stream.flood(WatchRequest.getDefaultInstance());
        assertThat(stream.asked).isEqualTo(WINDOW);
        assertThat(stream.status).isNull();
    }
}
