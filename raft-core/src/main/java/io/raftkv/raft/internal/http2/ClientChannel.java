package io.raftkv.raft.internal.http2;

import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;

/**
 * A connection to one address of a server, for one call after the other. It connects with the first call, and tries no call
 * again. It and its calls must be used on its event loop, which also calls their listeners.
 */
public interface ClientChannel {

    /** A call that has not started yet. Cancelling it may close the connection. */
    <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method);

    /** Whether the connection has been made, and can carry another call. Any thread may ask. */
    boolean isConnected();

    /**
     * Whether a server has ever answered on this channel. Any thread may ask. A server sends its settings before it reads a
     * call, so if not, it has seen the call only if the connection broke before those arrived.
     */
    boolean hasReachedServer();

    /** Closes the connection, which ends an open call. */
    void close();
}
