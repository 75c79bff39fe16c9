package io.raftkv.server.members;

import io.raftkv.raft.internal.storage.FileTrouble;
import io.raftkv.raft.storage.NioDisk;
import io.raftkv.raft.storage.StorageException;
import io.raftkv.server.config.StartRefusedException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.YAMLException;

/**
 * The file {@code member} in the data directory. It says which member the data belongs to, and takes precedence over
 * the flags of a later start. The file is replaced atomically and ends with a checksum. The checksum and the field
 * {@code format} are the same in every format, so each release can distinguish a newer format from a damaged file.
 */
final class MemberFile {

    /** The stage of the first start. */
    enum Progress {
        /** The server knows which member it is, but has no other data yet. */
        ENLISTED,
        /** The server has taken part in the cluster, and must not start again without its data. */
        STARTED
    }

    /** The content of the file. */
    record Content(ClusterIdentity identity, Progress progress) {
        /** Whether the data comes from a backup, and the server has not taken part in the cluster yet. */
        boolean isRestored() {
            return identity.origin() == ClusterIdentity.Origin.RESTORED && progress == Progress.ENLISTED;
        }
    }

    private static final String NAME = "member";
    private static final String HEADING =
            "# The member that the data in this directory belongs to. Written at the first start; do not edit or copy"
                    + " this file.\n";
    private static final String CHECKSUM = "# checksum ";
    private static final int FORMAT = 1;

    private final Path directory;
    private final Path file;

    /** The file in this data directory. */
    MemberFile(Path directory) {
        this.directory = directory;
        this.file = directory.resolve(NAME);
    }

    /**
     * The current content, or null if there is no file.
     *
     * @throws StartRefusedException if the file is damaged or has a newer format, or the directory is that of an etcd
     */
    @Nullable
    Content read() {
        if (!Files.exists(file)) {
            return null;
        }
        if (Files.isDirectory(file)) {
            throw new StartRefusedException("data directory " + directory
                    + " has the data of an etcd: give this server another --data-dir. To take the data over, save a"
                    + " snapshot of the etcd and restore it with kvutl");
        }
        try {
            var text = Files.readString(file);
            int end = text.lastIndexOf(CHECKSUM);
            if (end < 0 || !text.substring(end).equals(checksumLine(text.substring(0, end)))) {
                throw damaged("wrong checksum", null);
            }
            Map<?, ?> fields = new Yaml(new SafeConstructor(new LoaderOptions())).load(text);
            refuseLaterFormat(fields);
            return parse(fields);
        } catch (CharacterCodingException | YAMLException | ClassCastException | IllegalArgumentException malformed) {
            throw damaged("its content does not have the format that servers write", malformed);
        } catch (IOException e) {
            throw new StartRefusedException(
                    "file " + file + " cannot be read: " + FileTrouble.reason(e)
                            + ": fix the cause, or give this server another --data-dir",
                    e);
        }
    }

    /**
     * Replaces the file. When this method returns, the new content survives a power failure.
     *
     * @throws StartRefusedException if the file cannot be written
     */
    void write(Content content) {
        try {
            replace(directory, NAME, print(content));
        } catch (IOException e) {
            throw new StartRefusedException(
                    "data directory " + directory + " cannot be written to: " + FileTrouble.reason(e)
                            + "; fix that, or give this server another --data-dir",
                    e);
        }
    }

    /** Replaces a file of the data directory atomically and durably, and creates the directory if necessary. */
    static void replace(Path directory, String name, String text) throws IOException {
        var disk = NioDisk.open(directory);
        var next = Files.writeString(directory.resolve(name + ".next"), text);
        try (var channel = FileChannel.open(next, StandardOpenOption.WRITE)) {
            channel.force(true);
        }
        Files.move(next, directory.resolve(name), StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        disk.forceDirectory("");
    }

    private void refuseLaterFormat(Map<?, ?> fields) {
        if (required(fields, "format") instanceof Integer format && format > FORMAT) {
            String message = "file " + file + " has format version " + format
                    + ", but this release knows only versions up to " + FORMAT
                    + ": start the release that wrote it, or a later one";
            throw new StartRefusedException(message, new StorageException.Inaccessible(message));
        }
    }

    private StartRefusedException damaged(String reason, @Nullable Throwable cause) {
        return new StartRefusedException(
                "file " + file + " is damaged, so the server cannot tell which member this data belongs to (" + reason
                        + "). Restore it from a copy, or rebuild this member from its peers with"
                        + " --rebuild-from-peers=<its id>",
                cause);
    }

    private static String checksumLine(String text) {
        var crc = new CRC32C();
        crc.update(text.getBytes(StandardCharsets.UTF_8));
        return CHECKSUM + String.format(Locale.ROOT, "%08x", crc.getValue()) + "\n";
    }

    private static String print(Content content) {
        var identity = content.identity();
        var fields = new LinkedHashMap<String, Object>();
        fields.put("format", FORMAT);
        fields.put("progress", print(content.progress()));
        fields.put("cluster", identity.hexClusterId());
        fields.put("member", identity.hexMemberId());
        fields.put("name", identity.name());
        fields.put("origin", print(identity.origin()));
        fields.put("token", identity.token());
        fields.put("members", identity.members().stream().map(MemberFile::print).toList());
        var options = new DumperOptions();
        options.setDefaultFlowStyle(DumperOptions.FlowStyle.BLOCK);
        options.setDefaultScalarStyle(DumperOptions.ScalarStyle.DOUBLE_QUOTED);
        return withChecksum(HEADING + new Yaml(options).dump(fields));
    }

    /** The text with its checksum, as in a complete file. */
    static String withChecksum(String text) {
        return text + checksumLine(text);
    }

    private static Map<String, Object> print(ClusterMember member) {
        var fields = new LinkedHashMap<String, Object>();
        fields.put("id", member.hexId());
        fields.put("name", member.name());
        fields.put("peerUrls", member.peerUrls());
        return fields;
    }

    private static String print(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    private static Content parse(Map<?, ?> fields) {
        if (!(required(fields, "format") instanceof Integer format) || format != FORMAT) {
            throw new IllegalArgumentException("its format is not " + FORMAT);
        }
        var members = ((List<?>) required(fields, "members"))
                .stream().map(entry -> member((Map<?, ?>) entry)).toList();
        return new Content(
                new ClusterIdentity(
                        id(fields, "cluster"),
                        id(fields, "member"),
                        text(fields, "name"),
                        ClusterIdentity.Origin.valueOf(text(fields, "origin").toUpperCase(Locale.ROOT)),
                        text(fields, "token"),
                        members),
                Progress.valueOf(text(fields, "progress").toUpperCase(Locale.ROOT)));
    }

    private static ClusterMember member(Map<?, ?> fields) {
        var urls = ((List<?>) required(fields, "peerUrls"))
                .stream().map(String.class::cast).toList();
        return new ClusterMember(id(fields, "id"), text(fields, "name"), urls, List.of(), ClusterMember.Role.VOTER);
    }

    private static long id(Map<?, ?> fields, String key) {
        return Long.parseUnsignedLong(text(fields, key), 16);
    }

    private static String text(Map<?, ?> fields, String key) {
        return (String) required(fields, key);
    }

    private static Object required(Map<?, ?> fields, String key) {
        var value = fields.get(key);
        if (value == null) {
            throw new IllegalArgumentException(key + " is missing");
        }
        return value;
    }
}
