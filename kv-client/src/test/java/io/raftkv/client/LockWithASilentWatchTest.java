package io.raftkv.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.raftkv.client.proto.etcdserverpb.KVGrpc;
import io.raftkv.client.proto.etcdserverpb.LeaseGrantRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseGrantResponse;
import io.raftkv.client.proto.etcdserverpb.LeaseGrpc;
import io.raftkv.client.proto.etcdserverpb.LeaseKeepAliveRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseKeepAliveResponse;
import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.client.proto.etcdserverpb.RangeResponse;
import io.raftkv.client.proto.etcdserverpb.ResponseHeader;
import io.raftkv.client.proto.etcdserverpb.ResponseOp;
import io.raftkv.client.proto.etcdserverpb.TxnRequest;
import io.raftkv.client.proto.etcdserverpb.TxnResponse;
import io.raftkv.client.proto.etcdserverpb.WatchGrpc;
import io.raftkv.client.proto.etcdserverpb.WatchRequest;
import io.raftkv.client.proto.etcdserverpb.WatchResponse;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The server renews every lease, and accepts watches, but reports no events. A short lease may be lost, so tests try again. */
class LockWithASilentWatchTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration SHORT = Duration.ofSeconds(1);
    private static final ResponseHeader HEADER =
            ResponseHeader.newBuilder().setClusterId(1).setRevision(5).build();

    /** How many more looks at the queue show another client ahead. */
    private final AtomicInteger ahead = new AtomicInteger();

    /** The answer to reads of a single key. If it is OK, the key does not exist. */
    private volatile Status reads = Status.OK;

    private final Server server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
            .addService(new Keys())
            .addService(new EndlessLeases())
            .addService(new SilentWatches())
            .build()
            .start();
    private final KvClient client = new KvClient(new KvClientConfig(
            List.of(new Endpoint("127.0.0.1", server.getPort())), TIMEOUT, TIMEOUT, null, Optional.empty(), ""));

    LockWithASilentWatchTest() throws IOException {}

    @AfterEach
    void stop() throws InterruptedException {
        client.close();
        server.shutdownNow().awaitTermination();
    }

    @Test
    void holderNoticesThatItsKeyIsGone() {
        assertLostBecause("its key or its lease was deleted");
    }

    @Test
    void holderThatMayNotReadItsKeyGivesUp() {
        reads = Status.PERMISSION_DENIED.withDescription("etcdserver: permission denied");

        assertLostBecause("its key could not be read (etcdserver: permission denied)");
    }

    @Test
    void holderNoticesThatItsKeyspaceIsGone() {
        reads = Status.NOT_FOUND;

        assertLostBecause("its keyspace was removed");
    }

    @Test
    void waiterNoticesThatTheKeyAheadIsGone() {
        await().atMost(TIMEOUT).ignoreException(UnavailableException.class).until(() -> {
            ahead.set(1);
            return client.tryLock("job", SHORT, ChronoUnit.FOREVER.getDuration()) != null;
        });
    }

    @Test
    void lockIsLostWhenItsClientIsClosed() throws InterruptedException {
        var lock = client.lock("job", Duration.ofHours(1));

        client.close();

        assertThat(lock.lost()).succeedsWithin(TIMEOUT);
        assertThat(lock.lossReason()).isEqualTo("the client was closed");
    }

    @Test
    void endlessTimeoutsDoNotOverflow() throws InterruptedException {
        var forever = ChronoUnit.FOREVER.getDuration();
        try (var patient =
                new KvClient(new KvClientConfig(client.endpoints(), forever, forever, null, Optional.empty(), ""))) {
            assertThat(patient.tryLock("job", TIMEOUT, forever)).isNotNull();
        }
    }

    @Test
    void interruptedThreadGetsNoLock() {
        Thread.currentThread().interrupt();

        assertThatThrownBy(() -> client.lock("job", TIMEOUT)).isInstanceOf(InterruptedException.class);
    }

    private void assertLostBecause(String reason) {
        await().atMost(TIMEOUT).ignoreException(UnavailableException.class).untilAsserted(() -> {
            var lock = client.lock("job", SHORT);
            lock.lost().get();
            assertThat(lock.lossReason()).isEqualTo(reason);
        });
    }

    private static <A> void answer(StreamObserver<A> answers, A answer) {
        answers.onNext(answer);
        answers.onCompleted();
    }

    private final class Keys extends KVGrpc.KVImplBase {
        @Override
        public void txn(TxnRequest request, StreamObserver<TxnResponse> answers) {
            var queue = RangeResponse.newBuilder();
            if (request.getSuccess(0).hasRequestRange() && ahead.getAndDecrement() > 0) {
                queue.addKvsBuilder().setKey(ByteString.copyFromUtf8("job/other"));
            }
            var response = TxnResponse.newBuilder().setHeader(HEADER).setSucceeded(true);
            answer(
                    answers,
                    response.addResponses(ResponseOp.newBuilder().setResponseRange(queue))
                            .build());
        }

        @Override
        public void range(RangeRequest request, StreamObserver<RangeResponse> answers) {
            if (reads.isOk()) {
                answer(answers, RangeResponse.newBuilder().setHeader(HEADER).build());
            } else {
                answers.onError(reads.asException());
            }
        }
    }

    private static final class EndlessLeases extends LeaseGrpc.LeaseImplBase {
        @Override
        public void leaseGrant(LeaseGrantRequest request, StreamObserver<LeaseGrantResponse> answers) {
            answer(
                    answers,
                    LeaseGrantResponse.newBuilder()
                            .setID(1)
                            .setTTL(request.getTTL())
                            .build());
        }

        @Override
        public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(StreamObserver<LeaseKeepAliveResponse> answers) {
            return new Requests<>(request -> answer(
                    answers,
                    LeaseKeepAliveResponse.newBuilder().setID(1).setTTL(3_600).build()));
        }
    }

    private static final class SilentWatches extends WatchGrpc.WatchImplBase {
        @Override
        public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> answers) {
            return new Requests<>(request -> answers.onNext(WatchResponse.newBuilder()
                    .setHeader(HEADER)
                    .setCreated(true)
                    .build()));
        }
    }

    private record Requests<Q>(Consumer<Q> action) implements StreamObserver<Q> {
        @Override
        public void onNext(Q request) {
            action.accept(request);
        }

        @Override
        public void onError(Throwable ended) {}

        @Override
        public void onCompleted() {}
    }
}
