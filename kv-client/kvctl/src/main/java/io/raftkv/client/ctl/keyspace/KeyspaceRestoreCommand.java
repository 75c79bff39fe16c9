package io.raftkv.client.ctl.keyspace;

import io.raftkv.client.Backups;
import io.raftkv.client.ctl.backup.SnapshotCommands;
import io.raftkv.client.ctl.command.LostException;
import io.raftkv.client.ctl.command.Subcommand;
import io.raftkv.client.internal.BackupCatalog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kvctl keyspace restore}. */
@Command(
        name = "restore",
        description = "Adds a keyspace with the keys, leases and users of a snapshot, which may be that of an etcd.")
final class KeyspaceRestoreCommand extends Subcommand implements Callable<Integer> {

    @Parameters(index = "0", paramLabel = "NAME", description = "The name that it gets.")
    private String name = "";

    @Parameters(
            index = "1",
            paramLabel = "FILE",
            description = "The snapshot, such as NAME.db in the directory of a backup.")
    private Path file = Path.of("");

    @Option(
            names = "--replace",
            paramLabel = "NAME",
            description = "The name once more, to delete the keyspace that has it now. Its settings are kept.")
    private @Nullable String replaced;

    @Option(names = "--replicas", paramLabel = "N", description = KeyspaceCommand.REPLICAS + " Default: 3")
    private @Nullable Integer replicas;

    @Option(
            names = "--quota",
            paramLabel = "SIZE",
            converter = KeyspaceCommand.Size.class,
            description = KeyspaceCommand.QUOTA)
    private @Nullable Long quota;

    @Option(names = "--rate", paramLabel = "N", description = KeyspaceCommand.RATE)
    private @Nullable Integer rate;

    @Mixin
    private RestoreFlags flags = new RestoreFlags();

    @Override
    public Integer call() throws InterruptedException {
        if (name.equals(BackupCatalog.FIRST)) {
            throw badUsage(
                    "restoring default creates a new cluster: use 'kvutl snapshot restore', or choose another name");
        }
        if (replaced != null && !replaced.equals(name)) {
            throw badUsage("--replace must repeat the name " + name);
        }
        if (Files.isDirectory(file)) {
            throw badUsage(file + " is a directory; name a snapshot in it, such as " + file.resolve("KEYSPACE.db"));
        }
        var existing = replaced == null ? Backups.Existing.KEEP : Backups.Existing.REPLACE;
        try (var client = kvctl().connectToFirstKeyspace()) {
            flags.restore(
                    kvctl(),
                    client,
                    new Backups.Target(name, existing, replicas, quota, rate, flags.addedRevisions()),
                    file,
                    err());
            return 0;
        } catch (NoSuchFileException missing) {
            throw new LostException("cannot read " + file + ": no such file");
        } catch (IOException e) {
            throw new LostException("cannot read " + file + ": " + SnapshotCommands.reason(e));
        }
    }
}
