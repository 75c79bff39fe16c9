package io.raftkv.jepsen.process;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The process of a server, running or ended. */
record TestedProcess(Process process) {

    private static final int SECONDS_TO_END = 10;

    /**
     * Starts the process without waiting for it.
     *
     * @param log file to which its output is appended
     */
    static TestedProcess start(List<String> command, Map<String, String> environment, Path log) {
        var builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        builder.environment()
                .keySet()
                .removeIf(name -> name.startsWith("RAFTKV_")
                        || name.startsWith("ETCD_")
                        || name.equals("JAVA_TOOL_OPTIONS")
                        || name.equals("JDK_JAVA_OPTIONS"));
        builder.environment().putAll(environment);
        try {
            return new TestedProcess(builder.start());
        } catch (IOException e) {
            throw new HarnessException("cannot start '" + command.getFirst() + "': " + e.getMessage(), e);
        }
    }

    boolean isAlive() {
        return process.isAlive();
    }

    /** The exit code of a process that has ended. */
    int exitCode() {
        return process.exitValue();
    }

    /** Sends SIGKILL and waits for the end. */
    void kill() {
        process.destroyForcibly();
        try {
            if (!process.waitFor(SECONDS_TO_END, TimeUnit.SECONDS)) {
                throw new HarnessException("process " + process.pid() + " survives SIGKILL");
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Sends SIGSTOP, which pauses the process with its connections open. */
    void pause() {
        signal("STOP");
    }

    /** Sends SIGCONT. */
    void resume() {
        signal("CONT");
    }

    private void signal(String name) {
        if (process.isAlive()) {
            Shell.run("sh", "-c", "kill -s " + name + " " + process.pid());
        }
    }
}
