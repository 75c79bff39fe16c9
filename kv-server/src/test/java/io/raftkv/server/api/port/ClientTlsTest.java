package io.raftkv.server.api.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.raftkv.client.Endpoint;
import io.raftkv.client.KvClient;
import io.raftkv.client.KvClientConfig;
import io.raftkv.client.TlsConfig;
import io.raftkv.client.internal.ServerPort;
import io.raftkv.client.proto.etcdserverpb.KVGrpc;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.PutResponse;
import io.raftkv.common.tls.Identity;
import io.raftkv.common.tls.SelfSigned;
import io.raftkv.raft.internal.http2.Http2;
import io.raftkv.raft.internal.transport.PeerTlsPolicy;
import io.raftkv.raft.tls.TlsOptions;
import io.raftkv.server.LoggedLines;
import io.raftkv.server.config.ClientSecurity;
import io.raftkv.server.config.KeyspaceSettings;
import io.raftkv.server.config.RequestLogs;
import io.raftkv.server.config.ServerConfig;
import io.raftkv.server.config.StartRefusedException;
import io.raftkv.server.config.Url;
import io.raftkv.server.observe.HttpAnswer;
import io.raftkv.server.observe.HttpEndpoints;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which clients are accepted on {@code https://} client URLs. */
@Tag("slow")
class ClientTlsTest {

    private static final String PASSWORD = "changeit";

    private static final Identity SERVER = certificate("CN=server", "localhost");
    private static final Identity CLIENT = certificate("CN=alice", "alice.example");
    private static final Identity STRANGER = certificate("CN=mallory", "alice.example");

    @TempDir
    Path directory;

    private String lastCaller = "";

    @Test
    void theSamePortServesGrpcAndPagesOverTls() throws Exception {
        try (var ports = open(tls(Optional.empty()))) {
            assertThat(put(ports, null)).isNotNull();
            assertThat(page(ports.clientPorts().getFirst())).isEqualTo("hello");
            assertThat(page(ports.metricsPorts().getFirst())).isEqualTo("hello");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"lean", "grpc-netty"})
    void clientThatOffersBothVersionsGetsHttp2WithGrpcJsonAndPages(String http2) throws Exception {
        System.setProperty(Http2.PROPERTY, http2);
        try (var ports = open(tls(Optional.empty()));
                var client = httpClient()) {
            var server = URI.create("https://localhost:" + ports.clientPorts().getFirst());
            var put = HttpRequest.newBuilder(server.resolve("/v3/kv/put"));
            var large = "{\"value\":\"" + "AAAA".repeat(300_000) + "\"}";
            var grpc = HttpRequest.newBuilder(server.resolve("/etcdserverpb.KV/Put"))
                    .header("content-type", "application/grpc")
                    .header("te", "trailers");
            var expected = Map.of(
                    HttpRequest.newBuilder(server.resolve("/hello")).build(), "200 hello",
                    HttpRequest.newBuilder(server.resolve("/hello")).HEAD().build(), "200 ",
                    put.POST(HttpRequest.BodyPublishers.ofString(large)).build(), "200 {}",
                    HttpRequest.newBuilder(server.resolve("/v3/kv/put")).build(), "501 {",
                    grpc.POST(HttpRequest.BodyPublishers.ofByteArray(new byte[5]))
                                    .build(),
                            "200 \0\0\0\0\0");

            for (var each : expected.entrySet()) {
                var response = client.send(each.getKey(), HttpResponse.BodyHandlers.ofString());
                assertThat(response.version()).isEqualTo(HttpClient.Version.HTTP_2);
                assertThat(response.statusCode() + " " + response.body()).startsWith(each.getValue());
            }
        } finally {
            System.clearProperty(Http2.PROPERTY);
        }
    }

    @Test
    void onlyClientsWithACertificateOfATrustedAuthorityAreAccepted() throws Exception {
        try (var ports = open(tls(accepted(List.of())))) {
            put(ports, CLIENT);

            assertThat(lastCaller).isEqualTo("CN=alice");
            assertRefused(ports, null);
            assertRefused(ports, STRANGER);
        }
    }

    @Test
    void ourClientUsesTheSameFiles() throws Exception {
        try (var ports = open(tls(accepted(List.of())))) {
            var endpoint = "https://localhost:" + ports.clientPorts().getFirst();
            CLIENT.write(directory.resolve("client.pem"), directory.resolve("client.key"));
            var trusting = TlsConfig.trusting(directory.resolve("server.pem"));
            var config = KvClientConfig.of(endpoint)
                    .tls(trusting.identity(directory.resolve("client.pem"), directory.resolve("client.key")));
            try (var client = new KvClient(config)) {
                client.put("a", "1");
            }
            assertThat(lastCaller).isEqualTo("CN=alice");
        }
    }

    @Test
    void ourClientRefusesAnExpiredServerThatItTrustsDirectly() throws Exception {
        var files = tls(Optional.empty());
        SelfSigned.create("CN=server", List.of("localhost"), Duration.ofHours(-1))
                .write(files.certificate(), files.privateKey());
        try (var ports = open(files)) {
            var endpoint = new Endpoint("localhost", ports.clientPorts().getFirst());
            var config = KvClientConfig.of(endpoint.toString())
                    .tls(TlsConfig.trusting(files.certificate()))
                    .dialTimeout(Duration.ofMinutes(5))
                    .requestTimeout(Duration.ofMinutes(5));
            try (var client = new KvClient(config)) {
                assertThatThrownBy(() -> client.status(endpoint)).hasMessageContaining("expired");
            }
        }
    }

    @Test
    void lookingAtTheCertificateIsLoggedOnlyIfTheClientDoesNotTrustIt() throws Exception {
        try (var ports = open(tls(Optional.empty()));
                var log = new LoggedLines(SecuredChannels.class, Level.WARN)) {
            var endpoint =
                    Endpoint.parse("https://localhost:" + ports.clientPorts().getFirst());
            var trusting = Optional.of(TlsConfig.trusting(directory.resolve("server.pem")));
            var port = new ServerPort(endpoint, trusting, Duration.ofMinutes(5));
            var shown = port.certificate();
            assertThat(shown).isNotNull();
            assertThat(port.page("/hello")).isEqualTo("hello");
            assertThat(log.lines()).isEmpty();

            assertThat(new ServerPort(endpoint, Optional.empty(), Duration.ofMinutes(5)).certificate())
                    .isEqualTo(shown);
            await().until(() -> !log.lines().isEmpty());
        }
    }

    @Test
    void ourClientSuggestsHttpsIfItConnectsWithoutTls() throws Exception {
        try (var ports = open(tls(Optional.empty()))) {
            var endpoint = new Endpoint("localhost", ports.clientPorts().getFirst());
            var config = KvClientConfig.of(endpoint.toString())
                    .dialTimeout(Duration.ofMinutes(5))
                    .requestTimeout(Duration.ofMinutes(5));
            try (var client = new KvClient(config)) {
                assertThatThrownBy(() -> client.status(endpoint))
                        .hasMessageContaining("if this port requires TLS, use https://" + endpoint + ";");
            }
        }
    }

    @Test
    void aClientNeedsACertificateForAnAllowedName() throws Exception {
        try (var ports = open(tls(accepted(List.of("bob.example", "alice.example"))))) {
            assertThat(put(ports, CLIENT)).isNotNull();
        }
        try (var ports = open(tls(accepted(List.of("bob.example"))))) {
            assertRefused(ports, CLIENT);
        }
    }

    @Test
    void aRevokedCertificateIsRefused() throws Exception {
        var store = directory.resolve("keys.p12");
        keytool(store, "-genkeypair", "-dname", "CN=revoked", "-keyalg", "EC");
        var keys = KeyStore.getInstance(store.toFile(), PASSWORD.toCharArray());
        var certificate = (X509Certificate) keys.getCertificate("client");
        var revoked = new Identity(List.of(certificate), (PrivateKey) keys.getKey("client", PASSWORD.toCharArray()));
        var list = directory.resolve("revoked.crl");
        keytool(store, "-gencrl", "-id", certificate.getSerialNumber().toString(), "-file", list.toString());
        revoked.write(directory.resolve("ca.pem"), directory.resolve("unused.key"));
        var trusted = new ClientSecurity.AcceptedClients(directory.resolve("ca.pem"), Optional.empty(), List.of());
        var checked = new ClientSecurity.AcceptedClients(trusted.trustedCa(), Optional.of(list), List.of());

        try (var ports = open(tls(Optional.of(trusted)))) {
            assertThat(put(ports, revoked)).isNotNull();
        }
        try (var ports = open(tls(Optional.of(checked)))) {
            assertRefused(ports, revoked);
        }

        // The list is in the name of another CA than that of this client.
        var serial = CLIENT.certificate().getSerialNumber();
        keytool(store, "-gencrl", "-id", serial.toString(), "-file", list.toString());
        CLIENT.write(trusted.trustedCa(), directory.resolve("unused.key"));
        try (var ports = open(tls(Optional.of(checked)))) {
            assertRefused(ports, CLIENT);
        }
    }

    @Test
    void sessionIsNotResumedAfterItsCertificateHasExpired() throws Exception {
        // On a slow machine, the certificate may expire before its first use.
        for (int seconds = 2; ; seconds *= 2) {
            var client = SelfSigned.create("CN=alice", List.of("alice.example"), Duration.ofSeconds(seconds));
            var files = tls(accepted(List.of()));
            client.write(directory.resolve("ca.pem"), directory.resolve("unused.key"));
            var context = (JdkSslContext) SslContextBuilder.forClient()
                    .sslProvider(SslProvider.JDK)
                    .trustManager(SERVER.chain())
                    .keyManager(client.privateKey(), client.chain())
                    .build();
            try (var ports = open(files)) {
                if (answers(ports, context.context())) {
                    await().atMost(Duration.ofSeconds(seconds).plusMinutes(1))
                            .until(() ->
                                    Instant.now().isAfter(client.validUntil().plusSeconds(1)));
                    assertThat(answers(ports, context.context())).isFalse();
                    return;
                }
                assertThat(Instant.now()).isAfter(client.validUntil());
            }
        }
    }

    /** Uses a new connection, which resumes the last session of this context. */
    private static boolean answers(ClientPorts ports, SSLContext tls) {
        try (var socket = tls.getSocketFactory()
                .createSocket("localhost", ports.clientPorts().getFirst())) {
            socket.getOutputStream().write("GET /hello HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            return socket.getInputStream().read() >= 0;
        } catch (IOException refused) {
            return false;
        }
    }

    private static void keytool(Path store, String... arguments) throws Exception {
        var command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(), "-J-XX:TieredStopAtLevel=1"));
        command.addAll(List.of(arguments));
        command.addAll(List.of("-alias", "client", "-keystore", store.toString(), "-storepass", PASSWORD));
        var keytool = new ProcessBuilder(command).redirectErrorStream(true).start();
        var output = new String(keytool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(keytool.waitFor()).as(output).isZero();
    }

    @Test
    void renewedFilesApplyToNewConnectionsWithoutARestart() throws Exception {
        try (var ports = open(tls(accepted(List.of())))) {
            assertThat(put(ports, CLIENT)).isNotNull();

            STRANGER.write(directory.resolve("ca.pem"), directory.resolve("unused.key"));
            Files.setLastModifiedTime(
                    directory.resolve("ca.pem"), FileTime.from(Instant.now().plusSeconds(10)));

            assertThat(put(ports, STRANGER)).isNotNull();
            assertRefused(ports, CLIENT);
        }
    }

    @Test
    void aGeneratedCertificateIsKeptForTheNextStart() throws Exception {
        var generated = new ClientSecurity.Generated(1, TlsOptions.DEFAULTS);
        var file = directory.resolve("client-tls/cert.pem");
        open(generated).close();
        var first = Files.readString(file);

        open(generated).close();

        assertThat(Files.readString(file)).isEqualTo(first);
    }

    @Test
    void aFileThatCannotBeUsedIsNamedWithItsFlag() throws Exception {
        var tls = tls(accepted(List.of()));
        Files.delete(directory.resolve("ca.pem"));

        assertThatThrownBy(() -> open(tls))
                .isInstanceOf(StartRefusedException.class)
                .hasMessage("--trusted-ca-file is " + directory.resolve("ca.pem") + ", which does not exist");
    }

    private Optional<ClientSecurity.AcceptedClients> accepted(List<String> hostnames) throws IOException {
        CLIENT.write(directory.resolve("ca.pem"), directory.resolve("unused.key"));
        return Optional.of(
                new ClientSecurity.AcceptedClients(directory.resolve("ca.pem"), Optional.empty(), hostnames));
    }

    private ClientSecurity.Tls tls(Optional<ClientSecurity.AcceptedClients> clients) throws IOException {
        SERVER.write(directory.resolve("server.pem"), directory.resolve("server.key"));
        return new ClientSecurity.Tls(
                directory.resolve("server.pem"), directory.resolve("server.key"), clients, TlsOptions.DEFAULTS);
    }

    private ClientPorts open(ClientSecurity security) {
        var plain = ClientPortsTest.config(0, 3 << 19);
        var url = List.of(new Url(Url.Scheme.HTTPS, "localhost", 0));
        var config = new ServerConfig(
                plain.name(),
                directory,
                new ServerConfig.Urls(url, url),
                plain.peer(),
                plain.peerSecurity(),
                security,
                plain.clientConnections(),
                plain.cluster(),
                plain.timers(),
                plain.limits(),
                plain.logKeeping(),
                url,
                plain.logLevel(),
                plain.faultInjection(),
                plain.maintenance(),
                plain.auth(),
                plain.traceFile(),
                RequestLogs.DEFAULTS,
                KeyspaceSettings.DEFAULTS,
                PeerTlsPolicy.DEFAULT,
                null);
        var pages = new HttpEndpoints(Map.of(
                "/hello", query -> CompletableFuture.completedFuture(new HttpAnswer(200, "text/plain", "hello"))));
        return TestPorts.open(
                config, List.of(() -> ServerInterceptors.intercept(new Puts(), new CallerNotes())), pages);
    }

    private static final class Puts extends KVGrpc.KVImplBase {
        @Override
        public void put(PutRequest request, StreamObserver<PutResponse> answer) {
            answer.onNext(PutResponse.getDefaultInstance());
            answer.onCompleted();
        }
    }

    /** Notes the subject of the client's certificate. */
    private final class CallerNotes implements ServerInterceptor {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            var session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
            try {
                lastCaller = ((X509Certificate) session.getPeerCertificates()[0])
                        .getSubjectX500Principal()
                        .toString();
            } catch (IOException withoutCertificate) {
                lastCaller = "";
            }
            return next.startCall(call, headers);
        }
    }

    private void assertRefused(ClientPorts ports, @Nullable Identity client) {
        assertThatThrownBy(() -> put(ports, client)).isInstanceOf(StatusRuntimeException.class);
    }

    private PutResponse put(ClientPorts ports, @Nullable Identity client) throws IOException {
        var credentials = TlsChannelCredentials.newBuilder()
                .trustManager(directory.resolve("server.pem").toFile());
        if (client != null) {
            var certificate = directory.resolve("client.pem");
            var key = directory.resolve("client.key");
            client.write(certificate, key);
            credentials.keyManager(certificate.toFile(), key.toFile());
        }
        ManagedChannel channel = NettyChannelBuilder.forAddress(
                        "localhost", ports.clientPorts().getFirst(), credentials.build())
                .build();
        try {
            return KVGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(20, TimeUnit.SECONDS)
                    .put(PutRequest.getDefaultInstance());
        } finally {
            channel.shutdownNow();
        }
    }

    private String page(int port) throws Exception {
        try (var client = httpClient()) {
            var request = HttpRequest.newBuilder(URI.create("https://localhost:" + port + "/hello"))
                    .build();
            return client.send(request, HttpResponse.BodyHandlers.ofString()).body();
        }
    }

    /** Offers both versions of HTTP, like curl and HAProxy. */
    private static HttpClient httpClient() throws Exception {
        var trusted = KeyStore.getInstance(KeyStore.getDefaultType());
        trusted.load(null, null);
        trusted.setCertificateEntry("server", SERVER.chain().getFirst());
        var trustManagers = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trustManagers.init(trusted);
        var tls = SSLContext.getInstance("TLS");
        tls.init(null, trustManagers.getTrustManagers(), null);
        return HttpClient.newBuilder().sslContext(tls).build();
    }

    private static Identity certificate(String subject, String host) {
        return SelfSigned.create(subject, List.of(host), Duration.ofDays(1));
    }
}
