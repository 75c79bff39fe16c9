package io.raftkv.server.observe;

import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * Who has made a call. The names are chosen by users, and may contain any character.
 *
 * @param address the other end of the connection; null if it has no IP address
 * @param user the user whom the server has recognized; empty if there is none
 * @param certificate the common name of the client's certificate; empty if there is none
 * @param keyspace the keyspace that the call is for; empty for the first
 */
public record ClientIdentity(@Nullable InetSocketAddress address, String user, String certificate, String keyspace) {

    /**
     * The user, or else the name in the certificate; empty if there is neither. A name follows the keyspace and a slash,
     * except in the first.
     */
    public String name() {
        var name = user.isEmpty() ? certificate : user;
        return keyspace.isEmpty() || name.isEmpty() ? name : keyspace + "/" + name;
    }

    /** The address with its port; empty if there is none. */
    public String printedAddress() {
        return address == null ? "" : NetUtil.toSocketAddressString(address);
    }
}
