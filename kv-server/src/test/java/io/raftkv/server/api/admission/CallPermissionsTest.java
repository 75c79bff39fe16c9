package io.raftkv.server.api.admission;

import static io.raftkv.server.api.admission.ExpectedRights.KEY;
import static io.raftkv.server.api.admission.ExpectedRights.LEASE;
import static io.raftkv.server.api.admission.ExpectedRights.table;
import static java.util.stream.Collectors.toCollection;
import static org.assertj.core.api.Assertions.assertThat;

import at.favre.lib.crypto.bcrypt.BCrypt;
import com.google.protobuf.Message;
import io.grpc.BindableService;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.TlsChannelCredentials;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.raftkv.client.Auth;
import io.raftkv.client.Credentials;
import io.raftkv.client.KeyRange;
import io.raftkv.client.KvClient;
import io.raftkv.client.KvClientConfig;
import io.raftkv.client.Permission;
import io.raftkv.client.proto.etcdserverpb.AuthGrpc;
import io.raftkv.client.proto.etcdserverpb.AuthenticateRequest;
import io.raftkv.client.proto.etcdserverpb.KVGrpc;
import io.raftkv.client.proto.etcdserverpb.LeaseGrantRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseGrpc;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.common.FreePorts;
import io.raftkv.common.tls.Identity;
import io.raftkv.common.tls.SelfSigned;
import io.raftkv.raft.internal.transport.PeerTlsPolicy;
import io.raftkv.raft.tls.TlsOptions;
import io.raftkv.raft.transport.PeerSecurity;
import io.raftkv.server.KvServer;
import io.raftkv.server.PatientClock;
import io.raftkv.server.api.admission.ExpectedRights.Row;
import io.raftkv.server.config.AuthSettings;
import io.raftkv.server.config.ClientConnections;
import io.raftkv.server.config.ClientSecurity;
import io.raftkv.server.config.ClusterStart;
import io.raftkv.server.config.InitialCluster;
import io.raftkv.server.config.InitialMember;
import io.raftkv.server.config.KeyspaceSettings;
import io.raftkv.server.config.LogLevel;
import io.raftkv.server.config.RequestLimits;
import io.raftkv.server.config.RequestLogs;
import io.raftkv.server.config.ServerConfig;
import io.raftkv.server.config.ServerTimers;
import io.raftkv.server.config.TokenSettings;
import io.raftkv.server.config.Url;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.assertj.core.api.Assertions;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Makes every call of the server as every kind of client, and compares who may do what with a table. */
class CallPermissionsTest {
    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

    /** The kinds of clients. */
    private enum Who {
        NOBODY(0, "etcdserver: user name is empty"),
        FORGER(1, "etcdserver: invalid auth token"),
        USER_WITHOUT_ROLE(2, "etcdserver: permission denied"),
        USER_WITH_ROLE(3, "etcdserver: permission denied"),
        USER_WHOSE_ROLE_WAS_TAKEN(4, "etcdserver: permission denied"),
        /** Was deleted while connected. */
        DELETED_USER(1, "etcdserver: invalid auth token"),
        /** Has a certificate that the server no longer trusts, and a connection from before. */
        USER_WITH_FORMER_CERTIFICATE(3, "etcdserver: permission denied"),
        USER_WITH_RENEWED_CERTIFICATE(3, "etcdserver: permission denied"),
        /** Was deleted while connected. */
        DELETED_USER_WITH_CERTIFICATE(0, "etcdserver: permission denied"),
        WITHOUT_CERTIFICATE,
        WITH_FOREIGN_CERTIFICATE,
        WITH_EXPIRED_CERTIFICATE,
        /** The last one, because {@code AuthDisable} lets everybody do everything. */
        ROOT(5, "");

        private static final int NO_COLUMN = -1;

        private final int column;
        private final String refusal;

        /** Has the rights in a column of the table. */
        Who(int column, String refusal) {
            this.column = column;
            this.refusal = refusal;
        }

        /** Cannot connect. */
        Who() {
            this(NO_COLUMN, "");
        }

        /** The expected letter of a row, see {@link Row}. */
        char expected(Row row) {
            return column == NO_COLUMN ? '-' : row.expected().charAt(column);
        }

        boolean isRefused(Status outcome) {
            return column == NO_COLUMN
                    ? outcome.getCode() == Status.Code.UNAVAILABLE
                    : !refusal.isEmpty() && refusal.equals(outcome.getDescription());
        }
    }

    private static final Identity SERVER = certificate("server");
    private static final Identity FORMER = certificate("with");
    private static final Identity RENEWED = certificate("with");
    private static final Identity DELETED = certificate("deleted");
    private static final Identity FOREIGN = certificate("with");
    private static final Identity EXPIRED = SelfSigned.create("CN=with", List.of("client"), Duration.ofHours(-1));

    @TempDir
    static Path directory;

    private static KvServer server;
    private static ManagedChannel connection;
    private static Auth root;
    private static KvClient client;
    private static final Map<Who, Channel> CHANNELS = new LinkedHashMap<>();
    private static final List<ManagedChannel> TLS_CONNECTIONS = new ArrayList<>();
    private static int timesTrusted;

    @BeforeAll
    static void start() throws IOException {
        var ports = FreePorts.pick(3);
        var clientUrls = List.of(
                new Url(Url.Scheme.HTTP, "127.0.0.1", ports.get(0)),
                new Url(Url.Scheme.HTTPS, "127.0.0.1", ports.get(2)));
        trust(FORMER, DELETED, EXPIRED);
        SERVER.write(directory.resolve("server.pem"), directory.resolve("server.key"));
        var accepted = new ClientSecurity.AcceptedClients(directory.resolve("ca.pem"), Optional.empty(), List.of());
        var peerUrls = List.of(new Url(Url.Scheme.HTTP, "127.0.0.1", ports.get(1)));
        server = KvServer.start(
                new ServerConfig(
                        "n1",
                        directory.resolve("n1"),
                        new ServerConfig.Urls(clientUrls, clientUrls),
                        new ServerConfig.Urls(peerUrls, peerUrls),
                        new PeerSecurity.Plaintext(),
                        new ClientSecurity.Tls(
                                directory.resolve("server.pem"),
                                directory.resolve("server.key"),
                                Optional.of(accepted),
                                TlsOptions.DEFAULTS),
                        ClientConnections.DEFAULTS,
                        new InitialCluster(
                                List.of(new InitialMember("n1", peerUrls.getFirst())),
                                "token",
                                ClusterStart.NEW,
                                false,
                                Set.of()),
                        new ServerTimers(Duration.ofMillis(50), Duration.ofMillis(500), Duration.ofMinutes(10)),
                        RequestLimits.DEFAULTS,
                        ServerConfig.LogKeeping.DEFAULTS,
                        List.of(),
                        LogLevel.INFO,
                        ServerConfig.FaultInjection.DISABLED,
                        ServerConfig.Maintenance.DEFAULTS,
                        new AuthSettings(
                                TokenSettings.Simple.DEFAULT, BCrypt.MIN_COST, AuthSettings.CommonNames.IDENTIFY_USERS),
                        null,
                        RequestLogs.DEFAULTS,
                        KeyspaceSettings.DEFAULTS,
                        PeerTlsPolicy.DEFAULT,
                        null),
                PatientClock.SHARED);
        connection = ManagedChannelBuilder.forAddress("127.0.0.1", ports.get(0))
                .usePlaintext()
                .build();
        client = new KvClient(KvClientConfig.of("127.0.0.1:" + ports.get(0))
                .dialTimeout(Duration.ofMinutes(1))
                .requestTimeout(Duration.ofMinutes(1))
                .credentials("root", "p"));
        root = client.auth();
        root.addRole("role");
        root.grantPermission("role", new Permission(Permission.Type.READWRITE, KeyRange.prefix("k")));
        for (String user : List.of("root", "without", "with", "taken", "deleted")) {
            root.addUser(new Credentials(user, "p"));
        }
        root.grantRole("root", "root");
        root.grantRole("with", "role");
        root.grantRole("taken", "role");
        root.grantRole("deleted", "role");
        root.enable();

        CHANNELS.put(Who.NOBODY, connection);
        CHANNELS.put(Who.FORGER, withToken("forged"));
        CHANNELS.put(Who.USER_WITHOUT_ROLE, withToken(login("without")));
        CHANNELS.put(Who.USER_WITH_ROLE, withToken(login("with")));
        CHANNELS.put(Who.USER_WHOSE_ROLE_WAS_TAKEN, withToken(login("taken")));
        CHANNELS.put(Who.DELETED_USER, withToken(login("deleted")));
        CHANNELS.put(Who.USER_WITH_FORMER_CERTIFICATE, withCertificate(ports.get(2), FORMER));
        CHANNELS.put(Who.DELETED_USER_WITH_CERTIFICATE, withCertificate(ports.get(2), DELETED));
        CHANNELS.put(Who.ROOT, withToken(login("root")));
        var put = PutRequest.newBuilder().setKey(KEY).build();
        for (Who who : List.of(
                Who.USER_WHOSE_ROLE_WAS_TAKEN,
                Who.DELETED_USER,
                Who.USER_WITH_FORMER_CERTIFICATE,
                Who.DELETED_USER_WITH_CERTIFICATE)) {
            assertThat(outcome(who, KVGrpc.getPutMethod(), put)).isEqualTo(Status.OK);
        }
        root.revokeRole("taken", "role");
        root.deleteUser("deleted");
        trust(RENEWED, DELETED, EXPIRED);
        CHANNELS.put(Who.USER_WITH_RENEWED_CERTIFICATE, withCertificate(ports.get(2), RENEWED));
        CHANNELS.put(Who.WITHOUT_CERTIFICATE, withCertificate(ports.get(2), null));
        CHANNELS.put(Who.WITH_FOREIGN_CERTIFICATE, withCertificate(ports.get(2), FOREIGN));
        CHANNELS.put(Who.WITH_EXPIRED_CERTIFICATE, withCertificate(ports.get(2), EXPIRED));
    }

    private static Identity certificate(String user) {
        return SelfSigned.create("CN=" + user, List.of("127.0.0.1"), Duration.ofDays(1));
    }

    /** Replaces the list of authorities, which the server reads again for the next connection. */
    private static void trust(Identity... clients) throws IOException {
        var all = Stream.of(clients).map(client -> client.chain().getFirst()).toList();
        var file = directory.resolve("ca.pem");
        new Identity(all, clients[0].privateKey()).write(file, directory.resolve("unused.key"));
        Files.setLastModifiedTime(file, FileTime.from(Instant.now().plusSeconds(10L * ++timesTrusted)));
    }

    private static Channel withCertificate(int port, @Nullable Identity client) throws IOException {
        var credentials = TlsChannelCredentials.newBuilder()
                .trustManager(directory.resolve("server.pem").toFile());
        if (client != null) {
            var certificate = directory.resolve("client.pem");
            var key = directory.resolve("client.key");
            client.write(certificate, key);
            credentials.keyManager(certificate.toFile(), key.toFile());
        }
        var channel = NettyChannelBuilder.forAddress("127.0.0.1", port, credentials.build())
                .build();
        TLS_CONNECTIONS.add(channel);
        return channel;
    }

    private static String login(String user) {
        return AuthGrpc.newBlockingStub(connection)
                .authenticate(AuthenticateRequest.newBuilder()
                        .setName(user)
                        .setPassword("p")
                        .build())
                .getToken();
    }

    private static Channel withToken(String token) {
        var headers = new Metadata();
        headers.put(TOKEN, token);
        return ClientInterceptors.intercept(connection, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    @AfterAll
    static void stop() {
        connection.shutdownNow();
        TLS_CONNECTIONS.forEach(ManagedChannel::shutdownNow);
        client.close();
        server.close();
    }

    @Test
    void everyCallIsOpenToExactlyThoseWhoMayMakeIt() {
        var wrong = new ArrayList<String>();
        attachKeyToLease();
        for (Row row : table()) {
            for (Who who : Who.values()) {
                var outcome = outcome(who, row.method(), row.request());
                if (outcome.isOk()) {
                    attachKeyToLease();
                }
                char actual = who.isRefused(outcome) ? '-' : 'y';
                if (actual != who.expected(row)) {
                    wrong.add(row.method().getFullMethodName() + " by " + who + " expected " + who.expected(row)
                            + " but was " + outcome);
                }
            }
        }
        assertThat(wrong).isEmpty();
    }

    /** Some calls delete the key or the lease. */
    private static void attachKeyToLease() {
        var grant = LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(1000).build();
        outcome(Who.ROOT, LeaseGrpc.getLeaseGrantMethod(), grant);
        var put = PutRequest.newBuilder().setKey(KEY).setLease(LEASE).build();
        outcome(Who.ROOT, KVGrpc.getPutMethod(), put);
    }

    /** How a call ends, or {@code OK} as soon as it has a response. */
    private static Status outcome(Who who, MethodDescriptor<?, ?> method, Message request) {
        return new TrialCall(CHANNELS.get(who), method, new Metadata())
                .send(request)
                .join();
    }

    /** Known bug CVE-2026-33413: calls without any check. */
    @Test
    void callWithoutRightsKeepsTheServerFromStarting() {
        BindableService unknown = () -> ServerServiceDefinition.builder("new.Service")
                .addMethod(
                        KVGrpc.getPutMethod().toBuilder()
                                .setFullMethodName("new.Service/Call")
                                .build(),
                        (call, headers) -> null)
                .build();

        Assertions.assertThatThrownBy(() -> CallPermissions.requireFor(List.of(unknown.bindService())))
                .hasMessageContaining("new.Service/Call");
    }

    @Test
    void theTableContainsAllCalls() throws IOException {
        var listed =
                table().stream().map(row -> row.method().getFullMethodName()).collect(toCollection(TreeSet::new));
        var known = Stream.of(CallPermissions.values())
                .flatMap(permissions -> permissions.calls().stream())
                .collect(toCollection(TreeSet::new));

        assertThat(listed).isEqualTo(known);
        assertThat(listed)
                .filteredOn(call -> !call.startsWith("grpc."))
                .containsExactlyInAnyOrderElementsOf(ExpectedRights.declaredCalls());
    }
}
