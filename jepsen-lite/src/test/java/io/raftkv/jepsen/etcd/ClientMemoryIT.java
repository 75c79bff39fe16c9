package io.raftkv.jepsen.etcd;

import static org.assertj.core.api.SoftAssertions.assertSoftly;

import com.google.protobuf.ByteString;
import io.raftkv.client.Endpoint;
import io.raftkv.client.KeyspaceList;
import io.raftkv.client.KvClient;
import io.raftkv.client.KvClientConfig;
import io.raftkv.client.KvException;
import io.raftkv.client.proto.etcdserverpb.KVGrpc;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.client.proto.etcdserverpb.WatchCreateRequest;
import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.etcd.BadConnection.Protocol;
import io.raftkv.jepsen.etcd.Traffic.Call;
import io.raftkv.jepsen.os.Poll;
import io.raftkv.jepsen.os.ServerLocation;
import io.raftkv.jepsen.os.TempDirectory;
import io.raftkv.jepsen.os.TestedProcess;
import io.raftkv.raft.sim.Fault.BadClients.Kind;
import io.raftkv.server.faults.Proxy;
import io.raftkv.server.faults.Wire;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * Servers that their launcher has started serve every request of ordinary clients, while slow, suspended and greedy
 * clients use the same keyspaces. {@code raftkv.clients.seconds} sets the length of each test, and {@code
 * raftkv.clients.flags} adds flags for the servers' JVMs. A test ends at the first failure of an ordinary client.
 */
@EnabledIfSystemProperty(named = "raftkv.clients.seconds", matches = "\\d+")
@Tag("slow")
class ClientMemoryIT {

    private static final Duration LENGTH = Duration.ofSeconds(Long.getLong("raftkv.clients.seconds", 0));
    private static final String MORE_FLAGS = System.getProperty("raftkv.clients.flags", "");
    private static final Path LAUNCHER = Path.of("../kv-server/bin/kv-server");
    private static final Path LOGS = Path.of("target/client-memory");
    private static final String SECOND = "second";

    /** The launcher may first build the server and its class archive. */
    private static final Duration TIME_TO_START = Duration.ofMinutes(5);

    private static final Duration TIME_TO_ACT = Duration.ofMinutes(5);
    private static final Duration BETWEEN_TURNS = Duration.ofMillis(100);
    private static final Duration BETWEEN_COMPACTIONS = Duration.ofSeconds(20);

    private record Keyspace(Traffic traffic, List<OrdinaryClient> ordinary, List<BadClients> bad) {
        Stream<String> idle() {
            return bad.stream()
                    .flatMap(clients -> clients.idle().stream())
                    .map(idle -> traffic.keyspace() + " " + idle);
        }
    }

    private final TempDirectory temp = TempDirectory.open();
    private final Map<ServerLocation, TestedProcess> servers = new LinkedHashMap<>();
    private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
    private final CountDownLatch end = new CountDownLatch(1);

    @AfterEach
    void stopEverything() {
        end.countDown();
        temp.close();
    }

    @Test
    void ordinaryClientsAreServedWithTheDefaultHeap() throws Exception {
        assertOrdinaryClientsAreServed("default-heap", 1, "", Duration.ZERO);
    }

    @Test
    void ordinaryClientsAreServedWithALargeHeap() throws Exception {
        assertOrdinaryClientsAreServed("large-heap", 1, "-Xmx2g", Duration.ZERO);
    }

    @Test
    void ordinaryClientsAreServedWhenCallsAreForwarded() throws Exception {
        assertOrdinaryClientsAreServed("forwarded", 2, "", Duration.ZERO);
    }

    /** Each forwarded call then has a window of more than 1 MiB, until memory runs short. */
    @Test
    void ordinaryClientsAreServedWhenCallsAreForwardedOverDistance() throws Exception {
        assertOrdinaryClientsAreServed("distant", 2, "", Duration.ofMillis(20));
    }

    private void assertOrdinaryClientsAreServed(String name, int serverCount, String heap, Duration roundTrip)
            throws Exception {
        temp.keepLogs(LOGS.resolve(name), () -> true);
        List<ServerLocation> places = ServerLocation.onLoopback(serverCount, temp);
        var peerUrls = new LinkedHashMap<String, String>();
        places.forEach(place -> peerUrls.put(place.name(), url(delayed(place.peerPort(), roundTrip))));
        places.forEach(place -> start(place, peerUrls, heap));
        ServerLocation asked = addSecondKeyspace(places);
        var keyspaces = List.of(connect(asked, "default"), connect(asked, SECOND));

        var threads = new ArrayList<Thread>();
        for (Keyspace keyspace : keyspaces) {
            for (Kind kind : Kind.values()) {
                var address = new InetSocketAddress(asked.host(), asked.clientPort());
                var clients = BadClients.start(kind, address, keyspace.traffic(), () -> {});
                temp.atEnd(clients::close);
                keyspace.bad().add(clients);
            }
            keyspace.ordinary().forEach(client -> threads.add(repeat(BETWEEN_TURNS, client::takeTurn)));
            threads.add(repeat(BETWEEN_COMPACTIONS, compaction(keyspace)));
        }
        letTimePass(name, keyspaces);
        for (Thread thread : threads) {
            thread.join();
        }

        printCounts(keyspaces);
        assertSoftly(softly -> {
            softly.assertThat(failures).as("failures of ordinary clients").isEmpty();
            softly.assertThat(ServerLogs.withoutExceptions(places)).isInstanceOf(Verdict.Valid.class);
            servers.forEach((place, server) -> softly.assertThat(server.isAlive())
                    .as("%s is alive; its log is in %s", place.name(), LOGS.resolve(name))
                    .isTrue());
            softly.assertThat(keyspaces.stream().flatMap(Keyspace::idle))
                    .as("bad clients that have not acted")
                    .isEmpty();
        });
    }

    /** A port that leads to the given one, with this round trip. */
    private int delayed(int port, Duration roundTrip) {
        if (roundTrip.isZero()) {
            return port;
        }
        var wire = new Wire();
        wire.setConditions(Wire.Conditions.delayedBy(roundTrip.dividedBy(2)));
        var proxy = new Proxy();
        temp.atEnd(proxy::close);
        var target = new InetSocketAddress(ServerLocation.LOOPBACK, port);
        return proxy.open(new InetSocketAddress(ServerLocation.LOOPBACK, 0), target, wire, wire)
                .getPort();
    }

    private void start(ServerLocation place, Map<String, String> peerUrls, String heap) {
        var command = new ArrayList<>(List.of(
                LAUNCHER.toString(),
                "--name=" + place.name(),
                "--data-dir=" + place.data(),
                "--listen-client-urls=" + url(place.clientPort()),
                "--advertise-client-urls=" + url(place.clientPort()),
                "--listen-peer-urls=" + url(place.peerPort()),
                "--initial-advertise-peer-urls=" + peerUrls.get(place.name()),
                peerUrls.entrySet().stream()
                        .map(member -> member.getKey() + "=" + member.getValue())
                        .collect(Collectors.joining(",", "--initial-cluster=", ""))));
        if (peerUrls.size() > 1) {
            command.add("--election-timeout=10000"); // an election on a busy machine would fail requests
        }
        var server = TestedProcess.start(command, Map.of("RAFTKV_JAVA_OPTS", heap + " " + MORE_FLAGS), place.log());
        temp.atEnd(server::kill);
        servers.put(place, server);
    }

    private static String url(int port) {
        return "http://" + ServerLocation.LOOPBACK + ":" + port;
    }

    /** Returns a server without the keyspace's only replica, if there is such a server. */
    private ServerLocation addSecondKeyspace(List<ServerLocation> places) {
        ServerLocation first = places.getFirst();
        var config = KvClientConfig.of(List.of(new Endpoint(first.host(), first.clientPort())));
        try (var operator = new KvClient(config)) {
            await(() -> operator.get("any") != null);
            operator.keyspaces().add(SECOND, 1, 0);
            await(() -> !statusOfSecond(operator).leader().isEmpty());
            String replica = statusOfSecond(operator).leader();
            ServerLocation asked = first.name().equals(replica) ? places.getLast() : first;
            var through = KvClientConfig.of(List.of(new Endpoint(asked.host(), asked.clientPort())));
            try (var client = new KvClient(through.withKeyspace(SECOND))) {
                await(() -> client.get("any") != null);
            }
            return asked;
        }
    }

    private static KeyspaceList.Keyspace statusOfSecond(KvClient operator) {
        return operator.keyspaces().status(SECOND).keyspaces().getFirst();
    }

    private void await(BooleanSupplier condition) {
        long deadline = System.nanoTime() + TIME_TO_START.toNanos();
        KvException last = null;
        while (System.nanoTime() < deadline && servers.values().stream().allMatch(TestedProcess::isAlive)) {
            try {
                if (condition.getAsBoolean()) {
                    return;
                }
            } catch (KvException notYet) {
                last = notYet;
            }
            Poll.pause(BETWEEN_TURNS);
        }
        throw new AssertionError("the servers did not start; their logs are in " + LOGS, last);
    }

    /** The bad clients read and watch what the ordinary ones write. */
    private Keyspace connect(ServerLocation server, String name) throws InterruptedException {
        var ordinary = new ArrayList<OrdinaryClient>();
        for (Protocol protocol : List.of(Protocol.GRPC, Protocol.JSON_HTTP1)) {
            var client = new OrdinaryClient(server, name, protocol);
            temp.atEnd(client::close);
            client.begin();
            ordinary.add(client);
        }
        ByteString large = OrdinaryClient.key(Protocol.GRPC, OrdinaryClient.LARGE_BYTES);
        var watches = Stream.of(large, OrdinaryClient.key(Protocol.GRPC, OrdinaryClient.MEDIUM_BYTES))
                .map(key -> Call.watch(WatchCreateRequest.newBuilder().setKey(key)))
                .toList();
        var read = RangeRequest.newBuilder().setKey(large).build();
        var write = PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("bad"))
                .setValue(Traffic.LARGE_VALUE)
                .build();
        var traffic = new Traffic(
                name,
                watches,
                Call.of(KVGrpc.getRangeMethod(), read),
                Call.of(KVGrpc.getPutMethod(), write),
                new Semaphore(Traffic.WRITE_PERMITS));
        return new Keyspace(traffic, ordinary, new ArrayList<>());
    }

    /** Compacts what the ordinary watches have delivered, and then lets the greedy clients write again. */
    private static Action compaction(Keyspace keyspace) {
        var compacted = new AtomicLong();
        return () -> {
            long revision = keyspace.ordinary().stream()
                    .mapToLong(OrdinaryClient::watchedRevision)
                    .min()
                    .orElseThrow();
            if (compacted.getAndSet(revision) < revision) {
                keyspace.ordinary().getFirst().compact(revision);
                keyspace.traffic().writePermits().drainPermits();
                keyspace.traffic().writePermits().release(Traffic.WRITE_PERMITS);
            }
        };
    }

    private interface Action {
        void run() throws InterruptedException;
    }

    private Thread repeat(Duration pause, Action action) {
        return Thread.ofPlatform().daemon().start(() -> {
            try {
                while (!end.await(pause.toNanos(), TimeUnit.NANOSECONDS)) {
                    action.run();
                }
            } catch (InterruptedException | RuntimeException | AssertionError failure) {
                failures.add(failure);
                end.countDown();
            }
        });
    }

    /** Waits for the test's length, and on a busy machine until each bad client has acted. */
    private void letTimePass(String name, List<Keyspace> keyspaces) throws InterruptedException {
        long seconds = 0;
        while (seconds < LENGTH.plus(TIME_TO_ACT).toSeconds() && !end.await(1, TimeUnit.SECONDS)) {
            if (++seconds % 10 == 0) {
                var turns = keyspaces.stream()
                        .flatMap(keyspace -> keyspace.ordinary().stream())
                        .map(OrdinaryClient::turns)
                        .toList();
                System.out.printf("%s: %d s of %d s, ordinary turns %s%n", name, seconds, LENGTH.toSeconds(), turns);
            }
            var idle = keyspaces.stream().flatMap(Keyspace::idle).toList();
            if (seconds >= LENGTH.toSeconds() && idle.isEmpty()) {
                break;
            }
        }
        end.countDown();
    }

    private void printCounts(List<Keyspace> keyspaces) throws IOException {
        for (Keyspace keyspace : keyspaces) {
            System.out.println("keyspace " + keyspace.traffic().keyspace());
            keyspace.bad().forEach(clients -> System.out.println(clients.counts()));
            keyspace.ordinary()
                    .forEach(client -> System.out.printf(
                            "%s: %d turns, worst latency %d ms%n", client, client.turns(), client.worstMillis()));
        }
        for (ServerLocation place : servers.keySet()) {
            try (var lines = Files.lines(place.log(), StandardCharsets.ISO_8859_1)) {
                long closed = lines.filter(line -> line.contains("closed the connection of a client"))
                        .count();
                System.out.println(place.name() + " logged " + closed + " closed connections");
            }
        }
    }
}
