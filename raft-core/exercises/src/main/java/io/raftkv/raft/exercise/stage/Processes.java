package io.raftkv.raft.exercise.stage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.raftkv.jepsen.node.internal.SteppedNode;
import io.raftkv.jepsen.os.TempDirectory;
import io.raftkv.raft.exercise.course.Unusable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The processes of a student's program, one for each server. They serve many runs, because {@code init} starts a server anew. */
final class Processes implements AutoCloseable {

    /** For one step, in real time. It covers the start of a process on a busy machine. */
    private static final Duration TIMEOUT = Duration.ofSeconds(Long.getLong("raftkv.jepsen.patience", 20));

    /** A step that computes for so long is in an endless loop, however busy the machine is. */
    private static final Duration MAX_CPU = TIMEOUT.dividedBy(5);

    /** A place in a stack trace of Java, Go or Python. */
    private static final Pattern PLACE = Pattern.compile("[(/]([\\w-]++\\.(?:java|go|py))(?::|\", line )(\\d+)");

    private static final int POLLS_FOR_STACK = 50;
    private static final int MAX_LINES_PER_STEP = 20;
    private static final int MAX_LINE_LENGTH = 300;
    private static final long POLL_NANOS = 100_000_000;
    private static final long MAX_PRINTED_BYTES = 256 << 20;
    private static final int KEPT_BYTES = 1 << 20;

    private final List<String> command;
    private final TempDirectory temp = TempDirectory.open("raft-servers-");
    private final Map<String, SteppedNode> running = new ConcurrentHashMap<>();
    private final Set<String> ownFiles;
    private final Map<String, Long> shownBytes = new HashMap<>();

    /** Where the stacks begin that a runtime has printed on request. They are not the student's output. */
    private final Map<String, Long> dumpedAt = new HashMap<>();

    private boolean hasHung;

    /** @param ownFiles the names of the student's source files */
    Processes(List<String> command, Set<String> ownFiles) {
        this.ownFiles = ownFiles;
        this.command = command;
        temp.atEnd(() -> running.values().forEach(SteppedNode::close));
    }

    /** Starts the process if it is not running, and forgets what it has printed. */
    void prepare(Server server) {
        try {
            Files.write(logOf(server.name), new byte[0]);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        shownBytes.remove(server.name);
        dumpedAt.remove(server.name);
        running.computeIfAbsent(server.name, name -> {
            var builder = new ProcessBuilder(command)
                    .directory(temp.path().toFile())
                    .redirectError(ProcessBuilder.Redirect.appendTo(logOf(name).toFile()));
            builder.environment().putAll(Program.ENVIRONMENT);
            return new SteppedNode(name, builder);
        });
    }

    /** @throws Violation if the process ends, hangs, or prints something that is no message */
    SteppedNode.Reaction step(Server server, String input) {
        SteppedNode node = requireNonNull(running.get(server.name));
        var watchdog = new Watchdog(server, node);
        var reaction = node.step(input, watchdog::isTooLate);
        if (reaction.breach().isEmpty()) {
            return reaction;
        } else if (temp.wasShutDown()) {
            throw new Unusable("the check was stopped");
        }
        SteppedNode.Breach breach = reaction.breach().get();
        running.remove(server.name);
        hasHung |= breach.isSilent();
        String text = breach.hasEnded()
                ? server + " crashed" + causeOfCrash(server)
                : breach.text()
                        + (breach.isSilent()
                                ? "; look for an endless loop, or a call that waits" + watchdog.place
                                : "");
        throw new Violation(PaperRule.RUNS, server.name, server.lastStep, text);
    }

    private String causeOfCrash(Server server) {
        return printedBy(server.name).reversed().stream()
                .filter(line -> line.matches("(panic|fatal error|[\\w.]*(Error|Exception))\\b.*"))
                .findFirst()
                .map(line -> ": " + line)
                .orElse(", or ended its process");
    }

    /** Whether a step has run into the timeout, which is too slow to repeat. */
    boolean hasHung() {
        return hasHung;
    }

    /** Ends a server's process with SIGKILL. {@link #prepare} starts another. */
    void kill(Server server) {
        Optional.ofNullable(running.remove(server.name)).ifPresent(SteppedNode::close);
    }

    /** The end of what a server has printed in this run. */
    List<String> printedBy(String server) {
        return printedBy(server, Math.max(0, logOf(server).toFile().length() - KEPT_BYTES));
    }

    /** The beginning of what it has printed since the last call. */
    List<String> newlyPrintedBy(String server) {
        long from = shownBytes.getOrDefault(server, 0L);
        shownBytes.put(server, logOf(server).toFile().length());
        return printedBy(server, from).stream()
                .limit(MAX_LINES_PER_STEP)
                .map(line -> line.substring(0, Math.min(line.length(), MAX_LINE_LENGTH)))
                .toList();
    }

    private List<String> printedBy(String server, long fromByte) {
        try (var log = Files.newInputStream(logOf(server))) {
            log.skipNBytes(fromByte);
            return new String(
                            log.readNBytes(Math.clamp(
                                    dumpedAt.getOrDefault(server, Long.MAX_VALUE) - fromByte, 0, KEPT_BYTES)),
                            UTF_8)
                    .lines()
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Path logOf(String server) {
        return temp.path().resolve(server + ".log");
    }

    @Override
    public void close() {
        temp.close();
    }

    /** Decides when to give up on one step, and then finds the line at which it is. */
    private final class Watchdog {
        private final Server server;
        private final SteppedNode node;
        private final long begun = System.nanoTime();
        private @Nullable Duration cpuBefore;
        private String place = "";

        Watchdog(Server server, SteppedNode node) {
            this.server = server;
            this.node = node;
        }

        boolean isTooLate() {
            long waited = System.nanoTime() - begun;
            if (waited < POLL_NANOS) {
                return false;
            } else if (logOf(server.name).toFile().length() > MAX_PRINTED_BYTES) {
                return true;
            }
            Duration cpu = node.handle().info().totalCpuDuration().orElse(Duration.ZERO);
            cpuBefore = Objects.requireNonNullElse(cpuBefore, cpu);
            boolean isTooLate =
                    waited > TIMEOUT.toNanos() || cpu.minus(cpuBefore).compareTo(MAX_CPU) > 0;
            if (isTooLate) {
                findPlace();
            }
            return isTooLate;
        }

        /** All three runtimes print their stacks on SIGQUIT, the innermost call first. */
        private void findPlace() {
            long printed = logOf(server.name).toFile().length();
            try {
                new ProcessBuilder("sh", "-c", "kill -QUIT " + node.handle().pid()).start();
            } catch (IOException noSignals) {
                return;
            }
            for (int poll = 0; poll < POLLS_FOR_STACK && place.isEmpty(); poll++) {
                LockSupport.parkNanos(POLL_NANOS);
                place = printedBy(server.name, printed).stream()
                        .flatMap(line -> PLACE.matcher(line).results())
                        .filter(found -> ownFiles.contains(found.group(1)))
                        .map(found -> ", at " + found.group(1) + ":" + found.group(2))
                        .findFirst()
                        .orElse("");
            }
            dumpedAt.put(server.name, printed);
        }
    }
}
