package io.raftkv.raft.internal.http2;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.grpc.InternalMetadata;
import io.grpc.InternalStatus;
import io.grpc.Metadata;
import io.grpc.Status;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.AsciiString;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Base64;

/**
 * Converts between gRPC's metadata and HTTP/2's headers. Headers are encoded as plain literals (RFC 7541, 6.2.2), so a
 * block does not depend on the connection, and the usual ones are encoded only once.
 */
final class HeaderBlocks {

    static final String CONTENT_TYPE = "application/grpc";

    private static final String BINARY = "-bin";

    /** The largest length that fits into the first byte of a text, and the bits of the following bytes. */
    private static final int SEVEN_BITS = 0x7f;

    private static final byte[] RESPONSE = of(":status", "200", "content-type", CONTENT_TYPE);
    private static final byte[] SUCCESS = of("grpc-status", "0");

    private HeaderBlocks() {}

    /** The headers of a call. */
    static byte[] request(String scheme, String authority, String method, Metadata headers) {
        var start = of(":method", "POST", ":scheme", scheme, ":path", "/" + method, ":authority", authority);
        return join(join(start, of("content-type", CONTENT_TYPE, "te", "trailers")), headers);
    }

    /** The headers before the first response. */
    static byte[] response(Metadata headers) {
        return join(RESPONSE, headers);
    }

    /**
     * The headers that end a call.
     *
     * @param isOnly whether the call has had no {@link #response}
     */
    static byte[] trailers(Status status, Metadata trailers, boolean isOnly) {
        var start = isOnly ? RESPONSE : new byte[0];
        if (status.isOk() && status.getDescription() == null) {
            return join(isOnly ? join(start, SUCCESS) : SUCCESS, trailers);
        }
        var all = new Metadata();
        all.put(InternalStatus.CODE_KEY, status);
        if (status.getDescription() != null) {
            all.put(InternalStatus.MESSAGE_KEY, status.getDescription());
        }
        all.merge(trailers);
        return join(start, all);
    }

    /** Encodes names and values, in turns. */
    static byte[] of(String... fields) {
        var block = new ByteArrayOutputStream();
        for (int i = 0; i < fields.length; i += 2) {
            write(fields[i].getBytes(US_ASCII), fields[i + 1].getBytes(US_ASCII), block);
        }
        return block.toByteArray();
    }

    /** Encodes headers in their order. */
    static byte[] of(Http2Headers headers) {
        var block = new ByteArrayOutputStream();
        for (var header : headers) {
            write(
                    AsciiString.of(header.getKey()).toByteArray(),
                    AsciiString.of(header.getValue()).toByteArray(),
                    block);
        }
        return block.toByteArray();
    }

    /**
     * All headers except the pseudo-headers.
     *
     * @throws IllegalArgumentException if a binary value is not Base64
     */
    static Metadata metadata(Http2Headers headers) {
        var fields = new ArrayList<byte[]>(2 * headers.size());
        for (var header : headers) {
            var name = AsciiString.of(header.getKey());
            var value = AsciiString.of(header.getValue());
            if (name.endsWith(BINARY)) {
                for (var part : value.split(',')) {
                    fields.add(name.toByteArray());
                    fields.add(Base64.getDecoder().decode(part.trim().toByteArray()));
                }
            } else if (!Http2Headers.PseudoHeaderName.hasPseudoHeaderFormat(name)) {
                fields.add(name.toByteArray());
                fields.add(value.toByteArray());
            }
        }
        return InternalMetadata.newMetadata(fields.toArray(new byte[fields.size()][]));
    }

    /** The status in the headers that end a call. */
    static Status status(Metadata trailers) {
        var status = trailers.get(InternalStatus.CODE_KEY);
        return status == null
                ? Status.UNKNOWN.withDescription("the response has no gRPC status")
                : status.withDescription(trailers.get(InternalStatus.MESSAGE_KEY));
    }

    private static byte[] join(byte[] start, Metadata metadata) {
        if (InternalMetadata.headerCount(metadata) == 0) {
            return start;
        }
        var block = new ByteArrayOutputStream();
        block.writeBytes(start);
        byte[][] fields = InternalMetadata.serialize(metadata);
        for (int i = 0; i < fields.length; i += 2) {
            boolean isBinary = new AsciiString(fields[i], false).endsWith(BINARY);
            byte[] value = isBinary ? Base64.getEncoder().withoutPadding().encode(fields[i + 1]) : fields[i + 1];
            write(fields[i], value, block);
        }
        return block.toByteArray();
    }

    private static byte[] join(byte[] first, byte[] second) {
        var block = new ByteArrayOutputStream();
        block.writeBytes(first);
        block.writeBytes(second);
        return block.toByteArray();
    }

    private static void write(byte[] name, byte[] value, ByteArrayOutputStream block) {
        block.write(0);
        write(name, block);
        write(value, block);
    }

    /** RFC 7541, 5.1 and 5.2. */
    private static void write(byte[] text, ByteArrayOutputStream block) {
        block.write(Math.min(text.length, SEVEN_BITS));
        int rest = text.length - SEVEN_BITS;
        for (; rest > SEVEN_BITS; rest >>>= 7) {
            block.write(rest | ~SEVEN_BITS);
        }
        if (rest >= 0) {
            block.write(rest);
        }
        block.writeBytes(text);
    }
}
