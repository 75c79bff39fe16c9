package io.raftkv.jepsen.sequence.worker;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftkv.jepsen.os.Launch;
import io.raftkv.jepsen.os.Shell;
import io.raftkv.jepsen.os.StaleDirectories;
import io.raftkv.jepsen.os.TempDirectory;
import io.raftkv.jepsen.os.TestedProcess;
import io.raftkv.jepsen.process.HarnessException;
import io.raftkv.jepsen.process.internal.ProcessTrial;
import io.raftkv.jepsen.run.Plan;
import io.raftkv.jepsen.run.World;
import io.raftkv.jepsen.run.internal.Extension;
import io.raftkv.jepsen.sequence.PeerNetwork;
import io.raftkv.jepsen.sequence.VirtualTime;
import io.raftkv.jepsen.sequence.worker.WorkerMessage.MessageType;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The process of a {@link WorkerMain}. It starts with the first sequence and stays for the next ones, because a new JVM needs several
 * times as long for them. For one sequence at a time.
 */
public final class Worker implements Extension.SequenceRunner {

    /** The variable in which {@code .ci/coverage/run} gives the flag for JaCoCo's agent. */
    static final String COVERAGE_AGENT = "JEPSEN_COVERAGE_AGENT";

    /** Real time. A thread that spins or blocks in the kernel stops the virtual time, so the worker cannot notice that itself. */
    private static final Duration LONGEST_SILENCE = ProcessTrial.TIME_LIMIT.multipliedBy(2);

    /** The exit statuses after SIGINT and SIGTERM. */
    private static final int INTERRUPTED = 130;

    private static final int TERMINATED = 143;

    private static final List<String> JVM_FLAGS = List.of(
            "-ea",
            "-Xmx1g",
            "-Xmn256m",
            "-XX:TieredStopAtLevel=1",
            "-XX:ReservedCodeCacheSize=256m",
            "-XX:-UsePerfData",
            "-XX:+UseSerialGC", // the threads of other collectors wait in ways that virtual-time.c does not see
            "-Dio.netty.transport.noNative=true", // so does Netty's own epoll
            "-XX:ActiveProcessorCount=2", // this and IPv4 let it tell which server connects
            "-Djava.net.preferIPv4Stack=true",
            "-Dkeystore.pkcs12.keyPbeIterationCount=1", // each TLS context encrypts its key in memory
            "-Dlogback.configurationFile=logback-jepsen.xml",
            "-Draftkv.log=info",
            "--enable-native-access=ALL-UNNAMED",
            "-XX:+IgnoreUnrecognizedVMOptions",
            "--sun-misc-unsafe-memory-access=allow");

    private final List<Path> changes;
    private final TempDirectory temp = TempDirectory.open();
    private final Path log = temp.path().resolve("servers.log");
    private final Path library = temp.path().resolve("virtual-time.so");
    private BlockingQueue<WorkerMessage> messages = new LinkedBlockingQueue<>();
    private @Nullable TestedProcess process;
    private volatile boolean isClosed;

    /** The {@code changes} are directories with classes that replace the project's, such as an injected bug. */
    public Worker(List<Path> changes) {
        this.changes = List.copyOf(changes);
    }

    /** Builds the library for virtual time. Returns why this machine cannot run sequences; empty if it can. */
    @Override
    public String prepare() {
        if (!System.getProperty("os.name", "").equals("Linux")) {
            return "sequences need Linux";
        }
        if (!Shell.knows("gcc")) {
            return "sequences need gcc, which is not on the PATH; install it";
        }
        if (library.toString().matches(".*[ :].*")) { // LD_PRELOAD has no quoting
            return "sequences need a temporary directory without a space or colon; name another with -Djava.io.tmpdir";
        }
        try {
            if (!Files.exists(library)) {
                Shell.runWith(
                        Shell.script(VirtualTime.class, "virtual-time.c"),
                        List.of(
                                "gcc",
                                "-O2",
                                "-shared",
                                "-fPIC",
                                "-o",
                                library.toString(),
                                "-x",
                                "c",
                                "-",
                                "-ldl",
                                "-pthread"));
            }
            Shell.run("env", "LD_PRELOAD=" + library, "mkdir", "/proc/exit/0"); // fails unless the library is loaded
            return "";
        } catch (HarnessException failed) {
            return "sequences need the headers of glibc, and a temporary directory without noexec: "
                    + String.valueOf(failed.getMessage()).lines().findFirst().orElse("");
        }
    }

    /** The world for a test of a {@link SequenceKind}. */
    @Override
    public World open(Plan plan, Consumer<String> progress) {
        StaleDirectories.removeAll(Path.of(System.getProperty("java.io.tmpdir")), progress);
        return new SequenceWorld(plan, this, progress);
    }

    void begin(String kind, long seed) {
        try {
            Files.write(log, new byte[0]);
            if (process == null) {
                process = start();
            }
            var input = process.process().getOutputStream();
            input.write((kind + " " + seed + "\n").getBytes(UTF_8));
            input.flush();
        } catch (IOException e) {
            throw new HarnessException("cannot begin a sequence in " + temp.path() + ": " + e, e);
        }
    }

    private TestedProcess start() throws IOException {
        String obstacle = prepare();
        if (!obstacle.isEmpty()) {
            throw new HarnessException(obstacle);
        }
        var command = new ArrayList<>(JVM_FLAGS);
        command.addFirst(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        String first = changes.stream().map(path -> path + File.pathSeparator).collect(Collectors.joining());
        command.addAll(List.of(
                "-Djava.io.tmpdir=" + temp.path(),
                "-Djdk.net.hosts.file=" + Files.writeString(temp.path().resolve("hosts"), PeerNetwork.hostsFile()),
                "-cp",
                first + System.getProperty("java.class.path"),
                WorkerMain.class.getName()));
        var started = TestedProcess.start(Launch.of(command, Map.of("LD_PRELOAD", library.toString())), builder -> {
            builder.environment().compute("_JAVA_OPTIONS", (name, ofTester) -> System.getenv(COVERAGE_AGENT));
            // kvctl runs in this process, and must not use the user's own cluster or password.
            builder.environment().keySet().removeIf(name -> name.startsWith("ETCDCTL_") || name.startsWith("KVCTL_"));
            return builder.redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()));
        });
        temp.atEnd(() -> {
            isClosed = true;
            started.kill();
        });
        var own = new LinkedBlockingQueue<WorkerMessage>();
        messages = own;
        Thread.ofPlatform().daemon().start(() -> read(started.process(), own));
        return started;
    }

    private static void read(Process process, BlockingQueue<WorkerMessage> messages) {
        try {
            process.inputReader(UTF_8).lines().map(WorkerMessage::parse).forEach(messages::add);
        } catch (UncheckedIOException killed) {
            // The same as the end of the output.
        }
        int status = process.onExit().join().exitValue();
        if (status == INTERRUPTED || status == TERMINATED) {
            messages.add(new WorkerMessage(MessageType.IMPOSSIBLE, 0, "the run was stopped"));
        }
        messages.add(
                new WorkerMessage(MessageType.EXITED, 0, "the process of the servers has ended with status " + status));
    }

    /** Waits for the next message. */
    WorkerMessage next() {
        try {
            var message = messages.poll(LONGEST_SILENCE.toSeconds(), TimeUnit.SECONDS);
            if (isClosed) {
                throw new HarnessException("the run was stopped");
            }
            return message != null
                    ? message
                    : new WorkerMessage(
                            MessageType.LATE,
                            0,
                            "nothing has happened for " + LONGEST_SILENCE.toSeconds()
                                    + " s of real time; a thread may be spinning");
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new HarnessException("interrupted", interrupted);
        }
    }

    /** What the servers have logged since the sequence began. */
    String log() {
        try {
            return new String(Files.readAllBytes(log), UTF_8);
        } catch (IOException e) {
            throw new HarnessException("cannot read " + log + ": " + e, e);
        }
    }

    /** Ends the process, so that the next sequence gets a new one. */
    void kill() {
        if (process != null) {
            process.kill();
            process = null;
        }
    }

    @Override
    public void close() {
        temp.close();
    }
}
