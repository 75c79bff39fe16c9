package io.raftkv.jepsen.sequence.stalls;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.raftkv.client.proto.etcdserverpb.AuthGrpc;
import io.raftkv.client.proto.etcdserverpb.AuthenticateRequest;
import io.raftkv.client.proto.etcdserverpb.KVGrpc;
import io.raftkv.client.proto.etcdserverpb.LeaseGrantRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseGrpc;
import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.jepsen.sequence.KvCluster;
import io.raftkv.jepsen.sequence.SequenceRun;
import io.raftkv.raft.internal.transport.PeerChannels;
import io.raftkv.raft.transport.PeerSecurity;
import io.raftkv.server.observe.HttpEndpoints;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;

/** A connection to one server and one keyspace. Unlike {@code KvClient}, it hides nothing: it neither repeats a call nor moves. */
final class Connection {
    static final Duration TIMEOUT = Duration.ofSeconds(20);

    final int server;
    final Channel channel;

    /** The id that the headers have if this server answers by itself. */
    final long memberId;

    /** The server must be well. */
    Connection(SequenceRun run, KvCluster cluster, int server, String keyspace, boolean hasUsers) {
        this.server = server;
        var address = cluster.endpoint(server);
        var open = PeerChannels.open(
                new InetSocketAddress(address.host(), address.port()),
                cluster.hasTls()
                        ? new PeerSecurity.Tls(
                                cluster.certificate(),
                                cluster.privateKey(),
                                cluster.certificate(),
                                PeerSecurity.ClientAuth.REQUIRED)
                        : new PeerSecurity.Plaintext());
        run.closeAtEnd(open::shutdownNow);
        var headers = new Metadata();
        headers.put(header(HttpEndpoints.KEYSPACE_HEADER), keyspace);
        this.channel = ClientInterceptors.intercept(open, MetadataUtils.newAttachHeadersInterceptor(headers));
        if (hasUsers) {
            var login = AuthenticateRequest.newBuilder()
                    .setName(KvCluster.ROOT.user())
                    .setPassword(KvCluster.ROOT.password());
            headers.put(
                    header("token"),
                    call(AuthGrpc.getAuthenticateMethod(), login.build(), TIMEOUT)
                            .getToken());
        }
        this.memberId = call(
                        KVGrpc.getRangeMethod(),
                        get("ready").setSerializable(true).build(),
                        TIMEOUT)
                .getHeader()
                .getMemberId();
    }

    private static Metadata.Key<String> header(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }

    static RangeRequest.Builder get(String key) {
        return RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key));
    }

    /** Throws {@link StatusRuntimeException} if the call fails. */
    <Q, A> A call(MethodDescriptor<Q, A> method, Q request, Duration timeout) {
        var options = CallOptions.DEFAULT.withDeadlineAfter(timeout).withMaxInboundMessageSize(Integer.MAX_VALUE);
        return ClientCalls.blockingUnaryCall(channel, method, options, request);
    }

    /** Empty if the call fails. */
    <Q, A> Optional<A> attempt(MethodDescriptor<Q, A> method, Q request, Duration timeout) {
        try {
            return Optional.of(call(method, request, timeout));
        } catch (StatusRuntimeException failed) {
            return Optional.empty();
        }
    }

    Optional<Long> grant(Duration ttl) {
        var request = LeaseGrantRequest.newBuilder().setTTL(ttl.toSeconds()).build();
        return attempt(LeaseGrpc.getLeaseGrantMethod(), request, Duration.ofSeconds(2))
                .map(granted -> granted.getID());
    }

    @Override
    public String toString() {
        return "n" + server;
    }
}
