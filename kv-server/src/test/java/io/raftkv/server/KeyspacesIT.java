package io.raftkv.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Futures;
import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ChannelCredentials;
import io.grpc.ClientInterceptors;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.MetadataUtils;
import io.raftkv.client.Backups;
import io.raftkv.client.Credentials;
import io.raftkv.client.Endpoint;
import io.raftkv.client.KeyspaceList;
import io.raftkv.client.KvClient;
import io.raftkv.client.KvClientConfig;
import io.raftkv.client.KvException;
import io.raftkv.client.Member;
import io.raftkv.client.TlsConfig;
import io.raftkv.client.Watch;
import io.raftkv.client.internal.ServerPort;
import io.raftkv.client.proto.etcdserverpb.AuthGrpc;
import io.raftkv.client.proto.etcdserverpb.AuthenticateRequest;
import io.raftkv.client.proto.etcdserverpb.KVGrpc;
import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.client.proto.etcdserverpb.WatchGrpc;
import io.raftkv.client.proto.etcdserverpb.WatchRequest;
import io.raftkv.client.proto.etcdserverpb.WatchResponse;
import io.raftkv.common.FreePorts;
import io.raftkv.common.tls.SelfSigned;
import io.raftkv.server.TestServers.Place;
import io.raftkv.server.config.ServerCommand;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.Writer;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Three servers in this JVM with the keyspaces {@code events}, which one of them must forward, and {@code small}. The
 * machines use TLS between them, with the certificate of the user root, whose rights a forwarded call must not get. The
 * tests tell one story, because a cluster for each would take too long.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("slow")
class KeyspacesIT {

    private static final RangeRequest KEY =
            RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("key")).build();

    private final List<Place> places = Stream.of("n1", "n2", "n3")
            .map(TestServers::place)
            .map(TestServers::secured)
            .toList();

    /** For each place, the port of {@code events}, which uses TLS. */
    private final List<Integer> ownPorts = FreePorts.pick(3);

    private final List<AutoCloseable> clients = new ArrayList<>();
    private List<KvServer> servers = List.of();
    private Path directory;
    private KvClient first;

    @BeforeAll
    void startCluster(@TempDir Path temporary) throws Exception {
        directory = temporary;
        var root = SelfSigned.create("CN=root", List.of("127.0.0.1"), Duration.ofDays(1));
        root.write(directory.resolve("cert"), directory.resolve("key"));
        Files.writeString(directory.resolve("secret"), "s".repeat(32));
        startServers();
        first = client("default", places);
        first.put("key", "first");
        assertThat(directory.resolve("n1/keyspaces")).doesNotExist();
        first.keyspaces().add("events", 2, 0);
        first.keyspaces().add("small", 3, 100_000);
        awaitReady("events");
        awaitReady("small");
    }

    @AfterAll
    void stopCluster() throws Exception {
        for (var client : clients) {
            client.close();
        }
        servers.parallelStream().forEach(KvServer::close);
    }

    @Test
    @Order(1)
    void eachKeyspaceHasItsOwnKeysRevisionsAndId() {
        var inEvents = client("events", places).put("key", "events").header();
        var inSmall = client("small", places).put("key", "small").header();
        var inFirst = first.get("key").header();

        assertThat(List.of(inFirst, inEvents, inSmall))
                .allMatch(header -> header.revision() == 2)
                .map(header -> header.clusterId())
                .doesNotHaveDuplicates();
        for (var place : places) {
            assertThat(read(channel(place, "kv.example"))).isEqualTo("first");
            assertThat(read(channel(place, "Events.KV.example.:2379"))).isEqualTo("events");
            assertThat(read(with("raftkv-keyspace", "small", channel(place, "etcd-0.etcd.svc"))))
                    .isEqualTo("small");
            assertThat(read(ownPort(place))).isEqualTo("events");
        }
    }

    @Test
    @Order(2)
    void unknownAndContradictoryNamesAreRefused() throws IOException {
        var place = places.getFirst();
        assertThatThrownBy(() -> read(channel(place, "nope.kv.example")))
                .hasMessageStartingWith("NOT_FOUND: there is no keyspace 'nope'");
        assertThatThrownBy(() -> read(with("raftkv-keyspace", "default", ownPort(place))))
                .hasMessageStartingWith("INVALID_ARGUMENT: the request selects both");
        assertThat(http(place, "GET /health", "nope.kv.example", "")).startsWith("HTTP/1.1 404");
    }

    @Test
    @Order(3)
    void machineWithoutAReplicaForwardsWatchesJsonAndHealth() throws Exception {
        var without = withoutEvents();
        var client = KvClient.withSession(config("events", List.of(without)));
        clients.add(client);
        try (var watcher = client.watch(Watch.of("large"))) {
            // More than the windows of the connections hold.
            var value = "x".repeat(1 << 20);
            for (int i = 0; i < 3; i++) {
                client.put("large", value);
            }
            for (int seen = 0; seen < 3; ) {
                seen += watcher.next().events().size();
            }
        }
        assertThat(http(without, "POST /v3/kv/range", "events.kv.example", "{\"key\":\"a2V5\"}"))
                .contains("\"value\":\"ZXZlbnRz\"");
        assertThat(http(without, "GET /health", "events.kv.example", "")).contains("\"health\":\"true\"");
        assertThat(Scrape.of(without).sum("raftkv_keyspaces_forwarded_total")).isPositive();
    }

    @Test
    @Order(4)
    void membersAreTheReplicasWithUrlsOfTheSameKeyspace() {
        var client = client("events", places);
        await().untilAsserted(() -> assertThat(client.memberList().members())
                .hasSize(2)
                .allSatisfy(member -> assertThat(member.clientUrls())
                        .containsExactly("https://127.0.0.1:" + ownPorts.get(places.indexOf(named(member.name()))))));
        assertThatThrownBy(() -> client.memberAdd(List.of("http://127.0.0.1:1"), Member.Role.LEARNER))
                .hasMessageContaining("kvctl keyspace move");
    }

    @Test
    @Order(5)
    void fullKeyspaceLeavesTheOthersWritable() throws IOException {
        var small = client("small", places);
        assertThatThrownBy(() -> small.put("large", "x".repeat(200_000))).hasMessageContaining("space exceeded");

        assertThat(small.alarmList().alarms()).isNotEmpty();
        assertThat(client("events", places).put("other", "fits").header().revision())
                .isGreaterThan(2);
        assertThat(first.alarmList().alarms()).isEmpty();
        var place = places.getFirst();
        await().until(() -> Scrape.of(place).sum("raftkv_keyspace_alarms", "keyspace=\"small\"") > 0);
        assertThat(http(place, "GET /health", "small.kv.example", "")).contains("NOSPACE");
        assertThat(http(place, "GET /health", "localhost", "")).startsWith("HTTP/1.1 200");
    }

    @Test
    @Order(6)
    void largerQuotaTakesEffectWithoutARestart() {
        var small = client("small", places);

        first.keyspaces().set("small", null, 10_000_000L, null);
        for (var place : places) {
            await().until(() -> Scrape.of(place).sum("raftkv_keyspace_quota_bytes", "keyspace=\"small\"") == 1e7);
        }
        small.alarmDisarm();

        assertThat(small.put("large", "x".repeat(200_000)).header().revision()).isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "default"})
    @Order(2)
    void backupOfAKeyspaceCountsForThatKeyspace(String keyspaceOfClient) throws IOException {
        double before = backupsSent("events");

        (keyspaceOfClient.isEmpty() ? first : client(keyspaceOfClient, places))
                .backups()
                .snapshot(
                        withoutEvents().endpoint(), "events", Backups.Source.CURRENT, OutputStream.nullOutputStream());

        await().until(() -> backupsSent("events") == before + 1);
        assertThat(Scrape.of(places.getFirst()).values("raftkv_keyspace_backups_sent_total", "keyspace=\"small\""))
                .containsExactly(0.0);
    }

    private double backupsSent(String keyspace) {
        return places.stream()
                .mapToDouble(place ->
                        Scrape.of(place).sum("raftkv_keyspace_backups_sent_total", "keyspace=\"" + keyspace + "\""))
                .sum();
    }

    @Test
    @Order(7)
    void rateAlsoDelaysForwardedCalls() {
        var events = channel(withoutEvents(), "events.kv.example");

        first.keyspaces().setRate("events", 20);

        assertThat(first.keyspaces().overview("").rates()).isEqualTo(Map.of("events", 20, "small", 0));
        await().until(() -> {
            var stub = KVGrpc.newFutureStub(events);
            var reads = Stream.generate(() -> stub.range(KEY)).limit(15).toList();
            Futures.successfulAsList(reads).get();
            return places.stream()
                    .anyMatch(place ->
                            Scrape.of(place).sum("raftkv_keyspace_throttled_total", "keyspace=\"events\"") > 0);
        });
        assertThat(read(events)).isEqualTo("events");
        first.keyspaces().setRate("events", 0);
    }

    @Test
    @Order(8)
    void moveLosesNoWriteAndEndsTheStreamsOfTheOldReplica() throws Exception {
        var to = withoutEvents();
        var from =
                named(first.keyspaces().status("events").keyspaces().getFirst().leader());
        var stream = watch(channel(from, "events.kv.example"));
        var writer = KvClient.withSession(config("events", List.of(from)));
        clients.add(writer);
        var resumed = writer.watch(Watch.of("after"));
        long before = writer.put("count", "").header().revision();
        var isMoved = new AtomicBoolean();
        var writes = CompletableFuture.supplyAsync(() -> {
            int count = 0;
            for (; !isMoved.get(); count++) {
                writer.put("count", "");
            }
            return count;
        });

        first.keyspaces().move("events", from.name(), to.name());
        assertThatThrownBy(stream::read)
                .isInstanceOfSatisfying(
                        StatusException.class,
                        ended -> assertThat(ended.getStatus().getCode()).isEqualTo(Status.Code.UNAVAILABLE));
        isMoved.set(true);

        int count = writes.join();
        assertThat(writer.get("count").header().revision()).isEqualTo(before + count);
        writer.put("after", "the move");
        assertThat(resumed.next().events()).hasSize(1);
        resumed.close();
        await().until(() -> withoutEvents().equals(from));
        await().until(() -> Scrape.of(to)
                .values("raftkv_keyspace_behind_entries", "keyspace=\"events\"")
                .equals(List.of(0.0)));
        assertThat(Scrape.of(from).values("raftkv_keyspace_db_bytes", "keyspace=\"events\""))
                .isEmpty();
    }

    @Test
    @Order(9)
    void keyspaceAtItsLimitOfStreamsLeavesTheOthersTheirs() throws Exception {
        var place = places.getFirst();
        var small = channel(place, "small.kv.example");
        watch(small);
        watch(small);

        assertThatThrownBy(() -> watch(small)).hasMessageContaining("too many requests");
        watch(channel(place, "events.kv.example"));
        watch(channel(place, "localhost"));
    }

    @Test
    @Order(10)
    void userAndTokenBelongToOneKeyspace() {
        var without = withoutEvents();
        requireRoot(client("events", places));
        assertThat(read(channel(without, "small.kv.example"))).isEqualTo("small");
        var small = client("small", places);
        requireRoot(small);
        requireRoot(first);
        try (var root = new KvClient(config("small", places).credentials("root", "secret"))) {
            root.auth().disable();
        }
        var events = channel(without, "events.kv.example");
        var login = AuthenticateRequest.newBuilder()
                .setName("root")
                .setPassword("secret")
                .build();
        var token = AuthGrpc.newBlockingStub(events).authenticate(login).getToken();
        var tokenOfFirst = AuthGrpc.newBlockingStub(channel(without, "localhost"))
                .authenticate(login)
                .getToken();

        assertThat(read(with("token", token, events))).isEqualTo("events");
        assertThat(read(ownPort(without))).as("with the certificate of root").isEqualTo("events");
        assertThatThrownBy(() -> read(events)).hasMessageContaining("user name is empty");
        assertThatThrownBy(() -> read(with("token", tokenOfFirst, events))).hasMessageContaining("invalid auth token");
        assertThatThrownBy(() -> read(with("token", token, channel(without, "localhost"))))
                .hasMessageContaining("invalid auth token");
    }

    @Test
    @Order(11)
    void newKeyspaceRequiresUsersAtEveryMachineFromItsFirstRequestOn() {
        first = new KvClient(config("default", places).credentials("root", "secret"));
        clients.add(first);

        assertThat(first.keyspaces().add("closed", 1, 0)).anyMatch(step -> step.contains("require a user"));

        for (var place : places) {
            var anybody = channel(place, "closed.kv.example");
            var refusal = await().until(
                            () -> Status.fromThrowable(catchThrowable(() -> read(anybody))),
                            status -> status.getCode() != Status.Code.UNAVAILABLE);
            assertThat(refusal.getDescription()).isEqualTo("etcdserver: user name is empty");
        }
        var root = new KvClient(config("closed", places).credentials("root", "secret"));
        clients.add(root);
        root.auth().addRole("only-here");
        assertThat(first.auth().roles().names()).doesNotContain("only-here");
    }

    @Test
    @Order(12)
    void metricsOnTheOwnPortOfAKeyspaceNameNoOtherKeyspaceAndNoneOfItsUsers() throws IOException {
        var place =
                named(first.keyspaces().status("events").keyspaces().getFirst().leader());
        var tls = TlsConfig.trusting(directory.resolve("cert"))
                .identity(directory.resolve("cert"), directory.resolve("key"));
        var own = new ServerPort(
                Endpoint.parse("https://127.0.0.1:" + ownPorts.get(places.indexOf(place))),
                Optional.of(tls),
                Duration.ofMinutes(1));
        var root = new KvClient(config("default", List.of(place)).credentials("root", "secret"));
        clients.add(root);
        await().until(() -> {
            root.get("key");
            return new ServerPort(place.endpoint(), Optional.empty(), Duration.ofMinutes(1))
                    .page("/metrics", root)
                    .contains("user=\"root\"");
        });
        assertThat(http(place, "GET /metrics", "localhost", "")).contains("small");

        assertThat(own.page("/metrics", root))
                .contains("keyspace=\"events\"", "jvm_memory_used_bytes")
                .doesNotContain("keyspace=\"small", "small/", "keyspace=\"closed", "user=\"root\"");
    }

    @Test
    @Order(13)
    void keyspacesSurviveARestartAndTheAuditLogNamesThem() {
        servers.parallelStream().forEach(KvServer::close);
        assertThat(directory.resolve("n1.audit")).content().contains("\"keyspace\":\"small\"");
        startServers();

        for (var place : places) {
            var events = ownPort(place);
            await().ignoreExceptionsInstanceOf(StatusRuntimeException.class)
                    .until(() -> read(events).equals("events"));
            assertThat(read(channel(place, "small.kv.example"))).isEqualTo("small");
        }
    }

    @Test
    @Order(14)
    void connectionToARemovedMachineIsClosed() {
        var without = withoutEvents();
        var removed = first.memberList().members().stream()
                .filter(member -> !member.name().equals(without.name()))
                .findFirst()
                .orElseThrow();
        String connections = "raftkv_keyspaces_forwarding_connections";
        assertThat(Scrape.of(without).sum(connections)).isEqualTo(2);
        first.keyspaces().drainToShrink(removed.name());

        await().ignoreExceptionsInstanceOf(KvException.class).until(() -> {
            if (first.memberList().members().size() == 3) {
                first.memberRemove(removed.id());
            }
            return Scrape.of(without).sum(connections) == 1;
        });
    }

    private void startServers() {
        var starts = places.stream()
                .map(place -> CompletableFuture.supplyAsync(
                        () -> start(place), task -> Thread.ofPlatform().daemon().start(task)))
                .toList();
        servers = starts.stream().map(CompletableFuture::join).toList();
    }

    private KvServer start(Place place) {
        var flags = List.of(
                "--name=" + place.name(),
                "--data-dir=" + directory.resolve(place.name()),
                "--listen-client-urls=" + place.clientUrl(),
                "--listen-peer-urls=" + place.peerUrl(),
                "--initial-cluster="
                        + places.stream().map(each -> each.entry().toString()).collect(Collectors.joining(",")),
                "--heartbeat-interval=50",
                "--election-timeout=500",
                "--keyspace-domain=kv.example",
                "--keyspace-urls=events=https://127.0.0.1:" + ownPorts.get(places.indexOf(place)),
                "--cert-file=" + directory.resolve("cert"),
                "--key-file=" + directory.resolve("key"),
                "--trusted-ca-file=" + directory.resolve("cert"),
                "--client-cert-auth",
                "--peer-cert-file=" + directory.resolve("cert"),
                "--peer-key-file=" + directory.resolve("key"),
                "--peer-trusted-ca-file=" + directory.resolve("cert"),
                "--peer-client-cert-auth",
                "--max-open-streams=8",
                "--bcrypt-cost=4",
                "--auth-token=jwt,sign-method=HS256,priv-key=" + directory.resolve("secret"),
                "--audit-log-path=" + directory.resolve(place.name() + ".audit"),
                "--audit-log-methods=all");
        return KvServer.start(
                ServerCommand.parse(flags, Map.of(), new PrintWriter(Writer.nullWriter()))
                        .orElseThrow(),
                PatientClock.SHARED);
    }

    private void awaitReady(String keyspace) {
        await().ignoreExceptionsInstanceOf(KvException.class)
                .until(() -> first.keyspaces()
                                .status(keyspace)
                                .keyspaces()
                                .getFirst()
                                .condition()
                        == KeyspaceList.Condition.READY);
    }

    private Place withoutEvents() {
        var machines = first.keyspaces().status("events").keyspaces().getFirst().replicas().stream()
                .map(KeyspaceList.Replica::machine)
                .toList();
        return places.stream()
                .filter(place -> !machines.contains(place.name()))
                .findFirst()
                .orElse(named(machines.getLast()));
    }

    private Place named(String name) {
        return places.stream()
                .filter(place -> place.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    private static void requireRoot(KvClient client) {
        client.auth().addUser(new Credentials("root", "secret"));
        client.auth().addRole("root");
        client.auth().grantRole("root", "root");
        client.auth().enable();
    }

    private static KvClientConfig config(String keyspace, List<Place> at) {
        return KvClientConfig.of(at.stream().map(Place::endpoint).toList())
                .requestTimeout(Duration.ofSeconds(30))
                .withKeyspace(keyspace);
    }

    private KvClient client(String keyspace, List<Place> at) {
        var client = new KvClient(config(keyspace, at));
        clients.add(client);
        return client;
    }

    private Channel channel(Place place, String authority) {
        return open(place.clientUrl().port(), InsecureChannelCredentials.create(), authority);
    }

    private Channel ownPort(Place place) {
        try {
            var certificate = directory.resolve("cert").toFile();
            var tls = TlsChannelCredentials.newBuilder()
                    .keyManager(certificate, directory.resolve("key").toFile())
                    .trustManager(certificate);
            return open(ownPorts.get(places.indexOf(place)), tls.build(), "127.0.0.1");
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private Channel open(int port, ChannelCredentials credentials, String authority) {
        ManagedChannel channel = Grpc.newChannelBuilderForAddress("127.0.0.1", port, credentials)
                .overrideAuthority(authority)
                .build();
        clients.add(channel::shutdownNow);
        return channel;
    }

    private static Channel with(String header, String value, Channel channel) {
        var headers = new Metadata();
        headers.put(Metadata.Key.of(header, Metadata.ASCII_STRING_MARSHALLER), value);
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    /** Opens a stream with a watch. */
    private static BlockingClientCall<WatchRequest, WatchResponse> watch(Channel channel) throws Exception {
        var stream = WatchGrpc.newBlockingV2Stub(channel)
                .withDeadlineAfter(1, TimeUnit.MINUTES)
                .watch();
        var create = WatchRequest.newBuilder();
        create.getCreateRequestBuilder().setKey(KEY.getKey());
        stream.write(create.build());
        assertThat(stream.read().getCreated()).isTrue();
        return stream;
    }

    private static String read(Channel channel) {
        return KVGrpc.newBlockingStub(channel)
                .withDeadlineAfter(30, TimeUnit.SECONDS)
                .range(KEY)
                .getKvs(0)
                .getValue()
                .toStringUtf8();
    }

    /** Java's clients do not let their callers choose the header Host. */
    private static String http(Place place, String request, String host, String body) throws IOException {
        try (var socket = new Socket("127.0.0.1", place.clientUrl().port())) {
            var head = "%s HTTP/1.1\r\nHost: %s\r\nConnection: close\r\nContent-Length: %d\r\n\r\n";
            socket.getOutputStream().write((head.formatted(request, host, body.length()) + body).getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }
}
