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
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.EngineFilter;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/** What holds for each of the library's examples, and how its processes are run. */
abstract class ExampleProject {
    static final Duration TIMEOUT = Duration.ofMinutes(5);
    static final int SERVERS = 4;

    final List<Process> processes = new ArrayList<>();
    int ports;

    @TempDir
    Path directory;

    private final Path example;
    private final String mainClass;
    private final List<Path> sources;
    private final String page;
    private final int maxLines;
    private final int seeds;

    ExampleProject(String project, String mainClass, String page, int maxLines, int seeds) {
        this.example = Path.of("..", "raft-core", project).toAbsolutePath();
        this.mainClass = mainClass;
        this.sources = List.of(
                example.resolve("src/main/java/example/" + mainClass + ".java"),
                example.resolve("src/test/java/example/" + mainClass + "Test.java"));
        this.page = page;
        this.maxLines = maxLines;
        this.seeds = seeds;
    }

    @AfterEach
    void stop() {
        processes.forEach(ExampleProject::kill);
    }

    @Test
    void exampleIsShortAndIsInTheManual() throws IOException {
        String manual = manual();
        long lines = 0;
        for (Path source : sources) {
            String code = Files.readString(source)
                    .replaceAll("(?m)^(package|import) .*\\n", "")
                    .strip();
            assertThat(manual).contains(code);
            lines += code.lines().count();
        }
        assertThat(lines).isLessThanOrEqualTo(maxLines);
    }

    @Test
    void itsPartitionTestPasses() throws IOException, ClassNotFoundException {
        var arguments = Stream.concat(
                Stream.of("-proc:none", "-d", directory.toString()),
                sources.stream().map(Path::toString));
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)))
                .isZero();
        var listener = new SummaryGeneratingListener();
        try (var loader = new URLClassLoader(
                new URL[] {directory.toUri().toURL()}, getClass().getClassLoader())) {
            var request = LauncherDiscoveryRequestBuilder.request()
                    .selectors(DiscoverySelectors.selectClass(loader.loadClass("example." + mainClass + "Test")))
                    .filters(EngineFilter.includeEngines("junit-jupiter"));
            LauncherFactory.create().execute(request.build(), listener);
        }

        assertThat(listener.getSummary().getFailures())
                .extracting(failure -> failure.getException().getMessage())
                .isEmpty();
        assertThat(listener.getSummary().getTestsSucceededCount()).isEqualTo(seeds);
    }

    String manual() throws IOException {
        return Files.readString(example.resolve("../docs/" + page));
    }

    /** The arguments of each command at a prompt on the page, in order. All must call this example's script. */
    Queue<String[]> commandsOnPage() throws IOException {
        var commands = new ArrayDeque<String[]>();
        for (String line :
                manual().lines().filter(each -> each.startsWith("$ ")).toList()) {
            String[] words = line.replaceFirst(" +#.*", "").split(" +", -1);
            assertThat(words[1]).isEqualTo("raft-core/" + example.getFileName() + "/run");
            commands.add(Arrays.copyOfRange(words, 2, words.length));
        }
        return commands;
    }

    void awaitVoters(int count) {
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

    Process run(String name, int cluster, String... arguments) throws IOException {
        var builder = new ProcessBuilder(
                        Stream.concat(Stream.of(example.resolve("run").toString()), Stream.of(arguments))
                                .toList())
                .directory(directory.toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .redirectOutput(directory.resolve(name + ".log").toFile());
        builder.environment()
                .put(
                        "RAFTKV_JAVA_OPTS",
                        "-Dcluster=" + cluster + " -Dports=" + ports + " -Djava.io.tmpdir=" + directory);
        processes.add(builder.start());
        return processes.getLast();
    }

    String output(String name) throws IOException {
        return Files.readString(directory.resolve(name + ".log"));
    }

    static void kill(Process process) {
        var all = Stream.concat(process.descendants(), Stream.of(process.toHandle()))
                .toList();
        all.forEach(ProcessHandle::destroyForcibly);
        all.forEach(each -> each.onExit().join());
    }

    /** Below the ports of outgoing connections. A test beside this one skips a block whose first port is taken. */
    ServerSocket reservePorts() throws IOException {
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
