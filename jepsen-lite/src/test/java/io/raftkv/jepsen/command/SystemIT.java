package io.raftkv.jepsen.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftkv.jepsen.history.PlainJson;
import io.raftkv.jepsen.junit.SystemTest;
import io.raftkv.jepsen.process.HarnessException;
import io.raftkv.jepsen.system.SystemFile;
import io.raftkv.jepsen.system.SystemWorld;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a small system in Python, whose first server keeps all data. */
@Tag("slow")
class SystemIT {
    private static final String CLIENT = "python3 client.py ${address} ${port}";
    private static final String SPLIT = "2000ms partition-one start partition-one S2 S1 S3\n";
    private static final String PAUSE = "1000ms pause start pause S3\n";

    @TempDir
    private Path directory;

    private record Printed(int status, String text) {}

    @BeforeEach
    void copyPrograms() throws IOException {
        for (String name : List.of("server.py", "client.py")) {
            Files.copy(Path.of("src/test/resources/systems", name), directory.resolve(name));
        }
    }

    private Path system(String client, String more) throws IOException {
        Path file = Files.writeString(directory.resolve("system.yaml"), """
                ports: 7000
                start: python3 server.py ${name} ${data} ${port} ${n1.address} ${n1.port}
                ready: {logs: serving}
                leader: test ${name} = n1
                workload: lin-kv
                """ + "client: " + client + "\n" + more);
        if (!more.contains("proxies")) {
            try {
                SystemWorld.of(SystemFile.read(file), null, null, note -> {});
            } catch (HarnessException impossible) {
                assumeTrue(false, impossible.getMessage());
            }
        }
        return file;
    }

    private Printed run(Path system, String schedule, String... flags) throws IOException {
        var words = new ArrayList<>(List.of("run", "--system", system.toString(), "--time", "6s"));
        words.addAll(List.of(
                "--schedule",
                Files.writeString(directory.resolve("faults"), schedule).toString()));
        words.addAll(List.of("--report", directory.resolve("report").toString()));
        words.addAll(List.of(flags));
        var bytes = new ByteArrayOutputStream();
        var out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
        return new Printed(
                JepsenLite.run(words.toArray(String[]::new), out, out), bytes.toString(StandardCharsets.UTF_8));
    }

    private String report(String name) throws IOException {
        return Files.readString(directory.resolve("report").resolve(name));
    }

    @Test
    void aCorrectSystemIsGoodAndClientsThatDieAreReplaced() throws IOException {
        Printed printed = run(system(CLIENT, ""), """
                1000ms kill start kill S3
                1500ms kill end restart all
                2000ms primaries start primaries leaders
                4000ms pause start pause S2
                """);

        assertThat(printed.text()).contains("took effect: kill 1 of 1, pause 1 of 1, primaries 1 of 1");
        assertThat(printed.status()).as(printed.text()).isZero();
        assertThat(report("history.jsonl")).contains("the client ended with exit status");
        assertThat(report("logs/n2.log")).contains("'eth0'").doesNotContain("bridge");
    }

    @Test
    void aViolationReachesThePageJunitAndTheSummary() throws Exception {
        Printed printed = run(system(CLIENT, "env: {BUG: stale}"), SPLIT);

        assertThat(printed.status()).as(printed.text()).isEqualTo(1);
        assertThat(printed.text()).contains("not linearizable", "n2 answered process", "again: ", "run --system ");
        assertThat(report("index.html")).contains("All logs on one time line", "&lt;b&gt;serving&lt;/b&gt; n3");
        assertThat(report("summary.md")).contains("<h3>violation: ", "not linearizable");
        var xml = DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(directory.resolve("report/junit.xml").toFile());
        assertThat(xml.getElementsByTagName("failure").getLength()).isOne();
    }

    @Test
    void proxiesCutServersThatAreToldTheirPeers() throws IOException {
        Printed printed = run(system(CLIENT, "env: {BUG: stale}\nproxies: true"), SPLIT, "--network", "proxy");

        assertThat(printed.status()).as(printed.text()).isEqualTo(1);
        assertThat(printed.text()).contains("not linearizable", "--network proxy");
    }

    @ParameterizedTest
    @CsvSource({"1, 0 of 1, 2", "12, 1 of 1, 0"}) // a single client asks only n1, which needs no other server
    void aSlowLinkCountsOnlyIfItHasAConnection(String clients, String effect, int status) throws IOException {
        String slow = "0ms slow-link start links delay 5ms 10ms loss 0 duplicates 0 bytes/s any\n";

        Printed printed = run(system(CLIENT, "proxies: true"), slow, "--network", "proxy", "--clients", clients);

        assertThat(printed.text()).contains("slow-link " + effect);
        assertThat(printed.status()).as(printed.text()).isEqualTo(status);
    }

    @ParameterizedTest
    @CsvSource({
        "throttle, --within=1s, --network proxy",
        "throttle, --runs=2, --network proxy",
        "backlog, --within=1s, remove it"
    })
    void severalRunsRefuseAnImpossibleFaultBeforeTheFirst(String fault, String flag, String advice) throws IOException {
        Path file = system(CLIENT, "faults: [primaries, " + fault + "]"); // the first seed has primaries
        var bytes = new ByteArrayOutputStream();
        var out = new PrintStream(bytes, true, StandardCharsets.UTF_8);

        int status = JepsenLite.run(new String[] {"run", "--system", file.toString(), flag}, out, out);

        assertThat(status).isEqualTo(2);
        assertThat(bytes.toString(StandardCharsets.UTF_8))
                .contains("faults has " + fault, advice)
                .doesNotContain("starting");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ${n2.address} ${n2.port} | true
            ${n2.port} ${dir}/log    | true
            ${address} ${port}       | false
            ${n1.port} ${n2.port}    | false
            ${n1.port} ${peers}      | false
            """)
    void clientsThatCanAskOnlyOneServerGetAWarning(String arguments, boolean isWarned) throws IOException {
        var description = SystemFile.read(system("python3 client.py " + arguments, "proxies: true"));
        var notes = new ArrayList<String>();

        SystemWorld.of(description, null, null, notes::add);

        assertThat(notes.stream().anyMatch(note -> note.contains("names only n2")))
                .isEqualTo(isWarned);
    }

    @Test
    void aPartitionThatStopsNoTrafficIsNotGood() throws IOException {
        Printed printed = run(system(CLIENT, ""), SPLIT, "--clients", "1"); // only n1 is asked

        assertThat(printed.status()).as(printed.text()).isEqualTo(2);
        assertThat(printed.text()).contains("partition-one 0 of 1", "these faults never took effect: partition-one");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Connecting...                    | print a JSON object
            {"type": "done"}                 | expected "ok", "fail" or "info"
            {"type": "ok"}                   | that field is missing
            {"type": "ok", "value": "4"}     | integers without quotation marks
            {"type": "ok", "value": ""}      | or null for a missing key
            """)
    void aClientThatBreaksTheProtocolAccusesNoServer(String answer, String message) throws IOException {
        Files.writeString(directory.resolve("answer"), answer + "\n");

        Printed printed = run(system("sh -c 'while read request; do cat answer; done'", ""), SPLIT);

        assertThat(printed.status()).isEqualTo(2);
        assertThat(printed.text()).contains("the client of n", message);
        assertThat(report("junit.xml")).contains("errors=\"1\"");
    }

    @Test
    void aSystemWhoseCasNeverSucceedsIsNotGood() throws IOException {
        Path file = system(CLIENT, "");
        Path server = directory.resolve("server.py");
        Files.writeString(server, Files.readString(server).replace(" and values.get(key) != request[\"from\"]", ""));

        Printed printed = run(file, PAUSE);

        assertThat(printed.status()).as(printed.text()).isEqualTo(2);
        assertThat(printed.text()).contains("requests of the type cas succeeded");
    }

    @Test
    void aKillReachesProcessesWhoseParentHasEnded() throws IOException {
        Path file = system(CLIENT, "");
        // The port is only free for the restart if the orphan is gone.
        Files.writeString(directory.resolve("start.sh"), "(\"$@\" &); exec sleep 1000");
        Files.writeString(file, Files.readString(file).replace("start: ", "start: sh start.sh "));

        Printed printed = run(file, "1000ms kill start kill S3\n");

        assertThat(printed.status()).as(printed.text()).isZero();
        assertThat(report("logs/n3.log")).doesNotContain("Address already in use");
    }

    @Test
    void serversWhoseClientsAlwaysDieWereNotTested() throws IOException {
        Printed printed = run(system("sh -c 'test ${name} = n1 && exec " + CLIENT + "'", ""), PAUSE);

        assertThat(printed.status()).as(printed.text()).isEqualTo(2);
        assertThat(printed.text()).contains("nothing was tested at n2, n3");
    }

    @Test
    void serversThatRefuseEverythingAreNamedInAGoodRun() throws IOException {
        Path server = directory.resolve("server.py");
        Files.writeString(
                server, Files.readString(server).replace("else forward)", "else lambda _: {'type': 'fail'})"));

        Printed printed = run(system(CLIENT, ""), PAUSE);

        assertThat(printed.status()).as(printed.text()).isZero();
        assertThat(printed.text()).contains("warning: n2, n3 never answered ok");
    }

    @Test
    void aWriteWhileAllServersAreStoppedShowsThatTheSignalsMissedThem() throws IOException {
        Path file = system(CLIENT, "");
        Files.writeString(directory.resolve("start.sh"), "(setsid \"$@\" &); exec sleep 1000");
        Files.writeString(file, Files.readString(file).replace("start: ", "start: sh start.sh "));

        Printed printed = run(file, "0ms pause start pause S1\n0ms pause start pause S2\n0ms pause start pause S3\n");

        assertThat(printed.status()).as(printed.text()).isEqualTo(2);
        assertThat(printed.text()).contains("accepted a write while all servers were killed or paused");
    }

    @Test
    void aServerThatDoesNotStartIsShownWithItsOutput() throws IOException {
        Path file = system(CLIENT, "");
        Files.writeString(Files.createDirectory(directory.resolve("report")).resolve("run.json"), "{}");
        Files.writeString(directory.resolve("server.py"), "raise SystemExit('unknown flag')");

        Printed printed = run(file, SPLIT);

        assertThat(printed.status()).isEqualTo(2);
        assertThat(printed.text())
                .contains("before any fault, n", "exit status 1", "unknown flag", "is that of an earlier run");
        assertThat(report("error-logs/n1.log") + report("error-logs/n2.log") + report("error-logs/n3.log"))
                .contains("unknown flag");
    }

    @Test
    void aLambdaIsAClient() throws IOException {
        var test = SystemTest.of(system(CLIENT, "env: {BUG: stale}"))
                .client(server -> request -> ask(server.address("client"), request))
                .nemesis("partition-one")
                .time(Duration.ofSeconds(12))
                .report(directory.resolve("report"));

        assertThatThrownBy(test::run)
                .isInstanceOf(AssertionError.class)
                .hasMessageContainingAll("not linearizable", "index.html");
    }

    @Test
    void aServerToWhichNoLambdaConnectsWasNotTested() throws IOException {
        var test = SystemTest.of(system(CLIENT, ""))
                .client(server -> {
                    if (!server.name().equals("n1")) {
                        throw new IllegalStateException("a bug of the connector");
                    }
                    return request -> ask(server.address("client"), request);
                })
                .nemesis("none")
                .time(Duration.ofSeconds(2))
                .report(directory.resolve("report"));

        assertThatThrownBy(test::run).hasMessageContainingAll("nothing was tested at n2, n3", "a bug of the connector");
    }

    @Test
    void aFailedAssertionInALambdaEndsTheTest() throws IOException {
        var calls = new AtomicInteger();
        var test = SystemTest.of(system(CLIENT, ""))
                .client(server -> request -> {
                    if (request.get("type").equals("write") && calls.incrementAndGet() == 1) {
                        throw new AssertionError("a corrupt answer");
                    }
                    return ask(server.address("client"), request);
                })
                .nemesis("none")
                .time(Duration.ofSeconds(2))
                .report(directory.resolve("report"));

        assertThatThrownBy(test::run).hasMessageContainingAll("the client of n", "a corrupt answer");
    }

    @Test
    void aSystemThatIsRightOnceAndThenRefusesAllReadsHasNotRecovered() throws IOException {
        Path file = system(CLIENT, "");
        Files.writeString(file, Files.readString(file).replace("lin-kv", "g-counter"));
        var counter = new RationedCounter();
        var test = SystemTest.of(file)
                .client(server -> {
                    var client = new Object();
                    return request -> counter.answer(client, request);
                })
                .nemesis("none")
                .time(Duration.ofSeconds(3))
                .report(directory.resolve("report"));

        assertThatThrownBy(test::run).isInstanceOf(AssertionError.class).hasMessageContaining("were right once, but");
    }

    /** After an addition, each client may read twice: that is enough for one final read and the next probe. */
    private static final class RationedCounter {
        private final Map<Object, Integer> reads = new HashMap<>();
        private long value;

        synchronized Map<String, Object> answer(Object client, Map<String, Object> request) {
            if (request.get("delta") instanceof Number delta) {
                value += delta.longValue();
                reads.clear();
                return Map.of("type", "ok");
            }
            return reads.merge(client, 1, Integer::sum) <= 2
                    ? Map.of("type", "ok", "value", value)
                    : Map.of("type", "fail");
        }
    }

    @SuppressWarnings("unchecked")
    private static Map<String, Object> ask(InetSocketAddress server, Map<String, Object> request) throws IOException {
        try (var socket = new Socket(server.getAddress(), server.getPort())) {
            socket.getOutputStream().write((PlainJson.write(request) + "\n").getBytes(StandardCharsets.UTF_8));
            var answers = new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
            return (Map<String, Object>) PlainJson.read(answers.readLine());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aKilledTesterLeavesNoProcessAndNoFile(boolean usesProxies) throws Exception {
        Path file = system(CLIENT, usesProxies ? "proxies: true" : "");
        Path temporary = Files.createDirectory(directory.resolve("tmp"));
        Process tester = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Djava.io.tmpdir=" + temporary,
                        "-cp",
                        System.getProperty("java.class.path"),
                        JepsenLite.class.getName(),
                        "run",
                        "--system",
                        file.toString(),
                        "--nemesis",
                        "none",
                        "--time",
                        "10m",
                        "--report",
                        directory.resolve("report").toString(),
                        "--network",
                        usesProxies ? "proxy" : "namespaces")
                .redirectErrorStream(true)
                .start();
        List<ProcessHandle> started;
        try {
            assertThat(tester.inputReader().lines().anyMatch(line -> line.contains(" s of 600 s")))
                    .isTrue();
            started = tester.descendants().toList();
        } finally {
            tester.destroyForcibly();
        }

        assertThat(report("junit.xml")).contains("errors=\"1\"", "has not finished");
        assertThat(started).hasSizeGreaterThan(3);
        long end = System.nanoTime() + Duration.ofMinutes(2).toNanos();
        // A zombie has no command any more.
        while (started.stream().anyMatch(process -> process.info().command().isPresent()) && System.nanoTime() < end) {
            Thread.sleep(100);
        }
        assertThat(started).noneMatch(process -> process.info().command().isPresent());
        assertThat(temporary).isEmptyDirectory();
    }
}
