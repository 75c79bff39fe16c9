package io.raftkv.raft.transport;

import io.raftkv.common.Internal;
import io.raftkv.raft.internal.transport.Addresses;
import java.net.InetSocketAddress;

/** The transport cannot listen on one of its addresses. The message gives the address and the reason. */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden
public final class ListenException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final InetSocketAddress address;

    /**
     * For the address that could not be used.
     *
     * @hidden
     */
    @Internal
    public ListenException(InetSocketAddress address, Throwable cause) {
        super("cannot listen for peers on " + Addresses.print(address) + ": " + Addresses.reason(cause), cause);
        this.address = address;
    }

    /** The address that this server cannot listen on. */
    public InetSocketAddress address() {
        return address;
    }
}
