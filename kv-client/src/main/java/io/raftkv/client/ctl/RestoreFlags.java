package io.raftkv.client.ctl;

import io.raftkv.client.Backups;
import io.raftkv.client.KvClient;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/** What {@code keyspace restore} and {@code keyspace recover} have in common: their flags, and the upload. */
final class RestoreFlags {
    private static final long REPORT_EVERY_BYTES = 128 << 20;

    @Option(
            names = "--bump-revision",
            paramLabel = "N",
            defaultValue = "0",
            description =
                    "Raise the revision by this number, and compact up to there, so that programs which watch keys read them again.")
    private long addedRevisions;

    @Option(names = "--no-wait", description = KeyspaceCommand.NO_WAIT)
    private boolean noWait;

    @Option(names = "--dry-run", description = "Only show what would be done, and why.")
    private boolean isDryRun;

    long addedRevisions() {
        return addedRevisions;
    }

    boolean isDryRun() {
        return isDryRun;
    }

    /** Restores a snapshot, and waits until the keyspace has its replicas. A dry run does not read the file. */
    void restore(Kvctl kvctl, KvClient client, Backups.Target target, Path file, PrintWriter errors)
            throws IOException, InterruptedException {
        var output = new KeyspaceOutput(kvctl, Style.SIMPLE);
        if (isDryRun) {
            output.steps(client.backups().dryRun(target));
            output.done("This was a dry run; nothing has changed");
            return;
        }
        long bytes = Files.size(file);
        output.steps(client.backups().restore(target, file, sent -> {
            if (sent % REPORT_EVERY_BYTES == 0) {
                errors.println("sent " + HumanBytes.of(sent) + " of " + HumanBytes.of(bytes));
            }
        }));
        if (!noWait) {
            output.done(new KeyspaceProgress(client.keyspaces(), note -> errors.println(Escapes.of(note)))
                    .untilCopied(target.name()));
        }
    }
}
