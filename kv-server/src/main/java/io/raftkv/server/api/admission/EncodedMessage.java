package io.raftkv.server.api.admission;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;

/** An already encoded message, in the form that gRPC reads. */
public final class EncodedMessage extends FilterInputStream implements Drainable, KnownLength {

    /** Passes encoded messages on unchanged. */
    public enum Marshaller implements MethodDescriptor.Marshaller<ByteString> {
        INSTANCE;

        @Override
        public InputStream stream(ByteString encoded) {
            return new EncodedMessage(encoded);
        }

        @Override
        public ByteString parse(InputStream stream) {
            try {
                return ByteString.readFrom(stream);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** Like {@code usual}, but also accepts messages that are already encoded, such as those of another machine. */
    record Tolerant<M>(MethodDescriptor.Marshaller<M> usual) implements MethodDescriptor.Marshaller<M> {
        @Override
        public InputStream stream(M message) {
            return message instanceof ByteString encoded ? new EncodedMessage(encoded) : usual.stream(message);
        }

        @Override
        public M parse(InputStream stream) {
            return usual.parse(stream);
        }
    }

    /** {@link ByteString#writeTo} first copies all bytes, which for a large message costs more than to pass it on in parts. */
    private static final int MAX_COPIED_BYTES = 32 << 10;

    private final ByteString encoded;

    private EncodedMessage(ByteString encoded) {
        super(encoded.newInput());
        this.encoded = encoded;
    }

    /** The encoding of a protobuf message, which may be encoded already. */
    public static ByteString bytesOf(Object message) {
        return message instanceof ByteString encoded ? encoded : ((MessageLite) message).toByteString();
    }

    /** Writes the entire message. Call this only if nothing was read before. */
    @Override
    public int drainTo(OutputStream target) throws IOException {
        if (encoded.size() > MAX_COPIED_BYTES) {
            in.transferTo(target);
        } else {
            encoded.writeTo(target);
        }
        return encoded.size();
    }
}
