package io.raftkv.client.ctl.keyspace;

import io.raftkv.client.Backups;
import io.raftkv.client.KvClient;
import io.raftkv.client.ctl.command.GlobalOptions;
import io.raftkv.client.ctl.command.WriteOut;
import io.raftkv.client.internal.ControlCharacters;
import io.raftkv.common.command.Sizes;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** What {@code keyspace restore} and {@code keyspace recover} have in common: their flags, and the upload. */
final class RestoreFlags {
    private static final long REPORT_EVERY_BYTES = 128 << 20;

    @Option(
            names = "--bump-revision",
            paramLabel = "N",
            description =
                    "0 keeps the revision and the history. Otherwise the revision is raised above all that clients may have seen,"
                            + " and compacted; N counts only if it is larger than that revision.")
    private @Nullable Long addedRevisions;

    @Option(names = "--raise-revision", description = "The default.")
    private boolean raisesRevision;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec = CommandSpec.create();

    @Option(names = "--no-wait", description = KeyspaceCommand.NO_WAIT)
    private boolean noWait;

    @Option(names = "--dry-run", description = "Only show what would be done, and why.")
    private boolean isDryRun;

    /** See {@link Backups.Target#addedRevisions}. */
    long addedRevisions() {
        if (raisesRevision && addedRevisions != null) {
            throw new ParameterException(spec.commandLine(), "give either --raise-revision or --bump-revision");
        }
        return Objects.requireNonNullElse(addedRevisions, Backups.ABOVE_ALL_REVISIONS);
    }

    boolean isDryRun() {
        return isDryRun;
    }

    /** Restores a snapshot, and waits until the keyspace has its replicas. A dry run does not read the file. */
    void restore(GlobalOptions kvctl, KvClient client, Backups.Target target, Path file, PrintWriter errors)
            throws IOException, InterruptedException {
        var output = new KeyspaceOutput(kvctl, WriteOut.SIMPLE);
        if (isDryRun) {
            output.steps(client.backups().dryRun(target));
            output.done("This was a dry run; nothing has changed");
            return;
        }
        long bytes = Files.size(file);
        output.steps(client.backups().restore(target, file, sent -> {
            if (sent % REPORT_EVERY_BYTES == 0) {
                errors.println("sent " + Sizes.of(sent) + " of " + Sizes.of(bytes));
            }
        }));
        if (!noWait) {
            output.done(new KeyspaceProgress(client.keyspaces(), note -> errors.println(ControlCharacters.escape(note)))
                    .untilCopied(target.name()));
        }
    }
}
