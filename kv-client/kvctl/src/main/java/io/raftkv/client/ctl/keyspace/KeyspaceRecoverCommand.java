package io.raftkv.client.ctl.keyspace;

import io.raftkv.client.Backups;
import io.raftkv.client.Endpoint;
import io.raftkv.client.KeyspaceList;
import io.raftkv.client.KvClient;
import io.raftkv.client.KvException;
import io.raftkv.client.ctl.backup.SnapshotCommands;
import io.raftkv.client.ctl.command.LostException;
import io.raftkv.client.ctl.command.Subcommand;
import io.raftkv.client.ctl.command.WriteOut;
import io.raftkv.client.internal.ControlCharacters;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kvctl keyspace recover}. */
@Command(
        name = "recover",
        description = "Replaces a keyspace that has lost its majority for good by one with all that the best surviving"
                + " replica has in its log. Writes that only the lost replicas had are gone then. If machines that"
                + " do not answer may have such writes, drain them first.")
final class KeyspaceRecoverCommand extends Subcommand implements Callable<Integer> {
    /** A replica that runs, with the term of its last entry. */
    private record Survivor(String machine, Endpoint endpoint, Backups.Log log) {}

    @Parameters(paramLabel = "NAME", description = KeyspaceCommand.NAME)
    private String name = "";

    @Option(names = "--confirm", paramLabel = "NAME", description = "The name once more.")
    private @Nullable String confirmed;

    @Option(
            names = "--give-up-damaged",
            description =
                    "Go on even if a machine has a replica that cannot run or has the alarm CORRUPT. Its data is deleted, so"
                            + " first compare it with 'kvutl recover --dry-run'.")
    private boolean givesUpDamaged;

    @Mixin
    private RestoreFlags flags = new RestoreFlags();

    @Override
    public Integer call() throws InterruptedException {
        if (!flags.isDryRun() && !name.equals(confirmed)) {
            throw badUsage("this gives up the other replicas of " + name
                    + ", which may have later writes; if they are lost for good, add --confirm " + name);
        }
        var target = new Backups.Target(
                name, Backups.Existing.REPLACE_IF_WITHOUT_MAJORITY, null, null, null, flags.addedRevisions());
        try (var client = kvctl().connectToFirstKeyspace()) {
            var status = client.keyspaces().status(name);
            client.backups().dryRun(target);
            Survivor best = best(withoutCorrupt(survivors(client, status)));
            new KeyspaceOutput(kvctl(), WriteOut.SIMPLE)
                    .steps(List.of(name + ": take the log on " + best.machine() + ", up to entry "
                            + best.log().lastIndex() + "; "
                            + (best.log().lastIndex() - best.log().appliedIndex())
                            + " entries were not known to be committed"));
            Path file = Files.createTempFile("kvctl-recover-", ".db");
            file.toFile().deleteOnExit(); // after Ctrl-C
            try {
                if (!flags.isDryRun()) {
                    try (var direct = connect(best.endpoint());
                            var output = Files.newOutputStream(file)) {
                        direct.backups().snapshot(best.endpoint(), name, Backups.Source.ANY, output);
                    }
                }
                flags.restore(kvctl(), client, target, file, err());
            } finally {
                Files.delete(file);
            }
            return 0;
        } catch (IOException e) {
            throw new LostException("cannot keep a snapshot in " + System.getProperty("java.io.tmpdir") + ": "
                    + SnapshotCommands.reason(e));
        }
    }

    /** Fails if a replica that should run cannot be asked, because it may have the best log. */
    private List<Survivor> survivors(KvClient client, KeyspaceList status) {
        var members = client.memberList().members();
        var survivors = new ArrayList<Survivor>();
        for (var replica : status.keyspaces().getFirst().replicas()) {
            boolean isUp = status.machines().stream()
                    .anyMatch(each ->
                            each.id() == replica.machineId() && each.health().equals("up"));
            String lost = "the replica on " + replica.machine() + " is lost, because ";
            if (isUp
                    && !givesUpDamaged
                    && status.keyspaces().getFirst().notes().stream()
                            .anyMatch(note -> note.startsWith(lost) && !note.equals(lost + "its data is missing"))) {
                throw new LostException("the replica on " + replica.machine()
                        + " cannot run, but may have the latest writes; run"
                        + " 'kvutl recover --save' with the directories of all its replicas and restore the result, or add"
                        + " --give-up-damaged to take the best running replica");
            }
            if (isUp && !Set.of("lost", "planned").contains(replica.state())) {
                var own = members.stream()
                        .filter(each -> each.id() == replica.machineId())
                        .flatMap(each -> each.endpoint().stream());
                survivors.add(find(
                        replica,
                        Stream.concat(own, kvctl().endpoints().stream())
                                .distinct()
                                .toList()));
            }
        }
        return survivors;
    }

    private Survivor find(KeyspaceList.Replica replica, List<Endpoint> endpoints) {
        String reason = "";
        for (Endpoint endpoint : endpoints) {
            try {
                var log = log(endpoint, 0);
                if (log.replica() == replica.id()) {
                    return new Survivor(replica.machine(), endpoint, log);
                }
            } catch (KvException e) {
                reason = reason.isEmpty() ? " (" + e.getMessage() + ")" : reason;
            }
        }
        throw new LostException(
                "cannot reach the replica on " + replica.machine() + reason + "; add its machine to --endpoints");
    }

    /** A replica with the alarm CORRUPT counts only if no other has data. */
    private List<Survivor> withoutCorrupt(List<Survivor> survivors) {
        var corrupt = survivors.stream().filter(this::isCorrupt).toList();
        var sound = survivors.stream()
                .filter(each -> !corrupt.contains(each) && each.log().lastIndex() > 0)
                .toList();
        long soundEnd =
                sound.stream().mapToLong(each -> each.log().lastIndex()).max().orElse(0);
        for (Survivor each : corrupt) {
            if (each.log().lastIndex() > soundEnd && !givesUpDamaged) {
                throw new LostException("the replica on " + ControlCharacters.escape(each.machine())
                        + " has the latest writes, but also the alarm CORRUPT; restore a backup, or add --give-up-damaged to "
                        + (sound.isEmpty()
                                ? "use it although its data is probably wrong"
                                : "take the best other replica"));
            }
            err().println("WARNING: the replica on " + ControlCharacters.escape(each.machine())
                    + " has the alarm CORRUPT, so "
                    + (sound.isEmpty()
                            ? "its data is probably wrong; prefer a backup"
                            : "it is left out, with its log up to entry "
                                    + each.log().lastIndex()));
        }
        return sound.isEmpty() ? survivors : sound;
    }

    private boolean isCorrupt(Survivor survivor) {
        try (var direct = connect(survivor.endpoint())) {
            return direct.backups().isCorrupt(survivor.endpoint(), name);
        }
    }

    /** The most up-to-date log, of those that have every entry which a survivor knows to be committed. */
    private Survivor best(List<Survivor> survivors) {
        Survivor furthest = survivors.stream()
                .filter(each -> each.log().lastIndex() > 0)
                .max(Comparator.comparingLong(each -> each.log().appliedIndex()))
                .orElseThrow(() -> new LostException("no running replica of " + name
                        + " has data. Restore it with 'kvctl keyspace restore " + name + " FILE --replace " + name
                        + "';"
                        + " 'kvutl recover --save' reads the disk of a machine that cannot start"));
        long committed = furthest.log().appliedIndex();
        // If a snapshot has replaced the committed entry, the next one proves as much (P 5.3). Without either, no other
        // log counts.
        long probe = committed == 0 || log(furthest.endpoint(), committed).term() == 0 ? committed + 1 : committed;
        long term = log(furthest.endpoint(), probe).term();
        return survivors.stream()
                .filter(each -> each.log().appliedIndex() == committed
                        || (term != 0 && log(each.endpoint(), probe).term() == term))
                .max(Comparator.<Survivor>comparingLong(each -> each.log().term())
                        .thenComparingLong(each -> each.log().lastIndex()))
                .orElse(furthest);
    }

    private Backups.Log log(Endpoint endpoint, long index) {
        try (var direct = connect(endpoint)) {
            return direct.backups().log(endpoint, name, index);
        }
    }

    private KvClient connect(Endpoint endpoint) {
        return kvctl().connectToFirstKeyspace(List.of(endpoint));
    }
}
