package io.raftkv.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.raftkv.client.KvClient;
import io.raftkv.client.KvClientConfig;
import io.raftkv.client.KvException;
import io.raftkv.client.proto.etcdserverpb.KVGrpc;
import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.client.proto.etcdserverpb.WatchCreateRequest;
import io.raftkv.client.proto.etcdserverpb.WatchGrpc;
import io.raftkv.client.proto.etcdserverpb.WatchRequest;
import io.raftkv.common.FreePorts;
import io.raftkv.raft.internal.http2.Http2;
import io.raftkv.server.api.route.ForwardingService;
import io.raftkv.server.budget.Charge;
import io.raftkv.server.budget.MemoryBudget;
import io.raftkv.server.config.ServerCommand;
import io.raftkv.server.proto.CallOrigin;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Forwarded calls when one of the two machines is short of memory. */
@Tag("slow")
class ForwardedMemoryIT {

    private static final ByteString KEY = ByteString.copyFromUtf8("key");

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"lean", "grpc-netty"})
    void onlyTheCallsOfTheClientThatDoesNotReadAreReset(String http2) throws Exception {
        var ports = FreePorts.pick(2);
        var peer = connect(ports.get(1));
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

    @Test
    void timeThatTheForwardingMachineWaitsForMemoryDoesNotCountAgainstTheClient() throws Exception {
        var places = List.of(TestServers.place("n1"), TestServers.place("n2"));
        try (var servers = new TestServers(directory);
                var log = new LoggedLines(MemoryBudget.class)) {
            servers.form(places);
            var home = addEvents(servers, places);
            var other = places.get(1 - places.indexOf(home));
            long id = putLargeValue(other);
            var executing = servers.server(home).budget();
            var forwarding = servers.server(other).budget();
            var channel = connect(other.clientUrl().port());
            var peer = connect(home.peerUrl().port());
            try (var shortage = occupy(executing, /* sixteenths= */ 9);
                    var fullBudget = occupy(forwarding, /* sixteenths= */ 15)) {
                var allLoans = fullBudget.account().open().acquireForPeer(sixteenthOf(forwarding), Charge.NO_TIMEOUT);
                assertThat(allLoans.get()).isTrue();
                var waiting = shortage.account().open().acquire(shortage.grantedBytes(), Charge.NO_TIMEOUT);
                var read = KVGrpc.newFutureStub(channel)
                        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(inEvents()))
                        .range(RangeRequest.newBuilder().setKey(KEY).build());
                await().until(() -> executing.usedBytes() > shortage.grantedBytes() + (1 << 20));

                // This client stalls later, so the patience for the read is over when it is reset.
                watch(peer, id, 1, /* responses= */ 1);
                await().until(() -> log.lines().toString().contains("client=127.0.0.1:1 (forwarded)"));
                assertThat(log.lines()).hasSize(1);
                assertThat(List.of(read, waiting)).noneMatch(Future::isDone);
                fullBudget.release(fullBudget.grantedBytes());

                assertThat(read.get().getKvs(0).getValue().size()).isEqualTo(1 << 20);
            } finally {
                channel.shutdownNow();
                peer.shutdownNow();
            }
        }
    }

    /** Else two machines that forward to each other could fill their budgets, and wait for each other. */
    @Test
    void messageThatOneMachineHoldsPassesTheFullBudgetOfTheOther() {
        var places = List.of(TestServers.place("n1"), TestServers.place("n2"));
        try (var servers = new TestServers(directory)) {
            servers.form(places);
            var home = addEvents(servers, places);
            var other = places.get(1 - places.indexOf(home));
            putLargeValue(other);
            try (var events = inEventsThrough(other)) {
                var ofExecuting = occupy(servers.server(home).budget(), /* sixteenths= */ 15);
                events.put("key", "y".repeat(1 << 20));
                ofExecuting.close();

                occupy(servers.server(other).budget(), /* sixteenths= */ 15);
                assertThat(events.get("key").pairs()).singleElement().matches(pair -> pair.version() == 3);
            }
        }
    }

    private static KvClient inEventsThrough(TestServers.Place place) {
        return new KvClient(config(List.of(place.clientUrl().port())).withKeyspace("events"));
    }

    /** Returns the place of its only replica. */
    private static TestServers.Place addEvents(TestServers servers, List<TestServers.Place> places) {
        try (var first = TestServers.client(places)) {
            first.keyspaces().add("events", 1, 0);
            var leader = await().until(
                            () -> first.keyspaces()
                                    .status("events")
                                    .keyspaces()
                                    .getFirst()
                                    .leader(),
                            name -> !name.isEmpty());
            return places.stream()
                    .filter(place -> place.name().equals(leader))
                    .findAny()
                    .orElseThrow();
        }
    }

    /** Leaves it at revision 3, where {@link #watch} begins. Returns the cluster id of {@code events}. */
    private static long putLargeValue(TestServers.Place through) {
        try (var events = inEventsThrough(through)) {
            await().ignoreExceptionsInstanceOf(KvException.class).until(() -> events.get("key") != null);
            events.put("key", "small");
            return events.put("key", "x".repeat(1 << 20)).header().clusterId();
        }
    }

    private static Charge occupy(MemoryBudget budget, int sixteenths) {
        var charge = budget.open("others", Duration.ofDays(1), () -> {}).open();
        charge.force(sixteenths * sixteenthOf(budget));
        return charge;
    }

    private static long sixteenthOf(MemoryBudget budget) {
        return budget.maxResponseBytes() / 2 * 3 / 16;
    }

    private static Metadata inEvents() {
        var headers = new Metadata();
        headers.put(Metadata.Key.of("raftkv-keyspace", Metadata.ASCII_STRING_MARSHALLER), "events");
        return headers;
    }

    private static ManagedChannel connect(int port) {
        return NettyChannelBuilder.forAddress("127.0.0.1", port)
                .usePlaintext()
                .flowControlWindow(1 << 16)
                .build();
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
            return KvServer.start(
                    ServerCommand.parse(flags, Map.of(), new PrintWriter(Writer.nullWriter()))
                            .orElseThrow(),
                    PatientClock.SHARED);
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
