package io.raftkv.common.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RenewedTest {

    private static final Instant START = Instant.parse("2026-12-01T00:00:00Z");

    @TempDir
    Path directory;

    private PemFile certificate;
    private PemFile key;
    private Path caCertificates;

    private Instant now = START;
    private int changes;

    @BeforeEach
    void nameFiles() throws IOException {
        certificate = new PemFile("--cert-file", directory.resolve("server.crt"));
        key = new PemFile("--key-file", directory.resolve("server.key"));
        caCertificates = Files.writeString(directory.resolve("ca.crt"), "one");
    }

    @Test
    void anExpiredCertificateDoesNotReplaceAValidOne() throws IOException {
        var first = write(START, Duration.ofDays(365));
        var renewed = renewed();
        now = START.plus(Duration.ofDays(100));

        write(START, Duration.ofDays(90));
        assertThat(renewed.get()).isEqualTo(first + " for one");

        var next = write(START, Duration.ofDays(730));
        assertThat(renewed.get()).isEqualTo(next + " for one");
    }

    @Test
    void theOtherFilesAreRenewedEvenIfTheCertificateIsNot() throws IOException {
        var first = write(START, Duration.ofDays(365));
        var renewed = renewed();
        now = START.plus(Duration.ofDays(100));
        write(START, Duration.ofDays(90));
        Files.writeString(caCertificates, "two");
        changed(caCertificates);

        assertThat(renewed.get()).isEqualTo(first + " for two");
    }

    @Test
    void theOtherFilesAreRenewedWhileTheKeyDoesNotFitTheCertificate() throws IOException {
        var first = write(START, Duration.ofDays(365));
        var renewed = renewed();

        SelfSigned.create("CN=server", List.of("localhost"), START, Duration.ofDays(365))
                .write(directory.resolve("not-yet-copied.crt"), key.path());
        Files.writeString(caCertificates, "two");
        changed(caCertificates);

        assertThat(renewed.get()).isEqualTo(first + " for two");
    }

    @Test
    void aCertificateThatIsNotValidYetIsUsedAsSoonAsItIs() throws IOException {
        var first = write(START, Duration.ofDays(365));
        var renewed = renewed();

        var next = write(START.plus(Duration.ofDays(1)), Duration.ofDays(365));
        assertThat(renewed.get()).isEqualTo(first + " for one");

        now = START.plus(Duration.ofDays(1));
        assertThat(renewed.get()).isEqualTo(next + " for one");
    }

    @Test
    void anExpiredCertificateIsUsedIfThereIsNoBetterOne() throws IOException {
        var first = write(START, Duration.ofDays(10));
        now = START.plus(Duration.ofDays(100));
        var renewed = renewed();
        assertThat(renewed.get()).isEqualTo(first + " for one");

        var next = write(START, Duration.ofDays(20));
        assertThat(renewed.get()).isEqualTo(next + " for one");
    }

    private Renewed<String> renewed() {
        return new Renewed<>(
                certificate,
                key,
                List.of(caCertificates),
                identity -> serialNumber(identity) + " for " + text(),
                () -> now);
    }

    private String text() {
        try {
            return Files.readString(caCertificates);
        } catch (IOException e) {
            throw new IllegalArgumentException(e);
        }
    }

    /** Replaces the certificate and its key, and returns the new serial number. */
    private String write(Instant start, Duration validity) throws IOException {
        var identity = SelfSigned.create("CN=server", List.of("localhost"), start, validity);
        identity.write(certificate.path(), key.path());
        changed(certificate.path());
        return serialNumber(identity);
    }

    private static String serialNumber(Identity identity) {
        return identity.certificate().getSerialNumber().toString();
    }

    /** Makes the change visible, however coarse the clock of the file system is. */
    private void changed(Path file) throws IOException {
        Files.setLastModifiedTime(file, FileTime.from(START.plusSeconds(++changes)));
    }
}
