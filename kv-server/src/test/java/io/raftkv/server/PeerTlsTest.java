package io.raftkv.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftkv.client.Member;
import io.raftkv.common.tls.PemFile;
import io.raftkv.common.tls.SelfSigned;
import io.raftkv.raft.internal.http2.Http2;
import io.raftkv.raft.transport.PeerSecurity;
import io.raftkv.server.config.ClusterStart;
import io.raftkv.server.config.ServerCommand;
import io.raftkv.server.config.StartRefusedException;
import io.raftkv.server.config.Url;
import io.raftkv.server.members.PeerClient;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Servers that communicate over TLS, including the first request of a new server. */
@Tag("slow")
class PeerTlsTest {

    private static final String PASSWORD = "changeit";

    @TempDir
    Path directory;

    @Test
    void membersJoinAndReplicateOverTls() throws Exception {
        try (var servers = new TestServers(directory, selfSigned(directory))) {
            var first = TestServers.secured(TestServers.place("n1"));
            var second = TestServers.secured(TestServers.place("n2"));
            servers.form(List.of(first));
            try (var client = TestServers.client(List.of(first))) {
                long id = client.memberAdd(List.of(second.peerUrl().toString()), Member.Role.VOTER)
                        .member()
                        .id();
                servers.start(second, ClusterStart.EXISTING, List.of(first));
                TestServers.awaitRole(client, id, Member.Role.VOTER);
                client.put("a", "1");
            }
            try (var plain = new TestServers(directory.resolve("plain"))) {
                var third = TestServers.place("n3");
                var withoutTls = new TestServers.Place(
                        "n1",
                        first.clientUrl(),
                        new Url(Url.Scheme.HTTP, "127.0.0.1", first.peerUrl().port()));
                assertThatThrownBy(() -> plain.start(third, ClusterStart.EXISTING, List.of(withoutTls)))
                        .isInstanceOf(StartRefusedException.class)
                        .hasMessageStartingWith("no member of --initial-cluster could tell this server its id");
            }
        }
    }

    @Test
    void peerWithAnotherNameOrARevokedCertificateIsRefused() throws Exception {
        var member = selfSigned(directory);
        var revoked = selfSigned(Files.createDirectory(directory.resolve("revoked")));
        Path ca = directory.resolve("all.pem");
        var stranger = new PeerSecurity.Tls(
                directory.resolve("app.pem"), directory.resolve("app.key"), ca, PeerSecurity.ClientAuth.REQUIRED);
        SelfSigned.create("CN=app", List.of("localhost"), Duration.ofDays(1))
                .write(stranger.certificate(), stranger.privateKey());
        Files.writeString(
                ca,
                String.join(
                        "\n",
                        Files.readString(member.certificate()),
                        Files.readString(revoked.certificate()),
                        Files.readString(stranger.certificate())));
        var serial = new PemFile("revoked", revoked.certificate())
                .certificates()
                .getFirst()
                .getSerialNumber();
        Path list = directory.resolve("revoked.crl");
        assertThat(new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "keytool")
                                        .toString(),
                                "-gencrl",
                                "-alias",
                                "member",
                                "-id",
                                serial.toString(),
                                "-file",
                                list.toString(),
                                "-keystore",
                                directory.resolve("revoked/keys.p12").toString(),
                                "-storepass",
                                PASSWORD)
                        .start()
                        .waitFor())
                .isZero();
        var checks = Map.of(
                "--peer-cert-allowed-cn=other,member",
                stranger,
                "--peer-cert-allowed-hostname=127.0.0.1",
                stranger,
                "--peer-crl-file=" + list,
                revoked);

        try (var cluster = new TestServers(directory, 1).withPeerTls()) {
            var url = List.of(Url.parse("peer", cluster.peerUrl(1)));
            var files = List.of(
                    "--peer-cert-file=" + member.certificate(),
                    "--peer-key-file=" + member.privateKey(),
                    "--peer-trusted-ca-file=" + ca);
            Function<PeerSecurity.Tls, PeerClient> as = own -> new PeerClient(ServerCommand.parse(
                            Stream.concat(
                                            files.stream(),
                                            Stream.of(
                                                    "--listen-peer-urls=https://127.0.0.1:1",
                                                    "--peer-client-cert-file=" + own.certificate(),
                                                    "--peer-client-key-file=" + own.privateKey()))
                                    .toList(),
                            Map.of(),
                            new PrintWriter(Writer.nullWriter()))
                    .orElseThrow());
            checks.forEach((flag, refused) -> {
                cluster.startWith(
                        1, Stream.concat(files.stream(), Stream.of(flag)).toArray(String[]::new));
                var accepted = refused.equals(stranger) ? revoked : stranger;
                await(flag).until(() -> !as.apply(accepted).survey(url).isEmpty());
                assertThat(as.apply(refused).survey(url)).as(flag).isEmpty();
                assertThat(new PeerClient(new PeerSecurity.Plaintext()).survey(url))
                        .isEmpty();
                cluster.stop(1);
            });
        }
    }

    @Test
    void memberDoesNotConnectToAServerWithAnotherName() throws IOException {
        var tls = trusted("app", "127.0.0.1");
        try (var cluster = new TestServers(directory, 1).withPeerTls()) {
            cluster.startWith(1, flags(tls));
            var url = List.of(Url.parse("peer", cluster.peerUrl(1)));

            await().until(() ->
                    !caller(tls, "--peer-cert-allowed-cn=app").survey(url).isEmpty());
            assertThat(caller(tls, "--peer-cert-allowed-cn=member").survey(url)).isEmpty();
            assertThat(caller(tls, "--peer-cert-allowed-hostname=member.test").survey(url))
                    .isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"lean", "grpc-netty"})
    void certificateOfAnotherHostIsRefusedUnlessThatCheckIsOff(String http2) throws IOException {
        var here = trusted("here", "127.0.0.1");
        var elsewhere = trusted("elsewhere", "192.0.2.1");
        System.setProperty(Http2.PROPERTY, http2);
        try (var cluster = new TestServers(directory, 1).withPeerTls()) {
            var url = List.of(Url.parse("peer", cluster.peerUrl(1)));

            cluster.startWith(1, flags(here));
            await().until(() -> !caller(here).survey(url).isEmpty());
            assertThat(caller(elsewhere).survey(url)).isEmpty();

            cluster.stop(1);
            cluster.startWith(1, flags(here, "--peer-skip-client-san-verification"));
            await().until(() -> !caller(elsewhere).survey(url).isEmpty());
        } finally {
            System.clearProperty(Http2.PROPERTY);
        }
    }

    /** A new certificate, which is added to the trusted ones. */
    private PeerSecurity.Tls trusted(String name, String host) throws IOException {
        Path certificate = directory.resolve(name + ".crt");
        Path key = directory.resolve(name + ".key");
        SelfSigned.create("CN=" + name, List.of(host), Duration.ofDays(1)).write(certificate, key);
        Path all = Files.writeString(
                directory.resolve("trusted.crt"),
                Files.readString(certificate),
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
        return new PeerSecurity.Tls(certificate, key, all, PeerSecurity.ClientAuth.REQUIRED);
    }

    private static String[] flags(PeerSecurity.Tls tls, String... more) {
        var files = Stream.of(
                "--peer-cert-file=" + tls.certificate(),
                "--peer-key-file=" + tls.privateKey(),
                "--peer-trusted-ca-file=" + tls.trustedCa());
        return Stream.concat(files, Stream.of(more)).toArray(String[]::new);
    }

    /** Connects as a member with these files and flags does. */
    private static PeerClient caller(PeerSecurity.Tls tls, String... more) {
        var environment = Map.of("RAFTKV_LISTEN_PEER_URLS", "https://127.0.0.1:1");
        return new PeerClient(
                ServerCommand.parse(List.of(flags(tls, more)), environment, new PrintWriter(Writer.nullWriter()))
                        .orElseThrow());
    }

    @Test
    void callsAreForwardedAtEachStageOfASwitchToTls() {
        try (var cluster = new TestServers(directory, 2)) {
            cluster.start(1, 2);
            cluster.kvctl(1, "keyspace add a --replicas=1").ok();
            cluster.kvctl(1, "keyspace add b --replicas=1").ok();
            for (int round = 1; round <= 2; round++) {
                for (int member = 1; member <= 2; member++) {
                    cluster.stop(member);
                    cluster.startWith(member, "--peer-auto-tls");
                    for (String keyspace : List.of("a", "b")) {
                        cluster.kvctl(1, "get k --keyspace=" + keyspace).ok();
                        cluster.kvctl(2, "get k --keyspace=" + keyspace).ok();
                    }
                }
                cluster.withPeerTls();
            }
            await().untilAsserted(() ->
                    assertThat(cluster.kvctl(1, "member list").ok()).contains(cluster.peerUrl(1), cluster.peerUrl(2)));
        }
    }

    @Test
    void aCertificateThatIsMissingIsNamed() throws Exception {
        var tls = selfSigned(directory);
        Files.delete(tls.trustedCa());
        try (var servers = new TestServers(directory, tls)) {
            var first = TestServers.secured(TestServers.place("n1"));
            assertThatThrownBy(() -> servers.form(List.of(first)))
                    .isInstanceOf(StartRefusedException.class)
                    .hasMessageContaining("--peer-trusted-ca-file")
                    .hasMessageContaining(tls.trustedCa() + ", which does not exist");
        }
    }

    /** One key for all servers, with a self-signed certificate. */
    static PeerSecurity.Tls selfSigned(Path directory)
            throws IOException, InterruptedException, GeneralSecurityException {
        var store = directory.resolve("keys.p12");
        var keytool = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "keytool")
                                .toString(),
                        "-J-XX:TieredStopAtLevel=1",
                        "-genkeypair",
                        "-alias",
                        "member",
                        "-keyalg",
                        "EC",
                        "-dname",
                        "CN=member",
                        "-ext",
                        "san=ip:127.0.0.1",
                        "-ext",
                        "bc:c",
                        "-storetype",
                        "PKCS12",
                        "-keystore",
                        store.toString(),
                        "-storepass",
                        PASSWORD)
                .redirectErrorStream(true)
                .start();
        var output = new String(keytool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(keytool.waitFor()).as(output).isZero();
        var keys = KeyStore.getInstance(store.toFile(), PASSWORD.toCharArray());
        var certificate = pem(
                directory,
                "certificate.pem",
                "CERTIFICATE",
                keys.getCertificate("member").getEncoded());
        var key = pem(
                directory,
                "key.pem",
                "PRIVATE KEY",
                keys.getKey("member", PASSWORD.toCharArray()).getEncoded());
        var authority = Files.copy(certificate, directory.resolve("ca.pem"));
        return new PeerSecurity.Tls(certificate, key, authority, PeerSecurity.ClientAuth.REQUIRED);
    }

    private static Path pem(Path directory, String name, String kind, byte[] content) throws IOException {
        var text = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
        return Files.writeString(
                directory.resolve(name), "-----BEGIN " + kind + "-----\n" + text + "\n-----END " + kind + "-----\n");
    }
}
