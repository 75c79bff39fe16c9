package io.raftkv.raft.tls;

import io.raftkv.common.Internal;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Accepts certificates that a trusted CA has signed and not revoked. That of a client must also have an allowed name. Java's
 * own check of revocation is not used, because it also refuses certificates of CAs that have not published a list.
 */
@Internal
public final class AcceptedCertificates extends X509ExtendedTrustManager {
    /**
     * The names of which a client's certificate must have one.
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

    private final X509ExtendedTrustManager caCertificates;
    private final List<X509CRL> revoked;
    private final String revokedSetting;
    private final Names hostnames;
    private final Names commonNames;

    /**
     * Reads the files.
     *
     * @throws IllegalArgumentException if a file cannot be used, with its setting
     */
    public AcceptedCertificates(PemFile trustedCa, Optional<PemFile> revoked, Names hostnames, Names commonNames) {
        this.caCertificates = trusting(trustedCa.certificates());
        this.revoked = revoked.map(PemFile::revocationLists).orElse(List.of());
        this.revokedSetting = revoked.map(PemFile::setting).orElse("");
        this.hostnames = hostnames;
        this.commonNames = commonNames;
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
        requireNotRevoked(chain);
        hostnames.require(chain[0], name -> CertificateNames.match(chain[0], name));
        commonNames.require(chain[0], name -> name.equals(CertificateNames.commonName(chain[0])));
    }

    private void requireNotRevoked(X509Certificate[] chain) throws CertificateException {
        for (var certificate : chain) {
            if (revoked.stream().anyMatch(list -> list.isRevoked(certificate))) {
                throw new CertificateException("revoked by " + revokedSetting + ": serial number "
                        + certificate.getSerialNumber().toString(16));
            }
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
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        caCertificates.checkServerTrusted(chain, authType, engine);
        requireNotRevoked(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        caCertificates.checkServerTrusted(chain, authType, socket);
        requireNotRevoked(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        caCertificates.checkServerTrusted(chain, authType);
        requireNotRevoked(chain);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return caCertificates.getAcceptedIssuers();
    }
}
