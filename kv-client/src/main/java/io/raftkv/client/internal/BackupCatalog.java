package io.raftkv.client.internal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.YAMLException;

/**
 * The list of keyspaces in the backup of a whole cluster. That is a directory with this list as {@value #FILE}, and a
 * snapshot {@code NAME.db} of each keyspace. The list is written last, so a directory without it is incomplete.
 *
 * @param keyspaces including {@value #FIRST}
 */
public record BackupCatalog(List<Entry> keyspaces) {
    /** The name of the list in the directory. */
    public static final String FILE = "catalog.yaml";

    /** The name of the first keyspace. */
    public static final String FIRST = "default";

    private static final int FORMAT = 1;
    private static final Pattern NAME = Pattern.compile("[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?");

    /** What the backup has of a keyspace. */
    public enum State {
        /** Everything that was acknowledged before the backup began. */
        CURRENT,
        /** The data of a replica without a majority, which may lack acknowledged writes. */
        STALE,
        /** Nothing. */
        MISSING
    }

    /**
     * A keyspace.
     *
     * @param replicas how many it should have; 0 for the first keyspace
     * @param quotaBytes 0 for that of the servers
     * @param rate requests per second; 0 for no limit
     * @param sha256 the digest at the end of its snapshot, in hexadecimal; empty if it is missing
     */
    public record Entry(String name, int replicas, long quotaBytes, int rate, State state, String sha256) {
        /** Refuses a name that could lead out of the directory. */
        public Entry {
            if (!NAME.matcher(name).matches()) {
                throw new IllegalArgumentException(
                        "\"" + ControlCharacters.escape(name) + "\" is not the name of a keyspace");
            }
        }

        /** A keyspace that has not been saved yet. */
        public Entry(String name, int replicas, long quotaBytes, int rate) {
            this(name, replicas, quotaBytes, rate, State.MISSING, "");
        }

        /** Its snapshot. */
        public Path fileIn(Path backup) {
            return backup.resolve(name + ".db");
        }

        /** The same keyspace after its snapshot was saved. */
        public Entry savedIn(Path backup, State newState) throws IOException {
            var digest = ByteBuffer.allocate(32);
            try (var file = FileChannel.open(fileIn(backup))) {
                file.read(digest, file.size() - digest.capacity());
            }
            return new Entry(
                    name, replicas, quotaBytes, rate, newState, HexFormat.of().formatHex(digest.array()));
        }
    }

    /** Copies the list. */
    public BackupCatalog {
        keyspaces = List.copyOf(keyspaces);
    }

    /** The names of the keyspaces that are in this state. */
    public static List<String> names(List<Entry> keyspaces, State state) {
        return keyspaces.stream()
                .filter(each -> each.state() == state)
                .map(Entry::name)
                .toList();
    }

    /** Completes a backup; durable on return. */
    public void writeTo(Path backup) throws IOException {
        var text = new StringBuilder(
                "# The keyspaces in this backup of a raft-kv cluster.\nformat: " + FORMAT + "\nkeyspaces:\n");
        for (Entry each : keyspaces) {
            text.append("  - {name: \"" + each.name() + "\", replicas: " + each.replicas() + ", quota-bytes: "
                    + each.quotaBytes()
                    + ", rate: " + each.rate() + ", state: "
                    + each.state().name().toLowerCase(Locale.ROOT) + ", sha256: \"" + each.sha256() + "\"}\n");
        }
        text.append("count: ").append(keyspaces.size()).append('\n');
        Files.writeString(backup.resolve(FILE), text, StandardOpenOption.CREATE_NEW, StandardOpenOption.SYNC);
        try (var directory = FileChannel.open(backup)) {
            directory.force(true);
        }
    }

    /**
     * Reads the list of a backup.
     *
     * @throws IllegalArgumentException with the reason, if its content is not valid
     */
    public static BackupCatalog readFrom(Path backup) throws IOException {
        var options = new LoaderOptions();
        options.setAllowDuplicateKeys(false);
        options.setWrappedToRootException(true); // a value that does not fit its tag causes other exceptions
        try (var file = Files.newInputStream(backup.resolve(FILE))) {
            Object content = new Yaml(new SafeConstructor(options)).load(file);
            if (field(content, "format", Integer.class) != FORMAT) {
                throw new IllegalArgumentException("this release knows only format " + FORMAT);
            }
            List<?> listed = field(content, "keyspaces", List.class);
            var entries = listed.stream().map(BackupCatalog::entry).toList();
            if (entries.stream().map(Entry::name).distinct().count() != entries.size()) {
                throw new IllegalArgumentException("a keyspace is listed twice");
            }
            if (field(content, "count", Integer.class) != entries.size()) {
                throw new IllegalArgumentException("count is not the number of keyspaces, which is " + entries.size());
            }
            return new BackupCatalog(entries);
        } catch (StackOverflowError endless) {
            throw new IllegalArgumentException("not valid YAML: a key contains itself through an alias", endless);
        } catch (YAMLException malformed) {
            throw new IllegalArgumentException(
                    "not valid YAML: "
                            + ControlCharacters.escape(String.valueOf(malformed.getMessage())
                                    .lines()
                                    .findFirst()
                                    .orElse("")),
                    malformed);
        }
    }

    private static Entry entry(Object fields) {
        String state = field(fields, "state", String.class);
        return new Entry(
                field(fields, "name", String.class),
                field(fields, "replicas", Integer.class),
                field(fields, "quota-bytes", Number.class).longValue(),
                field(fields, "rate", Integer.class),
                Stream.of(State.values())
                        .filter(each -> each.name().equalsIgnoreCase(state))
                        .findFirst()
                        .orElseThrow(() -> new IllegalArgumentException("a state must be current, stale or missing")),
                field(fields, "sha256", String.class));
    }

    private static <T> T field(@Nullable Object fields, String name, Class<T> type) {
        Object value = fields instanceof Map<?, ?> map ? map.get(name) : null;
        if (!type.isInstance(value)) {
            throw new IllegalArgumentException(name + " is missing or has the wrong type");
        }
        return type.cast(value);
    }
}
