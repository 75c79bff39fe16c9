package io.raftkv.common.tls;

import io.netty.handler.ssl.ResumableX509ExtendedTrustManager;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Accepts certificates with an allowed name that a trusted CA has signed and not revoked. A server's certificate must also be valid
 * for the host of the connection. Java's check of hosts is not used, because it refuses underscores and accepts a common name. Its
 * check of revocation is not used, because it also refuses certificates of CAs that have not published a list.
 */
public sealed class AcceptedCertificates extends X509ExtendedTrustManager {
    /**
     * The names of which a certificate must have one.
     *
     * @param setting what the user calls the list, for messages
     * @param allowed empty to allow all
     */
    public record Names(String setting, List<String> allowed) {
        /** Allows all names. */
        public static final Names ANY = new Names("", List.of());

        private void require(X509Certificate certificate, Predicate<String> isOfCertificate)
                throws CertificateException {
            if (!allowed.isEmpty() && allowed.stream().noneMatch(isOfCertificate)) {
                throw new CertificateException(
                        "not valid for any of " + setting + ": " + certificate.getSubjectX500Principal());
            }
        }
    }

    /** Netty allows such a trust manager only for its own channels, not for sockets. */
    private static final class ForChannels extends AcceptedCertificates implements ResumableX509ExtendedTrustManager {
        private ForChannels(PemFile trustedCa, Optional<PemFile> revoked, Names hostnames, Names commonNames) {
            super(trustedCa.certificates(), revoked, hostnames, commonNames);
        }

        /** Has the outer class as its type, so that verifying that class does not load this one. */
        static AcceptedCertificates of(
                PemFile trustedCa, Optional<PemFile> revoked, Names hostnames, Names commonNames) {
            return new ForChannels(trustedCa, revoked, hostnames, commonNames);
        }

        @Override
        public void resumeClientTrusted(X509Certificate[] chain, SSLEngine engine) throws CertificateException {
            chain[0].checkValidity();
        }

        @Override
        public void resumeServerTrusted(X509Certificate[] chain, SSLEngine engine) throws CertificateException {
            chain[0].checkValidity();
        }
    }

    /** Java has rules for public CAs that no certificate states, such as the date since which a CA is distrusted. */
    private static final class OfJava extends AcceptedCertificates {
        private final X509TrustManager java;

        private OfJava(X509TrustManager java) {
            super(List.of(java.getAcceptedIssuers()), Optional.empty(), Names.ANY, Names.ANY);
            this.java = java;
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            super.checkServerTrusted(chain, authType);
            java.checkServerTrusted(chain, authType);
        }
    }

    private final TrustedCas trusted;
    private final List<X509CRL> revoked;
    private final String revokedSetting;
    private final Names hostnames;
    private final Names commonNames;

    /**
     * Accepts all names, and has no revocation list.
     *
     * @throws IllegalArgumentException if the file cannot be used, with its setting
     */
    public AcceptedCertificates(PemFile trustedCa) {
        this(trustedCa.certificates(), Optional.empty(), Names.ANY, Names.ANY);
    }

    private AcceptedCertificates(
            List<X509Certificate> trusted, Optional<PemFile> revoked, Names hostnames, Names commonNames) {
        this.trusted = new TrustedCas(trusted);
        this.revoked = revoked.map(PemFile::revocationLists).orElse(List.of());
        this.revokedSetting = revoked.map(PemFile::setting).orElse("");
        this.hostnames = hostnames;
        this.commonNames = commonNames;
    }

    /**
     * A trust manager for Netty's channels. With Netty 4.1.114 or later, it also refuses to resume a session whose certificate has
     * expired since its first handshake.
     *
     * @throws IllegalArgumentException if a file cannot be used, with its setting
     */
    public static AcceptedCertificates forChannels(
            PemFile trustedCa, Optional<PemFile> revoked, Names hostnames, Names commonNames) {
        try {
            Class.forName("io.netty.handler.ssl.ResumableX509ExtendedTrustManager");
        } catch (ClassNotFoundException olderNetty) {
            return new AcceptedCertificates(trustedCa.certificates(), revoked, hostnames, commonNames);
        }
        return ForChannels.of(trustedCa, revoked, hostnames, commonNames);
    }

    /**
     * Accepts the servers of the CAs in Java's trust store.
     *
     * @throws IllegalArgumentException if that store cannot be read
     */
    public static AcceptedCertificates ofJava() {
        try {
            var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init((KeyStore) null);
            return new OfJava((X509TrustManager) factory.getTrustManagers()[0]);
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException("Java's trust store cannot be read: " + e.getMessage(), e);
        }
    }

    private void check(X509Certificate[] chain, TrustedCas.Usage usage) throws CertificateException {
        trusted.validate(List.of(chain), usage);
        requireNotRevoked(chain);
        hostnames.require(chain[0], name -> CertificateNames.match(chain[0], name));
        commonNames.require(chain[0], name -> name.equals(CertificateNames.commonName(chain[0])));
    }

    /** As in etcd, a single list revokes its serial numbers whichever CA has issued it. Several lists apply to their own CAs. */
    private void requireNotRevoked(X509Certificate[] chain) throws CertificateException {
        for (var certificate : chain) {
            var serial = certificate.getSerialNumber();
            if (revoked.stream().anyMatch(list -> list.isRevoked(certificate))
                    || (revoked.size() == 1 && revoked.getFirst().getRevokedCertificate(serial) != null)) {
                throw new CertificateException(
                        "revoked by " + revokedSetting + ": serial number " + serial.toString(16));
            }
        }
    }

    private static void requireHost(X509Certificate server, @Nullable String peerHost) throws CertificateException {
        if (peerHost == null) {
            throw new CertificateException("the connection has no host to compare with the certificate");
        }
        // gRPC leaves the port in a host that is not valid in a URI, such as kv_1.
        var host = peerHost.replaceFirst("^([^:]+):\\d+$", "$1");
        if (CertificateNames.match(server, host)) {
            return;
        }
        if (host.equalsIgnoreCase(CertificateNames.commonName(server))) {
            throw new CertificateException("the certificate of " + host + " has this name only as its common name;"
                    + " issue it again with a subject alternative name");
        }
        var names = Stream.concat(
                        CertificateNames.dnsNames(server).stream(), CertificateNames.addresses(server).stream())
                .toList();
        throw new CertificateException(
                "the certificate is not valid for " + host + ": its subject alternative names are " + names);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        checkClientTrusted(chain, authType);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        checkClientTrusted(chain, authType);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        check(chain, TrustedCas.Usage.CLIENT);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        checkServerTrusted(chain, authType);
        requireHost(chain[0], engine.getPeerHost());
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        checkServerTrusted(chain, authType);
        requireHost(chain[0], ((SSLSocket) socket).getHandshakeSession().getPeerHost());
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        check(chain, TrustedCas.Usage.SERVER);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return trusted.certificates().toArray(X509Certificate[]::new);
    }
}
