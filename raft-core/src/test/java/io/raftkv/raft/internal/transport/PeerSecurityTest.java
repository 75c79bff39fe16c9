package io.raftkv.raft.internal.transport;

import static io.raftkv.raft.transport.TestServers.awaitConnected;
import static io.raftkv.raft.transport.TestServers.chunk;
import static io.raftkv.raft.transport.TestServers.heartbeat;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftkv.raft.internal.transport.proto.RaftProto;
import io.raftkv.raft.tls.TlsOptions;
import io.raftkv.raft.transport.GrpcTransport;
import io.raftkv.raft.transport.LogRecorder;
import io.raftkv.raft.transport.PeerSecurity;
import io.raftkv.raft.transport.PeerSecurity.ClientAuth;
import io.raftkv.raft.transport.PeerSecurity.Tls;
import io.raftkv.raft.transport.TestServers;
import io.raftkv.raft.transport.TestServers.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Who has no certificate that is trusted neither hears nor is heard. */
@Timeout(600)
@Tag("slow")
class PeerSecurityTest {

    private static final String LOOPBACK = "dns:localhost,ip:127.0.0.1";

    @TempDir
    private static Path files;

    private static TestAuthority authority;
    private static Tls trusted;
    private static Tls ofAnotherAuthority;

    @TempDir
    private Path own;

    private final TestServers servers = new TestServers(2);
    private final LogRecorder log = new LogRecorder();

    @BeforeAll
    static void makeCertificates() {
        authority = TestAuthority.create(files, "authority");
        trusted = authority.issue("trusted", LOOPBACK);
        ofAnotherAuthority = TestAuthority.create(files, "another").issue("other", LOOPBACK);
    }

    @AfterEach
    void close() {
        log.close();
        servers.close();
    }

    @Test
    void serversWithCertificatesOfOneAuthorityReachEachOtherOnBothLanes() {
        var one = start(1, trusted);
        var two = start(2, trusted);
        awaitConnected(one, two);

        one.transport().send(heartbeat(1, 2, 5));
        two.transport().send(chunk(2, 1, 0, 1 << 20));

        await().untilAsserted(() -> assertThat(two.received()).containsExactly(heartbeat(1, 2, 5)));
        await().untilAsserted(() -> assertThat(one.parts()).containsExactly(chunk(2, 1, 0, 1 << 20)));
    }

    @Test
    void withMutualTlsWhoHasNoCertificateIsRefused() {
        var one = start(1, trusted);

        var end = helloWithoutCertificate();

        assertThat(end.join().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
        await().until(() -> one.refusedStreams("tls") == 1);
        assertThat(log.lines("refused a connection"))
                .singleElement()
                .asString()
                .startsWith("refused a connection: TLS handshake with peer 127.0.0.1:")
                .endsWith("Empty client certificate chain");
        assertThat(one.received()).isEmpty();
    }

    @Test
    void withoutMutualTlsACertificateOfTheServerIsEnough() {
        start(1, new Tls(trusted.certificate(), trusted.privateKey(), trusted.trustedCa(), ClientAuth.NONE));

        var end = helloWithoutCertificate();

        // TLS and gRPC work: it is refused for what it says.
        assertThat(end.join().getCode()).isEqualTo(Status.Code.FAILED_PRECONDITION);
        assertThat(end.join().getDescription()).contains("expects a Hello first");
    }

    @Test
    void serversCanEncryptWithoutCertificatesOfTheirOwn() {
        var one = start(1, new PeerSecurity.Encrypted(TlsOptions.DEFAULTS));
        var two = start(2, new PeerSecurity.Encrypted(TlsOptions.DEFAULTS));

        awaitConnected(one, two);

        one.transport().send(heartbeat(1, 2, 5));
        await().untilAsserted(() -> assertThat(two.received()).containsExactly(heartbeat(1, 2, 5)));
    }

    @Test
    void aServerOfAnotherAuthorityIsRefusedAndBothSidesSayWhyOnce() {
        assertNoTls(trusted, ofAnotherAuthority);

        assertThat(log.lines("cannot reach peer, will keep trying peer=2"))
                .anyMatch(line -> line.contains("TLS failed: the certificate is not signed by a trusted CA"));
        assertThat(log.lines("refused a connection"))
                .anyMatch(line -> line.endsWith("the peer does not accept our certificate: certificate_unknown"));
    }

    @Test
    void aServerWithoutTlsIsRefusedByOneWithTlsAndBothSidesSaySoOnce() {
        assertNoTls(trusted, new PeerSecurity.Plaintext());

        assertThat(log.lines("cannot reach peer, will keep trying peer=2"))
                .anyMatch(line -> line.contains("TLS failed: the peer does not use TLS"));
        assertThat(log.lines("refused a connection: TLS handshake with peer 127.0.0.1:"))
                .anyMatch(line -> line.endsWith("the peer does not use TLS"));
    }

    @Test
    void aCertificateForAnotherNameIsNotTakenForThisServers() {
        var one = start(1, trusted);
        var two = start(2, authority.issue("elsewhere", "dns:elsewhere.example"));

        await().until(() -> two.refusedStreams("tls") > 5);

        assertThat(one.isConnectedTo(2)).isFalse();
        assertThat(log.lines("TLS failed"))
                .singleElement()
                .asString()
                .contains("not valid for localhost: its subject alternative names are [elsewhere.example]");
    }

    @Test
    void aCommonNameIsNotTakenForAHostName() {
        var one = start(1, trusted);
        start(2, authority.issue("localhost", "email:user@example.org"));

        await().until(() ->
                one.isConnectedTo(2) || !log.lines("only as its common name").isEmpty());

        assertThat(one.isConnectedTo(2)).isFalse();
    }

    @Test
    void anExpiredCaIsNotTrustedButTheOthersInItsFileAre() throws IOException {
        var ofExpired = TestAuthority.create(own, "expired", "-3d").issue("late", LOOPBACK);
        var both = Files.writeString(
                own.resolve("both.pem"),
                Files.readString(trusted.trustedCa()) + Files.readString(ofExpired.trustedCa()));
        var one = start(1, new Tls(trusted.certificate(), trusted.privateKey(), both, ClientAuth.REQUIRED));
        var two = start(2, new Tls(ofExpired.certificate(), ofExpired.privateKey(), both, ClientAuth.REQUIRED));

        await().until(() -> one.isConnectedTo(2)
                || log.lines("refused a connection").stream()
                        .anyMatch(line -> line.contains("CA whose certificate has expired")));
        assertThat(one.isConnectedTo(2) || two.isConnectedTo(1)).isFalse();

        servers.stop(two);
        awaitConnected(one, start(2, trusted));
    }

    @Test
    void certificatesMayBeInAnyOrderInOneFileWithTheKey() throws IOException {
        var combined = own.resolve("combined.pem");
        Files.writeString(
                combined,
                Files.readString(trusted.trustedCa())
                        + Files.readString(ofAnotherAuthority.certificate())
                        + Files.readString(trusted.privateKey())
                        + Files.readString(trusted.certificate()));
        var one = start(1, new Tls(combined, combined, trusted.trustedCa(), ClientAuth.REQUIRED));
        var two = start(2, trusted);

        awaitConnected(one, two);
    }

    @Test
    void renewedFilesAreUsedForNewConnectionsWithoutARestart() throws IOException {
        var files = copy(trusted);
        var one = start(1, files);
        var two = start(2, trusted);
        awaitConnected(one, two);

        replace(files, ofAnotherAuthority);
        servers.stop(two);
        var again = start(2, ofAnotherAuthority);

        awaitConnected(one, again);
        assertThat(log.lines("using renewed TLS files")).hasSize(1);
    }

    @Test
    void renewedFilesThatCannotBeUsedAreSaidOnceAndTheEarlierOnesStayInUse() throws IOException {
        var files = copy(trusted);
        var one = start(1, files);
        var two = start(2, trusted);
        awaitConnected(one, two);

        Files.writeString(files.certificate(), "half a file");
        servers.stop(two);
        var again = start(2, trusted);

        awaitConnected(one, again);
        assertThat(log.lines("cannot use renewed TLS files, still using the old ones"))
                .singleElement()
                .asString()
                .contains(files.certificate().toString());
    }

    @Test
    void filesThatCannotBeUsedAreRefusedByFieldAndName() throws IOException {
        var missing = own.resolve("missing.pem");
        var text = Files.writeString(own.resolve("text.pem"), "no PEM\n");
        var encrypted = Files.writeString(
                own.resolve("encrypted.key"),
                "-----BEGIN ENCRYPTED PRIVATE KEY-----\nAAAA\n-----END ENCRYPTED PRIVATE KEY-----\n");
        var garbage = Files.writeString(
                own.resolve("garbage.key"), "-----BEGIN PRIVATE KEY-----\nAAAA\n-----END PRIVATE KEY-----\n");
        var certificate = trusted.certificate();
        var key = trusted.privateKey();
        var ca = trusted.trustedCa();

        assertUnusable(missing, key, ca, "certificate is " + missing + ", which does not exist");
        assertUnusable(text, key, ca, "certificate is " + text + ", which");
        assertUnusable(own, key, ca, "certificate is " + own + ", which cannot be read");
        assertUnusable(certificate, missing, ca, "privateKey is " + missing + ", which does not exist");
        assertUnusable(
                certificate, encrypted, ca, "privateKey is " + encrypted + ", which has no unencrypted private key");
        assertUnusable(certificate, garbage, ca, "privateKey is " + garbage + ", which has no key of a supported type");
        assertUnusable(
                certificate, ofAnotherAuthority.privateKey(), ca, "does not belong to a certificate in " + certificate);
        assertUnusable(certificate, key, missing, "trustedCa is " + missing + ", which does not exist");
        assertUnusable(certificate, key, key, "trustedCa is " + key + ", which");
    }

    private void assertUnusable(Path certificate, Path privateKey, Path trustedCa, String reason) {
        var config = servers.config(1).withSecurity(new Tls(certificate, privateKey, trustedCa, ClientAuth.REQUIRED));
        assertThatThrownBy(() -> new GrpcTransport(config, new SimpleMeterRegistry()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(reason);
    }

    /** Each refuses the other several times, says so once in each direction, and takes nothing. */
    private void assertNoTls(PeerSecurity ofOne, PeerSecurity ofTwo) {
        var one = start(1, ofOne);
        var two = start(2, ofTwo);

        await().until(() -> one.refusedStreams("tls") > 5
                && (ofTwo instanceof PeerSecurity.Plaintext || two.refusedStreams("tls") > 5));

        assertThat(one.isConnectedTo(2)).isFalse();
        assertThat(two.isConnectedTo(1)).isFalse();
        // That server 2 could not be reached before it had started is another trouble, and may have been said as well.
        assertThat(log.lines("cannot reach peer, will keep trying peer=2").stream()
                        .filter(line -> line.contains("TLS")))
                .hasSize(1);
        assertThat(log.lines("cannot reach peer, will keep trying peer=1")).hasSizeBetween(1, 2);
        assertThat(log.lines("refused a connection")).hasSizeBetween(1, 2);
    }

    /** Sends nonsense over TLS, and tells how that ends. */
    private CompletableFuture<Status> helloWithoutCertificate() {
        var end = new CompletableFuture<Status>();
        var channel = channelWithoutCertificate();
        ClientCall<byte[], RaftProto.Welcome> call = channel.newCall(SendMethod.RECEIVER, CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        end.complete(status);
                        channel.shutdownNow();
                    }
                },
                new Metadata());
        call.request(1);
        call.sendMessage(new byte[] {1, 2, 3});
        return end;
    }

    private ManagedChannel channelWithoutCertificate() {
        try {
            return NettyChannelBuilder.forAddress(
                            "127.0.0.1", servers.address(1).getPort())
                    .sslContext(GrpcSslContexts.forClient()
                            .trustManager(trusted.trustedCa().toFile())
                            .build())
                    .build();
        } catch (SSLException e) {
            throw new IllegalStateException(e);
        }
    }

    private Server start(long id, PeerSecurity security) {
        return servers.start(id, config -> config.withSecurity(security));
    }

    private Tls copy(Tls tls) throws IOException {
        var copy = new Tls(own.resolve("own.pem"), own.resolve("own.key"), own.resolve("ca.pem"), ClientAuth.REQUIRED);
        replace(copy, tls);
        return copy;
    }

    private static void replace(Tls files, Tls by) throws IOException {
        copy(by.certificate(), files.certificate());
        copy(by.privateKey(), files.privateKey());
        copy(by.trustedCa(), files.trustedCa());
    }

    private static void copy(Path from, Path to) throws IOException {
        Files.copy(from, to, StandardCopyOption.REPLACE_EXISTING);
        // However coarse the file system's clock is.
        Files.setLastModifiedTime(to, FileTime.from(Instant.now().plusSeconds(to.hashCode() & 0xff)));
    }
}
