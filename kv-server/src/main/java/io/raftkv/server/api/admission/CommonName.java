package io.raftkv.server.api.admission;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.raftkv.common.tls.CertificateNames;
import java.security.cert.X509Certificate;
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
            return session.getPeerCertificates()[0] instanceof X509Certificate certificate
                    ? CertificateNames.commonName(certificate)
                    : "";
        } catch (SSLPeerUnverifiedException noCertificate) {
            return "";
        }
    }
}
