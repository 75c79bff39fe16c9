package io.raftkv.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.raftkv.client.Put;
import io.raftkv.client.RequestRefusedException;
import io.raftkv.client.ctl.KvctlRun;
import io.raftkv.server.config.Retention;
import io.raftkv.server.config.ServerConfig;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An operator with etcd's habits gets a cluster that has reached its quota to work again, with nothing but etcdctl. */
class QuotaTest {
    private static final long QUOTA = 1 << 20;
    private static final int VALUE_BYTES = 100_000;
    private static final String REFUSAL = "etcdserver: mvcc: database space exceeded";

    @TempDir
    Path directory;

    private final SplittableRandom random = new SplittableRandom(1);

    @Test
    void undoInAFullStoreWarnsOfTheCompactionThatWouldDiscardItsValues() {
        var place = TestServers.place("alone");
        try (var servers = new TestServers(directory);
                var client = TestServers.client(List.of(place))) {
            servers.set(new ServerConfig.Maintenance(QUOTA, Retention.EVERYTHING, Duration.ZERO, false));
            servers.form(List.of(place));
            var value = new byte[(int) (QUOTA * 2 / 3)];
            random.nextBytes(value);
            long revision = client.put(Put.of(ByteString.copyFromUtf8("k"), ByteString.copyFrom(value)))
                    .header()
                    .revision();
            client.delete("k");

            var undo = KvctlRun.of(
                    List.of("--endpoints=" + place.endpoint(), "--command-timeout=60s", "undo", "--rev=" + revision));

            assertThat(undo.code()).isEqualTo(1);
            assertThat(undo.err()).contains("do not compact beyond revision " + revision);
        }
    }

    @Test
    @Timeout(600)
    void clusterAcceptsWritesAgainAfterCompactionDefragmentationAndTheEndOfTheAlarm() throws Exception {
        assumeTrue(isInstalled(), "etcdctl is not installed (Debian package etcd-client)");
        var places = Stream.of("n1", "n2", "n3").map(TestServers::place).toList();
        var all = places.stream().map(place -> place.endpoint().toString()).collect(Collectors.joining(","));
        try (var servers = new TestServers(directory)) {
            servers.set(new ServerConfig.Maintenance(QUOTA, Retention.EVERYTHING, Duration.ZERO, false));
            servers.form(places);
            var first = places.getFirst().endpoint().toString();

            int written = 0;
            while (put(first).equals("OK")) {
                written++;
            }
            // Letters need six bits, so the store may have compressed each value to three quarters of its size.
            assertThat(written).isBetween((int) (QUOTA / VALUE_BYTES / 2), (int) (QUOTA / VALUE_BYTES * 4 / 3));
            assertThat(etcdctl("", all, "alarm", "list")).containsPattern("^memberID:\\d+ +alarm:NOSPACE");
            for (var place : places) {
                assertThat(put(place.endpoint().toString())).contains(REFUSAL);
            }
            assertThat(etcdctl("", all, "lease", "grant", "60")).contains(REFUSAL);
            try (var client = TestServers.client(places)) {
                assertThatThrownBy(() -> client.put("k", "")).isInstanceOf(RequestRefusedException.class);
            }
            assertThat(etcdctl("", all, "get", "k", "--print-value-only")).hasSize(VALUE_BYTES);
            assertThat(etcdctl("", all, "del", "other")).isEqualTo("0");
            assertThat(etcdctl("", all, "endpoint", "status"))
                    .contains("alarm:NOSPACE")
                    .hasLineCount(places.size());

            // All puts were made to the same key, so its last version is all that remains.
            etcdctl("", all, "compaction", Integer.toString(written + 1));
            assertThat(etcdctl("", all, "defrag")).hasLineCount(places.size()).doesNotContain("Failed");
            assertThat(put(first)).contains(REFUSAL);
            assertThat(etcdctl("", all, "alarm", "disarm")).contains("alarm:NOSPACE");

            for (var place : places) {
                assertThat(put(place.endpoint().toString())).isEqualTo("OK");
            }
            assertThat(etcdctl("", all, "alarm", "list")).isEmpty();
        }
    }

    @Test
    void versionsThatACompactionHasFreedDoNotFillTheQuota() {
        var place = TestServers.place("n1");
        try (var servers = new TestServers(directory);
                var client = TestServers.client(List.of(place))) {
            servers.set(new ServerConfig.Maintenance(3 * QUOTA, Retention.EVERYTHING, Duration.ZERO, false));
            servers.form(List.of(place));
            var value = new byte[VALUE_BYTES];
            for (int round = 0; round < 10; round++) {
                long revision = 0;
                for (int key = 0; key < 10; key++) {
                    random.nextBytes(value);
                    revision = client.put(Put.of(ByteString.copyFromUtf8("k" + key), ByteString.copyFrom(value)))
                            .header()
                            .revision();
                }
                client.compact(revision);
                // The versions are freed in the background, which a fast client could outrun.
                servers.server(place)
                        .replica()
                        .store()
                        .compaction()
                        .whenFreed(revision)
                        .join();
            }
            assertThat(client.alarmList().alarms()).isEmpty();
        }
    }

    /** Puts a value that can hardly be compressed. */
    private String put(String endpoint) throws IOException, InterruptedException {
        var value = random.ints(VALUE_BYTES, 'A', 'z' + 1)
                .mapToObj(Character::toString)
                .collect(Collectors.joining());
        return etcdctl(value, endpoint, "put", "k");
    }

    private static boolean isInstalled() throws InterruptedException {
        try {
            etcdctl("", "127.0.0.1:1", "version");
            return true;
        } catch (IOException missing) {
            return false;
        }
    }

    private static String etcdctl(String input, String endpoints, String... arguments)
            throws IOException, InterruptedException {
        var command = new ArrayList<>(List.of(
                "etcdctl",
                "--command-timeout=2m",
                "--dial-timeout=2m",
                "--keepalive-timeout=2m",
                "--endpoints=" + endpoints));
        command.addAll(List.of(arguments));
        var process = new ProcessBuilder(command).redirectErrorStream(true).start();
        try (var stdin = process.getOutputStream()) {
            stdin.write(input.getBytes(StandardCharsets.UTF_8));
        }
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        process.waitFor();
        return output.strip();
    }
}
