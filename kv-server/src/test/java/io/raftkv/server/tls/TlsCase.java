package io.raftkv.server.tls;

import io.raftkv.common.tls.Identity;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Certificates that a store accepts or refuses.
 *
 * @param identity what is presented, in this order
 * @param trusted the CAs of the side that checks it
 * @param host by which the server is called
 * @param protocol the version of TLS
 */
record TlsCase(
        String name, Identity identity, List<X509Certificate> trusted, String host, String protocol, Set<Role> roles) {

    /** Whose certificate it is, as seen by the store. */
    enum Role {
        /** A client presents it to the store's server. */
        CLIENT,
        /** A member presents it when it connects to the store's server. */
        PEER_IN,
        /** A server presents it to the store's client. */
        SERVER,
        /** A member presents it when the store's server connects. */
        PEER_OUT,
        /** The store's server loads it, and presents it to a client that asks for the host. */
        OWN_SERVER,
        /** The store's client loads it, and presents it to a server. */
        OWN_CLIENT;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }
}
