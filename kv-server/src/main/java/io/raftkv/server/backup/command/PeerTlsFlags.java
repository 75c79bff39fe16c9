package io.raftkv.server.backup.command;

import io.raftkv.raft.transport.PeerSecurity;
import io.raftkv.server.config.StartRefusedException;
import io.raftkv.server.members.PeerClient;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The flags with which a command connects to peer ports. */
final class PeerTlsFlags {
    @Option(names = "--peer-cert-file", paramLabel = "FILE", description = "For https: the certificate of a member.")
    private @Nullable Path certificate;

    @Option(names = "--peer-key-file", paramLabel = "FILE", description = "Its key.")
    private @Nullable Path key;

    @Option(names = "--peer-trusted-ca-file", paramLabel = "FILE", description = "The CA of the members.")
    private @Nullable Path trusted;

    /** A client with these flags, or else with the settings of the server. */
    PeerClient client(ConfigFileFlag server) {
        if (certificate != null && key != null && trusted != null) {
            return new PeerClient(new PeerSecurity.Tls(certificate, key, trusted, PeerSecurity.ClientAuth.REQUIRED));
        }
        if (certificate != null || key != null || trusted != null) {
            throw new StartRefusedException(
                    "--peer-cert-file, --peer-key-file and --peer-trusted-ca-file need each other");
        }
        return server.config().map(PeerClient::new).orElseGet(() -> new PeerClient(new PeerSecurity.Plaintext()));
    }
}
