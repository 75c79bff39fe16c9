package io.raftkv.client;

import java.nio.file.Path;
import java.util.Optional;

/**
 * How a {@link KvClient} secures its connections. The files are in PEM, and are read again after a connection has
 * failed, so certificates can be renewed while the client is in use. A valid certificate stays in use if the new one has
 * expired.
 *
 * @param trustedCa the CAs that sign the servers' certificates; if empty, those that Java trusts
 * @param identity the client's certificate, for servers that require one
 * @param serverCheck whether the servers' certificates are checked
 */
public record TlsConfig(Optional<Path> trustedCa, Optional<Identity> identity, ServerCheck serverCheck) {

    /** Trusts the CAs that Java trusts, and has no certificate. */
    public static final TlsConfig DEFAULTS = new TlsConfig(Optional.empty(), Optional.empty(), ServerCheck.ON);

    /**
     * The certificate of a client.
     *
     * @param certificate the certificate and any intermediate certificates
     * @param privateKey the certificate's key, without a password
     */
    public record Identity(Path certificate, Path privateKey) {}

    /** Whether the servers' certificates are checked. */
    public enum ServerCheck {
        /** Only servers with a trusted certificate for their host name are used. */
        ON,
        /** For tests only: anyone can pose as a server. */
        OFF
    }

    /** Trusts servers whose certificates these CAs have signed. */
    public static TlsConfig trusting(Path caCertificates) {
        return new TlsConfig(Optional.of(caCertificates), Optional.empty(), ServerCheck.ON);
    }

    /** The same settings with a certificate for the client. */
    public TlsConfig identity(Path certificate, Path privateKey) {
        return new TlsConfig(trustedCa, Optional.of(new Identity(certificate, privateKey)), serverCheck);
    }
}
