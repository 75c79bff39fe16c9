package io.raftkv.server.api.port;

import io.netty.util.NetUtil;
import io.raftkv.raft.tls.PemFile;
import io.raftkv.server.config.ClientSecurity;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Accepts clients whose certificates were signed by a trusted CA, are not revoked, and are valid for an allowed
 * name. Java's own check of revocation is not used, because it also refuses certificates of CAs that have not
 * published a list.
 */
final class AcceptedCertificates extends X509ExtendedTrustManager {

    private final X509ExtendedTrustManager caCertificates;
    private final List<X509CRL> revoked;
    private final List<String> hostnames;

    private AcceptedCertificates(
            X509ExtendedTrustManager caCertificates, List<X509CRL> revoked, List<String> hostnames) {
        this.caCertificates = caCertificates;
        this.revoked = revoked;
        this.hostnames = hostnames;
    }

    /**
     * Reads the files.
     *
     * @throws IllegalArgumentException if a file cannot be used, with its flag
     */
    static AcceptedCertificates of(ClientSecurity.AcceptedClients clients) {
        return new AcceptedCertificates(
                trusting(new PemFile("--trusted-ca-file", clients.trustedCa()).certificates()),
                clients.revoked()
                        .map(file -> new PemFile("--client-crl-file", file).revocationLists())
                        .orElse(List.of()),
                clients.hostnames());
    }

    private static X509ExtendedTrustManager trusting(List<X509Certificate> caCertificates) {
        try {
            var store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (var ca : caCertificates) {
                store.setCertificateEntry("authority-" + store.size(), ca);
            }
            var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(store);
            return Arrays.stream(factory.getTrustManagers())
                    .filter(X509ExtendedTrustManager.class::isInstance)
                    .map(X509ExtendedTrustManager.class::cast)
                    .findFirst()
                    .orElseThrow(() -> new IllegalStateException("Java has no trust manager for X.509"));
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("a key store in memory cannot be used", e);
        }
    }

    private void check(X509Certificate[] chain) throws CertificateException {
        chain[0].checkValidity(); // Java accepts an expired certificate if it is itself one of the CAs
        for (var certificate : chain) {
            if (revoked.stream().anyMatch(list -> list.isRevoked(certificate))) {
                throw new CertificateException("revoked by --client-crl-file: serial number "
                        + certificate.getSerialNumber().toString(16));
            }
        }
        if (!hostnames.isEmpty() && hostnames.stream().noneMatch(name -> CertificateNames.match(chain[0], name))) {
            throw new CertificateException(
                    "not valid for any of --client-cert-allowed-hostname: " + chain[0].getSubjectX500Principal());
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        caCertificates.checkClientTrusted(chain, authType, engine);
        check(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        caCertificates.checkClientTrusted(chain, authType, socket);
        check(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        caCertificates.checkClientTrusted(chain, authType);
        check(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine) {
        throw noServer();
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket) {
        throw noServer();
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) {
        throw noServer();
    }

    private static UnsupportedOperationException noServer() {
        return new UnsupportedOperationException("only clients are checked");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return caCertificates.getAcceptedIssuers();
    }

    /** Compares the subject alternative names of a certificate with a name (RFC 9525). */
    private static final class CertificateNames {

        private static final int DNS_NAME = 2;
        private static final int IP_ADDRESS = 7;

        /** Whether a certificate is valid for a host name or an IP address. */
        static boolean match(X509Certificate certificate, String host) {
            try {
                var names = certificate.getSubjectAlternativeNames();
                return names != null
                        && names.stream().anyMatch(name -> match((int) name.get(0), String.valueOf(name.get(1)), host));
            } catch (CertificateParsingException malformed) {
                return false;
            }
        }

        private static boolean match(int kind, String name, String host) {
            return switch (kind) {
                case DNS_NAME -> matchDns(name.toLowerCase(Locale.ROOT), host.toLowerCase(Locale.ROOT));
                case IP_ADDRESS -> {
                    var address = NetUtil.createByteArrayFromIpAddressString(host);
                    yield address != null && Arrays.equals(address, NetUtil.createByteArrayFromIpAddressString(name));
                }
                default -> false;
            };
        }

        /** A wildcard stands for exactly one label, the first. */
        private static boolean matchDns(String name, String host) {
            int dot = host.indexOf('.');
            return name.equals(host)
                    || (dot > 0 && name.startsWith("*.") && name.substring(1).equals(host.substring(dot)));
        }
    }
}
