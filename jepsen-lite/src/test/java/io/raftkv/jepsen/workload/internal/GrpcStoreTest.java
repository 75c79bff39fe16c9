package io.raftkv.jepsen.workload.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.raftkv.client.proto.etcdserverpb.KVGrpc;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.PutResponse;
import io.raftkv.common.FreePorts;
import io.raftkv.jepsen.process.Program;
import io.raftkv.raft.node.RaftNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class GrpcStoreTest {

    private Server server;
    private ManagedChannel channel;

    @BeforeEach
    void startAServerWithoutSpace() throws IOException {
        server = NettyServerBuilder.forAddress(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.pick()))
                .addService(new KVGrpc.KVImplBase() {
                    @Override
                    public void put(PutRequest request, StreamObserver<PutResponse> answer) {
                        answer.onError(Status.RESOURCE_EXHAUSTED
                                .withDescription("etcdserver: mvcc: database space exceeded")
                                .asRuntimeException());
                    }
                })
                .build()
                .start();
        channel = NettyChannelBuilder.forAddress("127.0.0.1", server.getPort())
                .usePlaintext()
                .build();
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        server.shutdownNow();
    }

    @Test
    void writeThatEtcdRefusesForItsQuotaMayHaveTakenEffect() {
        assertThat(failureOfAPut(new Program.Foreign(List.of("etcd")))).isNotInstanceOf(NotDoneException.class);
        assertThat(failureOfAPut(new Program.Running(List.of()))).isNotInstanceOf(NotDoneException.class);
    }

    @Test
    void writeThatThisProjectsServerRefusesForItsFullDiskHadNoEffect() {
        assertThat(failureOfAPut(new Program.RaftKv())).isInstanceOf(NotDoneException.class);
    }

    private Throwable failureOfAPut(Program program) {
        return GrpcStore.over(
                        channel, Duration.ofNanos(TimeUnit.SECONDS.toNanos(30)), program instanceof Program.RaftKv)
                .put(PutRequest.getDefaultInstance())
                .handle((answer, failure) -> RaftNode.causeOf(failure))
                .join();
    }
}
