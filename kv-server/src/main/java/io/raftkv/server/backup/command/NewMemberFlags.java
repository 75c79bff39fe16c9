package io.raftkv.server.backup.command;

import io.raftkv.server.backup.restore.BackupException;
import io.raftkv.server.backup.restore.Restore;
import io.raftkv.server.backup.restore.StoreRestore;
import io.raftkv.server.config.InitialMember;
import io.raftkv.server.config.ServerConfig;
import io.raftkv.server.config.StartRefusedException;
import io.raftkv.server.config.Url;
import io.raftkv.server.members.PeerUrls;
import io.raftkv.server.mvcc.Revision;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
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
            description = "0 keeps the revision and the history, for a migration whose clients have seen nothing later."
                    + " Otherwise the revision is raised above all that clients may have seen, and compacted; N counts"
                    + " only if it is larger than that revision.")
    private long bump;

    @Option(names = "--mark-compacted", description = "Accepted as in etcd. A raised revision is always compacted.")
    private boolean markCompacted;

    @Option(names = "--raise-revision", description = "The default.")
    private boolean raisesRevision;

    @Option(names = "--restore-time", paramLabel = "TIME", description = "Ignored: the members agree on the revision.")
    private @Nullable Instant unusedTime;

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
    Restore restoreOf(Path source, Restore.DigestPolicy digestPolicy, CommandLine command) {
        server.config().ifPresent(config -> takeDefaults(config, command.getParseResult()));
        if (bump < 0 || bump > Revision.MAX_MAIN) {
            throw new ParameterException(command, "--bump-revision must be between 0 and " + Revision.MAX_MAIN);
        }
        var members = InitialMember.parseList(initialCluster == null ? name + "=" + peerUrl : initialCluster);
        var given = new InitialMember(name, Url.parse("--initial-advertise-peer-urls", peerUrl));
        var own = members.stream()
                .filter(member -> member.name().equals(name) && member.peerUrl().isAliasOf(given.peerUrl()))
                .findFirst()
                .orElseThrow(() -> new StartRefusedException("--initial-cluster does not contain " + given
                        + ", which are --name and --initial-advertise-peer-urls of this member"));
        var store = store(members.size() == 1, command);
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

    private StoreRestore store(boolean isOnlyMember, CommandLine command) {
        boolean keepsRevision = command.getParseResult().hasMatchedOption("--bump-revision") && bump == 0;
        if (keepsRevision && (raisesRevision || markCompacted)) {
            throw new ParameterException(
                    command, "--bump-revision=0 keeps the revision; omit it, or --raise-revision and --mark-compacted");
        }
        var raise = isOnlyMember ? StoreRestore.Raise.NOW : StoreRestore.Raise.AT_FIRST_START;
        return new StoreRestore(
                withoutAuth ? StoreRestore.AuthPolicy.DROPPED : StoreRestore.AuthPolicy.KEPT,
                keepsRevision ? StoreRestore.Raise.NEVER : raise,
                bump);
    }

    Path directory() {
        return dataDir == null ? Path.of(name + ".data") : dataDir;
    }

    /** Prints the result. */
    void report(Restore restore, Restore.Result restored, PrintStream out) {
        var first = restored.first();
        out.printf("restored revision %d and %d leases to %s%n", first.revision(), first.leases(), directory());
        if (restore.store().raise() == StoreRestore.Raise.AT_FIRST_START) {
            out.println("the members will raise the revision before they serve clients");
        }
        first.left().forEach(left -> out.println("not restored: " + left));
        restored.notes().forEach(out::println);
        out.printf(
                "start this member with --name=%s --data-dir=%s%s and its URLs%n",
                name, directory(), walDir == null ? "" : " --wal-dir=" + walDir);
        if (server.config().isPresent() && initialCluster == null) {
            out.println("it is the only member; the other servers join it with empty data directories");
        }
    }

    /** Throws if the new member lacks a keyspace. */
    void requireAllKeyspaces(List<String> missing) throws BackupException {
        if (!missing.isEmpty()) {
            throw new BackupException(directory() + " can be started, but lacks the keyspaces "
                    + String.join(", ", missing)
                    + "; add them from another backup with 'kvctl keyspace restore'");
        }
    }
}
