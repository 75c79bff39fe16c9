package io.raftkv.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.raftkv.client.KvClient;
import io.raftkv.client.Put;
import io.raftkv.client.proto.etcdserverpb.WatchGrpc;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients keep their leases and watches while the cluster cannot serve them as usual. */
@Tag("slow")
class ClientsOutlastDelaysIT {
    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void everyMemberRenewsLeasesWhileNoneApplies(boolean withUsers) {
        try (var cluster = new TestServers(directory, 3)) {
            cluster.start(1, 2, 3);
            if (withUsers) {
                cluster.kvctl(1, "user add root:p").ok();
                cluster.kvctl(1, "auth enable").ok();
            }
            var clients = IntStream.of(1, 2, 3)
                    .mapToObj(member -> cluster.client(member, "default"))
                    .toList();
            var stores = IntStream.of(1, 2, 3)
                    .mapToObj(member -> cluster.server(member).replica().store())
                    .toList();
            var endOfLongEntry = new CompletableFuture<Void>();
            try {
                long lease =
                        clients.getFirst().leases().grant(Duration.ofHours(1)).id();
                clients.forEach(client -> client.put(Put.of("lock", "").lease(lease)));
                await().until(() -> stores.stream()
                        .allMatch(store -> store.memberAttributes().size() == 3));
                var blocked = new AtomicInteger();
                stores.forEach(store -> store.onWrite(() -> {
                    blocked.incrementAndGet();
                    endOfLongEntry.join();
                }));
                clients.getFirst().putAsync(Put.of("long", ""));
                await().until(() -> blocked.get() == 3);
                for (int i = 0; i < 12; i++) { // more than the applier's queue takes
                    clients.get(i % 3).putAsync(Put.of("behind", "x".repeat(1 << 20)));
                }

                for (int i = 0; i < 9; i++) {
                    assertThat(clients.get(i % 3).leases().keepAlive(lease)).isEqualTo(Duration.ofHours(1));
                }
            } finally {
                endOfLongEntry.complete(null);
                clients.forEach(KvClient::close);
            }
        }
    }

    @Test
    void onlyAWatchThatRequiresALeaderIsToldThatThereIsNone() {
        try (var cluster = new TestServers(directory, 3)) {
            cluster.start(1, 2, 3);
            await().until(() ->
                    cluster.kvctl(1, "keyspace add solo --replicas=1").code() == 0);
            int holder = IntStream.of(1, 2, 3)
                    .filter(member -> Files.exists(cluster.data(member).resolve("keyspaces")))
                    .findFirst()
                    .orElseThrow();
            String other = cluster.endpoint(holder % 3 + 1);
            cluster.stop(holder);

            await().untilAsserted(
                            () -> assertThat(endOfWatch(other, true)).isEqualTo("UNAVAILABLE: etcdserver: no leader"));
            assertThat(endOfWatch(other, false)).isEqualTo("UNAVAILABLE: etcdserver: unhealthy cluster");
        }
    }

    private static String endOfWatch(String endpoint, boolean requiresLeader) {
        var headers = new Metadata();
        headers.put(Metadata.Key.of("raftkv-keyspace", Metadata.ASCII_STRING_MARSHALLER), "solo");
        headers.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), Boolean.toString(requiresLeader));
        var channel = NettyChannelBuilder.forTarget(endpoint).usePlaintext().build();
        var end = new CompletableFuture<String>();
        channel.newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT)
                .start(
                        new ClientCall.Listener<>() {
                            @Override
                            public void onClose(Status status, Metadata trailers) {
                                end.complete(status.asException().getMessage());
                                channel.shutdownNow();
                            }
                        },
                        headers);
        return end.join();
    }
}
