package io.raftkv.benchmarks.compare.failover;

import com.google.protobuf.ByteString;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.raftkv.client.proto.etcdserverpb.KVGrpc;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Sends 100 puts a second, answered or not. Like etcd's Go client, it uses all connected servers in turn, and never repeats a put.
 */
final class PacedPuts implements AutoCloseable {
    static final int PER_SECOND = 100;
    static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** One put, with its times in milliseconds since the first one was sent. */
    record Put(double sent, double ended, boolean isAcknowledged) {}

    private final List<ManagedChannel> channels;
    private int turn;

    PacedPuts(List<String> endpoints) {
        this.channels = endpoints.stream()
                .map(endpoint -> NettyChannelBuilder.forTarget(endpoint)
                        .usePlaintext()
                        .directExecutor()
                        .build())
                .toList();
    }

    /** Sends for this long, and returns when all puts have ended. */
    List<Put> send(int seconds) {
        var puts = new ArrayList<CompletableFuture<Put>>();
        long begun = System.nanoTime();
        for (int i = 0; i < seconds * PER_SECOND; i++) {
            LockSupport.parkNanos(begun + TimeUnit.SECONDS.toNanos(i) / PER_SECOND - System.nanoTime());
            var request = PutRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8("key/" + i))
                    .setValue(ByteString.copyFromUtf8("value"));
            double sent = (System.nanoTime() - begun) / 1e6;
            var answer = KVGrpc.newFutureStub(nextConnected())
                    .withDeadlineAfter(TIMEOUT)
                    .put(request.build());
            var put = new CompletableFuture<Put>();
            answer.addListener(
                    () -> put.complete(
                            new Put(sent, (System.nanoTime() - begun) / 1e6, answer.state() == Future.State.SUCCESS)),
                    Runnable::run);
            puts.add(put);
        }
        return puts.stream().map(CompletableFuture::join).toList();
    }

    private ManagedChannel nextConnected() {
        var connected = channels.stream()
                .filter(channel -> channel.getState(true) == ConnectivityState.READY)
                .toList();
        return connected.isEmpty() ? channels.getFirst() : connected.get(turn++ % connected.size());
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
    }
}
