package io.raftkv.server.localcluster;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import com.google.gson.Gson;
import com.google.gson.JsonParseException;
import io.raftkv.raft.internal.storage.FileTrouble;
import io.raftkv.server.config.StartRefusedException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The file {@code cluster.json} in the data directory of a local cluster: its servers and their processes. It is
 * replaced atomically.
 */
final class ClusterFile {

    private record Content(
            @Nullable String directory, @Nullable List<@Nullable Member> members) {}

    private record Member(
            @Nullable String name,
            @Nullable Integer clientPort,
            @Nullable Integer peerPort,
            boolean joins,
            @Nullable Long pid,
            @Nullable Long startedAt) {}

    private final Path directory;
    private final Path file;

    ClusterFile(Path directory) {
        this.directory = directory;
        this.file = directory.resolve("cluster.json");
    }

    /** The data directory of the cluster. */
    Path directory() {
        return directory;
    }

    /**
     * A word that tells a directory from its copies, whose files name the processes of the original. It stays the same if the
     * directory is renamed.
     */
    static String keyOf(Path directory) throws IOException {
        return String.valueOf(
                Files.readAttributes(directory, BasicFileAttributes.class).fileKey());
    }

    /**
     * The last state written, in a copy without the processes; empty if no cluster was ever started in this directory.
     *
     * @throws StartRefusedException if the file is damaged
     */
    Optional<LocalClusterState> read() {
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        try {
            var content = required(new Gson().fromJson(Files.readString(file), Content.class));
            var state = parse(content);
            boolean isCopy = content.directory() != null && !keyOf(directory).equals(content.directory());
            return Optional.of(isCopy ? LocalClusterState.stopped(state.members()) : state);
        } catch (IOException e) {
            throw new StartRefusedException(file + " cannot be read: " + FileTrouble.reason(e), e);
        } catch (JsonParseException damaged) {
            throw new StartRefusedException(
                    file
                            + " is damaged; repair it, or stop the servers manually and delete it. It has their ports,"
                            + " but not their data",
                    damaged);
        }
    }

    /**
     * Changes the file, if it exists, while no other thread or process does.
     *
     * @return the state before the change
     */
    Optional<LocalClusterState> update(UnaryOperator<LocalClusterState> change) {
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        return exclusively(() -> {
            var before = read();
            before.map(change).ifPresent(this::write);
            return before;
        });
    }

    /** Runs an action while no other thread or process can {@link #update} the file. Calls may be nested. */
    <T> T exclusively(Supplier<T> action) {
        if (Thread.holdsLock(ClusterFile.class)) {
            return action.get();
        }
        synchronized (ClusterFile.class) {
            try (var channel = FileChannel.open(directory.resolve("cluster.lock"), CREATE, WRITE);
                    var _ = channel.lock()) {
                return action.get();
            } catch (IOException e) {
                throw cannotWrite(e);
            }
        }
    }

    private StartRefusedException cannotWrite(IOException e) {
        return new StartRefusedException("--data-dir " + directory + " cannot be written: " + FileTrouble.reason(e), e);
    }

    /** Replaces the file. */
    void write(LocalClusterState state) {
        try {
            Files.createDirectories(directory);
            var next = directory.resolve("cluster.json.next");
            Files.writeString(next, print(state));
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException e) {
            throw cannotWrite(e);
        }
    }

    private static LocalClusterState parse(Content content) {
        var members = new ArrayList<LocalMember>();
        var processes = new HashMap<String, LocalProcess>();
        for (var entry : required(content.members())) {
            var member = required(entry);
            var name = required(member.name());
            if (!name.matches("n[1-9]\\d{0,4}")) {
                throw new JsonParseException("no name of a server");
            }
            members.add(new LocalMember(name, port(member.clientPort()), port(member.peerPort()), member.joins()));
            if (member.pid() != null) {
                processes.put(name, new LocalProcess(member.pid(), required(member.startedAt())));
            }
        }
        if (members.isEmpty()
                || members.stream().map(LocalMember::name).distinct().count() < members.size()) {
            throw new JsonParseException("no list of servers");
        }
        return new LocalClusterState(members, processes);
    }

    private static int port(@Nullable Integer given) {
        int port = required(given);
        if (port < 1 || port > LocalLayout.MAX_PORT) {
            throw new JsonParseException("no port");
        }
        return port;
    }

    private static <T> T required(@Nullable T value) {
        if (value == null) {
            throw new JsonParseException("a value is missing");
        }
        return value;
    }

    private String print(LocalClusterState state) throws IOException {
        String start = "{\n  \"directory\": \"" + keyOf(directory) + "\",\n  \"members\": [\n";
        return state.members().stream()
                .map(member -> print(member, state))
                .collect(Collectors.joining(",\n", start, "\n  ]\n}\n"));
    }

    private static String print(LocalMember member, LocalClusterState state) {
        var process = state.process(member)
                .map(running -> ", \"pid\": " + running.pid() + ", \"startedAt\": " + running.startedAt())
                .orElse("");
        return "    {\"name\": \"" + member.name() + "\", \"clientPort\": " + member.clientPort() + ", \"peerPort\": "
                + member.peerPort() + (member.joins() ? ", \"joins\": true" : "") + process + "}";
    }
}
