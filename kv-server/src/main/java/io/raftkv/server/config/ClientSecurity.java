package io.raftkv.server.config;

import io.raftkv.raft.tls.TlsOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** How connections to {@code https://} client and metrics URLs are secured. */
public sealed interface ClientSecurity {

    /** There are no such URLs. */
    record Plaintext() implements ClientSecurity {}

    /**
     * TLS with the server's own certificate. The files are read again when they have changed.
     *
     * @param certificate PEM file with the server's certificate and any intermediate certificates
     * @param privateKey PEM file with the certificate's key, without a password
     * @param clients which clients are accepted; empty to accept all
     * @param options the accepted versions and cipher suites
     */
    record Tls(Path certificate, Path privateKey, Optional<AcceptedClients> clients, TlsOptions options)
            implements ClientSecurity {}

    /**
     * TLS with a self-signed certificate, which the server creates and keeps in its data directory.
     *
     * @param validity for how many years a new certificate is valid
     * @param options the accepted versions and cipher suites
     */
    record Generated(int validity, TlsOptions options) implements ClientSecurity {
        /** The file of the certificate in a data directory. */
        public static Path certificate(Path dataDir) {
            return dataDir.resolve("client-tls").resolve("cert.pem");
        }

        /** The file of its key. */
        public static Path privateKey(Path dataDir) {
            return certificate(dataDir).resolveSibling("key.pem");
        }
    }

    /**
     * Requires a certificate from clients.
     *
     * @param trustedCa PEM file with the certificates of the CAs that sign the clients' certificates
     * @param revoked file with revoked certificates, if there is one
     * @param hostnames if not empty, a client's certificate must be valid for one of these names or addresses
     */
    record AcceptedClients(Path trustedCa, Optional<Path> revoked, List<String> hostnames) {
        /** Copies the list. */
        public AcceptedClients {
            hostnames = List.copyOf(hostnames);
        }
    }
}
