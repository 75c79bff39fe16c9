package io.raftkv.server.backup.command;

import io.raftkv.raft.internal.transport.CreationGuard;
import io.raftkv.raft.internal.transport.PeerState;
import io.raftkv.server.backup.restore.BackupException;
import io.raftkv.server.backup.restore.Restore;
import io.raftkv.server.config.InitialCluster;
import io.raftkv.server.members.Bootstrap;
import io.raftkv.server.members.DataParts;
import io.raftkv.server.members.PeerClient;
import io.raftkv.server.members.PeerUrls;
import io.raftkv.server.recovery.OfflineRecovery;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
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

    @Mixin
    private PeerTlsFlags tls = new PeerTlsFlags();

    @Option(
            names = "--abandon-cluster",
            paramLabel = "ID",
            description =
                    "Recover although members of this cluster are running, and give up the writes that only they have.")
    private @Nullable String abandoned;

    RecoverCommand(PrintStream out) {
        this.out = out;
    }

    @Override
    public Integer call() throws BackupException {
        if (backup != null
                && spec.commandLine().getParseResult().matchedOptions().stream()
                        .anyMatch(option -> !option.longestName()
                                .matches("--(save|dry-run|config-file|abandon-cluster|peer-.*)"))) {
            throw new ParameterException(
                    spec.commandLine(),
                    "with --save, give the flags for the new members to 'snapshot restore' instead");
        }
        PeerClient peers = tls.client(member.server());
        Set<Long> givenUp = InitialCluster.parseAbandoned(abandoned);
        var failed = new ArrayList<String>();
        var recovery = new OfflineRecovery(
                directories, out::println, spec.commandLine().getErr()::println, (source, keyspaces) -> {
                    failed.addAll(keyspaces);
                    checkRunningMembers(source, peers, givenUp);
                });
        if (isDryRun) {
            recovery.dryRun();
            out.println("This was a dry run; nothing was written");
        } else if (backup != null) {
            recovery.save(backup);
            out.println("Backup saved in " + backup);
        } else {
            var target = member.restoreOf(member.directory(), Restore.DigestPolicy.REQUIRED, spec.commandLine());
            var restored = recovery.restoreAs(target);
            member.report(target, restored, out);
            member.requireAllKeyspaces(restored.missing());
        }
        if (!failed.isEmpty()) {
            throw new BackupException(
                    "these directories have no sound data of the keyspaces " + String.join(", ", failed)
                            + "; name further directories, or restore these keyspaces from a backup");
        }
        return 0;
    }

    /** Servers of other clusters may be the new members. Each of those looks for other clusters at its first start. */
    private void checkRunningMembers(CreationGuard.Source source, PeerClient peers, Set<Long> givenUp)
            throws BackupException {
        var running = peers.runningServers(
                List.of(),
                PeerState.EMPTY,
                PeerUrls.except(0, source.configuration().addresses()));
        var refusal = new CreationGuard(0, Set.of(), source, givenUp)
                .check(running.stream().filter(source::mayInclude).toList(), line -> out.println("WARNING: " + line));
        if (refusal.isPresent() && !isDryRun && backup == null) {
            throw new BackupException(
                    "nothing was written, because " + refusal.get().message(Bootstrap.ABANDON_FLAG));
        }
        if (directories.stream()
                .anyMatch(directory -> DataParts.lostWrites(directory).isPresent())) {
            out.println(
                    "WARNING: the member with the writes that the cluster had lost takes precedence; later writes of the others are left out");
            return;
        }
        refusal.ifPresent(
                found -> out.println("WARNING: do not make a new cluster from this, because " + found.reason()));
    }
}
