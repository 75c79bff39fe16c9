package io.raftkv.server.localcluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftkv.client.Credentials;
import io.raftkv.client.Get;
import io.raftkv.client.KvClient;
import io.raftkv.client.KvClientConfig;
import io.raftkv.client.KvException;
import io.raftkv.client.MemberStatus;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code bin/cluster} with three real servers. */
@Tag("slow")
@EnabledOnOs({OS.LINUX, OS.MAC})
class LocalClusterIT {

    /** Below the ports that the system and other tests choose. */
    private static final int BASE_PORT = 9_370;

    @TempDir
    static Path directory;

    private static SupervisorFile supervisor;

    @BeforeAll
    static void start() throws Exception {
        assertThat(cluster(0, "--detach", "--base-port=" + BASE_PORT))
                .containsSubsequence("live page:", "n1 starts", "leads", "watch it at:");
        supervisor = SupervisorFile.ofRunning(directory).orElseThrow();
    }

    @AfterAll
    static void stopEndsTheSupervisorToo() throws Exception {
        assertThat(cluster(0, "stop")).startsWith("stopped");
        assertThat(cluster(0, "stop")).contains("no server of the cluster");
        assertThat(supervisor.process().isAlive()).isFalse();
        assertThat(cluster(2, "heal")).contains("is not running");
    }

    @BeforeEach
    void heal() {
        supervisor.send(List.of("heal"));
    }

    @Test
    void clientsReachAnIsolatedServerWhichHasOnlyOldData() throws Exception {
        try (var first = clientOf(1);
                var second = clientOf(2)) {
            patiently().until(() -> first.put("news", "old") != null);
            assertThat(cluster(0, "isolate", "1")).contains("n1 is cut off from n2, n3", "cluster heal");
            patiently().until(() -> second.put("news", "new") != null);

            var stale = Get.of("news").consistency(Get.Consistency.SERIALIZABLE);
            patiently()
                    .until(() -> first.get(stale).first().value().toStringUtf8().equals("old"));
            assertThatThrownBy(() -> first.get("news")).isInstanceOf(KvException.class);
            assertThat(cluster(0, "status")).contains("COMMIT", "cut: between n1 and n2", "cut: between n1 and n3");

            cluster(0, "heal");
            patiently()
                    .until(() ->
                            first.get("news").first().value().toStringUtf8().equals("new"));
        }
    }

    @Test
    void leaderThatHearsNothingStepsDownAndTheTerminalSaysWhy() throws Exception {
        patiently().until(() -> supervisor.send(List.of("isolate", "leader")).contains("cut off"));
        patiently()
                .untilAsserted(() -> assertThat(Files.readString(directory.resolve("cluster.log")))
                        .containsPattern("n\\d steps down: no majority for 1 s")
                        .containsPattern("n\\d votes for n\\d in term \\d+"));
    }

    @Test
    void execGivesItsCommandAClusterOfItsOwnAndExplainsAFailure() throws Exception {
        String script = "echo at $ETCD_ENDPOINTS; ../bin/cluster status --json; exit 7";
        // No debugger could listen on this port, so the flag must be left to the command.
        String output = cluster(7, "--size=1", "exec", "sh", "-c", script, "--debug=99999");

        assertThat(output)
                .containsSubsequence("at http://", "\"leader\":true", "The faults and events")
                .doesNotContain("n2");
    }

    @Test
    void pipeAnswersEachLineAndEndsWithItsInput() throws Exception {
        var process = launch("--size=1", "pipe");
        process.outputWriter(UTF_8)
                .append("leader\nnonsense\nrestart n1 n2\npartition --one-way n1 n1\nstatus\n")
                .close();

        assertThat(new String(process.getInputStream().readAllBytes(), UTF_8))
                .containsSubsequence(
                        "{\"result\":\"n1\"}\n{\"error\":",
                        "'n2' is one argument too many",
                        "n1 is named twice",
                        "\n{\"result\":",
                        "\"status\":{\"servers\":[");
        assertThat(process.waitFor()).isZero();
    }

    @Test
    void pipeEndsWithItsParentAndLeavesNoFiles(@TempDir Path temporary) throws Exception {
        var builder = builder(List.of("sh", "-c", "(echo leader; exec sleep 3600) | ../bin/cluster --size=1 pipe"));
        builder.environment().put("TMPDIR", temporary.toString());
        // As on two cores, where one task that waits for another one blocks the pool.
        builder.environment().put("RAFTKV_JAVA_OPTS", "-Djava.util.concurrent.ForkJoinPool.common.parallelism=1");
        var parent = builder.start();
        assertThat(parent.inputReader().lines().anyMatch(line -> line.contains("\"n1\"")))
                .isTrue();
        var processes = parent.descendants().toList();
        try {
            assertThat(temporary).isDirectoryContaining("glob:**/raft-kv-cluster-*");

            parent.destroyForcibly();

            patiently()
                    .until(() -> processes.stream()
                            .noneMatch(each -> each.info().command().orElse("").endsWith("/java")));
            assertThat(temporary).isEmptyDirectory();
        } finally {
            processes.forEach(ProcessHandle::destroyForcibly);
        }
    }

    @Test
    void applicationsVariablesReachItsCommandButNotTheServers() throws Exception {
        var builder = builder(List.of(
                "../bin/cluster",
                "--size=1",
                "exec",
                "sh",
                "-c",
                "echo $ETCD_CERT_FILE $JAVA_TOOL_OPTIONS $ETCD_ENDPOINTS; ../bin/cluster leader"));
        builder.environment()
                .putAll(Map.of(
                        "ETCD_CERT_FILE",
                        "/no such/app.crt",
                        "ETCD_ENDPOINTS",
                        "of-production",
                        "RAFTKV_OF_THE_APP",
                        "1",
                        "JAVA_TOOL_OPTIONS",
                        "-XX:+UseParallelGC"));
        var process = builder.start();

        assertThat(new String(process.getInputStream().readAllBytes(), UTF_8))
                .contains("/no such/app.crt -XX:+UseParallelGC http://127.0.0.1:");
        assertThat(process.waitFor()).isZero();
    }

    @Test
    void startThatGivesUpNamesTheSettingAndLeavesNoProcess(@TempDir Path own) throws Exception {
        var builder = builder(List.of("../bin/cluster", "--data-dir=" + own, "--free-ports", "--detach"));
        builder.environment().put("RAFTKV_JAVA_OPTS", "-Draftkv.jepsen.patience=1");
        // The first election may begin after three heartbeat intervals, whatever the timeout is.
        builder.environment().put("RAFTKV_HEARTBEAT_INTERVAL", "10000");
        builder.environment().put("RAFTKV_ELECTION_TIMEOUT", "50000");
        var process = builder.start();

        assertThat(new String(process.getInputStream().readAllBytes(), UTF_8)).contains("-Draftkv.jepsen.patience=5");
        assertThat(process.waitFor()).isOne();
        patiently()
                .until(() -> ProcessHandle.allProcesses()
                        .noneMatch(each -> each.info().commandLine().orElse("").contains(own.toString())));
    }

    @Test
    void clientIsCutFromOneServerAndHealedAlone() throws Exception {
        var urls = supervisor.send(List.of("endpoints", "A")).split(",", -1);
        for (String command : List.of("partition n1 A", "lose-response A", "slow n2 1ms")) {
            supervisor.send(List.of(command.split(" ", -1)));
        }
        assertThat(cluster(0, "status", "--json"))
                .contains("{\"client\":\"A\",\"kind\":\"cut\",\"servers\":[\"n1\"]}", "\"kind\":\"lose-response\"");
        try (var cut = new KvClient(KvClientConfig.of(urls[0]).requestTimeout(Duration.ofMillis(500)));
                var other = new KvClient(KvClientConfig.of(urls[1]))) {
            patiently().until(() -> other.get("none") != null);
            assertThatThrownBy(() -> cut.get("none")).isInstanceOf(KvException.class);
        }

        cluster(0, "heal", "A");

        assertThat(supervisor.send(List.of("faults"))).isEqualTo("slow: 1 ms for each message from and to n2");
    }

    @Test
    void fixtureOfPytestEndsAlthoughAForkedWorkerHoldsItsPipe(@TempDir Path project) throws Exception {
        assumeTrue(
                builder(List.of("sh", "-c", "python3 -m pytest --version"))
                                .start()
                                .waitFor()
                        == 0,
                "needs pytest");
        Files.copy(Path.of("../../jepsen-lite/examples/application/conftest.py"), project.resolve("conftest.py"));
        Files.writeString(project.resolve("test_fork.py"), """
                import multiprocessing, signal
                def test_forks(cluster):
                    multiprocessing.get_context("fork").Process(target=signal.pause, daemon=True).start()
                """);
        var builder = builder(List.of("python3", "-m", "pytest", "-q", project.toString()));
        builder.environment().put("PATH", Path.of("../bin").toAbsolutePath() + ":" + System.getenv("PATH"));
        var pytest = builder.start();
        try {
            assertThat(pytest.waitFor(10, TimeUnit.MINUTES)).isTrue();
            assertThat(pytest.exitValue()).isZero();
        } finally {
            pytest.descendants().forEach(ProcessHandle::destroyForcibly);
            pytest.destroyForcibly();
        }
    }

    @Test
    void blankAfterACommaBeginsNoGroup() {
        assertThat(supervisor.send(List.of("partition", "n1", "n2,", "n3"))).isEqualTo("n1 is cut off from n2, n3");
    }

    @Test
    void mistypedClientIsNotTakenForAServerOnly() {
        supervisor.send(List.of("endpoints", "A"));

        assertThatThrownBy(() -> supervisor.send(List.of("isolate", "a"))).hasMessageEndingWith("; the clients are A");
    }

    @Test
    void statusListsTheFaultsInForceUntilTheyAreHealed() throws Exception {
        cluster(0, "partition", "--one-way", "n1", "n2");
        cluster(0, "clock", "n3", "-2s");
        supervisor.send(List.of("slow", "n2", "200ms"));
        assertThat(supervisor.send(List.of("faults")).lines())
                .containsExactly(
                        "cut: from n1 to n2",
                        "slow: 200 ms for each message from and to n2",
                        "clock: n3 was set by -2000 ms");
        assertThat(cluster(0, "status", "--json")).contains("\"faults\":[\"cut: from n1 to n2\",\"slow: ");
        heal();
        assertThat(supervisor.send(List.of("faults"))).isEmpty();
    }

    @Test
    void clockOfAPausedServerIsHealedWhenItResumes() {
        for (String command : List.of("clock n3 -60s", "pause n3", "heal", "resume n3")) {
            supervisor.send(List.of(command.split(" ", -1)));
        }

        assertThat(supervisor.send(List.of("faults"))).isEmpty();
    }

    @Test
    void serverIsRebuiltEvenIfClientsMustLogIn() throws Exception {
        var root = new Credentials("root", "secret");
        try (var anonymous = new KvClient(configOf(1).requestTimeout(Duration.ofMinutes(1)))) {
            patiently().until(() -> anonymous.put("kept", "yes") != null);
            anonymous.auth().addUser(root);
            anonymous.auth().grantRole("root", "root");
            anonymous.auth().enable();
        }
        try (var third = new KvClient(configOf(3).credentials(root.user(), "secret"));
                var first = new KvClient(
                        configOf(1).credentials(root.user(), "secret").requestTimeout(Duration.ofMinutes(1)))) {
            try {
                assertThat(cluster(0, "rebuild", "3")).contains("n3 is being rebuilt");
                patiently().until(() -> third.get("kept").count() == 1);
            } finally {
                first.auth().disable();
            }
        }
    }

    @Test
    void serverThatIsCutOffFromTheLeaderOnlyPassesItsClientsOn() throws Exception {
        try (var first = clientOf(1);
                var second = clientOf(2);
                var third = clientOf(3)) {
            var clients = List.of(first, second, third);
            patiently().until(() -> first.put("detour", "0") != null);
            int leader = patiently()
                    .until(
                            () -> IntStream.range(0, 3)
                                    .filter(i -> statusAt(clients.get(i)).isLeader())
                                    .findAny()
                                    .orElse(-1),
                            i -> i >= 0);
            int follower = (leader + 1) % 3;

            cluster(0, "partition", "n" + (leader + 1), "n" + (follower + 1));

            patiently().until(() -> clients.get(follower).put("detour", "1") != null);
            cluster(0, "heal");
        }
    }

    private static MemberStatus statusAt(KvClient client) {
        return client.status(client.endpoints().getFirst());
    }

    @Test
    void serversInOneProcessCannotBeDetached() throws Exception {
        assertThat(cluster(2, "--detach", "--in-process")).contains("--detach does not work with --in-process");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            isolate n9           | there is no server
            partition n1 n1,n2   | n1 is named twice
            partition n1,n2,n3   | servers on both sides
            partition            | servers on both sides
            slow n1 200          | such as 200ms
            slow n1 2h           | up to 1m
            clock n1 soon        | such as +30s
            put n1               | more arguments
            heal n1              | there is no client
            explode              | does not know
            """)
    void wrongCommandIsRefusedWithTheReasonAndChangesNothing(String command, String reason) {
        assertThatThrownBy(() -> supervisor.send(List.of(command.split(" ")))).hasMessageContaining(reason);
        assertThat(supervisor.send(List.of("faults"))).isEmpty();
    }

    private static ConditionFactory patiently() {
        return await().atMost(Duration.ofMinutes(2)).ignoreExceptions();
    }

    private static KvClient clientOf(int server) {
        return new KvClient(configOf(server));
    }

    private static KvClientConfig configOf(int server) {
        return KvClientConfig.of("127.0.0.1:" + (BASE_PORT + 2 * (server - 1)));
    }

    private static String cluster(int status, String... arguments) throws Exception {
        var process = launch(arguments);
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isEqualTo(status);
        return output;
    }

    private static Process launch(String... arguments) throws Exception {
        var command = new ArrayList<>(List.of("../bin/cluster", "--data-dir=" + directory));
        command.addAll(List.of(arguments));
        return builder(command).start();
    }

    private static ProcessBuilder builder(List<String> command) {
        var builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("raftkv_accept_old_build", "yes"); // never run Maven inside Maven
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        return builder;
    }
}
