package io.raftkv.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.stub.StreamObserver;
import io.raftkv.client.proto.etcdserverpb.KVGrpc;
import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.client.proto.etcdserverpb.RangeResponse;
import io.raftkv.client.proto.etcdserverpb.ResponseHeader;
import io.raftkv.server.api.port.ClientPorts;
import io.raftkv.server.api.port.TestPorts;
import io.raftkv.server.config.ServerCommand;
import io.raftkv.server.config.ServerConfig;
import io.raftkv.server.observe.HttpEndpoints;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class WarmUpTest {

    private final ServerConfig config = ServerCommand.parse(
                    List.of("--listen-client-urls=http://127.0.0.1:0", "--advertise-client-urls=http://127.0.0.1:0"),
                    Map.of(),
                    new PrintWriter(Writer.nullWriter()))
            .orElseThrow();
    private final AtomicInteger reads = new AtomicInteger();
    private final CountDownLatch firstRead = new CountDownLatch(1);
    private final CountDownLatch somebodyElse = new CountDownLatch(1);
    private final ClientPorts ports = TestPorts.open(config, List.of(new Store()), new HttpEndpoints(Map.of()));

    /** Answers the first reads only after another client has connected. */
    private final class Store extends KVGrpc.KVImplBase {
        @Override
        public void range(RangeRequest request, StreamObserver<RangeResponse> answer) {
            reads.incrementAndGet();
            firstRead.countDown();
            Thread.ofVirtual().start(() -> {
                try {
                    somebodyElse.await();
                } catch (InterruptedException stopped) {
                    Thread.currentThread().interrupt();
                }
                answer.onNext(RangeResponse.newBuilder()
                        .setHeader(ResponseHeader.getDefaultInstance())
                        .build());
                answer.onCompleted();
            });
        }
    }

    @AfterEach
    void close() {
        ports.close();
    }

    @Test
    void serverWithoutClientsReadsAsOftenAsItIsTold() {
        somebodyElse.countDown();

        new WarmUp(config, ports, () -> {}).read(100);

        assertThat(reads).hasValue(104); // in groups of eight
    }

    @Test
    void practicePausesWhileSomebodyElseIsConnected() throws Exception {
        var client = new Socket();
        var readsBeforePause = new AtomicInteger();
        var practice = new WarmUp(config, ports, () -> {
            readsBeforePause.compareAndSet(0, reads.get());
            closeAndWait(client);
        });
        var reading = Thread.ofVirtual().start(() -> practice.read(100));
        firstRead.await();
        client.connect(new InetSocketAddress("127.0.0.1", ports.clientPorts().getFirst()));
        awaitConnections(2);
        somebodyElse.countDown();
        reading.join();

        assertThat(readsBeforePause).hasValue(8);
        assertThat(reads).hasValue(104);
    }

    private void closeAndWait(Socket client) {
        try {
            client.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        awaitConnections(1);
    }

    private void awaitConnections(int count) {
        while (ports.connections() != count) {
            Thread.onSpinWait();
        }
    }
}
