package io.raftkv.raft.internal.transport;

import io.raftkv.common.tls.AcceptedCertificates.Names;
import io.raftkv.common.tls.PemFile;
import io.raftkv.raft.transport.PeerSecurity;
import java.util.Optional;

/**
 * The settings of TLS between servers beyond those of {@link PeerSecurity}.
 *
 * @param clientFiles what this server presents when it connects; empty for the certificate with which it listens
 * @param revoked a certificate revocation list, which applies in both directions
 * @param hostnames the subject alternative names that peers may have, in both directions
 * @param commonNames the common names that peers may have, in both directions
 * @param allowsPlaintext whether this server also works with those that have no TLS, while a cluster switches to it or back
 * @param checksAddresses whether a caller needs a certificate that fits the address from which it connects
 */
public record PeerTlsPolicy(
        Optional<ClientFiles> clientFiles,
        Optional<PemFile> revoked,
        Names hostnames,
        Names commonNames,
        boolean allowsPlaintext,
        boolean checksAddresses) {
    /** Leaves everything to {@link PeerSecurity}. */
    public static final PeerTlsPolicy DEFAULT =
            new PeerTlsPolicy(Optional.empty(), Optional.empty(), Names.ANY, Names.ANY, false, false);

    /** A certificate and its key. */
    public record ClientFiles(PemFile certificate, PemFile privateKey) {}

    /** Whether some certificates of the trusted CAs are refused. */
    public boolean restrictsPeers() {
        return revoked.isPresent()
                || !hostnames.allowed().isEmpty()
                || !commonNames.allowed().isEmpty();
    }
}
