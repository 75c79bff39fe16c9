package io.raftkv.server.api.json;

import com.google.protobuf.Message;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.stream.ChunkedWriteHandler;
import io.netty.handler.timeout.ReadTimeoutHandler;
import io.netty.util.ReferenceCountUtil;
import io.raftkv.server.observe.HttpEndpoints;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Answers the requests with JSON on one HTTP/1.1 connection, one after the other, and passes on all others. A client may
 * keep the connection open for further requests.
 */
public final class JsonConnection extends ChannelDuplexHandler {

    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

    /** Other metadata of gRPC can be sent in headers that begin like this. */
    private static final String METADATA_PREFIX = "grpc-metadata-";

    /** How long a client may keep the connection open without another request. */
    private static final int IDLE_SECONDS = 300;

    private final JsonMethods methods;
    private final int maxMessageBytes;

    private @Nullable JsonCall<?, ?> call;
    private boolean isAnswering;

    /** Whether another handler answers a request, which is then the last one of its connection. */
    private boolean hasPassedOn;

    private @Nullable ChannelPromise closing;

    private JsonConnection(JsonMethods methods, int maxMessageBytes) {
        this.methods = methods;
        this.maxMessageBytes = maxMessageBytes;
    }

    /**
     * The handlers of a new connection, which follow the HTTP codec.
     *
     * @param maxMessageBytes the maximum size of a request when it is encoded for gRPC; in JSON, it is larger by a third
     */
    public static List<ChannelHandler> handlers(JsonMethods methods, int maxMessageBytes) {
        return List.of(
                new ChunkedWriteHandler(),
                new HttpObjectAggregator(2 * maxMessageBytes),
                new JsonConnection(methods, maxMessageBytes));
    }

    /**
     * Discards a request that arrives before the previous one is answered, and closes the connection after that answer.
     * HTTP allows clients to send requests early, but they must repeat those without an answer.
     */
    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (isAnswering || hasPassedOn) {
            closing = closing == null ? context.newPromise() : closing;
            ReferenceCountUtil.release(message);
        } else if (message instanceof FullHttpRequest request
                && request.decoderResult().isSuccess()
                && JsonMethods.areAt(request.uri())) {
            try {
                answer(context, request);
            } finally {
                request.release();
            }
        } else {
            hasPassedOn = true;
            context.fireChannelRead(message);
        }
    }

    private void answer(ChannelHandlerContext context, FullHttpRequest request) {
        isAnswering = true;
        if (context.pipeline().get(ReadTimeoutHandler.class) != null) {
            context.pipeline().remove(ReadTimeoutHandler.class);
        }
        boolean keepAlive = HttpUtil.isKeepAlive(request);
        var answer = new JsonAnswer(context, keepAlive, () -> answered(context, keepAlive));
        try {
            refuseOtherOrigins(request);
            var method = method(request);
            var requests = new JsonMessages(method.getMethodDescriptor())
                    .requests(request.content().toString(StandardCharsets.UTF_8), maxMessageBytes);
            start(method, requests, request, context, answer);
        } catch (StatusRuntimeException refused) {
            answer.fail(refused.getStatus(), () -> {});
        }
    }

    /**
     * Browsers send requests of any web page to any server, and add its origin. Otherwise, a page could write to a server
     * that only its reader can reach.
     */
    private static void refuseOtherOrigins(FullHttpRequest request) {
        var origin = request.headers().get(HttpHeaderNames.ORIGIN);
        var host = String.valueOf(request.headers().get(HttpHeaderNames.HOST));
        if (origin != null && !origin.equals("http://" + host) && !origin.equals("https://" + host)) {
            throw Status.PERMISSION_DENIED
                    .withDescription("etcdserver: web pages of another origin have no access")
                    .asRuntimeException();
        }
    }

    private ServerMethodDefinition<?, ?> method(FullHttpRequest request) {
        int questionMark = request.uri().indexOf('?');
        var name =
                methods.nameAt(questionMark < 0 ? request.uri() : request.uri().substring(0, questionMark));
        if (name == null) {
            throw Status.NOT_FOUND.withDescription("Not Found").asRuntimeException();
        }
        if (!request.method().equals(HttpMethod.POST)) {
            throw Status.UNIMPLEMENTED.withDescription("Method Not Allowed").asRuntimeException();
        }
        var method = methods.named(name);
        if (method == null) {
            throw Status.UNIMPLEMENTED
                    .withDescription("raft-kv does not serve " + name + " yet")
                    .asRuntimeException();
        }
        return method;
    }

    private <Q, A> void start(
            ServerMethodDefinition<Q, A> method,
            List<Message> requests,
            FullHttpRequest request,
            ChannelHandlerContext context,
            JsonAnswer answer) {
        var started = new JsonCall<>(
                method,
                requests,
                attributes(context),
                request.headers().get(HttpHeaderNames.HOST),
                context.channel().eventLoop(),
                answer,
                methods.memory());
        call = started;
        started.start(metadata(request));
    }

    /** The same attributes that a gRPC call has, so a client's certificate identifies a user here, too. */
    private static Attributes attributes(ChannelHandlerContext context) {
        var attributes = Attributes.newBuilder()
                .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, context.channel().remoteAddress())
                .set(Grpc.TRANSPORT_ATTR_LOCAL_ADDR, context.channel().localAddress());
        var tls = context.pipeline().get(SslHandler.class);
        if (tls != null) {
            attributes.set(Grpc.TRANSPORT_ATTR_SSL_SESSION, tls.engine().getSession());
        }
        return attributes.build();
    }

    private static Metadata metadata(FullHttpRequest request) {
        var metadata = new Metadata();
        for (Map.Entry<String, String> header : request.headers()) {
            var name = header.getKey().toLowerCase(Locale.ROOT);
            if (name.contentEquals(HttpHeaderNames.AUTHORIZATION)) {
                metadata.put(TOKEN, header.getValue());
            } else if (name.equals(HttpEndpoints.KEYSPACE_HEADER)) {
                metadata.put(key(name), header.getValue());
            } else if (name.startsWith(METADATA_PREFIX) && !name.endsWith(Metadata.BINARY_HEADER_SUFFIX)) {
                metadata.put(key(name.substring(METADATA_PREFIX.length())), header.getValue());
            }
        }
        return metadata;
    }

    private static Metadata.Key<String> key(String name) {
        try {
            return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
        } catch (IllegalArgumentException malformed) {
            throw Status.INVALID_ARGUMENT
                    .withDescription("the header " + METADATA_PREFIX + name + " is not a valid name of metadata")
                    .asRuntimeException();
        }
    }

    private void answered(ChannelHandlerContext context, boolean keepAlive) {
        isAnswering = false;
        call = null;
        if (closing != null) {
            var unused = context.close(closing);
        } else if (!keepAlive) {
            var unused = context.close();
        } else if (context.channel().isActive()) {
            context.pipeline().addBefore(context.name(), null, new ReadTimeoutHandler(IDLE_SECONDS));
        }
    }

    /** Delays closing until the current request is answered, which ends soon or is ended when the server stops. */
    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) {
        if (isAnswering && context.channel().isActive()) {
            closing = promise;
        } else {
            var unused = context.close(promise);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (call != null) {
            call.cancel();
            call = null;
        }
        context.fireChannelInactive();
    }
}
