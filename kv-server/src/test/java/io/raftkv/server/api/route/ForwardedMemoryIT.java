package io.raftkv.server.api.route;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.raftkv.client.KvClient;
import io.raftkv.client.KvClientConfig;
import io.raftkv.client.proto.etcdserverpb.WatchCreateRequest;
import io.raftkv.client.proto.etcdserverpb.WatchGrpc;
import io.raftkv.client.proto.etcdserverpb.WatchRequest;
import io.raftkv.raft.http2.Http2;
import io.raftkv.server.KvServer;
import io.raftkv.server.LoggedLines;
import io.raftkv.server.budget.MemoryBudget;
import io.raftkv.server.config.ServerCommand;
import io.raftkv.server.process.FreePorts;
import io.raftkv.server.proto.CallOrigin;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member that executes forwarded calls, and a machine that forwards them as a suspended client lets it: without reading. */
@Tag("slow")
class ForwardedMemoryIT {

    private static final ByteString KEY = ByteString.copyFromUtf8("key");

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"lean", "grpc-netty"})
    void onlyTheCallsOfTheClientThatDoesNotReadAreReset(String http2) throws Exception {
        var ports = FreePorts.pick(2);
        var peer = NettyChannelBuilder.forAddress("127.0.0.1", ports.get(1))
                .usePlaintext()
                .flowControlWindow(1 << 16)
                .build();
        try (var server = start(ports, http2);
                var log = new LoggedLines(MemoryBudget.class);
                var first = new KvClient(config(ports));
                var events = new KvClient(config(ports).withKeyspace("events"))) {
            first.keyspaces().add("events", 1, 0);
            long id = events.put("key", "small").header().clusterId();
            assertThat(id).isNotEqualTo(server.identity().clusterId());
            var suspended = Stream.generate(() -> watch(peer, id, 1, /* responses= */ 1))
                    .limit(100)
                    .toList();
            var healthy = watch(peer, id, 2, Integer.MAX_VALUE);

            events.put("key", "x".repeat(1 << 20));
            await().until(() -> !log.lines().isEmpty());
            suspended.forEach(watch -> watch.call.request(Integer.MAX_VALUE));

            assertThat(log.lines()).singleElement().asString().contains("client=127.0.0.1:1 (forwarded)");
            assertThat(suspended).allMatch(watch -> !watch.end.join().isOk() && watch.largest.get() < 1 << 20);
            await().until(() -> healthy.largest.get() > 1 << 20);
            assertThat(healthy.end).isNotDone();
        } finally {
            peer.shutdownNow();
        }
    }

    private static KvClientConfig config(List<Integer> ports) {
        return KvClientConfig.of("127.0.0.1:" + ports.getFirst()).requestTimeout(Duration.ofMinutes(1));
    }

    private KvServer start(List<Integer> ports, String http2) {
        var peerUrl = "http://127.0.0.1:" + ports.get(1);
        var flags = List.of(
                "--data-dir=" + directory.resolve("data"),
                "--listen-client-urls=http://127.0.0.1:" + ports.getFirst(),
                "--listen-peer-urls=" + peerUrl,
                "--initial-cluster=default=" + peerUrl);
        System.setProperty(Http2.PROPERTY, http2);
        try {
            return KvServer.start(ServerCommand.parse(flags, Map.of(), new PrintWriter(Writer.nullWriter()))
                    .orElseThrow());
        } finally {
            System.clearProperty(Http2.PROPERTY);
        }
    }

    private static Forwarded watch(ManagedChannel peer, long clusterId, int clientPort, int responses) {
        var headers = new Metadata();
        var origin = CallOrigin.newBuilder()
                .setClusterId(clusterId)
                .setMethod(WatchGrpc.getWatchMethod().getFullMethodName())
                .setAddress(ByteString.copyFrom(new byte[] {127, 0, 0, 1}))
                .setPort(clientPort);
        headers.put(ForwardingService.ORIGIN, origin.build());
        var watch = new Forwarded(peer.newCall(ForwardingService.CALL, CallOptions.DEFAULT));
        watch.call.start(watch, headers);
        watch.call.request(responses);
        var create = WatchCreateRequest.newBuilder().setKey(KEY).setStartRevision(3);
        watch.call.sendMessage(
                WatchRequest.newBuilder().setCreateRequest(create).build().toByteString());
        return watch;
    }

    private static final class Forwarded extends ClientCall.Listener<ByteString> {
        private final ClientCall<ByteString, ByteString> call;
        private final AtomicLong largest = new AtomicLong();
        private final CompletableFuture<Status> end = new CompletableFuture<>();

        Forwarded(ClientCall<ByteString, ByteString> call) {
            this.call = call;
        }

        @Override
        public void onMessage(ByteString response) {
            largest.accumulateAndGet(response.size(), Math::max);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            end.complete(status);
        }
    }
}
