package io.raftkv.server.process;

import static org.awaitility.Awaitility.await;

import io.raftkv.client.KvClient;
import io.raftkv.client.KvClientConfig;
import io.raftkv.client.KvException;
import io.raftkv.client.MemberStatus;
import io.raftkv.client.ctl.KvctlRun;
import io.raftkv.server.SmallDisk;
import io.raftkv.server.backup.command.Kvutl;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.awaitility.core.ConditionFactory;

/** Servers in separate processes, each on a tmpfs of its own. One thread starts and stops them; any may send requests. */
final class SmallDiskCluster implements AutoCloseable {

    /** What takes longer counts as never ending. */
    static final Duration TIMEOUT =
            Duration.ofSeconds(Long.getLong("raftkv.fulldisk.timeout", ServerProcess.TIMEOUT.toSeconds()));

    static final int MAX_TXN_OPS = 2_000;

    /** How a command has ended. */
    record Exit(int code, String output) {}

    private final ServerProcesses processes;
    private final List<TestMember> members;
    private final List<SmallDisk> mounted = new ArrayList<>();
    private final Map<TestMember, ServerProcess> running = new ConcurrentHashMap<>();
    private final Map<String, KvClient> clients = new ConcurrentHashMap<>();

    SmallDiskCluster(ServerProcesses processes, int size) {
        this.processes = processes;
        this.members = TestMember.several(size, processes.directory()).stream()
                .map(member -> new TestMember(
                        member.name(),
                        member.clientPort(),
                        member.peerPort(),
                        member.dataDir().resolve("data")))
                .toList();
    }

    /** Mounts the disks, or skips the test if that is not allowed, and starts the servers. */
    void startOnDisksOf(long bytes) throws IOException {
        for (var member : members) {
            mounted.add(SmallDisk.mount(Files.createDirectories(disk(member)), bytes >> 20));
        }
        members.forEach(member -> running.put(member, launch(member)));
        members.forEach(this::awaitAnswer);
    }

    List<TestMember> members() {
        return members;
    }

    List<TestMember> runningMembers() {
        return members.stream().filter(running::containsKey).toList();
    }

    static Path disk(TestMember member) {
        return Objects.requireNonNull(member.dataDir().getParent());
    }

    void resizeDisk(TestMember member, long bytes) {
        new SmallDisk(disk(member)).resize(Math.ceilDiv(bytes, 1 << 20));
    }

    /** The sizes of the files below a directory, by their relative paths. A server may be deleting some of them. */
    static Map<Path, Long> fileSizes(Path directory) {
        return await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .ignoreExceptionsInstanceOf(UncheckedIOException.class)
                .until(
                        () -> {
                            try (var files = Files.walk(directory)) {
                                return files.filter(Files::isRegularFile)
                                        .collect(Collectors.toMap(
                                                directory::relativize,
                                                file -> file.toFile().length()));
                            }
                        },
                        Objects::nonNull);
    }

    /** Starts a server that may end by itself. */
    ServerProcess launch(TestMember member, String... more) {
        var flags = member.flags(members, more);
        flags.add("--max-txn-ops=" + MAX_TXN_OPS);
        return processes.start(ServerBuild.underTest(), temporaryFilesOn(member), member.name(), flags);
    }

    /** As on a machine with one file system. The launchers keep RocksDB's library beside the jars. */
    private static List<String> temporaryFilesOn(TestMember member) {
        return List.of(
                "-Djava.io.tmpdir=" + disk(member),
                "-Draftkv.native-dir=" + Path.of("target", "native").toAbsolutePath());
    }

    void start(TestMember member, String... more) {
        adopt(member, launch(member, more));
    }

    /** From now on, this server must not end by itself. */
    void adopt(TestMember member, ServerProcess process) {
        running.put(member, process);
        awaitAnswer(member);
    }

    private void awaitAnswer(TestMember member) {
        waitFor(member.name() + " answers")
                .until(() -> status(member, "default").isPresent());
    }

    void stop(TestMember member) {
        requireAlive();
        running.remove(member).stop();
    }

    void kill(TestMember member) {
        requireAlive();
        running.remove(member).kill();
    }

    void deleteData(TestMember member) throws IOException {
        try (var files = Files.walk(member.dataDir())) {
            for (var file : files.skip(1).sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    List<String> log(TestMember member) {
        return ServerProcess.linesOf(processes.directory().resolve(member.name() + ".log"));
    }

    void requireAlive() {
        // Asked again, because a server that the test ends has left the map before.
        running.forEach((member, process) -> {
            if (!process.isAlive() && process.equals(running.get(member))) {
                throw new AssertionError(member.name() + " has stopped by itself: "
                        + process.output().getLast());
            }
        });
    }

    /** A wait that fails at once if a server stops. */
    ConditionFactory waitFor(String what) {
        return await(what)
                .atMost(TIMEOUT)
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(50))
                .failFast(() -> {
                    requireAlive();
                    return false;
                });
    }

    KvClient client(TestMember member, String keyspace) {
        return clients.computeIfAbsent(
                member.name() + "/" + keyspace,
                name -> new KvClient(KvClientConfig.of(List.of(member.endpoint()))
                        .withKeyspace(keyspace)
                        .requestTimeout(Duration.ofSeconds(10))));
    }

    KvClient client(String keyspace) {
        return client(foremost(keyspace), keyspace);
    }

    /** Repeats a request until it succeeds, because leaders change, and servers crash. */
    <T> T insist(String what, String keyspace, Function<KvClient, T> request) {
        var answer = new ArrayList<T>();
        waitFor(what + " in keyspace " + keyspace).untilAsserted(() -> {
            try {
                answer.add(request.apply(client(keyspace)));
            } catch (KvException failure) {
                throw new AssertionError(failure.getMessage(), failure);
            }
        });
        return answer.getFirst();
    }

    /** The member that has applied the most. The runbook tells clients to avoid one that has fallen behind. */
    TestMember foremost(String keyspace) {
        var foremost = members.getFirst();
        long most = -1;
        for (var member : members.size() == 1 ? List.<TestMember>of() : runningMembers()) {
            long applied =
                    status(member, keyspace).map(MemberStatus::raftAppliedIndex).orElse(-1L);
            if (applied > most) {
                most = applied;
                foremost = member;
            }
        }
        return foremost;
    }

    Optional<MemberStatus> status(TestMember member, String keyspace) {
        try {
            return Optional.of(client(member, keyspace).status(member.endpoint()));
        } catch (KvException startingOrBusy) {
            return Optional.empty();
        }
    }

    Exit kvctl(TestMember member, String... words) {
        var all = new ArrayList<>(
                List.of("--endpoints=" + member.endpoint(), "--command-timeout=" + TIMEOUT.toSeconds() + "s"));
        all.addAll(List.of(words));
        var run = KvctlRun.of(all);
        return new Exit(run.code(), (String.join("\n", run.out()) + "\n" + run.err()).strip());
    }

    /** Runs on the member's machine, in a process of its own, which can be killed if it never ends. */
    Exit kvutl(TestMember member, String... words) {
        var build = ServerBuild.underTest();
        var command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-Xmx512m",
                "--enable-native-access=ALL-UNNAMED",
                "-XX:+IgnoreUnrecognizedVMOptions",
                "--sun-misc-unsafe-memory-access=allow"));
        command.addAll(temporaryFilesOn(member));
        command.addAll(List.of("-cp", build.classPath(), Kvutl.class.getName()));
        command.addAll(List.of(words));
        return run("kvutl " + String.join(" ", words), command);
    }

    private Exit run(String name, List<String> command) {
        var output = processes.directory().resolve("command.log");
        try {
            var process = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
            try {
                if (!process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                    throw new AssertionError("never ends: " + name + "; it has printed: " + Files.readString(output));
                }
                return new Exit(process.exitValue(), Files.readString(output).strip());
            } finally {
                process.destroyForcibly().onExit().join();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for " + name, interrupted);
        }
    }

    @Override
    public void close() {
        running.values().forEach(ServerProcess::kill);
        clients.values().forEach(KvClient::close);
        mounted.forEach(SmallDisk::close);
    }
}
