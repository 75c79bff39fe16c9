package io.raftkv.server.api;

import com.google.protobuf.ByteString;
import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/** An already encoded response, in the form that gRPC reads. */
final class EncodedMessage extends FilterInputStream implements Drainable, KnownLength {

    /** Passes encoded responses on unchanged. */
    enum Marshaller implements MethodDescriptor.Marshaller<ByteString> {
        INSTANCE;

        @Override
        public InputStream stream(ByteString encoded) {
            return new EncodedMessage(encoded);
        }

        @Override
        public ByteString parse(InputStream stream) {
            throw new UnsupportedOperationException("a server receives no responses");
        }
    }

    private final ByteString encoded;

    private EncodedMessage(ByteString encoded) {
        super(encoded.newInput());
        this.encoded = encoded;
    }

    /** Writes the entire message. Call this only if nothing was read before. */
    @Override
    public int drainTo(OutputStream target) throws IOException {
        encoded.writeTo(target);
        return encoded.size();
    }
}
