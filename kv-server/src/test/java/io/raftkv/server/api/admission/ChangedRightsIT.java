package io.raftkv.server.api.admission;

import static io.raftkv.server.api.admission.ExpectedRights.KEY;
import static io.raftkv.server.api.admission.ExpectedRights.LEASE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.MetadataUtils;
import io.raftkv.client.Credentials;
import io.raftkv.client.KvClient;
import io.raftkv.client.KvClientConfig;
import io.raftkv.client.proto.etcdserverpb.AuthGrpc;
import io.raftkv.client.proto.etcdserverpb.AuthStatusRequest;
import io.raftkv.client.proto.etcdserverpb.AuthenticateRequest;
import io.raftkv.client.proto.etcdserverpb.KVGrpc;
import io.raftkv.client.proto.etcdserverpb.LeaseGrantRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseGrpc;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.raftkv.BackupGrpc;
import io.raftkv.common.FreePorts;
import io.raftkv.server.KvServer;
import io.raftkv.server.PatientClock;
import io.raftkv.server.api.admission.ExpectedRights.Row;
import io.raftkv.server.api.json.JsonPaths;
import io.raftkv.server.api.route.ForwardingService;
import io.raftkv.server.config.ServerCommand;
import io.raftkv.server.config.ServerConfig;
import io.raftkv.server.proto.CallOrigin;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Takes a client's permissions away, and then lets it make every call of the {@code .proto} files on every route: at a
 * member that knows the change, with calls that it has opened before, and at a member that has missed the change.
 */
@Tag("slow")
class ChangedRightsIT {

    private static final String EVENTS = "events";
    private static final List<String> KEYSPACES = List.of("default", EVENTS);

    /** The ways in which a call reaches its service. */
    private enum Route {
        GRPC("default"),
        JSON("default"),
        GRPC_TO_KEYSPACE(EVENTS),
        JSON_TO_KEYSPACE(EVENTS),
        PEER_PORT(EVENTS);

        private final String keyspace;

        Route(String keyspace) {
            this.keyspace = keyspace;
        }
    }

    /** The changes that take permissions away. */
    enum Change {
        AUTHENTICATION_ENABLED(0, "etcdserver: user name is empty"),
        ROLE_REVOKED(4, "etcdserver: permission denied");

        private final int column;
        private final String refusal;

        /** Afterwards, the client has the permissions in a column of the table. */
        Change(int column, String refusal) {
            this.column = column;
            this.refusal = refusal;
        }
    }

    /** A call that has been opened, and whose request can be sent. */
    private record Opened(Route route, Row row, Supplier<CompletableFuture<Status>> send) {}

    private record Sent(Route route, Row row, CompletableFuture<Status> outcome) {}

    @TempDir
    Path directory;

    private final List<Integer> ports = FreePorts.pick(6);
    private final Map<Integer, KvServer> servers = new ConcurrentHashMap<>();
    private final Map<Integer, ManagedChannel> channels = new HashMap<>();
    private final Map<String, String> tokens = new HashMap<>();
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private long eventsId;

    @AfterEach
    void stopAll() {
        http.shutdownNow();
        stop(0, 1, 2);
    }

    @ParameterizedTest
    @EnumSource
    void noCallGetsPastAChangeOfPermissions(Change change) throws IOException {
        start(0, 1, 2);
        prepare(change);
        stop(2);
        var openedBefore = open(0, change);
        awaitArrival(0);

        for (String keyspace : KEYSPACES.reversed()) { // default refuses authentication while the other is open
            asRoot(keyspace, root -> {
                switch (change) {
                    case AUTHENTICATION_ENABLED -> root.auth().enable();
                    case ROLE_REVOKED -> root.auth().revokeRole("ann", "root");
                }
            });
        }
        Predicate<Sent> isRefused =
                call -> change.refusal.equals(call.outcome().join().getDescription());
        assertAll("at a member that knows the change", send(open(0, change)), isRefused);
        assertAll("opened before the change", send(openedBefore), isRefused);

        stop(0, 1);
        start(2);
        Predicate<Sent> isNotServed = isRefused
                .or(call -> call.outcome().join().getCode() == Status.Code.UNAVAILABLE)
                .or(call -> ExpectedRights.OF_OWN_STATE.contains(call.row().method()));
        assertAll("at a member that has missed the change, without a majority", send(open(2, change)), isNotServed);
        var waiting = send(open(2, change));
        start(0, 1);
        assertAll("at that member, when the majority returns", waiting, isNotServed);
    }

    private static void assertAll(String when, List<Sent> calls, Predicate<Sent> isRight) {
        assertThat(calls).extracting(Sent::route).contains(Route.values());
        assertThat(calls.stream()
                        .filter(isRight.negate())
                        .map(call -> call.route() + " " + call.row().method().getFullMethodName() + ": "
                                + call.outcome().join()))
                .as(when)
                .isEmpty();
    }

    /** Lets the client do everything in both keyspaces. */
    private void prepare(Change change) {
        asRoot("default", root -> {
            root.auth().addUser(new Credentials("root", "p"));
            root.auth().addUser(new Credentials("ann", "p"));
            root.auth().grantRole("root", "root");
            root.auth().grantRole("ann", "root");
            if (change == Change.ROLE_REVOKED) {
                root.auth().enable();
            }
            root.keyspaces().addWithAuth(EVENTS, 3, 0, 0);
            await().until(() -> root.keyspaces().status(EVENTS).keyspaces().getFirst().replicas().stream()
                            .filter(replica -> replica.state().equals("voter"))
                            .count()
                    == 3);
        });
        for (String keyspace : KEYSPACES) {
            var root = headers(keyspace, change == Change.ROLE_REVOKED ? login(keyspace, "root") : "");
            var grant = LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(1000).build();
            var put = PutRequest.newBuilder().setKey(KEY).setLease(LEASE).build();
            var channel = ClientInterceptors.intercept(
                    channel(ports.get(2)), MetadataUtils.newAttachHeadersInterceptor(root));
            LeaseGrpc.newBlockingStub(channel).leaseGrant(grant);
            eventsId = KVGrpc.newBlockingStub(channel).put(put).getHeader().getClusterId();
            tokens.put(keyspace, change == Change.ROLE_REVOKED ? login(keyspace, "ann") : "");
        }
    }

    private String login(String keyspace, String user) {
        var request = AuthenticateRequest.newBuilder().setName(user).setPassword("p");
        return AuthGrpc.newBlockingStub(channel(ports.get(2)))
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers(keyspace, "")))
                .authenticate(request.build())
                .getToken();
    }

    private void asRoot(String keyspace, Consumer<KvClient> action) {
        var config = KvClientConfig.of("127.0.0.1:" + ports.getFirst()).requestTimeout(Duration.ofMinutes(1));
        try (var root = new KvClient(config.withKeyspace(keyspace).credentials("root", "p"))) {
            action.accept(root);
        }
    }

    /** Returns when both keyspaces have a leader, and the member has seen the calls that were opened before. */
    private void awaitArrival(int member) {
        var status = new Row(AuthGrpc.getAuthStatusMethod(), AuthStatusRequest.getDefaultInstance(), "");
        for (Route route : Route.values()) {
            await().until(() -> open(member, route, status).get().join().isOk());
        }
    }

    /** Opens each call that the client may no longer make after the change, on each route. */
    private List<Opened> open(int member, Change change) throws IOException {
        var declared = ExpectedRights.declaredCalls();
        var opened = new ArrayList<Opened>();
        var rows = ExpectedRights.table();
        assertThat(rows).extracting(row -> row.method().getFullMethodName()).containsAll(declared);
        for (Row row : rows) {
            var name = row.method().getFullMethodName();
            for (Route route : Route.values()) {
                boolean exists =
                        !route.name().startsWith("JSON") || JsonPaths.of(name).isPresent();
                if (exists && row.expected().charAt(change.column) == '-') {
                    opened.add(new Opened(route, row, open(member, route, row)));
                }
            }
        }
        return opened;
    }

    private static List<Sent> send(List<Opened> calls) {
        return calls.stream()
                .map(call -> new Sent(call.route(), call.row(), call.send().get()))
                .toList();
    }

    private Supplier<CompletableFuture<Status>> open(int member, Route route, Row row) {
        boolean isOfFirstUsers = BackupGrpc.SERVICE_NAME.equals(row.method().getServiceName());
        var headers = headers(route.keyspace, tokens.get(isOfFirstUsers ? "default" : route.keyspace));
        var call = switch (route) {
            case JSON, JSON_TO_KEYSPACE -> null;
            case GRPC, GRPC_TO_KEYSPACE -> new TrialCall(channel(ports.get(member)), row.method(), headers);
            case PEER_PORT -> {
                var origin = CallOrigin.newBuilder()
                        .setClusterId(eventsId)
                        .setMethod(row.method().getFullMethodName());
                headers.put(ForwardingService.ORIGIN, origin.build());
                yield new TrialCall(channel(ports.get(3 + member)), row.method(), headers, ForwardingService.CALL);
            }
        };
        return () -> call == null ? post(member, route.keyspace, row) : call.send(row.request());
    }

    private CompletableFuture<Status> post(int member, String keyspace, Row row) {
        var path = JsonPaths.of(row.method().getFullMethodName()).orElseThrow();
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + ports.get(member) + path))
                .header("raftkv-keyspace", keyspace);
        if (!tokens.get(keyspace).isEmpty()) {
            request.header("Authorization", tokens.get(keyspace));
        }
        try {
            request.POST(
                    HttpRequest.BodyPublishers.ofString(JsonFormat.printer().print(row.request())));
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
        return http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofLines())
                .thenApplyAsync(ChangedRightsIT::outcomeOf, Thread::startVirtualThread);
    }

    private static Status outcomeOf(HttpResponse<Stream<String>> response) {
        try (var lines = response.body()) {
            var first = JsonParser.parseString(lines.findFirst().orElseThrow()).getAsJsonObject();
            if (response.statusCode() != 200) {
                return Status.fromCodeValue(first.get("code").getAsInt())
                        .withDescription(first.get("message").getAsString());
            }
            var reason = first.has("result") ? first.getAsJsonObject("result").get("cancel_reason") : null;
            return reason == null ? Status.OK : TrialCall.ofWatch(reason.getAsString());
        }
    }

    private static Metadata headers(String keyspace, String token) {
        var headers = new Metadata();
        headers.put(Metadata.Key.of("raftkv-keyspace", Metadata.ASCII_STRING_MARSHALLER), keyspace);
        if (!token.isEmpty()) {
            headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
        }
        return headers;
    }

    private ManagedChannel channel(int port) {
        return channels.computeIfAbsent(
                port,
                same -> ManagedChannelBuilder.forAddress("127.0.0.1", port)
                        .usePlaintext()
                        .build());
    }

    /** At the same time, because initial members wait for each other. */
    private void start(int... members) {
        try (var threads = Executors.newCachedThreadPool()) {
            IntStream.of(members)
                    .mapToObj(member -> CompletableFuture.runAsync(
                            () -> servers.put(member, KvServer.start(config(member), PatientClock.SHARED)), threads))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    private ServerConfig config(int member) {
        var client = "http://127.0.0.1:" + ports.get(member);
        IntFunction<String> peer = each -> "http://127.0.0.1:" + ports.get(3 + each);
        var flags = List.of(
                "--name=n" + member,
                "--data-dir=" + directory.resolve("n" + member),
                "--listen-client-urls=" + client,
                "--advertise-client-urls=" + client,
                "--listen-peer-urls=" + peer.apply(member),
                "--initial-advertise-peer-urls=" + peer.apply(member),
                "--initial-cluster=n0=" + peer.apply(0) + ",n1=" + peer.apply(1) + ",n2=" + peer.apply(2),
                "--bcrypt-cost=4");
        return ServerCommand.parse(flags, Map.of(), new PrintWriter(Writer.nullWriter()))
                .orElseThrow();
    }

    private void stop(int... members) {
        channels.values().forEach(ManagedChannel::shutdownNow);
        channels.clear();
        IntStream.of(members).mapToObj(servers::remove).filter(Objects::nonNull).forEach(KvServer::close);
    }
}
