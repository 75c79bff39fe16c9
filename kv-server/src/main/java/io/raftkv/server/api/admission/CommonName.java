package io.raftkv.server.api.admission;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.raftkv.raft.tls.Der;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** Reads the common name of a client's certificate, which identifies a user. */
public final class CommonName {

    /**
     * The key under which a TLS session caches the common name, because the certificate is the same for all calls of a
     * connection.
     */
    private static final String KEPT = CommonName.class.getName();

    /** The DER encoding of 2.5.4.3, the object identifier of a common name. */
    private static final byte[] COMMON_NAME = {0x55, 4, 3};

    /** The tag of the version field, the only optional field before a certificate's subject. */
    private static final int VERSION = 0xa0;

    private static final int UTF8_STRING = 0x0c;
    private static final int NUMERIC_STRING = 0x12;
    private static final int PRINTABLE_STRING = 0x13;
    private static final int T61_STRING = 0x14;
    private static final int IA5_STRING = 0x16;
    private static final int BMP_STRING = 0x1e;

    /** The name that another machine has read, for a call that it has forwarded. */
    public static final Attributes.Key<String> FORWARDED = Attributes.Key.create("forwarded common name");

    private CommonName() {}

    /** The common name of the client of a call with these attributes; empty if there is none. */
    public static String ofClient(Attributes call) {
        var forwarded = call.get(FORWARDED);
        return forwarded != null ? forwarded : of(call.get(Grpc.TRANSPORT_ATTR_SSL_SESSION));
    }

    /**
     * The common name of the certificate with which a client has opened a session.
     *
     * @param session null for a connection without TLS
     * @return empty if the client has no certificate, or one without a common name
     */
    static String of(@Nullable SSLSession session) {
        if (session == null) {
            return "";
        }
        if (session.getValue(KEPT) instanceof String known) {
            return known;
        }
        var name = read(session);
        session.putValue(KEPT, name);
        return name;
    }

    private static String read(SSLSession session) {
        try {
            return session.getPeerCertificates()[0] instanceof X509Certificate certificate ? of(certificate) : "";
        } catch (SSLPeerUnverifiedException noCertificate) {
            return "";
        }
    }

    /**
     * The common name in a certificate. As in etcd, the last one counts if there are several, even within one element of
     * the name. Java's classes for names do not keep the order within an element.
     */
    static String of(X509Certificate certificate) {
        try {
            var name = "";
            for (var element : Der.decode(subject(certificate).content())) {
                for (var attribute : Der.decode(element.content())) {
                    var typeAndValue = Der.decode(attribute.content());
                    if (Arrays.equals(typeAndValue.get(0).content(), COMMON_NAME)) {
                        name = text(typeAndValue.get(1));
                    }
                }
            }
            return name;
        } catch (CertificateEncodingException | IllegalArgumentException | IndexOutOfBoundsException malformed) {
            return "";
        }
    }

    /** The fields before the subject are the serial number, the signature's algorithm, the issuer and the validity. */
    private static Der subject(X509Certificate certificate) throws CertificateEncodingException {
        var content = Der.decode(certificate.getTBSCertificate()).getFirst().content();
        return Der.decode(content).stream()
                .filter(field -> field.tag() != VERSION)
                .skip(4)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("a certificate without a subject"));
    }

    private static String text(Der value) {
        return switch (value.tag()) {
            case UTF8_STRING, NUMERIC_STRING, PRINTABLE_STRING, IA5_STRING -> new String(value.content(), UTF_8);
            case T61_STRING -> new String(value.content(), ISO_8859_1);
            case BMP_STRING -> new String(value.content(), UTF_16BE);
            default -> "";
        };
    }
}
