package io.raftkv.common.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.security.cert.CertificateExpiredException;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;

class HandshakeFailureTest {

    @Test
    void theSideWhoseCertificateWasRefusedIsNamed() {
        var accepted = "the client does not accept our certificate: certificate_expired";
        assertThat(reason(new SSLHandshakeException("(certificate_expired) Received fatal alert: certificate_expired")))
                .isEqualTo(accepted);
        assertThat(reason(new SSLHandshakeException(
                        "Unexpected plaintext alert received: Level: fatal; Alert: certificate_expired")))
                .isEqualTo(accepted);
        assertThat(reason(new CertificateExpiredException("NotAfter: Tue Dec 22 08:01:56 UTC 2026")))
                .isEqualTo("the client's certificate has expired, NotAfter: Tue Dec 22 08:01:56 UTC 2026");
    }

    @Test
    void sideThatGivesUpIsNotRefused() {
        var alert = "Unexpected plaintext alert received: Level: warning; Alert: ";

        assertThat(HandshakeFailure.isAbandoned(new SSLHandshakeException(alert + "user_canceled")))
                .isTrue();
        assertThat(HandshakeFailure.isAbandoned(new SSLHandshakeException(alert + "unknown_ca")))
                .isFalse();
    }

    private static String reason(Exception failure) {
        return HandshakeFailure.reason(failure, "the client");
    }
}
