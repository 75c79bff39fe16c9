package io.raftkv.server.api;

import com.google.protobuf.ByteString;
import io.grpc.BindableService;
import io.grpc.Grpc;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.raftkv.client.proto.etcdserverpb.WatchGrpc;
import io.raftkv.client.proto.etcdserverpb.WatchRequest;
import io.raftkv.server.api.admission.Authentication;
import io.raftkv.server.api.admission.EncodedMessage;
import io.raftkv.server.api.flow.ResponseMemory;
import io.raftkv.server.watch.Subscriber;
import io.raftkv.server.watch.WatchStream;
import io.raftkv.server.watch.Watches;

/**
 * etcd's Watch service. The responses are already encoded, because many clients receive the same events.
 *
 * @param watches the watches of this member
 */
public record WatchService(Watches watches) implements BindableService {

    /** The maximum number of a client's requests that wait to be processed. */
    private static final int REQUESTS_AT_ONCE = 64;

    /** The watches of a client pause while more bytes than this are on their way to it. */
    private static final int READY_BELOW_BYTES = 256 << 10;

    @Override
    public ServerServiceDefinition bindService() {
        var method = WatchGrpc.getWatchMethod().toBuilder(
                        WatchGrpc.getWatchMethod().getRequestMarshaller(), EncodedMessage.Marshaller.INSTANCE)
                .build();
        var descriptor = ServiceDescriptor.newBuilder(WatchGrpc.SERVICE_NAME)
                .setSchemaDescriptor(WatchGrpc.getServiceDescriptor().getSchemaDescriptor())
                .addMethod(method)
                .build();
        return ServerServiceDefinition.builder(descriptor)
                .addMethod(method, (call, headers) -> {
                    var connection = connectionOf(call);
                    return ServerCalls.<WatchRequest, ByteString>asyncBidiStreamingCall(
                                    responses -> watch(responses, connection))
                            .startCall(call, headers);
                })
                .build();
    }

    /** The client's address, which differs for each of its connections. */
    private static Object connectionOf(ServerCall<?, ?> call) {
        var address = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
        return address == null ? call : address;
    }

    private StreamObserver<WatchRequest> watch(StreamObserver<ByteString> responses, Object connection) {
        var call = (ServerCallStreamObserver<ByteString>) responses;
        var stream = watches.open(new Client(call, ResponseMemory.current()), Authentication.caller(), connection);
        call.setOnReadyThreshold(READY_BELOW_BYTES);
        call.setOnReadyHandler(stream::ready);
        call.setOnCancelHandler(stream::close);
        call.setOnCloseHandler(stream::close); // ended by the server, for example because it has no leader
        call.disableAutoRequest();
        call.request(REQUESTS_AT_ONCE);
        return new Requests(stream);
    }

    /** Receives the requests of a client. */
    private record Requests(WatchStream stream) implements StreamObserver<WatchRequest> {

        @Override
        public void onNext(WatchRequest request) {
            stream.take(request);
        }

        /** Does nothing: the client has disconnected, and the cancellation handler closes the stream. */
        @Override
        public void onError(Throwable gone) {}

        /** Does nothing: as in etcd, the watches go on until the client cancels the call. */
        @Override
        public void onCompleted() {}
    }

    /** Represents a client to the watches. */
    private record Client(ServerCallStreamObserver<ByteString> call, ResponseMemory memory) implements Subscriber {
        @Override
        public boolean reserve(long bytes) {
            return memory.reserve(bytes);
        }

        @Override
        public boolean isReady() {
            return call.isReady();
        }

        @Override
        public void send(ByteString response) {
            call.onNext(response);
        }

        @Override
        public void requestDone() {
            call.request(1);
        }

        @Override
        public void end() {
            call.onCompleted();
        }

        @Override
        public void fail() {
            call.onError(Status.UNAVAILABLE
                    .withDescription("etcdserver: the watches of this member failed")
                    .asRuntimeException());
        }
    }
}
