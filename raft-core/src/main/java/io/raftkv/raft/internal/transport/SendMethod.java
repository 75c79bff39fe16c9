package io.raftkv.raft.internal.transport;

import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.raftkv.raft.internal.transport.proto.RaftProto;
import io.raftkv.raft.internal.transport.proto.RaftTransportGrpc;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;

/** The method that carries messages, as described for each end of a stream. */
public final class SendMethod {

    /** The protocol version of this class; see {@code Hello.protocol_version}. */
    public static final int PROTOCOL_VERSION = 1;

    /** For the sender. */
    public static final MethodDescriptor<RaftProto.Envelope, RaftProto.Welcome> SENDER =
            RaftTransportGrpc.getSendMethod();

    /**
     * For the receiver. It gets envelopes as bytes, for two reasons. First, this transport can then handle an envelope
     * that cannot be parsed itself, because it knows the sender. Second, payloads can stay in the array that they were
     * read into, while gRPC would copy them again.
     */
    public static final MethodDescriptor<byte[], RaftProto.Welcome> RECEIVER =
            SENDER.toBuilder(new Bytes(), SENDER.getResponseMarshaller()).build();

    private SendMethod() {}

    private static final class Bytes implements MethodDescriptor.Marshaller<byte[]> {

        @Override
        public InputStream stream(byte[] message) {
            return new ByteArrayInputStream(message);
        }

        @Override
        public byte[] parse(InputStream stream) {
            try {
                if (!(stream instanceof KnownLength)) {
                    return stream.readAllBytes();
                }
                // available() is the remaining length here.
                // readNBytes(int) would read a large message in pieces, and then copy them again.
                var message = new byte[stream.available()];
                if (stream.readNBytes(message, 0, message.length) < message.length) {
                    throw new EOFException("the message is shorter than its " + message.length + " bytes");
                }
                return message;
            } catch (IOException e) {
                throw Status.INTERNAL
                        .withDescription("cannot read a message")
                        .withCause(e)
                        .asRuntimeException();
            }
        }
    }
}
