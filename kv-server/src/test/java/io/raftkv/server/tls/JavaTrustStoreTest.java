package io.raftkv.server.tls;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.common.tls.AcceptedCertificates;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.Properties;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** A client without a file of CAs. */
@Isolated
class JavaTrustStoreTest {
    private final Draft.Signed ca = new Draft("CN=company")
            .ca()
            .constraints("permitted;DNS:example.test", true)
            .selfSigned();

    @TempDir
    Path directory;

    @Test
    void theCasOfJavaFollowTheSameRulesAsThoseOfAFile() throws Exception {
        var trust = trustingTheCa();

        assertThatCode(() -> check(trust, new Draft("CN=a").names("DNS:kv_1.example.test"), "kv_1.example.test"))
                .doesNotThrowAnyException();
        assertThatThrownBy(() -> check(trust, new Draft("CN=a").names("DNS:other.test"), "other.test"))
                .hasMessage("the certificate of CN=a has a name that the name constraints of CN=company forbid");
        assertThatThrownBy(() -> check(trust, new Draft("CN=example.test").noCa(), "example.test"))
                .hasMessageContaining("only as its common name");
    }

    private void check(AcceptedCertificates trust, Draft server, String host) throws Exception {
        var chain = new X509Certificate[] {server.signedBy(ca).certificate()};
        var context = SSLContext.getInstance("TLS");
        context.init(null, null, null);
        trust.checkServerTrusted(chain, "UNKNOWN", context.createSSLEngine(host, 2379));
    }

    private AcceptedCertificates trustingTheCa() throws Exception {
        var store = KeyStore.getInstance("jks");
        store.load(null, null);
        store.setCertificateEntry("company", ca.certificate());
        var file = directory.resolve("cacerts");
        try (var out = Files.newOutputStream(file)) {
            store.store(out, "changeit".toCharArray());
        }
        var before = (Properties) System.getProperties().clone();
        System.setProperty("javax.net.ssl.trustStore", file.toString());
        try {
            return AcceptedCertificates.ofJava();
        } finally {
            System.setProperties(before);
        }
    }
}
