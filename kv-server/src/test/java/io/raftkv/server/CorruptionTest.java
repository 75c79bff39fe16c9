package io.raftkv.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftkv.client.Alarm;
import io.raftkv.client.KvClient;
import io.raftkv.client.KvException;
import io.raftkv.client.Member;
import io.raftkv.client.ctl.KvctlRun;
import io.raftkv.server.config.ClusterStart;
import io.raftkv.server.config.Retention;
import io.raftkv.server.config.ServerConfig;
import io.raftkv.server.config.StartRefusedException;
import io.raftkv.server.store.Space;
import io.raftkv.server.store.rocksdb.RocksStore;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A member whose store was changed behind the server's back is found, and the cluster can be repaired. */
class CorruptionTest {
    private static final byte[] VALUE = "sound".getBytes(StandardCharsets.US_ASCII);

    @TempDir
    Path directory;

    @Test
    @Timeout(600)
    void memberWithDamagedDataIsFoundAndCanBeRebuilt() throws IOException {
        var places = Stream.of("n1", "n2", "n3").map(TestServers::place).toList();
        var damaged = places.getLast();
        try (var servers = new TestServers(directory);
                var client = TestServers.client(places)) {
            servers.set(maintenance(Duration.ofMillis(500), false));
            servers.form(places);
            client.put("k", "sound");
            try (var there = TestServers.client(List.of(damaged))) {
                TestServers.awaitQuorum(there); // so its store has the value
            }
            long id = servers.server(damaged).identity().memberId();

            servers.stop(damaged);
            damageValue(servers.dataDir(damaged).resolve("store"));
            servers.set(maintenance(Duration.ZERO, true));
            assertThatThrownBy(() -> servers.start(damaged, ClusterStart.EXISTING, places))
                    .isInstanceOf(StartRefusedException.class)
                    .hasMessageContaining("--rebuild-from-peers=" + Long.toHexString(id));

            servers.set(maintenance(Duration.ZERO, false));
            servers.start(damaged, ClusterStart.EXISTING, places);
            await("the alarm")
                    .ignoreExceptionsInstanceOf(KvException.class)
                    .until(() -> client.alarmList().alarms().equals(List.of(new Alarm(id, Alarm.Type.CORRUPT))));
            assertThatThrownBy(() -> client.put("k", "new")).hasMessageContaining("etcdserver: corrupt cluster");
            await("a refused backup")
                    .untilAsserted(() -> assertThat(save(damaged).err()).contains("alarm CORRUPT", "corrupt cluster"));
            assertThat(directory.resolve("backup.db")).doesNotExist();
            try (var both = TestServers.client(List.of(damaged, places.getFirst()))) {
                for (int i = 0; i < 4; i++) {
                    assertThat(both.get("k").first().value().toStringUtf8()).isEqualTo("sound");
                }
            }
            assertThat(answerOf(damaged, "kv/range", "{'key':'aw==','serializable':true}"))
                    .contains("the data of this member is wrong");
            assertThat(answerOf(damaged, "watch", "{'create_request':{'key':'aw==','start_revision':1}}"))
                    .contains("error")
                    .doesNotContain("created");
            assertThat(save(damaged, places.getFirst()).code()).isZero();

            servers.stop(damaged);
            servers.set(maintenance(Duration.ZERO, true));
            var rebuilt = servers.start(damaged, new ClusterStart.Rebuilding(id, ClusterStart.EXISTING), places);
            TestServers.awaitRole(client, rebuilt.identity().memberId(), Member.Role.VOTER);
            client.alarmDisarm();
            putAgain(client);
            assertThat(client.alarmList().alarms()).isEmpty();
        }
    }

    /** The first line of the answer to a request in JSON. */
    private static String answerOf(TestServers.Place place, String path, String json) throws IOException {
        var call = (HttpURLConnection)
                URI.create(place.clientUrl() + "/v3/" + path).toURL().openConnection();
        try {
            call.setDoOutput(true);
            call.getOutputStream().write(json.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
            var body =
                    call.getResponseCode() == HttpURLConnection.HTTP_OK ? call.getInputStream() : call.getErrorStream();
            return new BufferedReader(new InputStreamReader(body, StandardCharsets.UTF_8)).readLine();
        } finally {
            call.disconnect();
        }
    }

    /** Deletes an earlier backup, which a member may have sent before it knew of the alarm. */
    private KvctlRun save(TestServers.Place... places) throws IOException {
        Path file = directory.resolve("backup.db");
        Files.deleteIfExists(file);
        String endpoints =
                Stream.of(places).map(place -> place.endpoint().toString()).collect(Collectors.joining(","));
        return KvctlRun.of(List.of(
                "--endpoints=" + endpoints,
                "--command-timeout=1m",
                "--dial-timeout=1m",
                "snapshot",
                "save",
                file.toString()));
    }

    /** A check that began before the repair may still raise the alarm once more. */
    private static void putAgain(KvClient client) {
        await("writes").ignoreExceptionsInstanceOf(KvException.class).until(() -> {
            client.alarmDisarm();
            return client.put("k", "new").header().revision() > 0;
        });
    }

    private static ServerConfig.Maintenance maintenance(Duration corruptCheckTime, boolean initialCorruptCheck) {
        return new ServerConfig.Maintenance(-1, Retention.EVERYTHING, corruptCheckTime, initialCorruptCheck);
    }

    /** Changes the last byte of the only value. */
    private static void damageValue(Path store) {
        try (var rocks = RocksStore.open(store)) {
            try (var view = rocks.view();
                    var keys = view.cursor(Space.KEYS);
                    var transaction = rocks.begin()) {
                assertThat(keys.seekToFirst()).isTrue();
                byte[] value = keys.value();
                assertThat(value).endsWith(VALUE);
                value[value.length - 1]++;
                transaction.put(Space.KEYS, keys.key(), value);
                transaction.commit();
            }
            rocks.flush();
        }
    }
}
