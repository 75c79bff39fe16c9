package io.raftkv.server.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.client.Endpoint;
import io.raftkv.client.Get;
import io.raftkv.client.KeyRange;
import io.raftkv.client.KvClient;
import io.raftkv.client.KvClientConfig;
import io.raftkv.client.Put;
import io.raftkv.client.PutResult;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The data after all servers of a cluster were killed at the same time. */
@Tag("slow")
class RestartIT {

    private static final int KEYS = 500;

    @RegisterExtension
    final ServerProcesses processes = new ServerProcesses();

    @Test
    @Timeout(600)
    void everythingAcknowledgedIsThereWhenAllServersWereKilledAtOnce() {
        try (var cluster = TestCluster.start(processes);
                var client = new KvClient(KvClientConfig.of(cluster.endpoints())
                        .dialTimeout(ServerProcess.TIMEOUT)
                        .requestTimeout(ServerProcess.TIMEOUT))) {
            var revisionOf = putAll(client);
            cluster.killAll();

            cluster.members().forEach(cluster::start);
            cluster.endpoints().forEach(RestartIT::requireEverythingInASerializableRead);
            cluster.awaitCaughtUp();

            var found = client.get(Get.of(KeyRange.prefix("key-")));
            var foundRevisions = new HashMap<String, Long>();
            found.pairs().forEach(pair -> {
                assertThat(pair.value().toStringUtf8())
                        .isEqualTo("value of " + pair.key().toStringUtf8());
                foundRevisions.put(pair.key().toStringUtf8(), pair.modRevision());
            });
            assertThat(foundRevisions).isEqualTo(revisionOf);
            assertThat(found.header().revision()).isEqualTo(KEYS + 1);
            assertThat(client.put("key-0", "again").header().revision()).isEqualTo(KEYS + 2);
        }
    }

    /** A member that has just started must not answer with an earlier state than before. */
    private static void requireEverythingInASerializableRead(Endpoint member) {
        try (var client = new KvClient(KvClientConfig.of(List.of(member))
                .dialTimeout(ServerProcess.TIMEOUT)
                .requestTimeout(ServerProcess.TIMEOUT))) {
            var all = Get.of(KeyRange.prefix("key-")).consistency(Get.Consistency.SERIALIZABLE);
            assertThat(client.get(all).count()).isEqualTo(KEYS);
        }
    }

    /** Writes all pairs concurrently, and returns the acknowledged revisions. */
    private static Map<String, Long> putAll(KvClient client) {
        var puts = new HashMap<String, CompletableFuture<PutResult>>();
        IntStream.range(0, KEYS)
                .mapToObj(i -> "key-" + i)
                .forEach(key -> puts.put(key, client.putAsync(Put.of(key, "value of " + key))));
        var revisionOf = new HashMap<String, Long>();
        puts.forEach((key, put) -> revisionOf.put(key, put.join().header().revision()));
        return revisionOf;
    }
}
