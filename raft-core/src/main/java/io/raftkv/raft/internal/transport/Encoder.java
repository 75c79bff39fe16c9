package io.raftkv.raft.internal.transport;

import io.raftkv.raft.internal.transport.proto.RaftProto;

/**
 * Creates envelopes. Payloads are wrapped, not copied; gRPC copies them once, into the buffer for the socket.
 *
 * @param <T> the type of their content
 */
interface Encoder<T> {

    /** Size of a message without its payloads, as counted for limits, in bytes. */
    int FIXED_BYTES = 128;

    /** An estimate of the envelope's size in bytes, which errs on the high side. */
    long sizeOf(T content);

    /** The envelope, with its addresses. */
    RaftProto.Envelope encode(T content);
}
