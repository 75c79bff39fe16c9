package io.raftkv.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.raftkv.client.internal.ClientEnvironment;
import io.raftkv.client.proto.etcdserverpb.WatchResponse;
import io.raftkv.interleaving.Race;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class WatcherInterleavingTest {

    @Test
    void eventsKeepTheirOrderWhenAWaitIsCancelled() {
        Race.explore(2_000, race -> {
            var server = new Server();
            var watcher = server.watch();
            var next = new AtomicReference<CompletableFuture<WatchEvents>>();
            race.thread(() -> server.send(2), () -> server.send(3));
            race.thread(() -> {
                var first = watcher.nextAsync();
                next.set(first.cancel(false) ? watcher.nextAsync() : first);
            });
            race.atEnd(() -> {
                assertThat(next.get().thenApply(WatcherInterleavingTest::revision))
                        .isCompletedWithValue(2L);
                assertThat(watcher.nextAsync().thenApply(WatcherInterleavingTest::revision))
                        .isCompletedWithValue(3L);
            });
        });
    }

    @Test
    void closeEndsEachWait() {
        Race.explore(race -> {
            var watcher = new Server().watch();
            var answers = new ArrayList<CompletableFuture<?>>();
            race.thread(() -> answers.add(watcher.progressAsync()), () -> answers.add(watcher.nextAsync()));
            race.thread(watcher::close);
            race.atEnd(() -> assertThat(answers).allMatch(CompletableFuture::isDone));
        });
    }

    private static long revision(WatchEvents batch) {
        return batch.events().getFirst().pair().modRevision();
    }

    /** A channel without a socket, whose call the test answers. */
    private static final class Server extends ManagedChannel implements ClientEnvironment {
        private ClientCall.Listener<WatchResponse> client;

        Watcher watch() {
            var started = newClient(KvClientConfig.of("127.0.0.1:1")).watchAsync(Watch.of("key"));
            client.onMessage(WatchResponse.newBuilder().setCreated(true).build());
            return started.resultNow();
        }

        void send(long revision) {
            var response = WatchResponse.newBuilder();
            response.addEventsBuilder().getKvBuilder().setModRevision(revision);
            client.onMessage(response.build());
        }

        @Override
        @SuppressWarnings("unchecked") // the only call is a watch
        public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
            return new ClientCall<>() {
                @Override
                public void start(Listener<A> listener, Metadata headers) {
                    client = (Listener<WatchResponse>) listener;
                }

                @Override
                public void request(int messages) {}

                @Override
                public void cancel(String message, Throwable cause) {}

                @Override
                public void halfClose() {}

                @Override
                public void sendMessage(Q message) {}
            };
        }

        @Override
        public void schedule(long delayNanos, Runnable task) {}

        @Override
        public ManagedChannel connect(Endpoint endpoint, Supplier<ManagedChannel> overTcp) {
            return this;
        }

        @Override
        public ConnectivityState getState(boolean connects) {
            return ConnectivityState.READY;
        }

        @Override
        public String authority() {
            return "server";
        }

        @Override
        public ManagedChannel shutdown() {
            return this;
        }

        @Override
        public ManagedChannel shutdownNow() {
            return this;
        }

        @Override
        public boolean isShutdown() {
            return false;
        }

        @Override
        public boolean isTerminated() {
            return false;
        }

        @Override
        public boolean awaitTermination(long timeout, TimeUnit unit) {
            return false;
        }
    }
}
