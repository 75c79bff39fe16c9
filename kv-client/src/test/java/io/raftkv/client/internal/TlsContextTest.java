package io.raftkv.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.client.TlsConfig;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TlsContextTest {

    @TempDir
    static Path directory;

    private static TestCertificate valid;
    private static TestCertificate expired;

    @BeforeAll
    static void createCertificates() throws Exception {
        valid = TestCertificate.create(directory, "-1d", 100);
        expired = TestCertificate.create(directory, "-10d", 5);
    }

    @Test
    void aValidCertificateStaysInUseIfTheRenewedOneHasExpired() throws Exception {
        write(valid);
        var context = TlsContext.read(config());

        write(expired);
        assertThat(context.renewed()).isSameAs(context);

        var restarted = TlsContext.read(config());
        assertThat(restarted.invalidity())
                .isEqualTo("the client's certificate " + file("client.crt") + " expired on "
                        + expired.certificate().getNotAfter().toInstant());
        write(valid);
        assertThat(restarted.renewed().own()).isEqualTo(valid.certificate());
    }

    @Test
    void oneFileMayContainTheKeyTheCertificateAndOtherBlocksWithTextAroundThem() throws Exception {
        var combined = "Bag Attributes\n    friendlyName: 0-ann\n"
                + valid.keyPem()
                + "-----BEGIN EC PARAMETERS-----\nBggqhkjOPQMBBw==\n-----END EC PARAMETERS-----\n"
                + expired.certificatePem()
                + "subject=CN = ann\n"
                + valid.certificatePem();
        var windows = "\ufeff" + combined.replace("\n", "\r\n");
        for (var encoding : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE)) {
            var file = Files.writeString(file("combined.pem"), windows, encoding);

            assertThat(TlsContext.read(TlsConfig.trusting(file).identity(file, file))
                            .own())
                    .isEqualTo(valid.certificate());
        }
    }

    private TlsConfig config() {
        return TlsConfig.DEFAULTS.identity(file("client.crt"), file("client.key"));
    }

    private void write(TestCertificate certificate) throws Exception {
        Files.writeString(file("client.crt"), certificate.certificatePem());
        Files.writeString(file("client.key"), certificate.keyPem());
    }

    private Path file(String name) {
        return directory.resolve(name);
    }
}
