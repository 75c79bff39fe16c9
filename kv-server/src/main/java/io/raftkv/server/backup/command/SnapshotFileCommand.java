package io.raftkv.server.backup.command;

import io.raftkv.client.internal.BackupCatalog;
import io.raftkv.common.command.AsciiTable;
import io.raftkv.common.command.Sizes;
import io.raftkv.common.command.Style;
import io.raftkv.server.backup.restore.BackupException;
import io.raftkv.server.backup.restore.BackupFile;
import io.raftkv.server.backup.restore.Restore;
import io.raftkv.server.config.StartRefusedException;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/** {@code kvutl snapshot ...}. */
@Command(
        name = "snapshot",
        description = "Examines snapshots, and restores a cluster from them. 'kvctl snapshot save' writes them.")
final class SnapshotFileCommand implements Runnable {

    private final PrintStream out;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = {"-w", "--write-out"},
            paramLabel = "FORMAT",
            scope = ScopeType.INHERIT,
            defaultValue = "simple",
            description = "Output format: simple, fields, json or table. Default: simple")
    private Style style = Style.SIMPLE;

    SnapshotFileCommand(PrintStream out) {
        this.out = out;
    }

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "Missing required subcommand");
    }

    @Command(description = "Checks a snapshot, or each in a backup, and shows its revision and size.")
    int status(@Parameters(paramLabel = "FILE", description = "The snapshot, or the directory of a backup.") Path file)
            throws BackupException {
        if (!Files.isDirectory(file)) {
            print(SnapshotStatus.of(file, spec.commandLine().getErr()::println));
            return 0;
        }
        boolean isCurrent = true;
        for (var keyspace : Restore.catalogOf(file).keyspaces()) {
            String state = keyspace.state().name().toLowerCase(Locale.ROOT);
            out.printf(
                    style == Style.JSON ? "{\"keyspace\":\"%s\",\"state\":\"%s\"}%n" : "%s: %s%n",
                    keyspace.name(),
                    state);
            isCurrent &= keyspace.state() == BackupCatalog.State.CURRENT;
            if (keyspace.state() != BackupCatalog.State.MISSING) {
                Restore.requireListed(
                        file,
                        keyspace,
                        BackupFile.verify(
                                keyspace.fileIn(file), spec.commandLine().getErr()::println));
                print(SnapshotStatus.of(
                        keyspace.fileIn(file), spec.commandLine().getErr()::println));
            }
        }
        return isCurrent ? 0 : 1;
    }

    private void print(SnapshotStatus status) {
        var hash = Integer.toHexString(status.hash());
        var size = Sizes.of(status.bytes());
        var cells = List.of(
                hash, Long.toString(status.revision()), Integer.toString(status.keys()), size, status.version());
        switch (style) {
            case SIMPLE -> out.println(String.join(", ", cells));
            case TABLE ->
                out.print(AsciiTable.of(
                        List.of("HASH", "REVISION", "TOTAL KEYS", "TOTAL SIZE", "VERSION"), List.of(cells)));
            case JSON ->
                out.printf(
                        "{\"hash\":%s,\"revision\":%d,\"totalKey\":%d,\"totalSize\":%d,\"version\":\"%s\"}%n",
                        Integer.toUnsignedString(status.hash()),
                        status.revision(),
                        status.keys(),
                        status.bytes(),
                        status.version().replaceAll("[\"\\\\]", "?"));
            case FIELDS ->
                out.printf(
                        "\"Hash\" : %s%n\"Revision\" : %d%n\"Keys\" : %d%n\"Size\" : %d%n\"Version\" : %s%n",
                        Integer.toUnsignedString(status.hash()),
                        status.revision(),
                        status.keys(),
                        status.bytes(),
                        status.version());
        }
    }

    @Command(
            description =
                    "Deletes all but the newest backups of each cluster in a directory. Their names end with .db, or .backup for those"
                            + " with all keyspaces. Checks those that it keeps, and fails if one is damaged.")
    int prune(
            @Parameters(paramLabel = "DIR", description = "The directory.") Path directory,
            @Option(
                            names = "--keep",
                            required = true,
                            paramLabel = "N",
                            description = "How many sound backups of each cluster to keep.")
                    int keep,
            @Option(
                            names = "--prefix",
                            defaultValue = "",
                            paramLabel = "TEXT",
                            description = "Ignore files whose names do not begin with this.")
                    String prefix)
            throws BackupException {
        if (keep < 1) {
            throw new StartRefusedException("--keep " + keep + ": must be at least 1");
        }
        var errors = spec.commandLine().getErr();
        var result = new OldSnapshots(directory, prefix, errors::println).prune(keep);
        out.println("Old snapshots deleted: " + result.deleted());
        if (result.damaged() > 0) {
            throw new BackupException(directory + " has " + result.damaged()
                    + " damaged or incomplete backups; find the cause, and move them away");
        }
        return 0;
    }

    @Command(
            description =
                    "Writes the data directory of one member of a new cluster. With --initial-cluster, repeat this for each member, with"
                            + " the same snapshot and the same values except for --name, --initial-advertise-peer-urls and"
                            + " --data-dir. Then start the servers.")
    int restore(
            @Parameters(
                            paramLabel = "FILE",
                            description =
                                    "The snapshot, of this server or of an etcd 3.4 to 3.7, or the directory of a backup with all keyspaces.")
                    Path file,
            @Mixin NewMemberFlags member,
            @Option(
                            names = "--skip-hash-check",
                            description = "Accept a file without a matching SHA-256 digest, such as a copy of"
                                    + " member/snap/db of an etcd.")
                    boolean skipHashCheck,
            @Option(
                            names = "--allow-missing-keyspaces",
                            description = "Exit with status 0 even if the backup lacks keyspaces.")
                    boolean allowsMissingKeyspaces,
            @Option(names = "--initial-memory-map-size", hidden = true) @Nullable String memoryMapSize)
            throws BackupException {
        var restore = member.restoreOf(
                file,
                skipHashCheck ? Restore.DigestPolicy.IGNORED : Restore.DigestPolicy.REQUIRED,
                spec.subcommands().getOrDefault("restore", spec.commandLine()));
        if (memoryMapSize != null) {
            spec.commandLine()
                    .getErr()
                    .println("--initial-memory-map-size is ignored: this server does not map its data into memory");
        }
        var restored = restore.run();
        member.report(restore, restored, out);
        if (!allowsMissingKeyspaces) {
            member.requireAllKeyspaces(restored.missing());
            member.requireAllKeyspaces(keyspacesBeside(file));
        }
        return 0;
    }

    /** The further keyspaces of the backup directory whose first snapshot this is. None for any other file. */
    private static List<String> keyspacesBeside(Path file) {
        try {
            return file.endsWith(BackupCatalog.FIRST + ".db")
                    ? BackupCatalog.readFrom(file.toAbsolutePath().resolveSibling("")).keyspaces().stream()
                            .map(BackupCatalog.Entry::name)
                            .filter(name -> !name.equals(BackupCatalog.FIRST))
                            .toList()
                    : List.of();
        } catch (IOException noCatalog) {
            return List.of();
        }
    }
}
