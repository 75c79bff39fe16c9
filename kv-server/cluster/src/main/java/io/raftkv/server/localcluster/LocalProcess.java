package io.raftkv.server.localcluster;

import io.raftkv.common.ProgressDeadline;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/**
 * A process, identified by its id and its start time, because the operating system reuses process ids.
 *
 * @param pid the process id
 * @param startedAt the start time, in milliseconds since 1970
 */
record LocalProcess(long pid, long startedAt) {

    /**
     * Linux reports the start time relative to the boot time, which changes slightly when the clock is corrected. No
     * system reuses a process id within this tolerance.
     */
    private static final long START_TOLERANCE_MILLIS = 5_000;

    /** Signals that only the {@code kill} command can send. */
    enum Signal {
        /** Freezes the process. */
        STOP,
        /** Resumes a frozen process. */
        CONT
    }

    static LocalProcess of(ProcessHandle handle) {
        return new LocalProcess(handle.pid(), startOf(handle));
    }

    boolean isAlive() {
        return handle().isPresent();
    }

    /** Whether this process, or one that it has started, {@linkplain ProgressDeadline#isBusy is busy}. */
    boolean isBusy() {
        return handle().stream()
                .flatMap(handle -> Stream.concat(Stream.of(handle), handle.descendants()))
                .anyMatch(ProgressDeadline::isBusy);
    }

    /** Kills the process with SIGKILL. */
    void kill() {
        handle().ifPresent(ProcessHandle::destroyForcibly);
    }

    /** Asks the process to end, even if it is frozen. Does not wait. */
    void terminate() {
        handle().ifPresent(handle -> {
            handle.destroy();
            signal(Signal.CONT);
        });
    }

    /** Waits for the process to end, and returns whether it has. */
    boolean awaitEnd(Duration atMost) {
        var handle = handle();
        if (handle.isEmpty()) {
            return true;
        }
        try {
            handle.get().onExit().get(atMost.toMillis(), TimeUnit.MILLISECONDS);
            return true;
        } catch (TimeoutException stillAlive) {
            return false;
        } catch (ExecutionException impossible) {
            throw new IllegalStateException(impossible);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Sends a signal, if the process is alive. */
    void signal(Signal signal) {
        if (isAlive()) {
            run("sh", "-c", "kill -s " + signal + " " + pid); // not every system has a program of that name
        }
    }

    /** Whether the process is frozen by {@link Signal#STOP}. */
    boolean isPaused() {
        try { // most container images have no ps
            return isAlive()
                    && Files.readString(Path.of("/proc/" + pid + "/status")).contains("State:\tT");
        } catch (IOException notLinux) {
            return isPausedAccordingToPs();
        }
    }

    private boolean isPausedAccordingToPs() {
        // The ps of BusyBox cannot select a process.
        return isAlive()
                && run("ps", "-A", "-o", "pid=", "-o", "stat=")
                        .lines()
                        .anyMatch(line -> line.matches("\\s*" + pid + "\\s+T.*"));
    }

    private Optional<ProcessHandle> handle() {
        return ProcessHandle.of(pid).filter(ProcessHandle::isAlive).filter(this::isTheOneStarted);
    }

    private boolean isTheOneStarted(ProcessHandle handle) {
        return Math.abs(startOf(handle) - startedAt) <= START_TOLERANCE_MILLIS;
    }

    /** 0 if the system does not report the start time. In that case only the process id is compared. */
    private static long startOf(ProcessHandle handle) {
        return handle.info().startInstant().map(Instant::toEpochMilli).orElse(0L);
    }

    private static String run(String... command) {
        try {
            var process = new ProcessBuilder(command).redirectErrorStream(true).start();
            var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            process.waitFor();
            return output.strip();
        } catch (IOException missing) {
            throw new IllegalStateException("cannot run " + command[0] + "; is it installed?", missing);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return "";
        }
    }
}
