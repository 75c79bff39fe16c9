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
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code kvctl keyspace recover} when a surviving replica has the alarm CORRUPT. */
@Tag("slow")
class CorruptSurvivorIT {

    @Test
    void replicaWithTheAlarmCorruptIsLeftOut(@TempDir Path directory) throws IOException {
        assertThat(recover(directory, 4)).contains("n1 has the alarm CORRUPT, so it is left out", "take the log on n2");
    }

    @Test
    void onlySurvivorWithTheAlarmIsUsedOnlyOnRequest(@TempDir Path directory) throws IOException {
        assertThat(recover(directory, 3))
                .contains("n1 has the alarm CORRUPT, so its data is probably wrong", "take the log on n1");
    }

    /** The first replica has the alarm, and the last two are lost. Returns what the command has printed. */
    private static String recover(Path directory, int replicas) throws IOException {
        int[] lost = {replicas - 1, replicas};
        try (var cluster = new TestServers(directory, replicas)) {
            cluster.start(IntStream.rangeClosed(1, replicas).toArray());
            cluster.kvctl(1, "keyspace add events --replicas=" + replicas).ok();
            awaitList(cluster, "events, ready");
            raiseAlarm(Endpoint.parse(cluster.endpoint(1)));
            await().until(() ->
                    cluster.kvctl(1, "--keyspace=events endpoint status").text().contains("CORRUPT"));
            cluster.stop(lost);
            for (int machine : lost) {
                DirectoryTree.delete(cluster.data(machine).resolve("keyspaces"));
            }
            cluster.start(lost);
            for (int machine : lost) {
                awaitList(cluster, "n" + machine + "(lost)");
            }

            String recover = "keyspace recover events --confirm=events";
            if (replicas == 3) {
                assertThat(cluster.kvctl(1, recover).failed()).contains("also the alarm CORRUPT");
            }
            var said = cluster.kvctl(1, recover + " --give-up-damaged");

            assertThat(said.code()).as(said.text()).isZero();
            return said.text();
        }
    }

    private static void awaitList(TestServers cluster, String text) {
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
            var _ = maintenance.alarm(AlarmRequest.newBuilder()
                    .setAction(AlarmRequest.AlarmAction.ACTIVATE)
                    .setMemberID(status.getHeader().getMemberId())
                    .setAlarm(AlarmType.CORRUPT)
                    .build());
        } finally {
            channel.shutdownNow();
        }
    }
}
