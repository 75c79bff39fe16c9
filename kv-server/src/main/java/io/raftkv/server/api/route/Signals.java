package io.raftkv.server.api.route;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Metadata;
import io.raftkv.server.proto.Signal;
import org.jspecify.annotations.Nullable;

/** Sends a {@link Signal} among the responses of a forwarded call; see {@code forwarding.proto}. */
final class Signals {

    /** Among the response headers. A forwarding machine of build 1814 expects signals only if it is there. */
    static final Metadata.Key<String> HEADER = Metadata.Key.of("raftkv-signals", Metadata.ASCII_STRING_MARSHALLER);

    /** A smaller response is not announced. */
    static final int LARGE_BYTES = 16 << 10;

    private static final ByteString MARK = ByteString.copyFrom(new byte[1]);

    private Signals() {}

    static ByteString encode(Signal.Builder signal) {
        return MARK.concat(signal.build().toByteString());
    }

    /** The signal in a message; null if it is a response. */
    static @Nullable Signal decode(ByteString message) {
        try {
            return message.startsWith(MARK) ? Signal.parseFrom(message.substring(MARK.size())) : null;
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("another machine has sent a malformed signal", e);
        }
    }
}
