package io.raftkv.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftkv.server.store.rocksdb.DirectoryTree;
import io.raftkv.server.store.rocksdb.RocksStore;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Member 1 restarts without the others, so it cannot apply its log. */
@ExtendWith(PatientAwaits.class)
@Tag("slow")
class PermissionsAfterACrashIT {

    @TempDir
    Path directory;

    private TestServers cluster;

    @BeforeEach
    void start() {
        cluster = new TestServers(directory, 3);
        cluster.start(1, 2, 3);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"default", "events"})
    void memberStillRequiresALogin(String keyspace) throws IOException {
        String in = "--keyspace=" + keyspace + " ";
        if (!keyspace.equals("default")) {
            cluster.kvctl(1, "keyspace add events").ok();
            await().until(() -> cluster.kvctl(1, "keyspace list").text().contains("events, ready"));
        }
        cluster.kvctl(1, in + "put secret hunter2").ok();
        cluster.stop(1); // flushes its stores
        cluster.start(1);
        await().untilAsserted(() -> cluster.kvctl(1, in + "get secret").ok());
        cluster.kvctl(1, in + "user add root:p").ok();
        cluster.kvctl(1, in + "auth enable").ok();
        await().untilAsserted(() ->
                cluster.kvctl(1, in + "get secret --consistency=s").failed());
        Path crashed = directory.resolve("crashed");
        cluster.copyWhileRunning(1, crashed);
        cluster.stop(1, 2, 3);
        DirectoryTree.delete(cluster.data(1));
        Files.move(crashed, cluster.data(1));

        cluster.startWith(1, "--election-timeout=500");

        await().untilAsserted(() -> assertThat(
                        cluster.kvctl(1, in + "get secret --consistency=s").text())
                .contains("user name is empty"));
    }

    @Test
    void memberThatHasNeverCaughtUpOpensNoWatch() throws Exception {
        cluster.kvctl(1, "put secret hunter2").ok();
        cluster.stop(1, 2, 3);
        Path store = cluster.data(1).resolve("store");
        DirectoryTree.delete(store);
        RocksStore.open(store).close();
        cluster.startWith(1, "--election-timeout=500");

        var watch = (HttpURLConnection) URI.create("http://" + cluster.endpoint(1) + "/v3/watch")
                .toURL()
                .openConnection();
        watch.setDoOutput(true);
        watch.getOutputStream()
                .write("{\"create_request\":{\"key\":\"c2VjcmV0\",\"start_revision\":1}}".getBytes(UTF_8));

        try {
            assertThat(watch.getResponseCode()).isEqualTo(HttpURLConnection.HTTP_UNAVAILABLE);
            assertThat(watch.getErrorStream()).asString(UTF_8).doesNotContain("created");
        } finally {
            watch.disconnect();
        }
    }
}
