package io.raftkv.raft.internal.http2;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http2.Http2FrameListener;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.AsciiString;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;

/**
 * What a server can add to one connection, whichever {@link Http2} carries its gRPC calls. All methods, also those of the
 * nested types, belong to the connection's event loop.
 */
public interface ServerStreams {

    /** Lets a decorator see the frames before gRPC does. A call is started while its headers are passed on. */
    void observe(UnaryOperator<Http2FrameListener> decorator);

    /** Lets {@code handler} answer the requests that are not gRPC. It gets headers with a method and a path. */
    void serveOthers(BiFunction<Http2Headers, Response, Request> handler);

    /** Whether these headers open a gRPC call. */
    static boolean isGrpc(Http2Headers headers) {
        var type = headers.get(HttpHeaderNames.CONTENT_TYPE);
        int length = HeaderBlocks.CONTENT_TYPE.length();
        return type != null
                && AsciiString.regionMatches(type, true, 0, HeaderBlocks.CONTENT_TYPE, 0, length)
                && (type.length() == length || type.charAt(length) == '+' || type.charAt(length) == ';')
                && AsciiString.contentEquals("POST", headers.method());
    }

    /** Receives a request that is not gRPC. */
    interface Request {
        /** A part of the body, which is valid during this call. */
        void onData(ByteBuf payload, boolean isLast);

        /** The stream has ended, with or without a complete response. No other call follows. */
        void onEnd();
    }

    /** Sends the response to such a request. The methods have no effect once the stream has ended. */
    interface Response {
        /** Lets the client send more than one window of its body. */
        void readBody();

        /** Sends the status and the headers. */
        void sendHeaders(Http2Headers headers);

        /** Sends and releases a part of the body. Runs {@code sent} when it has left, and never if the stream breaks. */
        void sendData(ByteBuf data, boolean isLast, Runnable sent);
    }
}
