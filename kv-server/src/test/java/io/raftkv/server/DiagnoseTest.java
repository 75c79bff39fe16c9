package io.raftkv.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftkv.client.Endpoint;
import io.raftkv.client.Watch;
import io.raftkv.client.ctl.KvctlRun;
import io.raftkv.server.backup.command.Kvutl;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that {@code diagnose} gathers the facts of a real server. The script {@code .ci/diagnose} breaks clusters. */
class DiagnoseTest {
    private static Path original;
    private static List<String> whileRunning;

    @TempDir
    Path copy;

    @BeforeAll
    static void runAServer(@TempDir Path directory) {
        var place = TestServers.place("n1");
        try (var servers = new TestServers(directory);
                var client = TestServers.client(List.of(place))) {
            servers.form(List.of(place));
            client.put("key", "value");
            original = servers.dataDir(place);
            var endpoints = "--endpoints=" + TestServers.place("none").endpoint() + "," + place.endpoint();
            whileRunning = KvctlRun.of(List.of("diagnose", endpoints, "--interval=1ms", "--command-timeout=1m"))
                    .out();
        }
    }

    @Test
    void anEndpointWithoutAServerIsNamedAndAllFactsOfTheOtherAreRead() {
        assertThat(whileRunning.getFirst()).startsWith("WARNING: endpoint 127.0.0.1:");
        assertThat(whileRunning).noneMatch(line -> line.contains("not checked"));
    }

    @Test
    void aMemberIsAskedAtItsOwnUrlEvenIfItSharesTheGivenOne() {
        try (var cluster = new TestServers(copy, 2)) {
            String urls = "http://" + cluster.endpoint(2) + ",http://" + cluster.endpoint(1);
            var second = CompletableFuture.runAsync(
                    () -> cluster.startWith(2, "--advertise-client-urls=" + urls), Thread::startVirtualThread);
            cluster.start(1);
            second.join();
            await().until(() -> cluster.kvctl(1, "member list").text().contains(cluster.endpoint(2)));

            assertThat(cluster.kvctl(1, "diagnose --interval=1ms").text()).doesNotContain("not at its client URL");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"http", "https"})
    void theLimitOnConnectionsIsNamedAsTheCause(String scheme) throws IOException {
        try (var cluster = new TestServers(copy, 1);
                var leaked = new Socket()) {
            var url = scheme + "://" + cluster.endpoint(1);
            cluster.startWith(
                    1,
                    "--max-client-connections=1",
                    "--listen-client-urls=" + url,
                    "--advertise-client-urls=" + url,
                    "--auto-tls=" + scheme.equals("https"));
            var endpoint = Endpoint.parse(url);
            leaked.connect(new InetSocketAddress(endpoint.host(), endpoint.port()));

            await().untilAsserted(() -> assertThat(KvctlRun.of(List.of("diagnose", "--endpoints=" + url))
                            .out())
                    .anyMatch(line -> line.startsWith("CRITICAL") && line.contains("too many connections"))
                    .anyMatch(line -> line.contains("raise --max-client-connections"))
                    .noneMatch(line -> line.contains("TLS")));
        }
    }

    @Test
    void limitsThatAreNearlyReachedAreNamed() throws IOException {
        var leaked = new ArrayList<Socket>();
        try (var cluster = new TestServers(copy, 1)) {
            cluster.startWith(1, "--max-client-connections=100", "--max-watches=1", "--max-open-streams=1");
            var endpoint = Endpoint.parse(cluster.endpoint(1));
            while (leaked.size() < 85) {
                leaked.add(new Socket(endpoint.host(), endpoint.port()));
            }
            try (var client = cluster.client(1, "default")) {
                var _ = client.watch(Watch.of("leaked"));

                await().untilAsserted(() -> assertThat(
                                cluster.kvctl(1, "diagnose --interval=1ms").text())
                        .contains(
                                "% of the connections that it accepts",
                                "100 % of the watches", "100 % of the streams"));
            }
        } finally {
            for (var socket : leaked) {
                socket.close();
            }
        }
    }

    @Test
    void anAlarmOfAKeyspaceIsFoundIfOnlyItsLogHasIt(@TempDir Path killed) throws IOException {
        try (var cluster = new TestServers(copy, 1)) {
            cluster.start(1);
            cluster.kvctl(1, "keyspace add events --replicas=1 --quota=1000B").ok();
            String put = "--keyspace=events put key " + "x".repeat(2_000);
            await().until(() -> cluster.kvctl(1, put).text().contains("space exceeded"));
            cluster.copyWhileRunning(1, killed.resolve("data"));
        }

        assertThat(diagnose(killed.resolve("data"), 1)).contains("has an active alarm");
    }

    @Test
    void aChosenKeyspaceIsReadAndDoesNotStandInForTheCluster() {
        try (var cluster = new TestServers(copy, 2)) {
            cluster.start(1, 2);
            cluster.kvctl(1, "keyspace add events --replicas=2").ok();

            assertThat(cluster.kvctl(1, "diagnose --interval=1ms --keyspace=events")
                            .text())
                    .contains("the keyspace events serves reads")
                    .doesNotContain("has never started", "CRITICAL");
            assertThat(cluster.kvctl(1, "diagnose --interval=1ms --keyspace=typo")
                            .failed())
                    .contains("the keyspace typo does not serve this client");

            for (var command : List.of("user add root:secret", "user grant-role root root", "auth enable")) {
                cluster.kvctl(1, "--keyspace=events " + command).ok();
            }
            assertThat(cluster.kvctl(1, "diagnose --interval=1ms --keyspace=events")
                            .text())
                    .contains("the keyspace events has its own users")
                    .doesNotContain("CRITICAL");
            assertThat(cluster.kvctl(1, "diagnose --interval=1ms --keyspace=events --user=root:other")
                            .text())
                    .contains("the keyspace events has its own users")
                    .doesNotContain("CRITICAL");
        }
    }

    @Test
    void anIntactDirectoryIsDescribedAndNotChanged() throws IOException {
        var before = state(original);

        assertThat(diagnose(original, 0)).contains("is intact", "the store has revision 2");
        assertThat(state(original)).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(strings = {"member", "raft/identity", "raft/vote", "store/CURRENT", ".sst"})
    void aDamagedFileIsFoundAndNotRepaired(String ending) throws IOException {
        copyTree(original, copy);
        for (var file : tree(copy)) {
            if (Files.isRegularFile(file) && file.toString().endsWith(ending)) {
                var bytes = Files.readAllBytes(file);
                Arrays.fill(bytes, 0, ending.equals(".sst") ? 8 : bytes.length, (byte) 0xff);
                Files.write(file, bytes);
            }
        }
        var before = state(copy);

        assertThat(diagnose(copy, 1)).startsWith("CRITICAL: the data").contains("is damaged");
        assertThat(state(copy)).isEqualTo(before);
    }

    @Test
    void aMissingDirectoryIsNotCreated() {
        assertThat(diagnose(copy.resolve("missing"), 1)).contains("contains no data");
        assertThat(copy).isEmptyDirectory();
    }

    /** After a lost majority, only the store can be recovered. A copy of a running server's files is as after a crash. */
    @Test
    @EnabledIfSystemProperty(named = AutomaticPlaceTest.SLOW, matches = "true")
    void theStoreOfAQuietServerGetsItsWritesOntoTheDisk() {
        var place = TestServers.place("n1");
        try (var servers = new TestServers(copy);
                var client = TestServers.client(List.of(place))) {
            servers.form(List.of(place));
            client.put("key", "value");

            await().atMost(Duration.ofMinutes(3))
                    .pollInterval(Duration.ofSeconds(10))
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .untilAsserted(() -> {
                        var crashed = Files.createTempDirectory(copy, "crashed");
                        copyTree(servers.dataDir(place), crashed);
                        assertThat(diagnose(crashed, 0)).contains("the store has revision 2");
                    });
        }
    }

    private static void copyTree(Path from, Path to) throws IOException {
        for (var file : tree(from)) {
            Files.copy(file, to.resolve(from.relativize(file)), StandardCopyOption.REPLACE_EXISTING);
        }
    }

    private static String diagnose(Path directory, int expectedCode) {
        var out = new ByteArrayOutputStream();
        var stream = new PrintStream(out, true, UTF_8);
        int code = Kvutl.run(new String[] {"diagnose", "--data-dir=" + directory}, stream, stream);
        assertThat(code).as(out.toString(UTF_8)).isEqualTo(expectedCode);
        return out.toString(UTF_8);
    }

    private static List<String> state(Path root) throws IOException {
        var state = new ArrayList<String>();
        for (var file : tree(root)) {
            state.add(file + " " + Files.getLastModifiedTime(file) + " " + Files.size(file));
        }
        return state;
    }

    private static List<Path> tree(Path root) throws IOException {
        try (var files = Files.walk(root)) {
            return files.sorted().toList();
        }
    }
}
