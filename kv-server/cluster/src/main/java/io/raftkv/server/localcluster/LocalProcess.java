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
 * @param startedAt stands for the start time, and does not change when the time of day is set
 */
record LocalProcess(long pid, long startedAt) {

    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");

    /** In {@code /proc/PID/stat}, counted from the field after the program's name. */
    private static final int START_FIELD = 19;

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

    /** Waits for the process to end, and kills it if it has not. Returns whether it has ended by itself. */
    boolean awaitEndOrKill(Duration atMost) {
        if (awaitEnd(atMost)) {
            return true;
        }
        kill();
        awaitEnd(atMost);
        return false;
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
        return startOf(handle) == startedAt;
    }

    /**
     * On Linux, the boot and the ticks since then, because Java would add the time of the boot, which moves with the clock. Other
     * systems record the time of day once. If they do not, the result is 0, and only the process id is compared.
     */
    private static long startOf(ProcessHandle handle) {
        try {
            String stat = Files.readString(Path.of("/proc/" + handle.pid() + "/stat"), StandardCharsets.ISO_8859_1);
            long ticks =
                    Long.parseLong(stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1)[START_FIELD]);
            return ((long) Files.readString(BOOT_ID).hashCode() << Integer.SIZE) + ticks;
        } catch (IOException notLinux) {
            return handle.info().startInstant().map(Instant::toEpochMilli).orElse(0L);
        }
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
