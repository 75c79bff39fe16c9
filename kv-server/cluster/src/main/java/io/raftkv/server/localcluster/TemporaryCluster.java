package io.raftkv.server.localcluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.util.concurrent.Uninterruptibles;
import io.raftkv.raft.internal.storage.FileTrouble;
import io.raftkv.server.config.StartRefusedException;
import io.raftkv.server.observe.JsonString;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/** A supervised cluster for somebody's test, on free ports. Its servers and files go with this process, however that ends. */
final class TemporaryCluster {
    /** Tells the subcommands of {@code cluster} which cluster is meant. */
    static final String DIRECTORY_VARIABLE = "CLUSTER_DATA_DIR";

    /** Names a directory to use and delete. The JUnit extension has unpacked this program there. */
    private static final String DIRECTORY_PROPERTY = "raftkv.temporary-directory";

    /** The script {@code cluster} renames the application's variables with this prefix, so that they reach only the test. */
    private static final String SET_ASIDE = "raftkv_application_";

    /** Reads lists of process ids. When its input ends, it kills those of the last list, and deletes the directory. */
    private static final String CLEAN_UP = """
            trap '' INT TERM HUP
            while read -r line; do pids=$line; done
            kill -s KILL $pids
            rm -rf "$0" || { sleep 1; rm -rf "$0"; }
            """;

    private static final Duration CLEANER_INTERVAL = Duration.ofMillis(100);
    private static final int FAILED = 1;

    private final EventLog events = new EventLog();
    private final Path directory;
    private final Process cleaner;
    private final Supervisor supervisor;
    private final ClusterEvents watch;

    /**
     * Returns when all servers know the leader.
     *
     * @throws StartRefusedException if they do not start
     */
    TemporaryCluster(int size, String html) throws IOException {
        var members = LocalLayout.onFreePorts(size);
        String given = System.getProperty(DIRECTORY_PROPERTY);
        directory =
                given == null ? Files.createTempDirectory(temporaryDirectory(), "raft-kv-cluster-") : Path.of(given);
        // In a session of its own, it also survives the kill of a whole process group.
        cleaner = new ProcessBuilder(
                        "sh", "-c", "exec $(command -v setsid) sh -c \"$0\" \"$1\"", CLEAN_UP, directory.toString())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        Runtime.getRuntime().addShutdownHook(new Thread(this::cleanUp, "clean-up"));
        Thread.ofPlatform().name("process-ids").daemon().start(this::keepCleanerInformed);
        var out = new PrintStream(events, true, UTF_8);
        var launcher = ServerLauncher.fromSystemProperty().withListener(this::tellCleaner);
        var plain = new ProcessCluster(new ClusterFile(directory), launcher, out);
        plain.prepare(members);
        supervisor = new Supervisor(plain, members, /* startsInSlowMotion= */ false, html, out);
        watch = new ClusterEvents(plain, members, supervisor, out);
        supervisor.serveTest(watch::tellNewLines);
        supervisor.cluster().start(members);
        watch.begin();
        Thread.ofPlatform().name("events").daemon().start(this::follow);
        try {
            var leader = plain.await(
                    "the servers are not ready",
                    statuses -> ClusterView.leader(statuses)
                            .filter(any -> statuses.values().stream()
                                            .filter(LocalStatus::hasLeader)
                                            .count()
                                    == size));
            out.println(leader.getKey().name() + " leads, and the test begins");
        } catch (StartRefusedException failed) {
            Uninterruptibles.sleepUninterruptibly(Duration.ofSeconds(1)); // for the servers' last words
            throw new StartRefusedException(failed.getMessage() + "\n" + events.text(), failed);
        }
        watch.showLogs();
        supervisor.ready();
    }

    /** On Linux, Java ignores the variable that programs in other languages use. */
    private static Path temporaryDirectory() {
        String ofJava = System.getProperty("java.io.tmpdir");
        String variable = System.getenv().getOrDefault("TMPDIR", "");
        return Path.of(ofJava.equals("/tmp") && !variable.isEmpty() ? variable : ofJava)
                .toAbsolutePath();
    }

    private void follow() {
        try {
            while (true) {
                watch.step();
            }
        } catch (InterruptedException | StartRefusedException cleanedUp) {
            // This process is ending.
        }
    }

    private List<ProcessHandle> processes() {
        return ProcessHandle.current()
                .descendants()
                .filter(process -> process.pid() != cleaner.pid())
                .toList();
    }

    private void keepCleanerInformed() {
        try {
            while (true) {
                tellCleaner();
                Thread.sleep(CLEANER_INTERVAL);
            }
        } catch (IOException | InterruptedException cleanedUp) {
            // This process is ending.
        }
    }

    /** Synchronized, so that an older list never replaces a newer one. */
    private synchronized void tellCleaner() throws IOException {
        cleaner.outputWriter()
                .append(processes().stream()
                        .map(process -> " " + process.pid())
                        .collect(Collectors.joining("", "", "\n")))
                .flush();
    }

    private void cleanUp() {
        processes().forEach(ProcessHandle::destroyForcibly);
        try {
            cleaner.outputWriter().close();
            cleaner.onExit().join();
        } catch (IOException e) {
            System.err.println("cluster: cannot delete " + directory + ": " + FileTrouble.reason(e));
        }
    }

    /** Runs a command with the endpoints in its environment, and returns its exit status. A failure prints the events. */
    int exec(List<String> command) throws IOException, InterruptedException {
        var builder = new ProcessBuilder(command).inheritIO();
        for (String name : List.of("ETCD_ENDPOINTS", "ETCDCTL_ENDPOINTS", "RAFTKV_ENDPOINTS")) {
            builder.environment().put(name, supervisor.cluster().state().clientUrls());
        }
        System.getenv().forEach((name, value) -> {
            if (name.startsWith(SET_ASIDE)) {
                builder.environment().remove(name);
                builder.environment().putIfAbsent(name.substring(SET_ASIDE.length()), value);
            }
        });
        builder.environment().put(DIRECTORY_VARIABLE, directory.toString());
        Process test = builder.start();
        tellCleaner();
        int status = test.waitFor();
        if (status != 0) {
            System.err.println("The faults and events of the cluster:\n" + eventsSoFar());
        }
        return status;
    }

    /** Ends this process with its parent, whose signals may not reach it. */
    static void endWithParent() {
        ProcessHandle.current().parent().ifPresent(parent -> {
            // A command may be waiting. An exit never returns, so it must not take the common pool, which cleanUp
            // needs.
            var _ = parent.onExit()
                    .thenRun(() -> Thread.ofPlatform().name("exit").start(() -> System.exit(FAILED)));
        });
    }

    /** Answers each command with a line of JSON, until the input ends. */
    void pipe(BufferedReader in, PrintStream out) throws IOException {
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            var words = List.of(line.strip().split("\\s+"));
            try {
                out.println(answer(words));
            } catch (StartRefusedException refused) {
                out.println("{" + field("error", String.valueOf(refused.getMessage())) + "}");
            }
        }
    }

    private String answer(List<String> words) {
        if (words.getFirst().equals("events")) {
            return "{" + field("result", eventsSoFar()) + "}";
        }
        String result = supervisor.execute(words);
        // Programs expect a string as the result.
        return "{" + field("result", result) + (words.getFirst().equals("status") ? ",\"status\":" + result : "") + "}";
    }

    private String eventsSoFar() {
        watch.tellNewLines();
        return events.text();
    }

    private static String field(String name, String text) {
        return "\"" + name + "\":\"" + JsonString.escape(text) + "\"";
    }
}
