package io.raftkv.benchmarks.compare.watch;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.raftkv.client.proto.etcdserverpb.WatchCreateRequest;
import io.raftkv.client.proto.etcdserverpb.WatchGrpc;
import io.raftkv.client.proto.etcdserverpb.WatchRequest;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/**
 * Watches on the same keys, on up to a hundred streams and distributed over all servers. Responses are counted but not
 * parsed, so that the load generator leaves the processors to the servers.
 */
public final class CountedWatches implements AutoCloseable {
    private static final int MAX_STREAMS = 99;

    private static final MethodDescriptor<WatchRequest, Integer> WATCH = WatchGrpc.getWatchMethod().toBuilder(
                    WatchGrpc.getWatchMethod().getRequestMarshaller(), new Discarded())
            .build();

    private final List<ManagedChannel> channels;
    private final AtomicLong responses = new AtomicLong();
    private final int size;
    private volatile LongConsumer onEvent = time -> {};

    /**
     * Opens the watches, and returns when the servers have accepted them.
     *
     * @param end the exclusive end of the range, empty for one key
     */
    public CountedWatches(List<String> endpoints, int size, ByteString key, ByteString end)
            throws InterruptedException {
        this.size = size;
        this.channels = endpoints.stream()
                .<ManagedChannel>map(endpoint -> NettyChannelBuilder.forTarget(endpoint)
                        .usePlaintext()
                        .directExecutor()
                        .build())
                .toList();
        var request = WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(key).setRangeEnd(end))
                .build();
        var streams = new ArrayList<ClientCall<WatchRequest, Integer>>();
        for (int i = 0; i < Math.min(size, MAX_STREAMS); i++) {
            streams.add(open(channels.get(i % channels.size())));
        }
        for (int i = 0; i < size; i++) {
            streams.get(i % streams.size()).sendMessage(request);
        }
        await(size);
    }

    private ClientCall<WatchRequest, Integer> open(ManagedChannel channel) {
        var call = channel.newCall(WATCH, CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(Integer bytes) {
                        onEvent.accept(System.nanoTime());
                        responses.incrementAndGet();
                        call.request(1);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        if (status.getCode() != Status.Code.UNAVAILABLE) {
                            System.err.println("compare: a watch ended: " + status);
                        }
                    }
                },
                new Metadata());
        call.request(1);
        return call;
    }

    /** Calls {@code action} with the time of each response, on any thread. */
    void onEvent(LongConsumer action) {
        onEvent = action;
    }

    /** Waits until each watch has received this many events in total. */
    public void awaitEvents(long each) throws InterruptedException {
        await(size * (1 + each));
    }

    private void await(long expected) throws InterruptedException {
        while (responses.get() < expected) {
            Thread.sleep(0, 50_000);
        }
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
    }

    /** Reads a response to its end without keeping it. */
    private static final class Discarded implements MethodDescriptor.Marshaller<Integer> {
        @Override
        public InputStream stream(Integer response) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Integer parse(InputStream response) {
            try {
                int bytes = response.available();
                response.skipNBytes(bytes);
                return bytes;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
