package io.raftkv.raft.tls;

import io.netty.handler.ssl.SslContextBuilder;
import java.util.List;

/**
 * Which versions and cipher suites of TLS are accepted.
 *
 * @param versions the versions by Java's names, such as {@code TLSv1.3}; at least one
 * @param cipherSuites the cipher suites by their standard names; if empty, the usual ones
 */
public record TlsOptions(List<String> versions, List<String> cipherSuites) {

    /** TLS 1.2 and 1.3 with the usual cipher suites. */
    public static final TlsOptions DEFAULTS = new TlsOptions(List.of("TLSv1.2", "TLSv1.3"), List.of());

    /**
     * Copies the lists.
     *
     * @throws IllegalArgumentException if there is no version
     */
    public TlsOptions {
        versions = List.copyOf(versions);
        cipherSuites = List.copyOf(cipherSuites);
        if (versions.isEmpty()) {
            throw new IllegalArgumentException("versions is empty, but must contain a version of TLS");
        }
    }

    /** Sets these options, after the defaults of other libraries. */
    public SslContextBuilder applyTo(SslContextBuilder context) {
        context.protocols(versions);
        return cipherSuites.isEmpty() ? context : context.ciphers(cipherSuites);
    }
}
