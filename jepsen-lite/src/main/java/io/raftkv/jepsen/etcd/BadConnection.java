package io.raftkv.jepsen.etcd;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Headers;
import io.raftkv.jepsen.etcd.Traffic.Call;
import io.raftkv.raft.sim.Fault.BadClients.Kind;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * One connection of a slow, suspended or greedy client, for one thread. It obeys HTTP and its flow control, and discards
 * the responses. It uses the socket directly, because a client library keeps reading in the background and copies every
 * request.
 */
final class BadConnection {

    enum Protocol {
        GRPC,
        JSON_HTTP2,
        JSON_HTTP1
    }

    enum Event {
        /** The body of a successful response has begun. */
        SERVED,
        /** A call has ended with an error. */
        REFUSED,
        /** A part of a large request was sent. */
        UPLOADED,
        /** The client has stopped using a connection with unfinished calls. */
        SUSPENDED,
        /** The server has closed or refused a connection. */
        DROPPED
    }

    /** 40 kB a second. */
    private static final long SLOW_NANOS_PER_BYTE = 25_000;

    private static final int SLOW_PART_BYTES = 2_048;
    private static final int LARGE_REQUEST_BYTES = 100_000;
    private static final int MILLIS_TO_WAIT_FOR_WINDOW = 1_500;

    private static final class Stream {
        final int id;
        final ByteString body;
        final boolean endsWithBody;
        int sentBytes;

        /** The window of the stream, minus the initial one. */
        long credit;

        boolean isAccepted;
        boolean isServed;

        Stream(int id, ByteString body, boolean endsWithBody) {
            this.id = id;
            this.body = body;
            this.endsWithBody = endsWithBody;
        }
    }

    private final Socket socket;
    private final Kind kind;
    private final Protocol protocol;
    private final String keyspace;
    private final Consumer<Event> events;
    private final DataInputStream in;
    private final DataOutputStream out;
    private final int partBytes;
    private final DefaultHttp2HeadersEncoder encoder = new DefaultHttp2HeadersEncoder();
    private final DefaultHttp2HeadersDecoder decoder = new DefaultHttp2HeadersDecoder(false);
    private final Map<Integer, Stream> open = new HashMap<>();
    private final List<Stream> sending = new ArrayList<>();
    private int nextStream = 1;
    private long window = Http2CodecUtil.DEFAULT_WINDOW_SIZE;
    private long initialStreamWindow = Http2CodecUtil.DEFAULT_WINDOW_SIZE;
    private boolean isServed;

    /** Uses a connected socket, which the caller must close. */
    BadConnection(Socket socket, Kind kind, Protocol protocol, String keyspace, Consumer<Event> events)
            throws IOException {
        this.socket = socket;
        this.kind = kind;
        this.protocol = protocol;
        this.keyspace = keyspace;
        this.events = events;
        this.in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        this.out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
        this.partBytes = kind == Kind.SLOW ? SLOW_PART_BYTES : Http2CodecUtil.DEFAULT_MAX_FRAME_SIZE;
    }

    /**
     * Makes calls, all at the same time, and reads their responses. A suspended client returns early: when a response has
     * begun, or in the middle of its large requests.
     *
     * @param calls of similar size; only one with HTTP/1.1, after which the connection is used up
     * @return whether the client is now suspended
     * @throws IOException if the connection has ended
     */
    boolean exchange(List<Call> calls) throws IOException {
        return protocol == Protocol.JSON_HTTP1 ? exchangeHttp1(calls.getFirst()) : exchangeHttp2(calls);
    }

    private boolean exchangeHttp1(Call call) throws IOException {
        ByteString body = call.json();
        out.writeBytes("POST " + call.jsonPath() + " HTTP/1.1\r\nHost: " + authority() + "\r\nConnection: close\r\n"
                + (keyspace.isEmpty() ? "" : "raftkv-keyspace: " + keyspace + "\r\n")
                + "Content-Length: " + body.size() + "\r\n\r\n");
        int end = bytesToSend(body);
        for (int sent = 0; sent < end; sent += partBytes) {
            sendPart(body, sent, Math.min(partBytes, end - sent));
        }
        if (end < body.size()) {
            return true;
        }
        var part = new byte[partBytes];
        String success = "HTTP/1.1 200";
        in.readFully(part, 0, success.length());
        isServed = new String(part, StandardCharsets.US_ASCII).startsWith(success);
        events.accept(isServed ? Event.SERVED : Event.REFUSED);
        if (isServed && kind == Kind.SUSPENDED) {
            return true;
        }
        for (int bytes = in.read(part); bytes >= 0; bytes = in.read(part)) {
            pace(bytes);
        }
        return false;
    }

    private boolean exchangeHttp2(List<Call> calls) throws IOException {
        if (nextStream == 1) {
            greet();
        }
        for (Call call : calls) {
            begin(call);
        }
        boolean stopsUploading =
                kind == Kind.SUSPENDED && isLarge(calls.getFirst().grpc());
        socket.setSoTimeout(stopsUploading ? MILLIS_TO_WAIT_FOR_WINDOW : 0);
        while (!open.isEmpty()) {
            boolean hasSent = sendParts();
            if (kind == Kind.SUSPENDED && sending.isEmpty() && (stopsUploading || isServed)) {
                return true;
            }
            try {
                if (!hasSent) {
                    receiveFrame();
                }
            } catch (SocketTimeoutException heldBack) {
                return true;
            }
        }
        return false;
    }

    /** Unread responses wait in the server's flow control if the windows are small, and at its socket otherwise. */
    private void greet() throws IOException {
        int moreWindow = ThreadLocalRandom.current().nextBoolean() ? 1 << 16 : 1 << 30;
        out.write(ByteBufUtil.getBytes(Http2CodecUtil.connectionPrefaceBuf()));
        sendFrameHeader(6, Http2FrameTypes.SETTINGS, 0, 0);
        out.writeChar(Http2CodecUtil.SETTINGS_INITIAL_WINDOW_SIZE);
        out.writeInt(moreWindow);
        sendWindowUpdate(0, moreWindow);
        receiveFrame(); // the settings of the server
    }

    private void begin(Call call) throws IOException {
        boolean isGrpc = protocol == Protocol.GRPC;
        var stream = new Stream(nextStream, isGrpc ? call.grpc() : call.json(), !isGrpc || !call.isWatch());
        nextStream += 2;
        Http2Headers headers = new DefaultHttp2Headers()
                .method("POST")
                .scheme("http")
                .authority(authority())
                .path(isGrpc ? "/" + call.method().getFullMethodName() : call.jsonPath())
                .add("content-type", isGrpc ? "application/grpc" : "application/json")
                .add("te", "trailers");
        if (!keyspace.isEmpty()) {
            headers.add("raftkv-keyspace", keyspace);
        }
        var block = Unpooled.buffer();
        try {
            encoder.encodeHeaders(stream.id, headers, block);
        } catch (Http2Exception wrong) {
            throw new IOException(wrong);
        }
        sendFrameHeader(block.readableBytes(), Http2FrameTypes.HEADERS, Http2Flags.END_HEADERS, stream.id);
        out.write(ByteBufUtil.getBytes(block));
        open.put(stream.id, stream);
        sending.add(stream);
    }

    /** Sends a part of each request that has a window, so that the server holds many incomplete requests. */
    private boolean sendParts() throws IOException {
        boolean hasSent = false;
        for (Stream stream : List.copyOf(sending)) {
            int left = bytesToSend(stream.body) - stream.sentBytes;
            int bytes =
                    (int) Math.min(Math.min(left, partBytes), Math.min(window, initialStreamWindow + stream.credit));
            if (bytes > 0) {
                boolean isLast = stream.endsWithBody && stream.sentBytes + bytes == stream.body.size();
                sendFrameHeader(bytes, Http2FrameTypes.DATA, isLast ? Http2Flags.END_STREAM : 0, stream.id);
                sendPart(stream.body, stream.sentBytes, bytes);
                stream.sentBytes += bytes;
                stream.credit -= bytes;
                window -= bytes;
                hasSent = true;
                sending.remove(stream);
                if (bytes < left) {
                    sending.add(stream);
                }
            }
        }
        return hasSent;
    }

    private void sendPart(ByteString body, int from, int bytes) throws IOException {
        body.substring(from, from + bytes).writeTo(out);
        out.flush();
        if (isLarge(body)) {
            events.accept(Event.UPLOADED);
            pace(bytes);
        }
    }

    private void receiveFrame() throws IOException {
        out.flush();
        int lengthAndType = in.readInt();
        var flags = new Http2Flags((short) in.readUnsignedByte());
        int id = in.readInt();
        var payload = new byte[lengthAndType >>> 8];
        in.readFully(payload);
        var fields = ByteBuffer.wrap(payload);
        switch ((byte) lengthAndType) {
            case Http2FrameTypes.DATA -> onData(id, payload.length, flags);
            case Http2FrameTypes.HEADERS -> onHeaders(id, payload, flags);
            case Http2FrameTypes.RST_STREAM -> end(id, false);
            case Http2FrameTypes.GO_AWAY -> throw new EOFException("the server closes the connection");
            case Http2FrameTypes.WINDOW_UPDATE -> {
                Stream stream = open.get(id);
                if (id == 0) {
                    window += fields.getInt();
                } else if (stream != null) {
                    stream.credit += fields.getInt();
                }
            }
            case Http2FrameTypes.SETTINGS -> {
                while (fields.hasRemaining()) {
                    boolean isWindow = fields.getChar() == Http2CodecUtil.SETTINGS_INITIAL_WINDOW_SIZE;
                    int value = fields.getInt();
                    initialStreamWindow = isWindow ? value : initialStreamWindow;
                }
                acknowledge(Http2FrameTypes.SETTINGS, flags, new byte[0]);
            }
            case Http2FrameTypes.PING -> acknowledge(Http2FrameTypes.PING, flags, payload);
            default -> {}
        }
    }

    private void onHeaders(int id, byte[] block, Http2Flags flags) throws IOException {
        Http2Headers headers;
        try {
            headers = decoder.decodeHeaders(id, Unpooled.wrappedBuffer(block));
        } catch (Http2Exception wrong) {
            throw new IOException(wrong);
        }
        Stream stream = open.get(id);
        if (stream != null) {
            stream.isAccepted |= headers.contains(":status", "200");
            if (flags.endOfStream()) {
                end(id, stream.isServed && headers.getInt("grpc-status", 0) == 0);
            }
        }
    }

    private void onData(int id, int bytes, Http2Flags flags) throws IOException {
        pace(bytes);
        Stream stream = open.get(id);
        if (stream != null && stream.isAccepted && !stream.isServed) {
            stream.isServed = true;
            isServed = true;
            events.accept(Event.SERVED);
        }
        sendWindowUpdate(0, bytes);
        if (stream != null && flags.endOfStream()) {
            end(id, stream.isServed);
        } else if (stream != null) {
            sendWindowUpdate(id, bytes);
        }
    }

    private void end(int id, boolean isSuccess) {
        Stream stream = open.remove(id);
        if (stream != null) {
            sending.remove(stream);
            if (!isSuccess) {
                events.accept(Event.REFUSED);
            }
        }
    }

    private void acknowledge(byte type, Http2Flags received, byte[] payload) throws IOException {
        if (!received.ack()) {
            sendFrameHeader(payload.length, type, Http2Flags.ACK, 0);
            out.write(payload);
        }
    }

    private void sendWindowUpdate(int id, int bytes) throws IOException {
        if (bytes > 0) {
            sendFrameHeader(Integer.BYTES, Http2FrameTypes.WINDOW_UPDATE, 0, id);
            out.writeInt(bytes);
        }
    }

    private void sendFrameHeader(int length, byte type, int flags, int id) throws IOException {
        out.writeInt(length << 8 | type);
        out.writeByte(flags);
        out.writeInt(id);
    }

    private void pace(int bytes) {
        if (kind == Kind.SLOW) {
            LockSupport.parkNanos(bytes * SLOW_NANOS_PER_BYTE);
        }
    }

    private int bytesToSend(ByteString body) {
        return kind == Kind.SUSPENDED && isLarge(body) ? body.size() / 4 * 3 : body.size();
    }

    private static boolean isLarge(ByteString body) {
        return body.size() >= LARGE_REQUEST_BYTES;
    }

    private String authority() {
        String host = socket.getInetAddress().getHostAddress();
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + socket.getPort();
    }
}
