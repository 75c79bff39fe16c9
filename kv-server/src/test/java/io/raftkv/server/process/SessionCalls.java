package io.raftkv.server.process;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.raftkv.client.Endpoint;
import io.raftkv.client.proto.etcdserverpb.KVGrpc;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.raftkv.OpenSessionRequest;
import io.raftkv.client.proto.raftkv.SessionGrpc;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Writes in a session with chosen numbers, so that a write can be repeated long afterwards. */
public final class SessionCalls {

    private static final Metadata.Key<String> HEADER =
            Metadata.Key.of("raftkv-session", Metadata.ASCII_STRING_MARSHALLER);

    private SessionCalls() {}

    /** Opens a session, and returns its id. */
    static long open(Endpoint endpoint) {
        return call(
                endpoint,
                channel -> SessionGrpc.newBlockingStub(channel)
                        .withDeadlineAfter(ServerProcess.TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                        .open(OpenSessionRequest.getDefaultInstance())
                        .getId());
    }

    /**
     * Puts a key, as a client does that has no answer to any write of the session yet.
     *
     * @param number the number of the write in the session, from 1
     * @return the revision of the put
     */
    public static long put(Endpoint endpoint, long session, long number, String key, String value) {
        var header = new Metadata();
        header.put(HEADER, session + "/" + number + "/0");
        var request = PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFromUtf8(value))
                .build();
        return call(
                endpoint,
                channel -> KVGrpc.newBlockingStub(channel)
                        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(header))
                        .withDeadlineAfter(ServerProcess.TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                        .put(request)
                        .getHeader()
                        .getRevision());
    }

    private static <T> T call(Endpoint endpoint, Function<Channel, T> calls) {
        var channel = NettyChannelBuilder.forAddress(endpoint.host(), endpoint.port())
                .usePlaintext()
                .build();
        try {
            return calls.apply(channel);
        } finally {
            channel.shutdownNow();
        }
    }
}
