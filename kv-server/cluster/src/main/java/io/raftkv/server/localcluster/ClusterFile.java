package io.raftkv.server.localcluster;

import io.raftkv.raft.storage.FileTrouble;
import io.raftkv.server.config.StartRefusedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.YAMLException;

/**
 * The file {@code cluster.json} in the data directory of a local cluster: its servers and their processes. It is
 * replaced atomically.
 */
final class ClusterFile {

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
            // JSON is a subset of YAML.
            Object content = new Yaml(new SafeConstructor(new LoaderOptions())).load(Files.readString(file));
            var fields = (Map<?, ?>) content;
            var state = parse(fields);
            boolean isCopy =
                    fields.containsKey("directory") && !keyOf(directory).equals(fields.get("directory"));
            return Optional.of(isCopy ? LocalClusterState.stopped(state.members()) : state);
        } catch (IOException e) {
            throw new StartRefusedException(file + " cannot be read: " + FileTrouble.reason(e), e);
        } catch (YAMLException | ClassCastException | NullPointerException damaged) {
            throw new StartRefusedException(
                    file
                            + " is damaged; stop the servers manually and delete this file, which does not contain"
                            + " their data",
                    damaged);
        }
    }

    /** Replaces the file. */
    void write(LocalClusterState state) {
        try {
            Files.createDirectories(directory);
            var next = directory.resolve("cluster.json.next");
            Files.writeString(next, print(state));
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException e) {
            throw new StartRefusedException(
                    "--data-dir " + directory + " cannot be written: " + FileTrouble.reason(e), e);
        }
    }

    private static LocalClusterState parse(Map<?, ?> content) {
        var members = new ArrayList<LocalMember>();
        var processes = new HashMap<String, LocalProcess>();
        for (var entry : (List<?>) required(content, "members")) {
            var member = (Map<?, ?>) entry;
            var name = (String) required(member, "name");
            members.add(new LocalMember(name, (int) number(member, "clientPort"), (int) number(member, "peerPort")));
            if (member.containsKey("pid")) {
                processes.put(name, new LocalProcess(number(member, "pid"), number(member, "startedAt")));
            }
        }
        return new LocalClusterState(members, processes);
    }

    private static long number(Map<?, ?> map, String key) {
        return ((Number) required(map, key)).longValue();
    }

    private static Object required(Map<?, ?> map, String key) {
        var value = map.get(key);
        if (value == null) {
            throw new YAMLException(key + " is missing");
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
                + member.peerPort() + process + "}";
    }
}
