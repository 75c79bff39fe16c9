package io.raftkv.benchmarks.compare.failover;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.raftkv.benchmarks.compare.Samples;
import io.raftkv.benchmarks.compare.Surroundings;
import io.raftkv.benchmarks.compare.kv.ComparedServers;
import io.raftkv.benchmarks.compare.kv.ServerKind;
import io.raftkv.client.KvClient;
import io.raftkv.client.KvClientConfig;
import io.raftkv.client.Member;
import io.raftkv.client.Put;
import io.raftkv.client.proto.etcdserverpb.KVGrpc;
import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** raft-kv and etcd with a distance between all members. The clients are near their servers. */
final class DistanceComparison {
    private static final int VOTERS = 3;
    private static final int LIST_KEYS = 150;
    private static final int VALUE_BYTES = 100_000;
    private static final int STEADY_SECONDS = 10;
    private static final Duration LIST_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final Set<ServerKind> kinds;
    private final Duration roundTrip;

    /** By figure and kind, a value for each round. A request that has failed counts as infinite. */
    private final Map<String, Map<ServerKind, List<Double>>> figures = new LinkedHashMap<>();

    DistanceComparison(Set<ServerKind> kinds, Duration roundTrip) {
        this.kinds = kinds;
        this.roundTrip = roundTrip;
    }

    /** Measures a new cluster of each kind. */
    void runRound(List<String> flags) throws IOException, InterruptedException {
        for (ServerKind kind : kinds) {
            ComparedServers.prepare(kind);
            try (var servers = ComparedServers.startApart(kind, VOTERS, roundTrip, flags);
                    var voters = clientOf(servers.endpoints().subList(0, VOTERS))) {
                var members = new Members(voters);
                members.awaitAllCaughtUp(TIMEOUT);
                putSteadily(kind, servers);
                listLargeRange(kind, servers, voters);
                var run = OutageComparison.measure(kind, LastingFault.KILL, servers, members);
                add(kind, "the leader is killed: failed puts", (double) run.failed());
                add(kind, "the leader is killed: longest pause, ms", run.pauseMillis());
                members.awaitAllCaughtUp(TIMEOUT);
                addMember(kind, servers, voters);
            }
        }
    }

    private static KvClient clientOf(List<String> endpoints) {
        return new KvClient(KvClientConfig.of(endpoints.toArray(String[]::new)).requestTimeout(LIST_TIMEOUT));
    }

    private void putSteadily(ServerKind kind, ComparedServers servers) {
        try (var client = new PacedPuts(servers.endpoints())) {
            var _ = client.send(STEADY_SECONDS / 2);
            double[] millis = client.send(STEADY_SECONDS).stream()
                    .mapToDouble(put -> put.isAcknowledged() ? put.ended() - put.sent() : Double.POSITIVE_INFINITY)
                    .sorted()
                    .toArray();
            add(kind, "a put: median, ms", Samples.median(millis));
            add(kind, "a put: 99th percentile, ms", millis[millis.length * 99 / 100]);
        }
    }

    private void listLargeRange(ServerKind kind, ComparedServers servers, KvClient voters)
            throws IOException, InterruptedException {
        var random = new SplittableRandom(1);
        var puts = new ArrayList<CompletableFuture<?>>();
        for (int key = 0; key < LIST_KEYS; key++) {
            var value = new byte[VALUE_BYTES];
            random.nextBytes(value);
            puts.add(voters.putAsync(Put.of(ByteString.copyFromUtf8("list/" + key), ByteString.copyFrom(value))));
            if (puts.size() % 10 == 0) {
                puts.forEach(CompletableFuture::join);
            }
        }
        int leader = new Members(voters).awaitAllCaughtUp(TIMEOUT);
        String follower = servers.endpoints().get((leader + 1) % VOTERS);
        var _ = millisOfList(follower);
        add(kind, "a list of 15 MB at a follower, ms", millisOfList(follower));

        var repairs = new ArrayList<LastingFault.Repair>();
        try (var atLeader = clientOf(List.of(servers.endpoints().get(leader)))) {
            LastingFault.FOLLOWER_DISK.inject(servers, leader, repairs);
            atLeader.put("stall", "");
            TimeUnit.SECONDS.sleep(3);
            add(kind, "the same while its disk stalls, ms", millisOfList(follower));
        } finally {
            for (var repair : repairs) {
                repair.run();
            }
        }
    }

    private static double millisOfList(String endpoint) {
        var channel = NettyChannelBuilder.forTarget(endpoint)
                .usePlaintext()
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .build();
        var list = RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("list/"))
                .setRangeEnd(ByteString.copyFromUtf8("list0"));
        long begun = System.nanoTime();
        try {
            int keys = KVGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(LIST_TIMEOUT)
                    .range(list.build())
                    .getKvsCount();
            if (keys != LIST_KEYS) {
                throw new IllegalStateException(
                        "a list at " + endpoint + " has " + keys + " of " + LIST_KEYS + " keys");
            }
            return (System.nanoTime() - begun) / 1e6;
        } catch (StatusRuntimeException failed) {
            return Double.POSITIVE_INFINITY;
        } finally {
            channel.shutdownNow();
        }
    }

    private void addMember(ServerKind kind, ComparedServers servers, KvClient voters)
            throws IOException, InterruptedException {
        TimeUnit.SECONDS.sleep(6); // etcd accepts no new member until all have been connected for 5 s
        try (var all = clientOf(servers.endpoints())) {
            long begun = System.nanoTime();
            voters.memberAdd(List.of(servers.peerUrl(VOTERS)), Member.Role.LEARNER);
            servers.join(VOTERS);
            new Members(all).awaitAllCaughtUp(TIMEOUT);
            add(kind, "a new member has started and caught up, ms", (System.nanoTime() - begun) / 1e6);
        }
    }

    private void add(ServerKind kind, String figure, double value) {
        figures.computeIfAbsent(figure, first -> new EnumMap<>(ServerKind.class))
                .computeIfAbsent(kind, first -> new ArrayList<>())
                .add(value);
        System.err.println(kind.title() + ", " + figure + ": " + format(value));
    }

    private static String format(double value) {
        return Double.isFinite(value) ? String.format(Locale.ROOT, "%.0f", value) : "fails";
    }

    /** Writes the medians, and all rounds as CSV. Returns the table of the medians. */
    String write(Path directory) throws IOException {
        var table = new StringBuilder("A round trip of " + roundTrip.toMillis() + " ms between members: "
                + ServerKind.describe(kinds) + ". " + Surroundings.describe() + ".\n\n| |");
        kinds.forEach(kind -> table.append(' ').append(kind.title()).append(" |"));
        table.append("\n|---|").append("---|".repeat(kinds.size()));
        var csv = new StringBuilder("server,figure,value\n");
        figures.forEach((figure, byKind) -> {
            table.append("\n| ").append(figure).append(" |");
            byKind.forEach((kind, values) -> {
                table.append(' ')
                        .append(format(Samples.median(
                                values.stream().mapToDouble(value -> value).toArray())))
                        .append(" |");
                values.forEach(value -> csv.append(kind.title() + ",\"" + figure + "\"," + format(value) + "\n"));
            });
        });
        Files.createDirectories(directory);
        Files.writeString(directory.resolve("distance.csv"), csv);
        Files.writeString(directory.resolve("distance.md"), table.append('\n'));
        return table.toString();
    }
}
