package io.raftkv.jepsen.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.raftkv.client.proto.etcdserverpb.KVGrpc;
import io.raftkv.client.proto.etcdserverpb.TxnRequest;
import io.raftkv.client.proto.etcdserverpb.TxnResponse;
import io.raftkv.jepsen.etcd.BadConnection.Event;
import io.raftkv.jepsen.etcd.BadConnection.Protocol;
import io.raftkv.jepsen.etcd.Traffic.Call;
import io.raftkv.jepsen.os.TempDirectory;
import io.raftkv.raft.sim.Fault.BadClients.Kind;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class BadClientsTest {

    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private final TempDirectory temp = TempDirectory.open();
    private final Traffic traffic = Traffic.withoutChanges();
    private final List<Event> events = new ArrayList<>();

    @AfterEach
    void stopServers() {
        temp.close();
    }

    @Test
    void greedyClientCompletesLargeRequestsBeyondTheWindowsOfTheServer() throws IOException {
        assertThat(exchange(Kind.GREEDY, server(Status.OK), Collections.nCopies(10, traffic.write())))
                .isFalse();

        assertThat(events).filteredOn(Event.SERVED::equals).hasSize(10);
        assertThat(events).doesNotContain(Event.REFUSED);
    }

    @Test
    void suspendedClientStopsAtTheFirstResponse() throws IOException {
        assertThat(exchange(Kind.SUSPENDED, server(Status.OK), Collections.nCopies(10, traffic.read())))
                .isTrue();

        assertThat(events).containsExactly(Event.SERVED);
    }

    @Test
    void suspendedClientFinishesNoUpload() throws IOException {
        assertThat(exchange(Kind.SUSPENDED, server(Status.OK), List.of(traffic.write())))
                .isTrue();

        assertThat(events).containsOnly(Event.UPLOADED).hasSizeLessThan(Traffic.LARGE_VALUE.size() / 16_384);
    }

    @ParameterizedTest
    @EnumSource
    void refusedClientIsNeitherServedNorSuspended(Kind kind) throws IOException {
        assertThat(exchange(kind, server(Status.UNAUTHENTICATED), List.of(traffic.read())))
                .isFalse();

        assertThat(events).containsExactly(Event.REFUSED);
    }

    @ParameterizedTest
    @EnumSource
    void faultHitsAServerThatServes(Kind kind) throws IOException, InterruptedException {
        var hit = new CountDownLatch(1);
        temp.atEnd(BadClients.start(kind, server(Status.OK), traffic, hit::countDown)::close);

        hit.await();
    }

    @ParameterizedTest
    @EnumSource
    void clientsReconnectToAServerThatOnlyClosesConnectionsAndDoNotHitIt(Kind kind) throws IOException {
        var isHit = new AtomicBoolean();
        try (var server = new ServerSocket(0, 100, LOOPBACK);
                var clients = BadClients.start(
                        kind, new InetSocketAddress(LOOPBACK, server.getLocalPort()), traffic, () -> isHit.set(true))) {
            for (int moreThanTheClients = 50; moreThanTheClients > 0; moreThanTheClients--) {
                server.accept().close();
            }

            assertThat(clients.idle()).contains(kind + " GRPC READ", kind + " JSON_HTTP1 READ");
            assertThat(isHit).isFalse();
        }
    }

    @Test
    void greedyClientsWriteOnlyWhileThereArePermits() {
        assertThat(Stream.generate(traffic::limitedWrite).limit(1_000).filter(traffic.write()::equals))
                .hasSize(Traffic.WRITE_PERMITS);
    }

    private boolean exchange(Kind kind, InetSocketAddress server, List<Call> calls) throws IOException {
        try (var socket = new Socket(server.getAddress(), server.getPort())) {
            return new BadConnection(socket, kind, Protocol.GRPC, "", events::add).exchange(calls);
        }
    }

    /** Starts a server that ends each transaction with this status. */
    private InetSocketAddress server(Status status) throws IOException {
        var server = NettyServerBuilder.forAddress(new InetSocketAddress(LOOPBACK, 0))
                .addService(new KVGrpc.KVImplBase() {
                    @Override
                    public void txn(TxnRequest request, StreamObserver<TxnResponse> answer) {
                        if (status.isOk()) {
                            answer.onNext(TxnResponse.getDefaultInstance());
                            answer.onCompleted();
                        } else {
                            answer.onError(status.asRuntimeException());
                        }
                    }
                })
                .build()
                .start();
        temp.atEnd(server::shutdownNow);
        return new InetSocketAddress(LOOPBACK, server.getPort());
    }
}
