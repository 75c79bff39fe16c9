package io.raftkv.server.backup.command;

import io.raftkv.server.backup.restore.BackupException;
import io.raftkv.server.backup.restore.Restore;
import io.raftkv.server.recovery.OfflineRecovery;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code kvutl recover}. */
@Command(
        name = "recover",
        description =
                "Makes a new cluster from the data directories that are left after a majority was lost. Takes the most"
                        + " up-to-date log of each keyspace, with all its entries. Never changes these directories.")
final class RecoverCommand implements Callable<Integer> {
    private final PrintStream out;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(
            paramLabel = "DATA_DIR",
            arity = "1..*",
            description = "The data directory of a stopped server, or a copy.")
    private List<Path> directories = new ArrayList<>();

    @Option(names = "--dry-run", description = "Only report what would be recovered.")
    private boolean isDryRun;

    @Option(
            names = "--save",
            paramLabel = "DIR",
            description =
                    "Write a backup with all keyspaces instead of a data directory. Use 'snapshot restore' with it for"
                            + " each member of the new cluster, or 'kvctl keyspace restore' with one of its files.")
    private @Nullable Path backup;

    @Mixin
    private NewMemberFlags member = new NewMemberFlags();

    RecoverCommand(PrintStream out) {
        this.out = out;
    }

    @Override
    public Integer call() throws BackupException {
        if (backup != null
                && spec.commandLine().getParseResult().matchedOptions().stream()
                        .anyMatch(option -> !List.of("--save", "--dry-run").contains(option.longestName()))) {
            throw new ParameterException(
                    spec.commandLine(),
                    "with --save, give the flags for the new members to 'snapshot restore' instead");
        }
        var recovery = new OfflineRecovery(
                directories, out::println, spec.commandLine().getErr()::println);
        if (isDryRun) {
            recovery.dryRun();
            out.println("This was a dry run; nothing was written");
        } else if (backup != null) {
            recovery.save(backup);
            out.println("Backup saved in " + backup);
        } else {
            var target = member.restoreOf(member.directory(), Restore.DigestPolicy.REQUIRED, spec.commandLine());
            member.report(recovery.restoreAs(target), out);
        }
        return 0;
    }
}
