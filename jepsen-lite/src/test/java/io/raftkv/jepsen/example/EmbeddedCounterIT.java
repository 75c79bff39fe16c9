package io.raftkv.jepsen.example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftkv.raft.service.RaftClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.EngineFilter;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/** The project in {@code raft-core/example}, used as its page in the manual says. */
@Tag("slow")
class EmbeddedCounterIT {
    private static final Path EXAMPLE = Path.of("..", "raft-core", "example").toAbsolutePath();
    private static final List<Path> SOURCES = List.of(
            EXAMPLE.resolve("src/main/java/example/Counter.java"),
            EXAMPLE.resolve("src/test/java/example/CounterTest.java"));
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final Pattern LEADER = Pattern.compile("server (\\d) leads with fencing token (\\d+)");
    private static final int SERVERS = 4;

    private final List<Process> processes = new ArrayList<>();
    private int ports;

    @TempDir
    Path directory;

    @AfterEach
    void stop() {
        processes.forEach(EmbeddedCounterIT::kill);
    }

    @Test
    void exampleHasAtMost80LinesAndIsInTheManual() throws IOException {
        String manual = Files.readString(EXAMPLE.resolve("../docs/embed.md"));
        long lines = 0;
        for (Path source : SOURCES) {
            String code = Files.readString(source)
                    .replaceAll("(?m)^(package|import) .*\\n", "")
                    .strip();
            assertThat(manual).contains(code);
            lines += code.lines().count();
        }
        assertThat(lines).isLessThanOrEqualTo(80);
    }

    @Test
    void itsPartitionTestPasses() throws IOException, ClassNotFoundException {
        var arguments = Stream.concat(
                Stream.of("-proc:none", "-d", directory.toString()),
                SOURCES.stream().map(Path::toString));
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)))
                .isZero();
        var listener = new SummaryGeneratingListener();
        try (var loader = new URLClassLoader(
                new URL[] {directory.toUri().toURL()}, getClass().getClassLoader())) {
            var request = LauncherDiscoveryRequestBuilder.request()
                    .selectors(DiscoverySelectors.selectClass(loader.loadClass("example.CounterTest")))
                    .filters(EngineFilter.includeEngines("junit-jupiter"));
            LauncherFactory.create().execute(request.build(), listener);
        }

        assertThat(listener.getSummary().getFailures())
                .extracting(failure -> failure.getException().getMessage())
                .isEmpty();
        assertThat(listener.getSummary().getTestsSucceededCount()).isEqualTo(10);
    }

    @Test
    @SuppressWarnings("try") // the socket only reserves the ports
    void countsExactlyThroughAKilledLeaderAJoinAndALostMajority() throws IOException, InterruptedException {
        try (var unused = reservePorts()) {
            Process three = run("servers", 1);
            await().atMost(TIMEOUT).until(() -> !leaders().isEmpty());
            awaitVoters(3);
            Process client = run("client", 1, "count", "3000");
            await().atMost(TIMEOUT)
                    .pollInterval(Duration.ofMillis(5))
                    .until(() -> output("client").lines().count() > 100);
            MatchResult killed = leaders().getLast();
            String pid = output("servers").replaceAll("(?s).*server " + killed.group(1) + " is process (\\d+).*", "$1");
            ProcessHandle.of(Long.parseLong(pid)).orElseThrow().destroyForcibly();

            assertThat(client.waitFor()).as(output("client")).isZero();
            assertThat(output("client").lines())
                    .containsExactlyElementsOf(Stream.concat(
                                    IntStream.rangeClosed(1, 3_000).mapToObj(String::valueOf), Stream.of("total 3000"))
                            .toList());
            await().atMost(TIMEOUT)
                    .until(() -> Long.parseLong(leaders().getLast().group(2)) > Long.parseLong(killed.group(2)));

            Process fourth = run("fourth", 1, "start", "4");
            awaitVoters(SERVERS);
            assertThat(count(1)).isEqualTo("total 3001"); // three of four, so the new server has it

            kill(three);
            kill(fourth);
            var unusedServer = run("recovered", 2, "recover", "1", "data/1-4");
            await().atMost(TIMEOUT).until(() -> output("recovered").contains("leads"));
            assertThat(count(2)).isEqualTo("total 3002");
        }
    }

    private void awaitVoters(int count) {
        try (var observer = new RaftClient(
                1,
                IntStream.rangeClosed(1, 3)
                        .mapToObj(id -> "127.0.0.1:" + (ports + id))
                        .toArray(String[]::new))) {
            await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(
                            () -> observer.members().join(),
                            members -> members.voters().size() == count && !members.isJoint());
        }
    }

    private String count(int cluster) throws IOException, InterruptedException {
        assertThat(run("count", cluster, "count", "1").waitFor())
                .as(output("count"))
                .isZero();
        return output("count").lines().toList().getLast();
    }

    private List<MatchResult> leaders() throws IOException {
        return LEADER.matcher(output("servers")).results().toList();
    }

    private Process run(String name, int cluster, String... arguments) throws IOException {
        var builder = new ProcessBuilder(
                        Stream.concat(Stream.of(EXAMPLE.resolve("run").toString()), Stream.of(arguments))
                                .toList())
                .directory(directory.toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .redirectOutput(directory.resolve(name + ".log").toFile());
        builder.environment().put("RAFTKV_JAVA_OPTS", "-Dcluster=" + cluster + " -Dports=" + ports);
        processes.add(builder.start());
        return processes.getLast();
    }

    private String output(String name) throws IOException {
        return Files.readString(directory.resolve(name + ".log"));
    }

    private static void kill(Process process) {
        var all = Stream.concat(process.descendants(), Stream.of(process.toHandle()))
                .toList();
        all.forEach(ProcessHandle::destroyForcibly);
        all.forEach(each -> each.onExit().join());
    }

    /** Below the ports of outgoing connections. A test beside this one skips a block whose first port is taken. */
    private ServerSocket reservePorts() throws IOException {
        for (ports = 7_500; ports < 8_000; ports += SERVERS + 1) {
            try {
                for (int server = 1; server <= SERVERS; server++) {
                    new ServerSocket(ports + server, 1, InetAddress.getLoopbackAddress()).close();
                }
                return new ServerSocket(ports, 1, InetAddress.getLoopbackAddress());
            } catch (IOException taken) {
                // The next block may be free.
            }
        }
        throw new IOException("no block of ports is free");
    }
}
