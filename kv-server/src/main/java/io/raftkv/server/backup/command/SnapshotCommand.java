package io.raftkv.server.backup.command;

import io.raftkv.client.ctl.HumanBytes;
import io.raftkv.client.ctl.Style;
import io.raftkv.client.ctl.Table;
import io.raftkv.server.config.InitialMember;
import io.raftkv.server.config.StartRefusedException;
import io.raftkv.server.config.Url;
import io.raftkv.server.mvcc.Revision;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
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
final class SnapshotCommand implements Runnable {
    private static final String DEFAULT_PEER_URL = "http://localhost:2380";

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

    SnapshotCommand(PrintStream out) {
        this.out = out;
    }

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "Missing required subcommand");
    }

    @Command(description = "Checks a snapshot, and shows its revision and size.")
    int status(@Parameters(paramLabel = "FILE", description = "The snapshot.") Path file) throws BackupException {
        var status = SnapshotStatus.of(file);
        var hash = Integer.toHexString(status.hash());
        var size = HumanBytes.of(status.bytes());
        var cells = List.of(
                hash, Long.toString(status.revision()), Integer.toString(status.keys()), size, status.version());
        switch (style) {
            case SIMPLE -> out.println(String.join(", ", cells));
            case TABLE ->
                out.print(
                        new Table(List.of("HASH", "REVISION", "TOTAL KEYS", "TOTAL SIZE", "VERSION"), List.of(cells)));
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
        return 0;
    }

    @Command(description = "Deletes all but the newest snapshots in a directory. Their names end with .db.")
    int prune(
            @Parameters(paramLabel = "DIR", description = "The directory.") Path directory,
            @Option(names = "--keep", required = true, paramLabel = "N", description = "How many snapshots to keep.")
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
        out.println("Old snapshots deleted: "
                + new OldSnapshots(directory, prefix).prune(keep).size());
        return 0;
    }

    @Command(
            description = "Writes the data directory of one member of a new cluster. Repeat this for each member, with"
                    + " the same snapshot and the same values except for --name, --initial-advertise-peer-urls and"
                    + " --data-dir. Then start the servers.")
    int restore(
            @Parameters(paramLabel = "FILE", description = "The snapshot, of this server or of an etcd 3.4 to 3.7.")
                    Path file,
            @Option(
                            names = "--name",
                            defaultValue = "default",
                            description = "The name of this member. Default: ${DEFAULT-VALUE}")
                    String name,
            @Option(
                            names = "--data-dir",
                            paramLabel = "DIR",
                            description = "The directory to write. Default: <name>.data")
                    @Nullable
                    Path dataDir,
            @Option(
                            names = "--initial-advertise-peer-urls",
                            paramLabel = "URL",
                            defaultValue = DEFAULT_PEER_URL,
                            description = "URL at which other members can reach this one. Default: ${DEFAULT-VALUE}")
                    String peerUrl,
            @Option(
                            names = "--initial-cluster",
                            paramLabel = "NAME=URL,...",
                            description = "All members of the new cluster with their peer URLs. Default: only this one")
                    @Nullable
                    String initialCluster,
            @Option(
                            names = "--initial-cluster-token",
                            paramLabel = "TOKEN",
                            defaultValue = "etcd-cluster",
                            description = "Distinguishes clusters with the same members. Default: ${DEFAULT-VALUE}")
                    String token,
            @Option(
                            names = "--skip-hash-check",
                            description = "Accept a file without a matching SHA-256 digest, such as a copy of"
                                    + " member/snap/db of an etcd.")
                    boolean skipHashCheck,
            @Option(
                            names = "--bump-revision",
                            paramLabel = "N",
                            defaultValue = "0",
                            description = "Raise the revision by this number, so that clients which have seen later"
                                    + " revisions than the snapshot has do not mistake new data for old. Needs"
                                    + " --mark-compacted.")
                    long addedRevisions,
            @Option(
                            names = "--mark-compacted",
                            description = "Compact up to the raised revision, which makes all watchers read the data"
                                    + " again. Needs --bump-revision.")
                    boolean markCompacted,
            @Option(
                            names = "--without-auth",
                            description =
                                    "Do not restore users and roles. Everyone who can reach the new cluster can then"
                                            + " read and write everything. Use this if nobody knows the password of root.")
                    boolean withoutAuth,
            @Option(names = "--initial-memory-map-size", hidden = true) @Nullable String memoryMapSize)
            throws BackupException {
        if (addedRevisions < 0 || addedRevisions > Revision.MAX_MAIN || addedRevisions > 0 != markCompacted) {
            throw new ParameterException(
                    spec.commandLine().getSubcommands().get("restore"),
                    "--bump-revision, with a positive number, and --mark-compacted need each other");
        }
        if (memoryMapSize != null) {
            spec.commandLine()
                    .getErr()
                    .println("--initial-memory-map-size is ignored: this server does not map its data into memory");
        }
        var members = InitialMember.parseList(initialCluster == null ? name + "=" + peerUrl : initialCluster);
        var directory = dataDir == null ? Path.of(name + ".data") : dataDir;
        var restored = new Restore(
                        file,
                        skipHashCheck ? Restore.DigestPolicy.IGNORED : Restore.DigestPolicy.REQUIRED,
                        withoutAuth ? Restore.AuthPolicy.DROPPED : Restore.AuthPolicy.KEPT,
                        own(name, peerUrl, members),
                        members,
                        token,
                        directory,
                        addedRevisions)
                .run();
        out.printf("restored revision %d and %d leases to %s%n", restored.revision(), restored.leases(), directory);
        restored.left().forEach(left -> out.println("not restored: " + left));
        out.printf("start this member with --name=%s --data-dir=%s and its URLs%n", name, directory);
        return 0;
    }

    private static InitialMember own(String name, String peerUrl, List<InitialMember> members) {
        var own = new InitialMember(name, Url.parse("--initial-advertise-peer-urls", peerUrl));
        if (!members.contains(own)) {
            throw new StartRefusedException("--initial-cluster does not contain " + own
                    + ", which are --name and --initial-advertise-peer-urls of this member");
        }
        return own;
    }
}
