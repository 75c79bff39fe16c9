package io.raftkv.server.api.json;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.ssl.SslHandler;
import io.raftkv.server.observe.HttpConnection;
import io.raftkv.server.observe.HttpEndpoints;
import java.util.Locale;
import java.util.Map;

/** Translates the head of an HTTP request into what a gRPC call begins with. A refusal is a {@link StatusRuntimeException}. */
record JsonRequest(HttpRequest request) {

    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

    /** Other metadata of gRPC can be sent in headers that begin like this. */
    private static final String METADATA_PREFIX = "grpc-metadata-";

    void refuseOtherOrigins() {
        if (HttpConnection.isOfAnotherOrigin(request)) {
            throw Status.PERMISSION_DENIED
                    .withDescription("etcdserver: web pages of another origin have no access")
                    .asRuntimeException();
        }
    }

    ServerMethodDefinition<?, ?> method(JsonMethods methods) {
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

    /** The same attributes that a gRPC call has, so a client's certificate identifies a user here, too. */
    static Attributes attributes(Channel connection) {
        var attributes = Attributes.newBuilder()
                .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, connection.remoteAddress())
                .set(Grpc.TRANSPORT_ATTR_LOCAL_ADDR, connection.localAddress());
        var tls = connection.pipeline().get(SslHandler.class);
        if (tls != null) {
            attributes.set(Grpc.TRANSPORT_ATTR_SSL_SESSION, tls.engine().getSession());
        }
        return attributes.build();
    }

    Metadata metadata() {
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
}
