package io.raftkv.junit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/** Runs {@code cluster pipe} of an {@link Installation}. That process deletes all files when its input ends. Thread-safe. */
final class ClusterProcess {
    /** Deletes the directory when its input ends, in case that the cluster has not yet taken it over. */
    private static final String CLEAN_UP = "trap '' INT TERM HUP; read -r line; rm -rf \"$0\"";

    private static final String PATIENCE = "raftkv.jepsen.patience";

    /** A cluster that waits for its servers says so every 15 s. */
    static final String WAITING = "cluster: still waiting";

    /** How long the cluster may be silent. */
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(3 * Math.max(60, Long.getLong(PATIENCE, 0)));

    /** A read from a process cannot be interrupted. This thread also consumes the answers for which nobody waits any more. */
    private final ExecutorService exchanges = Executors.newSingleThreadExecutor(
            Thread.ofPlatform().name("raft-kv-cluster").daemon().factory());

    private final Process cleaner;
    private final Process process;

    private final Installation installation;
    private final Path directory;
    private volatile long heardAt;
    private volatile boolean hasAnswered;

    ClusterProcess(int size) throws IOException, URISyntaxException {
        installation = Installation.prepare();
        directory = Files.createTempDirectory("raft-kv-cluster-");
        // In a session of its own, it also survives the kill of a whole process group.
        cleaner = new ProcessBuilder(
                        "sh", "-c", "exec $(command -v setsid) sh -c \"$0\" \"$1\"", CLEAN_UP, directory.toString())
                .start();
        var properties = Stream.concat(
                Stream.of(System.getenv().getOrDefault("RAFTKV_JAVA_OPTS", "").split("\\s+"))
                        .filter(option -> option.startsWith("-D" + PATIENCE + "=")),
                Stream.ofNullable(System.getProperty(PATIENCE)).map(seconds -> "-D" + PATIENCE + "=" + seconds));
        var builder = installation.cluster(directory, properties.toList());
        builder.command().addAll(List.of("--size=" + size, "pipe"));
        // It forwards all traffic, so it must not starve on a busy machine either. It ends when its input does.
        builder.command().addAll(0, List.of("sh", "-c", "exec $(command -v setsid) \"$0\" \"$@\""));
        try {
            process = builder.start();
        } catch (IOException e) {
            cleaner.getOutputStream().close();
            throw e;
        }
    }

    /**
     * Returns the result of a command.
     *
     * @throws IllegalStateException with the command's error, or if the wait is interrupted or takes too long
     */
    String ask(String... words) {
        for (String word : words) {
            if (!word.matches("\\S+")) {
                throw new IllegalArgumentException("'" + word + "' is not a name: it must be one word");
            }
        }
        String command = String.join(" ", words);
        try {
            return await(exchanges.submit(() -> exchange(command)));
        } catch (RejectedExecutionException stopped) {
            throw new IllegalStateException(command + ": the cluster has ended", stopped);
        } catch (ExecutionException e) {
            throw new IllegalStateException(requireNonNull(e.getCause()).getMessage(), e.getCause());
        } catch (TimeoutException e) {
            throw new IllegalStateException(
                    command + ": the cluster (pid " + process.pid() + ") has not answered within "
                            + ANSWER_TIMEOUT.toSeconds() + " s; on a slow machine, add -D" + PATIENCE
                            + "=300 to the mvn command",
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(command + ": interrupted while it waited for the cluster", e);
        }
    }

    private String await(Future<String> answer) throws InterruptedException, ExecutionException, TimeoutException {
        while (true) {
            long before = heardAt;
            try {
                return answer.get(ANSWER_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            } catch (TimeoutException e) {
                if (heardAt == before) {
                    throw e;
                }
            }
        }
    }

    private String exchange(String command) {
        var printed = new StringBuilder();
        try {
            process.outputWriter(UTF_8).append(command).append('\n').flush();
            var lines = process.inputReader(UTF_8);
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                var answer = fieldsOf(line);
                if (line.startsWith(WAITING)) {
                    heardAt = System.nanoTime();
                    System.err.println(line);
                } else if (answer.has("result")) {
                    hasAnswered = true;
                    return answer.get("result").getAsString();
                } else if (answer.has("error")) {
                    throw new IllegalStateException(
                            command + ": " + answer.get("error").getAsString());
                } else {
                    printed.append('\n').append(line);
                }
            }
        } catch (IOException e) {
            throw new IllegalStateException(command + ": the cluster has ended", e);
        }
        throw new IllegalStateException(command + ": the cluster has ended" + printed + installation.advice());
    }

    /** None if the line is not a JSON object, as when the JVM prints a warning between the answers. */
    static JsonObject fieldsOf(String line) {
        try {
            return JsonParser.parseString(line) instanceof JsonObject fields ? fields : new JsonObject();
        } catch (JsonParseException notJson) {
            return new JsonObject();
        }
    }

    /** Returns when the servers and their files are gone. */
    void stop() {
        try {
            if (hasAnswered && process.isAlive() && !installation.hasArchive()) {
                installation.archiveClassesOf(directory);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        process.destroy();
        if (process.onExit()
                .completeOnTimeout(process, 1, TimeUnit.MINUTES)
                .join()
                .isAlive()) {
            process.destroyForcibly(); // its shell then cleans up
        }
        exchanges.shutdown();
        try {
            cleaner.getOutputStream().close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        cleaner.onExit()
                .completeOnTimeout(cleaner, ANSWER_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .join();
    }
}
