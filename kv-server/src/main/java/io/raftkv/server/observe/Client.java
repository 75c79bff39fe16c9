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
 */
public record Client(@Nullable InetSocketAddress address, String user, String certificate) {

    /** The user, or else the name in the certificate. */
    public String name() {
        return user.isEmpty() ? certificate : user;
    }

    /** The address with its port; empty if there is none. */
    public String printedAddress() {
        return address == null ? "" : NetUtil.toSocketAddressString(address);
    }
}
