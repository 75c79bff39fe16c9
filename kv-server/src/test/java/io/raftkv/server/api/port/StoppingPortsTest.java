package io.raftkv.server.api.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Status;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.stub.StreamObserver;
import io.raftkv.client.proto.etcdserverpb.KVGrpc;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.PutResponse;
import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.client.proto.etcdserverpb.RangeResponse;
import io.raftkv.server.observe.HttpEndpoints;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The responses to clients when a server stops. They determine whether etcd's Go client sends a write twice. */
class StoppingPortsTest {

    private final Unanswered service = new Unanswered();
    private ClientPorts ports;
    private ManagedChannel channel;

    /** Keeps calls open, for the test to answer. */
    private static final class Unanswered extends KVGrpc.KVImplBase {

        private final BlockingQueue<StreamObserver<?>> calls = new LinkedBlockingQueue<>();
        private final BlockingQueue<StreamObserver<PutResponse>> puts = new LinkedBlockingQueue<>();

        @Override
        public void put(PutRequest request, StreamObserver<PutResponse> observer) {
            puts.add(observer);
            calls.add(observer);
        }

        @Override
        public void range(RangeRequest request, StreamObserver<RangeResponse> observer) {
            calls.add(observer);
        }
    }

    /** Records how a call ended. */
    private static final class Ending<T> implements StreamObserver<T> {

        private final BlockingQueue<T> answers = new LinkedBlockingQueue<>();
        private final CompletableFuture<Status> status = new CompletableFuture<>();

        @Override
        public void onNext(T answer) {
            answers.add(answer);
        }

        @Override
        public void onError(Throwable failure) {
            status.complete(Status.fromThrowable(failure));
        }

        @Override
        public void onCompleted() {
            status.complete(Status.OK);
        }
    }

    private void open(Duration drainTime) {
        ports = TestPorts.open(ClientPortsTest.config(0), List.of(service), new HttpEndpoints(Map.of()), drainTime);
        channel = ManagedChannelBuilder.forAddress(
                        "localhost", ports.clientPorts().getFirst())
                .usePlaintext()
                .build();
    }

    @AfterEach
    void close() {
        channel.shutdownNow();
        ports.close();
    }

    @Test
    void callsThatAreStillOpenEndWithServerStoppedAndNotAsCancelled() {
        open(Duration.ZERO);
        var put = new Ending<PutResponse>();
        var range = new Ending<RangeResponse>();
        KVGrpc.newStub(channel).put(PutRequest.getDefaultInstance(), put);
        KVGrpc.newStub(channel).range(RangeRequest.getDefaultInstance(), range);
        await().until(() -> service.calls.size() == 2);

        ports.close();

        for (var status : List.of(put.status.join(), range.status.join())) {
            assertThat(status.getCode()).isEqualTo(Status.Code.UNAVAILABLE);
            assertThat(status.getDescription()).isEqualTo("etcdserver: server stopped");
        }
        // A late response has no effect.
        var late = service.puts.remove();
        late.onNext(PutResponse.getDefaultInstance());
        late.onCompleted();
    }

    @Test
    void callInProgressIsStillAnsweredWhileTheServerStops() throws Exception {
        open(Duration.ofHours(1));
        var put = new Ending<PutResponse>();
        KVGrpc.newStub(channel).put(PutRequest.getDefaultInstance(), put);
        var call = service.puts.take();
        var closing = CompletableFuture.runAsync(ports::close);
        await().until(() -> isRefused(channel));

        call.onNext(PutResponse.getDefaultInstance());
        call.onCompleted();

        assertThat(put.status.join().isOk()).isTrue();
        closing.join();
    }

    @Test
    void openHealthWatchIsToldAndDoesNotDelayTheStop() throws Exception {
        open(Duration.ofHours(1));
        var watch = new Ending<HealthCheckResponse>();
        HealthGrpc.newStub(channel).watch(HealthCheckRequest.getDefaultInstance(), watch);
        assertThat(watch.answers.take().getStatus()).isEqualTo(ServingStatus.SERVING);

        ports.close();

        assertThat(watch.answers.take().getStatus()).isEqualTo(ServingStatus.NOT_SERVING);
        assertThat(watch.status.join().getDescription()).isEqualTo("etcdserver: server stopped");
    }

    /** Whether the connection accepts no new calls, and the port no new connections. */
    private static boolean isRefused(ManagedChannel channel) {
        var check = new Ending<HealthCheckResponse>();
        HealthGrpc.newStub(channel).check(HealthCheckRequest.getDefaultInstance(), check);
        return !check.status.join().isOk();
    }
}
