package io.raftkv.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.raftkv.client.proto.etcdserverpb.ClusterGrpc;
import io.raftkv.client.proto.etcdserverpb.KVGrpc;
import io.raftkv.client.proto.etcdserverpb.LeaseGrantResponse;
import io.raftkv.client.proto.etcdserverpb.LeaseGrpc;
import io.raftkv.client.proto.etcdserverpb.WatchGrpc;
import io.raftkv.client.proto.raftkv.OpenSessionResponse;
import io.raftkv.client.proto.raftkv.SessionGrpc;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(PatientAwaits.class)
class CancellationTest {
    private record Call(ServerCall<Object, Object> call, CompletableFuture<Boolean> cancelled) {
        void answer(Object response) {
            call.sendHeaders(new Metadata());
            call.sendMessage(response);
            call.close(Status.OK, new Metadata());
        }
    }

    private final BlockingQueue<Call> calls = new LinkedBlockingQueue<>();
    private Server server;
    private KvClient client;
    private KvClientConfig config;

    @BeforeEach
    void startAServerThatAnswersOnlyOnRequest() throws IOException {
        var holding = new ServerInterceptor() {
            @Override
            @SuppressWarnings("unchecked")
            public <Q, A> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
                var held = new Call((ServerCall<Object, Object>) call, new CompletableFuture<>());
                calls.add(held);
                return new ServerCall.Listener<>() {
                    @Override
                    public void onCancel() {
                        held.cancelled().complete(true);
                    }
                };
            }
        };
        server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .addService(new KVGrpc.KVImplBase() {})
                .addService(new WatchGrpc.WatchImplBase() {})
                .addService(new LeaseGrpc.LeaseImplBase() {})
                .addService(new ClusterGrpc.ClusterImplBase() {})
                .addService(new SessionGrpc.SessionImplBase() {})
                .intercept(holding)
                .build()
                .start();
        config = KvClientConfig.of(List.of(new Endpoint("127.0.0.1", server.getPort())))
                .dialTimeout(Duration.ofMinutes(1))
                .requestTimeout(Duration.ofHours(1));
        client = new KvClient(config);
    }

    @AfterEach
    void close() {
        client.close();
        server.shutdownNow();
    }

    private Call nextCall() {
        return await().until(calls::poll, Objects::nonNull);
    }

    @Test
    void abandonedFutureEndsItsCall() {
        List<Supplier<CompletableFuture<?>>> requests = List.of(
                () -> client.watchAsync(Watch.of("k")),
                () -> client.getAsync(Get.of("k")),
                () -> client.putAsync(Put.of("k", "v")),
                () -> client.leases().keepAliveAsync(1),
                client::memberListAsync);
        List<Consumer<CompletableFuture<?>>> ways =
                List.of(future -> future.cancel(true), future -> future.complete(null));
        for (var request : requests) {
            for (var abandon : ways) {
                var future = request.get();
                Call call = nextCall();
                abandon.accept(future);
                await().until(call.cancelled()::isDone);
            }
        }
        assertThat(calls).isEmpty();
    }

    @Test
    void cancelledWriteOfASessionEndsItsCall() {
        try (var withSession = KvClient.withSession(config)) {
            var put = withSession.putAsync(Put.of("k", "v"));
            nextCall().answer(OpenSessionResponse.newBuilder().setId(1).build());
            Call call = nextCall();
            put.cancel(true);
            await().until(call.cancelled()::isDone);
        }
    }

    @Test
    void leaseThatNobodyReceivesIsRevoked() {
        for (var grant :
                List.<Function<Duration, CompletableFuture<?>>>of(client::leaseAsync, client.leases()::grantAsync)) {
            grant.apply(Duration.ofHours(1)).cancel(true);
            nextCall()
                    .answer(LeaseGrantResponse.newBuilder()
                            .setID(1)
                            .setTTL(3600)
                            .build());
            assertThat(nextCall().call().getMethodDescriptor().getBareMethodName())
                    .isEqualTo("LeaseRevoke");
        }
    }
}
