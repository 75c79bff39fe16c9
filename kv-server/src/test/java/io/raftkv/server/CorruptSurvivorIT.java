package io.raftkv.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.raftkv.client.Endpoint;
import io.raftkv.client.proto.etcdserverpb.AlarmRequest;
import io.raftkv.client.proto.etcdserverpb.AlarmType;
import io.raftkv.client.proto.etcdserverpb.MaintenanceGrpc;
import io.raftkv.client.proto.etcdserverpb.StatusRequest;
import io.raftkv.server.store.rocksdb.DirectoryTree;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code kvctl keyspace recover} with two surviving replicas of four. */
@Tag("slow")
class CorruptSurvivorIT {

    @Test
    void replicaWithTheAlarmCorruptIsLeftOut(@TempDir Path directory) throws IOException {
        try (var cluster = new OperatedCluster(directory, 4)) {
            cluster.start(1, 2, 3, 4);
            cluster.kvctl(1, "keyspace add events --replicas=4").ok();
            awaitList(cluster, "events, ready");
            raiseAlarm(Endpoint.parse(cluster.endpoint(1)));
            await().until(() ->
                    cluster.kvctl(1, "--keyspace=events endpoint status").text().contains("CORRUPT"));
            cluster.stop(3, 4);
            DirectoryTree.delete(cluster.data(3).resolve("keyspaces"));
            DirectoryTree.delete(cluster.data(4).resolve("keyspaces"));
            cluster.start(3, 4);
            awaitList(cluster, "n3(lost)");
            awaitList(cluster, "n4(lost)");

            var said = cluster.kvctl(1, "keyspace recover events --confirm=events");

            assertThat(said.code()).as(said.text()).isZero();
            assertThat(said.text()).contains("n1 has the alarm CORRUPT, so it is left out", "take the log on n2");
        }
    }

    private static void awaitList(OperatedCluster cluster, String text) {
        await().until(() -> cluster.kvctl(1, "keyspace list").text().contains(text));
    }

    private static void raiseAlarm(Endpoint replica) {
        var headers = new Metadata();
        headers.put(Metadata.Key.of("raftkv-keyspace", Metadata.ASCII_STRING_MARSHALLER), "events");
        var channel = ManagedChannelBuilder.forAddress(replica.host(), replica.port())
                .usePlaintext()
                .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
                .build();
        try {
            var maintenance = MaintenanceGrpc.newBlockingStub(channel);
            var status = maintenance.status(StatusRequest.getDefaultInstance());
            var unused = maintenance.alarm(AlarmRequest.newBuilder()
                    .setAction(AlarmRequest.AlarmAction.ACTIVATE)
                    .setMemberID(status.getHeader().getMemberId())
                    .setAlarm(AlarmType.CORRUPT)
                    .build());
        } finally {
            channel.shutdownNow();
        }
    }
}
