package io.raftkv.server.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftkv.common.tls.Identity;
import io.raftkv.common.tls.SelfSigned;
import io.raftkv.server.LoggedLines;
import io.raftkv.server.config.ServerCommand;
import io.raftkv.server.config.ServerConfig;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CertificateExpiryTest {
    private static final String PASSWORD = "changeit";

    @TempDir
    Path directory;

    @Test
    void aRenewedCertificateMovesTheTimeAndAMissingOneHasNone() throws Exception {
        var file = directory.resolve("server.crt");
        var key = directory.resolve("server.key");
        var registry = new SimpleMeterRegistry();
        certificate(Duration.ofDays(1)).write(file, key);
        new CertificateExpiry(config(file, key)).register(registry);
        var gauge = registry.get("raftkv.certificate.expiry.timestamp")
                .tag("port", "client")
                .gauge();
        double tomorrow = Instant.now().plus(Duration.ofDays(1)).getEpochSecond();
        assertThat(gauge.value()).isBetween(tomorrow - 600, tomorrow + 1);
        assertThat(registry.get("raftkv.certificate.start.timestamp").gauge().value())
                .isLessThanOrEqualTo(Instant.now().getEpochSecond());

        certificate(Duration.ofDays(30)).write(file, key);
        assertThat(registry.get("raftkv.tls.files.usable").gauge().value()).isOne();
        assertThat(gauge.value()).isGreaterThan(tomorrow + Duration.ofDays(28).toSeconds());

        Files.delete(file);
        assertThat(gauge.value()).isNaN();
    }

    @ParameterizedTest
    @CsvSource({"false, 730, -1d", "true, 2, -360d"})
    void anAuthorityThatExpiresFirstOrSoonSetsTheTime(boolean isInTheCertificatesFile, String ownDays, String itsStart)
            throws Exception {
        var store = directory.resolve("keys.p12");
        createKey(store, "-alias", "ca", "-dname", "CN=ca", "-ext", "bc:c", "-startdate", itsStart, "-validity", "365");
        createKey(store, "-alias", "server", "-dname", "CN=server", "-signer", "ca", "-validity", ownDays);
        var keys = KeyStore.getInstance(store.toFile(), PASSWORD.toCharArray());
        var own = (X509Certificate) keys.getCertificate("server");
        var authority = (X509Certificate) keys.getCertificate("ca");
        var privateKey = (PrivateKey) keys.getKey("server", PASSWORD.toCharArray());
        var file = directory.resolve("server.crt");
        var trusted = directory.resolve("ca.crt");
        var key = directory.resolve("server.key");
        new Identity(List.of(authority), privateKey).write(trusted, key);
        new Identity(isInTheCertificatesFile ? List.of(own, authority) : List.of(own), privateKey).write(file, key);
        var flags = new ArrayList<>(
                List.of("--listen-client-urls=https://localhost:2379", "--cert-file=" + file, "--key-file=" + key));
        if (!isInTheCertificatesFile) {
            flags.add("--trusted-ca-file=" + trusted);
        }
        var registry = new SimpleMeterRegistry();

        new CertificateExpiry(config(flags.toArray(String[]::new))).register(registry);

        assertThat(registry.get("raftkv.certificate.expiry.timestamp").gauge().value())
                .isEqualTo((double) authority.getNotAfter().toInstant().getEpochSecond());
    }

    private static void createKey(Path store, String... options) throws Exception {
        var command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString()));
        command.addAll(List.of("-J-XX:TieredStopAtLevel=1", "-genkeypair", "-keyalg", "EC"));
        command.addAll(List.of("-storepass", PASSWORD, "-keystore", store.toString()));
        command.addAll(List.of(options));
        var keytool = new ProcessBuilder(command).redirectErrorStream(true).start();
        var output = new String(keytool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(keytool.waitFor()).as(output).isZero();
    }

    @Test
    void peerFilesAreUsableOnlyWithTheirKeyAndAnAuthorityThatTrustsThem() throws Exception {
        var file = directory.resolve("peer.crt");
        var key = directory.resolve("peer.key");
        var authority = directory.resolve("ca.crt");
        certificate(Duration.ofDays(1)).write(file, key);
        Files.copy(file, authority);
        var files = TlsFiles.of(config(
                        "--listen-peer-urls=https://localhost:2380",
                        "--peer-cert-file=" + file,
                        "--peer-key-file=" + key,
                        "--peer-trusted-ca-file=" + authority))
                .getFirst();
        assertThat(files.problem()).isEmpty();

        var renewed = certificate(Duration.ofDays(2));
        renewed.write(directory.resolve("not-yet-copied.crt"), key);
        assertThat(files.problem()).contains("--peer-key-file", "does not belong");

        renewed.write(file, key);
        assertThat(files.problem()).contains("not signed by an authority of --peer-trusted-ca-file");

        Files.writeString(authority, Files.readString(authority) + Files.readString(file));
        assertThat(files.problem()).isEmpty();
    }

    @Test
    void certificateWithWhichAMemberConnectsMustAllowClientAuthentication() throws Exception {
        Path server = keyAndCertificateFor("serverAuth");
        Path client = keyAndCertificateFor("clientAuth");
        Path trusted =
                Files.writeString(directory.resolve("both.pem"), Files.readString(server) + Files.readString(client));
        var flags = new ArrayList<>(List.of(
                "--peer-cert-file=" + server, "--peer-key-file=" + server, "--peer-trusted-ca-file=" + trusted));

        assertThat(TlsFiles.of(config(flags.toArray(String[]::new))).getFirst().problem())
                .contains("(--peer-cert-file) lacks the extended key usage clientAuth");

        flags.add("--peer-client-cert-file=" + client);
        flags.add("--peer-client-key-file=" + client);
        assertThat(TlsFiles.of(config(flags.toArray(String[]::new))))
                .extracting(TlsFiles::problem)
                .containsExactly("", "");
    }

    @Test
    void aPeerCertificateThatOtherMembersWouldRefuseIsAProblem() throws Exception {
        Path own = keyAndCertificateFor("clientAuth");

        var config = config("--peer-cert-file=" + own, "--peer-key-file=" + own, "--peer-trusted-ca-file=" + own);

        assertThat(TlsFiles.of(config).getFirst().problem())
                .contains("(--peer-cert-file) is refused by other members", "lacks the extended key usage serverAuth");
    }

    /** One PEM file with a key and its self-signed certificate, which has only this extended key usage. */
    private Path keyAndCertificateFor(String usage) throws Exception {
        Path store = directory.resolve(usage + ".p12");
        var keytool = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(), "-keystore", store.toString());
        keytool.command()
                .addAll(List.of(
                        ("-J-XX:TieredStopAtLevel=1 -genkeypair -keyalg EC -storepass secret -alias own -dname CN="
                                        + usage + " -ext eku=" + usage)
                                .split(" ")));
        assertThat(keytool.start().waitFor()).isZero();
        char[] password = "secret".toCharArray();
        var keys = KeyStore.getInstance(store.toFile(), password);
        String pem = "-----BEGIN %1$s-----\n%2$s\n-----END %1$s-----\n";
        var base64 = Base64.getMimeEncoder();
        return Files.writeString(
                directory.resolve(usage + ".pem"),
                pem.formatted(
                                "CERTIFICATE",
                                base64.encodeToString(keys.getCertificate("own").getEncoded()))
                        + pem.formatted(
                                "PRIVATE KEY",
                                base64.encodeToString(
                                        keys.getKey("own", password).getEncoded())));
    }

    @Test
    void filesThatBecomeUnusableAreLoggedOnce() throws Exception {
        var file = directory.resolve("server.crt");
        var key = directory.resolve("server.key");
        certificate(Duration.ofDays(1)).write(file, key);
        var expiry = new CertificateExpiry(config(file, key));
        try (var log = new LoggedLines(CertificateExpiry.class, Level.WARN)) {
            assertThat(expiry.checkFiles()).isTrue();
            assertThat(log.lines()).isEmpty();

            Files.delete(key);
            expiry.checkFiles();
            expiry.checkFiles();

            assertThat(log.lines())
                    .filteredOn(line -> line.contains(key.toString()))
                    .singleElement()
                    .asString()
                    .startsWith("fix the TLS files");
        }
    }

    @Test
    void aDamagedRevocationListMakesTheFilesUnusable() throws Exception {
        var file = directory.resolve("server.crt");
        var key = directory.resolve("server.key");
        certificate(Duration.ofDays(1)).write(file, key);
        var registry = new SimpleMeterRegistry();

        new CertificateExpiry(config(
                        "--listen-client-urls=https://localhost:2379",
                        "--cert-file=" + file,
                        "--key-file=" + key,
                        "--trusted-ca-file=" + file,
                        "--client-crl-file=" + Files.writeString(directory.resolve("crl"), "junk")))
                .register(registry);

        assertThat(registry.get("raftkv.tls.files.usable").gauge().value()).isZero();
    }

    @Test
    void aCertificateIsReportedThirtyDaysBeforeItExpires() {
        var certificate = certificate(Duration.ofDays(365)).chain().getFirst();
        var start = certificate.getNotBefore().toInstant();
        var end = start.plus(Duration.ofDays(365));

        assertThat(CertificateExpiry.warning(certificate, start)).isEmpty();
        assertThat(CertificateExpiry.warning(certificate, start.plus(Duration.ofDays(334))))
                .isEmpty();
        assertThat(CertificateExpiry.warning(certificate, start.plus(Duration.ofDays(335))))
                .isEqualTo("expires on " + end);
        assertThat(CertificateExpiry.warning(certificate, end.plusSeconds(1)))
                .isEqualTo("expired on " + end + " and is refused");
        assertThat(CertificateExpiry.warning(certificate, start.minusSeconds(1)))
                .startsWith("is not valid before " + start);
    }

    @Test
    void aCertificateThatIsRenewedEveryFewDaysIsReportedOnlyIfThatFails() {
        var certificate = certificate(Duration.ofDays(8)).chain().getFirst();
        var start = certificate.getNotBefore().toInstant();

        assertThat(CertificateExpiry.warning(certificate, start.plus(Duration.ofDays(5))))
                .isEmpty();
        assertThat(CertificateExpiry.warning(certificate, start.plus(Duration.ofDays(6))))
                .startsWith("expires on");
    }

    private static Identity certificate(Duration validity) {
        return SelfSigned.create("CN=server", List.of("localhost"), validity);
    }

    private static ServerConfig config(Path certificate, Path key) {
        return config("--listen-client-urls=https://localhost:2379", "--cert-file=" + certificate, "--key-file=" + key);
    }

    private static ServerConfig config(String... flags) {
        return ServerCommand.parse(List.of(flags), Map.of(), new PrintWriter(Writer.nullWriter()))
                .orElseThrow();
    }
}
