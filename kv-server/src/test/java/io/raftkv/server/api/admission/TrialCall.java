package io.raftkv.server.api.admission;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.raftkv.client.proto.etcdserverpb.WatchResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A gRPC call that is opened first, and gets its request later. Its outcome is {@code OK} as soon as it has a response. */
final class TrialCall extends ClientCall.Listener<ByteString> {

    private final CompletableFuture<Status> outcome = new CompletableFuture<>();
    private final MethodDescriptor<?, ?> method;
    private final ClientCall<ByteString, ByteString> call;

    TrialCall(Channel channel, MethodDescriptor<?, ?> method, Metadata headers) {
        this(channel, method, headers, method);
    }

    /** Makes the call through {@code carrier}, whose messages are those of {@code method}. */
    TrialCall(Channel channel, MethodDescriptor<?, ?> method, Metadata headers, MethodDescriptor<?, ?> carrier) {
        this.method = method;
        // As a stream, because gRPC would hold back the headers of a single request until that is sent.
        var encoded = carrier.toBuilder(EncodedMessage.Marshaller.INSTANCE, EncodedMessage.Marshaller.INSTANCE)
                .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                .build();
        this.call = channel.newCall(encoded, CallOptions.DEFAULT.withDeadlineAfter(2, TimeUnit.MINUTES));
        call.start(this, headers);
        call.request(1);
    }

    CompletableFuture<Status> send(Message request) {
        call.sendMessage(request.toByteString());
        if (method.getType().clientSendsOneMessage()) {
            call.halfClose();
        }
        return outcome.whenComplete((known, never) -> call.cancel("the outcome is known", null));
    }

    @Override
    public void onMessage(ByteString response) {
        outcome.complete(
                method.parseResponse(response.newInput()) instanceof WatchResponse watch && watch.getCanceled()
                        ? ofWatch(watch.getCancelReason())
                        : Status.OK);
    }

    /** The outcome of a watch that was cancelled for this reason. */
    static Status ofWatch(String cancelReason) {
        return Status.CANCELLED.withDescription(cancelReason.replaceAll("^rpc error: code = \\w+ desc = ", ""));
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        outcome.complete(status);
    }
}
