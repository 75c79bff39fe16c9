package io.raftkv.client.ctl.kv;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;

/**
 * A program and the processes that it has started, which can be stopped together. For use by one thread.
 *
 * <p>A process whose parent has exited is no longer a descendant, and Java cannot start a process group. Therefore the
 * program gets an environment variable with a unique name, by which such orphans are found on Linux.
 */
final class ProcessTree {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    /** How long killed processes may take to disappear. */
    private static final Duration KILL_TIME = Duration.ofSeconds(5);

    private final String mark = "KVCTL_" + UUID.randomUUID().toString().replace("-", "");
    private final Instant oldest = startOf(ProcessHandle.current());
    private final Process program;

    /** Parents come first, so that a shell does not answer the end of one command by starting the next. */
    private final Set<ProcessHandle> members = new LinkedHashSet<>();

    /**
     * Starts the program.
     *
     * @param start starts it with additional environment variables
     */
    ProcessTree(Map<String, String> environment, Function<Map<String, String>, Process> start) {
        var marked = new HashMap<>(environment);
        marked.put(mark, "1");
        program = start.apply(marked);
        members.add(program.toHandle());
    }

    Process program() {
        return program;
    }

    /**
     * Sends SIGTERM to all processes, and SIGKILL to those that still run after {@code grace}.
     *
     * @return false if a process still runs, for example because it belongs to another user
     */
    boolean stop(Duration grace) throws InterruptedException {
        long deadline = System.nanoTime() + grace.toNanos();
        findMembers();
        members.forEach(ProcessHandle::destroy);
        while (isRunning() && deadline - System.nanoTime() > 0) {
            Thread.sleep(POLL_INTERVAL);
        }
        deadline = System.nanoTime() + KILL_TIME.toNanos();
        do {
            members.forEach(ProcessHandle::destroyForcibly);
            Thread.sleep(POLL_INTERVAL);
        } while (isRunning() && deadline - System.nanoTime() > 0);
        return !isRunning();
    }

    private boolean isRunning() {
        findMembers();
        return members.stream().anyMatch(member -> member.isAlive() && !isZombie(member));
    }

    private void findMembers() {
        // The id of a program that has exited may belong to another process by now.
        if (program.isAlive()) {
            program.descendants().forEach(members::add);
        }
        ProcessHandle.allProcesses()
                .filter(process ->
                        !members.contains(process) && !startOf(process).isBefore(oldest))
                .filter(process -> process.parent().filter(members::contains).isPresent()
                        || read(process, "environ").contains(mark))
                .forEach(members::add);
    }

    /** A zombie has exited, but counts as alive until its parent notices. In a container, that may never happen. */
    private static boolean isZombie(ProcessHandle process) {
        return read(process, "status").contains("\nState:\tZ");
    }

    private static Instant startOf(ProcessHandle process) {
        return process.info().startInstant().orElse(Instant.MIN);
    }

    /** Empty if the process is gone or belongs to another user, or if the system is not Linux. */
    private static String read(ProcessHandle process, String file) {
        try {
            return Files.readString(Path.of("/proc", Long.toString(process.pid()), file), StandardCharsets.ISO_8859_1);
        } catch (IOException unreadable) {
            return "";
        }
    }
}
