package io.raftkv.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.CallCredentials;
import io.grpc.CallOptions;
import io.grpc.CompositeCallCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.raftkv.client.internal.Departure;
import io.raftkv.client.proto.etcdserverpb.KVGrpc;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The dial timeout may end at the moment at which the connection becomes ready. */
class DepartureTest {
    private final FakeServer server = FakeServer.that(FakeServer.Behaviour.ANSWERS);
    private final ManagedChannel channel = NettyChannelBuilder.forTarget(
                    server.endpoint().authority())
            .usePlaintext()
            .build();
    private final Departure departure = new Departure();

    @AfterEach
    void close() throws Exception {
        channel.shutdownNow();
        server.close();
    }

    @Test
    void withdrawnCallIsNotSentEvenIfItGetsAConnectionBeforeItIsCancelled() {
        assertThat(departure.withdraw()).isTrue();

        assertThatThrownBy(() -> put(departure.gate())).hasMessageContaining("CANCELLED");

        assertThat(departure.isPossible()).isFalse();
        assertThat(server.requests()).isEmpty();
    }

    @Test
    void callCannotBeWithdrawnWhileItsStreamIsBeingCreated() {
        var withdrawn = new CompletableFuture<Boolean>();

        put(new CompositeCallCredentials(departure.gate(), new CallCredentials() {
            @Override
            public void applyRequestMetadata(RequestInfo call, Executor executor, MetadataApplier applier) {
                withdrawn.complete(departure.withdraw());
                applier.apply(new Metadata());
            }
        }));

        assertThat(withdrawn).isCompletedWithValue(false);
        assertThat(server.requests()).containsExactly("put");
    }

    private void put(CallCredentials gate) {
        var options = CallOptions.DEFAULT.withCallCredentials(gate).withStreamTracerFactory(departure);
        ClientCalls.blockingUnaryCall(channel, KVGrpc.getPutMethod(), options, PutRequest.getDefaultInstance());
    }
}
