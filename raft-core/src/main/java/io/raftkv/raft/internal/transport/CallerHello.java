package io.raftkv.raft.internal.transport;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.lite.ProtoLiteUtils;
import io.raftkv.raft.internal.transport.proto.RaftProto;
import org.jspecify.annotations.Nullable;

/**
 * Says in a header of each call which member makes it, so that the receiver can check the caller like the sender of a
 * stream. Thread-safe.
 */
public final class CallerHello implements ClientInterceptor {

    /** Missing in the calls of tools, of servers whose transport has not started, and of earlier releases. */
    public static final Metadata.Key<RaftProto.Envelope> HEADER = Metadata.Key.of(
            "raft-hello-bin", ProtoLiteUtils.metadataMarshaller(RaftProto.Envelope.getDefaultInstance()));

    private volatile @Nullable TransportContext member;

    /** From now on, calls are those of this member. */
    void speakFor(TransportContext started) {
        member = started;
    }

    /** The headers for a new call. They name no receiver, because callers know only its address. */
    Metadata headers() {
        var headers = new Metadata();
        var own = member;
        if (own != null) {
            var hello = own
                    .envelopes()
                    .hello(own.config().self(), 0, SendMethod.PROTOCOL_VERSION, Lane.CONSENSUS, "")
                    .toBuilder();
            hello.getHelloBuilder().putAllNonces(own.currentIntroductions().nonces());
            headers.put(HEADER, hello.build());
        }
        return headers;
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void start(Listener<A> listener, Metadata headers) {
                headers.merge(headers());
                super.start(listener, headers);
            }
        };
    }
}
