package io.raftkv.server.maintenance;

import io.raftkv.common.tls.AcceptedCertificates;
import io.raftkv.common.tls.Identity;
import io.raftkv.common.tls.PemFile;
import io.raftkv.raft.transport.PeerSecurity;
import io.raftkv.server.config.ClientSecurity;
import io.raftkv.server.config.Flag;
import io.raftkv.server.config.ServerConfig;
import io.raftkv.server.config.TlsFlags;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The files that secure one port of this server. Each method reads them again, because they may have been renewed.
 *
 * @param port {@code client}, {@code peer}, or {@code peer-client} for the connections to other members
 * @param connects whether the server presents this certificate when it connects to other members
 */
record TlsFiles(
        String port,
        PemFile file,
        PemFile privateKey,
        Optional<PemFile> caCertificates,
        Optional<PemFile> revoked,
        boolean connects) {

    private static final String CLIENT = "client";
    private static final String PEER = "peer";
    private static final String PEER_CLIENT = "peer-client";

    /** The extended key usages clientAuth and anyExtendedKeyUsage (RFC 5280, 4.2.1.12). */
    private static final List<String> CLIENT_USAGES = List.of("1.3.6.1.5.5.7.3.2", "2.5.29.37.0");

    /** The TLS files of each port that is configured with such files. */
    static List<TlsFiles> of(ServerConfig config) {
        var all = new ArrayList<TlsFiles>();
        switch (config.clientSecurity()) {
            case ClientSecurity.Tls tls ->
                all.add(new TlsFiles(
                        CLIENT,
                        pem(TlsFlags.CERT_FILE, tls.certificate()),
                        pem(TlsFlags.KEY_FILE, tls.privateKey()),
                        tls.clients().map(clients -> new PemFile("--trusted-ca-file", clients.trustedCa())),
                        tls.clients()
                                .flatMap(ClientSecurity.AcceptedClients::revoked)
                                .map(list -> new PemFile("--client-crl-file", list)),
                        false));
            case ClientSecurity.Generated _ ->
                all.add(new TlsFiles(
                        CLIENT,
                        pem(TlsFlags.AUTO_TLS, ClientSecurity.Generated.certificate(config.dataDir())),
                        pem(TlsFlags.AUTO_TLS, ClientSecurity.Generated.privateKey(config.dataDir())),
                        Optional.empty(),
                        Optional.empty(),
                        false));
            case ClientSecurity.Plaintext _ -> {
                // There is no certificate.
            }
        }
        if (config.peerSecurity() instanceof PeerSecurity.Tls tls) {
            var trusted = Optional.of(new PemFile("--peer-trusted-ca-file", tls.trustedCa()));
            all.add(new TlsFiles(
                    PEER,
                    pem(TlsFlags.PEER_CERT_FILE, tls.certificate()),
                    pem(TlsFlags.PEER_KEY_FILE, tls.privateKey()),
                    trusted,
                    config.peerTls().revoked(),
                    config.peerTls().clientFiles().isEmpty()));
            config.peerTls()
                    .clientFiles()
                    .ifPresent(files -> all.add(new TlsFiles(
                            PEER_CLIENT, files.certificate(), files.privateKey(), trusted, Optional.empty(), true)));
        }
        return all;
    }

    private static PemFile pem(Flag flag, Path path) {
        return new PemFile(flag.name(), path);
    }

    /**
     * The certificate, followed by those of its CAs that these files have, up to the first that is trusted.
     *
     * @throws IllegalArgumentException if the certificate or its key cannot be used
     */
    List<X509Certificate> chain() {
        var identity = Identity.read(file, privateKey);
        var trusted = trustedIfReadable();
        // A CA that was renewed with the same key may be there twice.
        var known = Stream.concat(trusted.stream(), identity.chain().stream())
                .sorted(Comparator.comparing(X509Certificate::getNotAfter).reversed())
                .toList();
        var chain = new ArrayList<X509Certificate>();
        for (var next : Identity.chainOf(identity.certificate(), known)) {
            chain.add(next);
            if (trusted.contains(next) || next.getSubjectX500Principal().equals(next.getIssuerX500Principal())) {
                break;
            }
        }
        return chain;
    }

    private List<X509Certificate> trustedIfReadable() {
        try {
            return caCertificates.map(PemFile::certificates).orElse(List.of());
        } catch (IllegalArgumentException reportedAsProblem) {
            return List.of();
        }
    }

    /** Whether the server itself has created the certificate. */
    boolean isGenerated() {
        return file.setting().equals(TlsFlags.AUTO_TLS.name());
    }

    /** Why the server could not start with these files, or its peers would refuse it; empty if nothing is wrong. */
    String problem() {
        try {
            var identity = Identity.read(file, privateKey);
            var trusted = caCertificates.map(PemFile::certificates).orElse(List.of());
            revoked.ifPresent(PemFile::revocationLists);
            var usages = identity.certificate().getExtendedKeyUsage();
            if (connects && usages != null && Collections.disjoint(usages, CLIENT_USAGES)) {
                return file.path() + " (" + file.setting() + ") lacks the extended key usage clientAuth, which other"
                        + " members require; issue it again with that usage";
            }
            // Clients may have a different CA than the server, but members usually share theirs.
            if (port.equals(CLIENT)) {
                return "";
            }
            return isSignedByOneOf(trusted, identity)
                    ? refusalByMembers(identity)
                    : file.path() + " (" + file.setting() + ") is not signed by an authority of --peer-trusted-ca-file";
        } catch (IllegalArgumentException | CertificateParsingException unusable) {
            return String.valueOf(unusable.getMessage());
        }
    }

    /** Empty also for a chain that is not valid now, because its dates have warnings of their own. */
    private String refusalByMembers(Identity identity) {
        var members = new AcceptedCertificates(caCertificates.orElseThrow());
        var presented = identity.chain().toArray(X509Certificate[]::new);
        try {
            for (var certificate : chain()) {
                certificate.checkValidity();
            }
            if (connects) {
                members.checkClientTrusted(presented, "UNKNOWN");
            }
            if (port.equals(PEER)) {
                members.checkServerTrusted(presented, "UNKNOWN");
            }
            return "";
        } catch (CertificateExpiredException | CertificateNotYetValidException reportedByDate) {
            return "";
        } catch (CertificateException refused) {
            return file.path() + " (" + file.setting() + ") is refused by other members: " + refused.getMessage();
        }
    }

    private static boolean isSignedByOneOf(List<X509Certificate> trusted, Identity identity) {
        var known = Stream.concat(trusted.stream(), identity.chain().stream()).toList();
        return !Collections.disjoint(Identity.chainOf(identity.certificate(), known), trusted);
    }
}
