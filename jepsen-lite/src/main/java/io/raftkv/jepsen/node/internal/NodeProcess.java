package io.raftkv.jepsen.node.internal;

import io.raftkv.common.UnicodeText;
import io.raftkv.jepsen.process.HarnessException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One process of a node, with its pipes. No method waits for the process to read or write, so it cannot stop the tester. For
 * one thread, except {@link #kill}.
 */
final class NodeProcess {

    static final int MAX_LINE_BYTES = 16 << 20;
    private static final long MAX_UNREAD_BYTES = 64L << 20;

    /** Fits into the empty pipe of every system. */
    private static final int PIPE_BYTES = 4 << 10;

    private static final int BYTES_PER_READ = 64 << 10;
    private static final int FIRST_LINE_BYTES = 256;
    private static final long EXIT_MILLIS = 1_000;
    private static final int SIGINT_EXIT = 130;
    private static final int SIGTERM_EXIT = 143;
    private static final boolean HAS_PROC = Files.isDirectory(Path.of("/proc/self/task"));

    private final String name;
    private final Path program;
    private final Process process;
    private final ExecutorService writer =
            Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().factory());
    private final AtomicLong unwrittenBytes = new AtomicLong();
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();
    private volatile boolean isInputClosed;
    private List<ProcessHandle> family;
    private long lines;
    private boolean hadSeveralThreads;

    /**
     * Starts a process.
     *
     * @throws HarnessException if the command cannot be run
     */
    NodeProcess(String name, ProcessBuilder command) {
        this.name = name;
        this.program = Path.of(command.command().getFirst());
        try {
            process = command.start();
        } catch (IOException e) {
            String advice = !Files.isRegularFile(program)
                    ? "there is no such program"
                    : Files.isExecutable(program)
                            ? "check that its first line names an interpreter that exists, and does not end with CR LF"
                            : "make it executable with chmod +x, or put its interpreter before it";
            throw new HarnessException("cannot run " + program + ": " + advice, e);
        }
        family = List.of(process.toHandle());
    }

    /**
     * Sends lines to the process.
     *
     * @param hasReadAll whether it is known to have read all earlier ones
     */
    void write(String text, boolean hasReadAll) {
        byte[] bytes = (text + "\n").getBytes(StandardCharsets.UTF_8);
        long unwritten = unwrittenBytes.addAndGet(bytes.length);
        if (unwritten > MAX_UNREAD_BYTES) {
            throw new ProtocolViolation(
                    name, "deaf", "does not read its input: " + (MAX_UNREAD_BYTES >> 20) + " MiB of messages wait");
        }
        if (hasReadAll && unwritten == bytes.length && bytes.length <= PIPE_BYTES) {
            write(bytes);
        } else {
            writer.execute(() -> write(bytes));
        }
    }

    private void write(byte[] bytes) {
        try {
            process.getOutputStream().write(bytes);
            process.getOutputStream().flush();
        } catch (IOException closed) {
            isInputClosed = true;
        }
        unwrittenBytes.addAndGet(-bytes.length);
    }

    /**
     * Passes on some of the messages that have arrived. Returns false if there was no output.
     *
     * @throws ProtocolViolation if a line is not a message, or the process has ended
     */
    boolean read(Consumer<NodeMessage> receiver) {
        boolean isBroken = isInputClosed || !process.isAlive(); // before reading, so that its last words count
        byte[] bytes;
        try {
            var output = process.getInputStream();
            bytes = output.readNBytes(Math.min(output.available(), BYTES_PER_READ));
        } catch (IOException e) {
            throw new HarnessException("cannot read the output of " + name + ": " + e.getMessage(), e);
        }
        if (bytes.length == 0 && isBroken) {
            throw ending();
        }
        int from = 0;
        for (int at = 0; at < bytes.length; at++) {
            if (bytes[at] == '\n') {
                line.write(bytes, from, at - from);
                from = at + 1;
                finishLine(receiver);
            }
        }
        line.write(bytes, from, bytes.length - from);
        if (line.size() > MAX_LINE_BYTES) {
            throw ProtocolViolation.ofLine(
                    name, lines + 1, unfinishedLine(), "expected its end within " + (MAX_LINE_BYTES >> 20) + " MiB");
        }
        return bytes.length > 0;
    }

    private void finishLine(Consumer<NodeMessage> receiver) {
        lines++;
        String text;
        try {
            text = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(line.toByteArray()))
                    .toString();
        } catch (CharacterCodingException e) {
            throw ProtocolViolation.ofLine(name, lines, unfinishedLine(), "expected UTF-8");
        }
        line.reset();
        text = UnicodeText.withoutMark(text).strip();
        if (!text.isEmpty()) {
            receiver.accept(NodeMessage.parse(name, lines, text));
        }
    }

    /** What the process has printed since its last line ended. */
    String unfinishedLine() {
        return line.toString(StandardCharsets.UTF_8);
    }

    private ProtocolViolation ending() {
        if (!awaitExit()) {
            return new ProtocolViolation(
                    name, "closed", "closed its standard input; expected it to read messages until the end");
        }
        if (process.exitValue() == SIGINT_EXIT || process.exitValue() == SIGTERM_EXIT) {
            // The signal may have gone to the whole process group. Then the tester is about to end, too.
            LockSupport.parkNanos(EXIT_MILLIS * 1_000_000);
        }
        String flaw = lines == 0 && process.exitValue() != 0 ? flawOfFirstLine() : "";
        if (!flaw.isEmpty()) {
            throw new HarnessException("cannot run " + program + ": " + flaw);
        }
        String rest = line.size() == 0 ? "" : " and the unfinished line " + ProtocolViolation.quote(unfinishedLine());
        return new ProtocolViolation(
                name,
                "ended",
                "ended with exit status " + process.exitValue() + " after " + lines + (lines == 1 ? " line" : " lines")
                        + rest + "; expected it to run until its input ends");
    }

    /** Why a script has not reached its interpreter; empty if nothing is known. Without a line #!, the system runs it with sh. */
    private String flawOfFirstLine() {
        String start;
        try (var input = Files.newInputStream(program)) {
            start = new String(input.readNBytes(FIRST_LINE_BYTES), StandardCharsets.UTF_8);
        } catch (IOException onThePath) {
            return "";
        }
        if (start.startsWith("\uFEFF")) {
            return "it begins with a byte order mark; save it as UTF-8 without one";
        } else if (start.startsWith("#!")) {
            return start.split("\n", -1)[0].endsWith("\r")
                    ? "its first line ends with CR LF; save it with LF line ends"
                    : "";
        }
        boolean isOtherScript =
                start.indexOf(0) < 0 && program.toString().matches(".*\\.(py|[cm]?js|rb|pl|lua|php|clj)");
        return isOtherScript
                ? "its first line names no interpreter; add one with #!, or put its interpreter before it"
                : "";
    }

    /** Finds the processes that this one has started, such as the program behind a script. */
    void findChildren() {
        family = Stream.concat(Stream.of(process.toHandle()), process.descendants())
                .toList();
    }

    /** Whether {@link #isAsleep} can tell, which only Linux allows. */
    static boolean canSeeSleep() {
        return HAS_PROC;
    }

    /** Whether the process has been given all input, and none of its threads runs. */
    boolean isAsleep() {
        return unwrittenBytes.get() == 0 && family.stream().allMatch(member -> isAsleep(member.pid()));
    }

    /** Whether {@link #isAsleep} has ever seen more than one thread in a process. */
    boolean hadSeveralThreads() {
        return hadSeveralThreads;
    }

    private boolean isAsleep(long pid) {
        try (var threads = Files.newDirectoryStream(Path.of("/proc/" + pid + "/task"))) {
            for (Path thread : threads) {
                hadSeveralThreads |= !thread.endsWith(Long.toString(pid));
                String stat = Files.readString(thread.resolve("stat"), StandardCharsets.ISO_8859_1);
                char state = stat.charAt(stat.lastIndexOf(')') + 2);
                if (state == 'R' || state == 'D') {
                    return false;
                }
            }
            return true;
        } catch (IOException | DirectoryIteratorException | IndexOutOfBoundsException ended) {
            return !Files.exists(Path.of("/proc/" + pid));
        }
    }

    /** Sends a signal, such as {@code STOP}, to the process and its children. */
    void signal(String signal) {
        findChildren();
        String pids = family.stream().map(member -> " " + member.pid()).collect(Collectors.joining());
        try {
            new ProcessBuilder("sh", "-c", "kill -" + signal + pids)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start()
                    .onExit()
                    .join();
        } catch (IOException e) {
            throw new HarnessException("cannot send SIG" + signal + " to " + name + ": " + e.getMessage(), e);
        }
    }

    /** Ends the process and its children at once. Any thread may call it. */
    void kill() {
        var all = Stream.concat(family.stream(), process.descendants()).toList();
        all.forEach(ProcessHandle::destroyForcibly);
        awaitExit();
        // Closing the pipes waits for a write in progress, which a process that has escaped could block forever.
        Thread.ofPlatform().daemon().start(process::destroyForcibly);
        writer.shutdownNow();
    }

    ProcessHandle handle() {
        return process.toHandle();
    }

    private boolean awaitExit() {
        try {
            return process.waitFor(EXIT_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return !process.isAlive();
        }
    }
}
