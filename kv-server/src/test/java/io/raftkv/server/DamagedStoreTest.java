package io.raftkv.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftkv.client.Get;
import io.raftkv.client.KeyRange;
import io.raftkv.client.KeyspaceList;
import io.raftkv.client.KvClient;
import io.raftkv.client.KvClientConfig;
import io.raftkv.client.KvException;
import io.raftkv.client.ctl.KvctlRun;
import io.raftkv.server.TestServers.Place;
import io.raftkv.server.config.ClusterStart;
import io.raftkv.server.config.StartRefusedException;
import io.raftkv.server.store.DamagedStoreException;
import io.raftkv.server.store.Space;
import io.raftkv.server.store.rocksdb.RocksStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A store does not read all its files at a start, so a wrong checksum shows only later. */
class DamagedStoreTest {
    private static final Get ALL = Get.of(KeyRange.prefix("k"));

    private final Random random = new Random(1);

    @TempDir
    Path directory;

    @Test
    void serverThatReadsDamageFailsAndStartsAgainOnlyWithSoundFiles() throws IOException {
        var place = TestServers.place("n1");
        var places = List.of(place, TestServers.place("n2"), TestServers.place("n3"));
        try (var servers = new TestServers(directory);
                var client = TestServers.client(List.of(place))) {
            servers.form(places);
            fill(client);
            servers.stop(place);
            Path table = largestTable(servers.dataDir(place).resolve("store"));
            flipBits(table);

            readUntilItFails(servers.start(place, ClusterStart.EXISTING, places), client);
            servers.stop(place);

            assertThatThrownBy(() -> servers.start(place, ClusterStart.EXISTING, places))
                    .isInstanceOf(StartRefusedException.class)
                    .hasMessageContaining("its files are damaged");
            flipBits(table); // as if only the memory had been at fault
            servers.start(place, ClusterStart.EXISTING, places);
            awaitAllKeys(client);
        }
    }

    @Test
    void serverWithTheOnlyCopyGoesOnServingWhatItCanRead() throws IOException {
        var place = TestServers.place("n1");
        var places = List.of(place);
        try (var servers = new TestServers(directory);
                var client = TestServers.client(places)) {
            servers.form(places);
            fill(client);
            servers.stop(place);
            flipBits(largestTable(servers.dataDir(place).resolve("store")));
            var server = servers.start(place, ClusterStart.EXISTING, places);
            await("a sound key")
                    .ignoreExceptionsInstanceOf(KvException.class)
                    .until(() -> client.get("k9").first() != null);

            assertThatThrownBy(() -> client.get(ALL)).isInstanceOf(KvException.class);

            assertThat(server.failure().toCompletableFuture()).isNotDone();
            assertThat(client.get("k9").first()).isNotNull();
        }
    }

    @ParameterizedTest
    @CsvSource({"default, store, /health", "events, keyspaces/store, /health?keyspaces=all"})
    void damageOfTheOnlyCopyMakesItUnhealthyButNotDead(String keyspace, String store, String page) throws Exception {
        try (var cluster = new TestServers(directory, 1)) {
            cluster.start(1);
            cluster.kvctl(1, "keyspace add events --replicas=1").ok();
            try (var client = cluster.client(1, keyspace)) {
                fill(client);
            }
            assertThat(cluster.page(1, page)).startsWith("200");
            cluster.stop(1);
            flipBits(largestTable(cluster.data(1).resolve(store)));
            cluster.start(1);

            await().untilAsserted(() -> {
                cluster.kvctl(1, "--command-timeout=5s --keyspace=" + keyspace + " get --prefix k")
                        .failed();
                assertThat(cluster.page(1, page)).startsWith("503").contains("damaged");
            });
            assertThat(cluster.page(1, "/livez")).startsWith("200");
        }
    }

    @Test
    @Tag("slow")
    void damagedDatabaseOfTheKeyspacesIsReplacedAfterARestart() throws IOException {
        var places = Stream.of("n1", "n2", "n3").map(TestServers::place).toList();
        Place damaged = places.getLast();
        String endpoint = damaged.endpoint().toString();
        try (var servers = new TestServers(directory);
                var events = new KvClient(
                        KvClientConfig.of(endpoint).withKeyspace("events").requestTimeout(Duration.ofSeconds(10)))) {
            servers.form(places);
            var added = KvctlRun.of(
                    List.of("--endpoints=" + endpoint, "--command-timeout=1m", "keyspace", "add", "events"));
            assertThat(added.code()).as(added.err()).isZero();
            fill(events);
            servers.stop(damaged);
            flipBits(largestTable(servers.dataDir(damaged).resolve("keyspaces/store")));

            readUntilItFails(servers.start(damaged, ClusterStart.EXISTING, places), events);
            servers.stop(damaged);
            var restarted = servers.start(damaged, ClusterStart.EXISTING, places);

            assertThat(servers.dataDir(damaged)).isDirectoryContaining("glob:**/damaged-*");
            try (var client = TestServers.client(places)) {
                await("a new replica")
                        .ignoreExceptionsInstanceOf(KvException.class)
                        .until(() -> Files.exists(servers.dataDir(damaged).resolve("keyspaces"))
                                && client.keyspaces()
                                                .status()
                                                .keyspaces()
                                                .getFirst()
                                                .condition()
                                        == KeyspaceList.Condition.READY);
            }
            awaitAllKeys(events);
            assertThat(restarted.failure().toCompletableFuture()).isNotDone();
        }
    }

    @Test
    void damageIsNotSentToAFollower() throws IOException {
        try (var store = RocksStore.open(directory);
                var transaction = store.begin()) {
            byte[] value = new byte[100_000];
            random.nextBytes(value);
            transaction.put(Space.KEYS, new byte[] {1}, value);
            transaction.commit();
        }
        flipBits(largestTable(directory));

        try (var store = RocksStore.open(directory)) {
            assertThatThrownBy(() -> store.snapshot(1, view -> 1)).isInstanceOf(DamagedStoreException.class);
        }
    }

    private void fill(KvClient client) {
        for (int key = 0; key < 20; key++) {
            byte[] value = new byte[10_000];
            random.nextBytes(value);
            client.put("k" + key, HexFormat.of().formatHex(value));
        }
    }

    private static void readUntilItFails(KvServer server, KvClient client) {
        await("the server's failure").until(() -> {
            var _ = client.getAsync(ALL);
            return server.failure().toCompletableFuture().isCompletedExceptionally();
        });
    }

    private static void awaitAllKeys(KvClient client) {
        await("all keys")
                .ignoreExceptionsInstanceOf(KvException.class)
                .until(() -> client.get(ALL).count() == 20);
    }

    private static Path largestTable(Path store) throws IOException {
        try (var files = Files.walk(store)) {
            return files.filter(file -> file.toString().endsWith(".sst"))
                    .max(Comparator.comparingLong(file -> file.toFile().length()))
                    .orElseThrow();
        }
    }

    /** In the middle, where the values are. */
    private static void flipBits(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] = (byte) ~bytes[bytes.length / 2];
        Files.write(file, bytes);
    }
}
