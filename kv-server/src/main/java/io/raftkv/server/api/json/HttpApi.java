package io.raftkv.server.api.json;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.HttpConversionUtil;
import io.raftkv.raft.internal.http2.ServerStreams;
import io.raftkv.server.budget.MemoryAccount;
import io.raftkv.server.observe.HttpConnection;
import io.raftkv.server.observe.HttpEndpoints;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a client port serves besides gRPC.
 *
 * @param methods the calls with JSON; null if the port serves none
 * @param maxMessageBytes the maximum size of a request when it is encoded for gRPC; in JSON, it is larger by a third
 */
public record HttpApi(HttpEndpoints pages, @Nullable JsonMethods methods, int maxMessageBytes) {

    /** The handlers for a connection with HTTP/1.1, in order. */
    public List<ChannelHandler> http1(MemoryAccount account) {
        return List.of(
                Http1Requests.readTimeout(HttpConnection.READ_TIMEOUT_SECONDS),
                HttpConnection.codec(),
                new Http1Requests(this, account));
    }

    /** Answers a request on a connection with HTTP/2. */
    public ServerStreams.Request http2(
            Http2Headers headers, ServerStreams.Response response, Channel connection, MemoryAccount account) {
        var request = new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, "/");
        try {
            var method = HttpMethod.valueOf(headers.method().toString());
            request = new DefaultHttpRequest(
                    HttpVersion.HTTP_1_1, method, headers.path().toString(), new DefaultHttpHeaders());
            for (var header : headers) {
                if (!Http2Headers.PseudoHeaderName.hasPseudoHeaderFormat(header.getKey())) {
                    request.headers().add(header.getKey(), header.getValue());
                }
            }
            if (headers.authority() != null) {
                request.headers().set(HttpHeaderNames.HOST, headers.authority());
            }
        } catch (IllegalArgumentException malformed) {
            request.setDecoderResult(DecoderResult.failure(malformed));
        }
        return new HttpExchange(this, request, new Http2Writer(response), connection, account);
    }

    private record Http2Writer(ServerStreams.Response stream) implements ResponseWriter {
        @Override
        public void head(HttpResponse head) {
            stream.sendHeaders(HttpConversionUtil.toHttp2Headers(head, /* validateHeaders= */ false));
        }

        @Override
        public void content(ByteBuf content, boolean isLast, Runnable sent) {
            stream.sendData(content, isLast, sent);
        }

        /** A stream that is not read gets no credit, so there is nothing to stop. */
        @Override
        public void setReading(boolean isReading) {
            if (isReading) {
                stream.readBody();
            }
        }
    }
}
