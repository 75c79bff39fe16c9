package io.raftkv.server.localcluster;

import com.google.gson.Gson;
import io.raftkv.common.ProgressDeadline;
import io.raftkv.raft.internal.storage.FileTrouble;
import io.raftkv.server.config.StartRefusedException;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/**
 * The file {@code supervisor} in the data directory of a local cluster, by which other terminals reach its {@link
 * Supervisor}. It contains the page's token, so only its owner can read it.
 *
 * @param page the address of the live page
 */
record SupervisorFile(LocalProcess process, URI page) {

    /** Longer than any command waits by itself. */
    private static final Duration TIMEOUT = ProgressDeadline.scale(Duration.ofSeconds(90));

    private static final Duration BETWEEN_LOOKS = Duration.ofMillis(5);

    private static Path in(Path clusterDir) {
        return clusterDir.resolve("supervisor");
    }

    /** Empty if the cluster has no supervisor, is a copy of one that has, or the file is damaged. The process of one that was killed is not alive. */
    static Optional<SupervisorFile> read(Path clusterDir) {
        try {
            String[] fields = Files.readString(in(clusterDir)).strip().split(" ", 4);
            if (fields.length > 3 && !fields[3].equals(ClusterFile.keyOf(clusterDir))) {
                return Optional.empty();
            }
            var process = new LocalProcess(Long.parseLong(fields[0]), Long.parseLong(fields[1]));
            return Optional.of(new SupervisorFile(process, URI.create(fields[2])));
        } catch (NoSuchFileException
                | CharacterCodingException
                | IllegalArgumentException
                | IndexOutOfBoundsException unusable) {
            return Optional.empty();
        } catch (IOException e) {
            throw new StartRefusedException(in(clusterDir) + " cannot be read: " + FileTrouble.reason(e), e);
        }
    }

    /** Empty unless the cluster has a supervisor that runs. */
    static Optional<SupervisorFile> ofRunning(Path clusterDir) {
        return read(clusterDir).filter(supervisor -> supervisor.process().isAlive());
    }

    void write(Path clusterDir) throws IOException {
        Path next = Files.createTempFile(clusterDir, "supervisor", ".next"); // only for its owner
        Files.writeString(
                next,
                process.pid() + " " + process.startedAt() + " " + page + " " + ClusterFile.keyOf(clusterDir) + "\n");
        Files.move(next, in(clusterDir), StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    static void delete(Path clusterDir) {
        try {
            Files.deleteIfExists(in(clusterDir));
        } catch (IOException e) {
            throw new StartRefusedException(in(clusterDir) + " cannot be deleted: " + FileTrouble.reason(e), e);
        }
    }

    /** Lets the supervisor {@linkplain LiveCommands#execute execute} a command. */
    String send(List<String> words) {
        var request = HttpRequest.newBuilder(page.resolve("command"))
                .POST(HttpRequest.BodyPublishers.ofString(new Gson().toJson(words)))
                .build();
        try (HttpClient client = ClusterView.newClient()) {
            var answer = client.sendAsync(request, HttpResponse.BodyHandlers.ofString());
            var deadline = new ProgressDeadline(TIMEOUT, process::isBusy);
            while (!answer.isDone() && !deadline.hasPassed()) {
                LockSupport.parkNanos(BETWEEN_LOOKS.toNanos());
            }
            answer.cancel(true);
            var response = answer.handle((received, failure) -> received).join();
            if (response == null) {
                throw new StartRefusedException("the process that supervises the cluster (pid " + process.pid()
                        + ") does not answer; resume it if it is suspended, or stop the cluster");
            } else if (response.statusCode() != 200) {
                throw new StartRefusedException(response.body());
            }
            return response.body();
        }
    }
}
