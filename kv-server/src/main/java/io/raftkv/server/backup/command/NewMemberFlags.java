package io.raftkv.server.backup.command;

import io.raftkv.server.backup.restore.BackupException;
import io.raftkv.server.backup.restore.Restore;
import io.raftkv.server.backup.restore.RevisionFloor;
import io.raftkv.server.backup.restore.StoreRestore;
import io.raftkv.server.config.InitialMember;
import io.raftkv.server.config.ServerConfig;
import io.raftkv.server.config.StartRefusedException;
import io.raftkv.server.config.Url;
import io.raftkv.server.members.PeerUrls;
import io.raftkv.server.mvcc.Revision;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The flags that describe the member whose data directory {@code snapshot restore} or {@code recover} writes. */
final class NewMemberFlags {

    @Mixin
    private ConfigFileFlag server = new ConfigFileFlag();

    @Option(
            names = "--name",
            defaultValue = "default",
            description = "The name of this member. Default: ${DEFAULT-VALUE}")
    private String name = "";

    @Option(names = "--data-dir", paramLabel = "DIR", description = "The directory to write. Default: <name>.data")
    private @Nullable Path dataDir;

    @Option(
            names = "--wal-dir",
            paramLabel = "DIR",
            description = "The server's --wal-dir. It moves the log there at its first start.")
    private @Nullable Path walDir;

    @Option(
            names = "--initial-advertise-peer-urls",
            paramLabel = "URL",
            defaultValue = PeerUrls.DEFAULT,
            description = "URL at which other members can reach this one. Default: ${DEFAULT-VALUE}")
    private String peerUrl = "";

    @Option(
            names = "--initial-cluster",
            paramLabel = "NAME=URL,...",
            description = "All members of the new cluster with their peer URLs. Default: only this one")
    private @Nullable String initialCluster;

    @Option(
            names = "--initial-cluster-token",
            paramLabel = "TOKEN",
            defaultValue = "etcd-cluster",
            description = "Distinguishes clusters with the same members. Default: ${DEFAULT-VALUE}")
    private String token = "";

    @Option(
            names = "--bump-revision",
            paramLabel = "N",
            defaultValue = "0",
            description = "Raise the revision by this number, so that clients which have seen later"
                    + " revisions than the snapshot has do not mistake new data for old. Needs"
                    + " --mark-compacted.")
    private long addedRevisions;

    @Option(
            names = "--mark-compacted",
            description = "Compact up to the raised revision, which makes all watchers read the data"
                    + " again. Needs --bump-revision.")
    private boolean markCompacted;

    @Option(
            names = "--raise-revision",
            description =
                    "Raise the revision above all that clients may have seen, also after"
                            + " earlier restores, and compact up to it. After a recovery, that is the default unless you give --bump-revision.")
    private boolean raisesRevision;

    @Option(
            names = "--restore-time",
            paramLabel = "TIME",
            description =
                    "For --raise-revision with several members: one time for all, after the old cluster has stopped,"
                            + " as 'date -u +%%FT%%TZ' prints it.")
    private @Nullable Instant time;

    @Option(
            names = "--without-auth",
            description =
                    "Do not restore the users and roles of default. Everyone who can reach the new cluster can then"
                            + " read and write everything. Use this if nobody knows the password of root.")
    private boolean withoutAuth;

    /**
     * The restore that these flags ask for.
     *
     * @param command is blamed for invalid flags, and receives the progress
     */
    Restore restoreOf(Path source, Restore.DigestPolicy digestPolicy, CommandLine command) throws BackupException {
        server.config().ifPresent(config -> takeDefaults(config, command.getParseResult()));
        if (addedRevisions > Revision.MAX_MAIN) {
            throw new ParameterException(command, "--bump-revision must be at most " + Revision.MAX_MAIN);
        }
        if (addedRevisions < 0 || addedRevisions > 0 != markCompacted) {
            throw new ParameterException(
                    command, "--bump-revision, with a positive number, and --mark-compacted need each other");
        }
        var members = InitialMember.parseList(initialCluster == null ? name + "=" + peerUrl : initialCluster);
        var own = new InitialMember(name, Url.parse("--initial-advertise-peer-urls", peerUrl));
        if (!members.contains(own)) {
            throw new StartRefusedException("--initial-cluster does not contain " + own
                    + ", which are --name and --initial-advertise-peer-urls of this member");
        }
        var store = store(source, members.size() == 1, command);
        return new Restore(source, digestPolicy, store, own, members, token, directory(), command.getErr()::println);
    }

    ConfigFileFlag server() {
        return server;
    }

    private void takeDefaults(ServerConfig config, CommandLine.ParseResult given) {
        name = given.matchedOptionValue("--name", config.name());
        dataDir = given.matchedOptionValue("--data-dir", config.dataDir());
        peerUrl = given.matchedOptionValue(
                "--initial-advertise-peer-urls",
                config.peer().advertise().getFirst().toString());
        token = given.matchedOptionValue(
                "--initial-cluster-token", config.cluster().token());
    }

    private StoreRestore store(Path source, boolean isOnlyMember, CommandLine command) throws BackupException {
        boolean hasBump = command.getParseResult().hasMatchedOption("--bump-revision");
        var now = Instant.now();
        if (raisesRevision && hasBump) {
            throw new ParameterException(command, "give either --raise-revision or --bump-revision");
        }
        if (raisesRevision && !isOnlyMember && time == null) {
            throw new ParameterException(
                    command,
                    "with --raise-revision, the revision would differ between the members; give all"
                            + " the same time, such as --restore-time=" + now.truncatedTo(ChronoUnit.SECONDS));
        }
        if (time != null
                && (!raisesRevision
                        || time.isAfter(now.plusSeconds(60))
                        || time.isBefore(now.minus(Duration.ofDays(1))))) {
            throw new ParameterException(
                    command,
                    "--restore-time needs --raise-revision, and must be within a day before now, which is "
                            + now.truncatedTo(ChronoUnit.SECONDS));
        }
        var auth = withoutAuth ? StoreRestore.AuthPolicy.DROPPED : StoreRestore.AuthPolicy.KEPT;
        boolean recovers = command.getCommand() instanceof RecoverCommand;
        long savedFloor = !recovers && Files.isDirectory(source)
                ? Restore.catalogOf(source).revisionFloor()
                : 0;
        if (hasBump || !(raisesRevision || recovers || savedFloor > 0)) {
            return new StoreRestore(auth, addedRevisions);
        }
        if (time != null || isOnlyMember) {
            return StoreRestore.raising(
                    auth, RevisionFloor.onScaleOf(savedFloor, RevisionFloor.at(time == null ? now : time)));
        }
        // Several members must arrive at the same revision, so none may read its clock.
        command.getErr()
                .println(
                        "raising the revision; if this is not the first recovery or restore of this data, repeat it with --raise-revision");
        return StoreRestore.raising(auth, savedFloor);
    }

    Path directory() {
        return dataDir == null ? Path.of(name + ".data") : dataDir;
    }

    void report(Restore.Result restored, PrintStream out) {
        var first = restored.first();
        out.printf("restored revision %d and %d leases to %s%n", first.revision(), first.leases(), directory());
        first.left().forEach(left -> out.println("not restored: " + left));
        restored.notes().forEach(out::println);
        out.printf(
                "start this member with --name=%s --data-dir=%s%s and its URLs%n",
                name, directory(), walDir == null ? "" : " --wal-dir=" + walDir);
        if (server.config().isPresent() && initialCluster == null) {
            out.println("it is the only member; the other servers join it with empty data directories");
        }
    }
}
