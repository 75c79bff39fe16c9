package io.raftkv.client.ctl.backup;

import io.raftkv.client.Backups;
import io.raftkv.client.Endpoint;
import io.raftkv.client.KeyspaceOverview;
import io.raftkv.client.KvClient;
import io.raftkv.client.KvException;
import io.raftkv.client.MemberStatus;
import io.raftkv.client.RequestRefusedException;
import io.raftkv.client.UnavailableException;
import io.raftkv.client.ctl.command.GlobalOptions;
import io.raftkv.client.internal.BackupCatalog;
import io.raftkv.client.internal.ControlCharacters;
import io.raftkv.client.internal.Origin;
import io.raftkv.common.command.Sizes;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Saves all keyspaces of a cluster into a directory; see {@link BackupCatalog}. Each is saved as of its own moment. */
final class ClusterBackup {
    private static final String EARLIER_RELEASE =
            "the server is an etcd, or its release is too old for --all-keyspaces. Use"
                    + " 'kvctl snapshot save FILE', and repeat that with --keyspace=NAME for each further keyspace";

    private final GlobalOptions kvctl;
    private final KvClient client;
    private final List<Origin> given;
    private final PrintWriter errors;

    /** The endpoint that has worked last comes first. */
    private final List<Endpoint> endpoints;

    private boolean isListCurrent = true;

    /** The further members that may be asked; null until they are needed. */
    private @Nullable List<Endpoint> otherMembers;

    /** @param given those of the client's endpoints that answer */
    ClusterBackup(GlobalOptions kvctl, KvClient client, List<Origin> given, PrintWriter errors) {
        this.given = given;
        this.kvctl = kvctl;
        this.client = client;
        this.errors = errors;
        this.endpoints = new ArrayList<>(client.endpoints());
    }

    /**
     * Saves as much as possible, and replaces an earlier backup with this name only if that is everything.
     *
     * @return whether all keyspaces were saved, and were current
     */
    boolean saveAs(Path target) throws IOException {
        if (Files.exists(target) && !isBackup(target)) {
            throw new FileSystemException(
                    target.toString(),
                    null,
                    "it exists, and is not a backup with all keyspaces, which has only " + BackupCatalog.FILE
                            + " and files NAME.db; choose another name");
        }
        var name = new BackupName(target);
        Path part = name.part();
        delete(part);
        Files.createDirectory(part, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        try {
            boolean isComplete = saveIn(part);
            if (isComplete) {
                name.protectEarlierBackup(errors);
            }
            Path saved = isComplete ? target : name.ofIncomplete();
            Path former = new BackupName(saved).sibling(".former"); // after a crash, it may be all that is left
            if (Files.exists(saved)) {
                delete(former);
                Files.move(saved, former, StandardCopyOption.ATOMIC_MOVE);
            }
            Files.move(part, saved, StandardCopyOption.ATOMIC_MOVE);
            try (var parent = FileChannel.open(saved.toAbsolutePath().resolveSibling("."))) {
                parent.force(true);
            }
            delete(former);
            if (isComplete) {
                kvctl.println("Backup saved at " + saved);
            } else {
                errors.println("kvctl snapshot save: the backup is stale or incomplete, and is kept as " + saved
                        + "; see kvctl diagnose");
            }
            return isComplete;
        } finally {
            delete(part);
        }
    }

    private boolean saveIn(Path directory) throws IOException {
        KeyspaceOverview all;
        try {
            all = client.keyspaces().overview("");
        } catch (UnavailableException noMajority) {
            all = client.keyspaces().localOverview("");
            isListCurrent = false;
            errors.println("WARNING: no majority has confirmed the list of keyspaces");
        } catch (RequestRefusedException refused) {
            if (isUnknownCall(refused)) {
                errors.println("kvctl snapshot save: " + EARLIER_RELEASE);
            }
            throw refused;
        }
        var entries = new ArrayList<BackupCatalog.Entry>();
        entries.add(save(new BackupCatalog.Entry(BackupCatalog.FIRST, 0, 0, 0), directory));
        for (var each : all.list().keyspaces()) {
            int rate = all.rates().getOrDefault(each.name(), 0);
            entries.add(save(
                    new BackupCatalog.Entry(each.name(), each.wantedReplicas(), each.quotaBytes(), rate), directory));
        }
        new BackupCatalog(entries).writeTo(directory);
        return isListCurrent && entries.stream().allMatch(each -> each.state() == BackupCatalog.State.CURRENT);
    }

    private BackupCatalog.Entry save(BackupCatalog.Entry keyspace, Path directory) throws IOException {
        Path file = keyspace.fileIn(directory);
        String reason = download(keyspace.name(), Backups.Source.CURRENT, endpoints, file);
        if (reason.isEmpty()) {
            errors.println(keyspace.name() + ": saved " + Sizes.of(Files.size(file)));
            return keyspace.savedIn(directory, BackupCatalog.State.CURRENT);
        }
        // Without a leader, only the machine of a replica answers.
        if (otherMembers == null) {
            otherMembers = findOtherMembers();
        }
        var everywhere = new ArrayList<>(endpoints);
        everywhere.addAll(otherMembers);
        if (download(keyspace.name(), Backups.Source.CURRENT, everywhere, file).isEmpty()) {
            errors.println(keyspace.name() + ": saved " + Sizes.of(Files.size(file)) + " from another member, because "
                    + ControlCharacters.escape(reason));
            return keyspace.savedIn(directory, BackupCatalog.State.CURRENT);
        }
        String ofStale = download(keyspace.name(), Backups.Source.ANY, latestFirst(keyspace.name(), everywhere), file);
        boolean isSaved = ofStale.isEmpty();
        errors.println("WARNING: " + keyspace.name()
                + (isSaved ? " is stale, and may lack acknowledged writes: " : " was not saved: ")
                + ControlCharacters.escape(
                        isSaved || ofStale.equals(reason) ? reason : reason + "; nor a stale one: " + ofStale));
        return isSaved ? keyspace.savedIn(directory, BackupCatalog.State.STALE) : keyspace;
    }

    /** The endpoints at which a replica answers, in the order of their logs. */
    private List<Endpoint> latestFirst(String keyspace, List<Endpoint> candidates) {
        var logs = new LinkedHashMap<Endpoint, Backups.Log>();
        for (Endpoint endpoint : candidates) {
            try (var direct = kvctl.connectToFirstKeyspace(List.of(endpoint))) {
                logs.put(endpoint, direct.backups().log(endpoint, keyspace, 0));
            } catch (KvException noReplica) {
                // It has nothing to save.
            }
        }
        var order = Comparator.comparingLong(Backups.Log::appliedIndex)
                .thenComparingLong(Backups.Log::term)
                .thenComparingLong(Backups.Log::lastIndex);
        return logs.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(order.reversed()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toCollection(ArrayList::new));
    }

    private List<Endpoint> findOtherMembers() {
        for (Endpoint endpoint : endpoints) {
            try {
                var list = client.memberList(endpoint);
                return list.members().stream()
                        .flatMap(member -> member.endpoint().stream())
                        .distinct()
                        .filter(other -> !endpoints.contains(other)
                                && isOnThisSide(other, list.header().clusterId()))
                        .toList();
            } catch (KvException silent) {
                // The next one may answer.
            }
        }
        return List.of();
    }

    /** Without nonces, a second bootstrap shows only by a majority that the given endpoints are no part of. */
    private boolean isOnThisSide(Endpoint member, long clusterId) {
        MemberStatus status;
        Origin origin;
        try (var direct = kvctl.connectToFirstKeyspace(List.of(member))) {
            status = direct.status(member);
            origin = Origin.of(member, status).withNonces(direct);
        } catch (KvException silent) {
            errors.println("WARNING: " + member + " is left out: " + ControlCharacters.escape(silent.getMessage()));
            return false;
        }
        if (origin.clusterId() == clusterId
                && given.stream().noneMatch(origin::differsFrom)
                && (isListCurrent || status.leader() == 0)) {
            return true;
        }
        errors.println("WARNING: " + member
                + " is left out, because it belongs to another cluster, or to a majority without the"
                + " given endpoints; to save its data instead, name it in --endpoints");
        return false;
    }

    /** Returns why the first of these endpoints failed, or nothing if one has sent the snapshot. */
    private String download(String keyspace, Backups.Source source, List<Endpoint> candidates, Path file)
            throws IOException {
        String reason = candidates.isEmpty() ? "no replica answers" : "";
        for (Endpoint endpoint : List.copyOf(candidates)) {
            try (var other =
                    client.endpoints().contains(endpoint) ? null : kvctl.connectToFirstKeyspace(List.of(endpoint))) {
                var backups = (other == null ? client : other).backups();
                SnapshotCommands.write(file, errors, output -> backups.snapshot(endpoint, keyspace, source, output));
                Collections.swap(candidates, 0, candidates.indexOf(endpoint));
                return "";
            } catch (KvException failed) {
                Files.deleteIfExists(file);
                if (reason.isEmpty()) {
                    reason = failed.getMessage() + (isUnknownCall(failed) ? "; " + EARLIER_RELEASE : "");
                }
            }
        }
        return reason;
    }

    private static boolean isUnknownCall(KvException failure) {
        return failure.code().equals("UNIMPLEMENTED");
    }

    private static boolean isBackup(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return false;
        }
        try (var files = Files.list(directory)) {
            return files.allMatch(ClusterBackup::isOfBackup) && Files.exists(directory.resolve(BackupCatalog.FILE));
        }
    }

    private static boolean isOfBackup(Path file) {
        return file.toString().endsWith(".db") || file.endsWith(BackupCatalog.FILE);
    }

    /** Fails if the directory has other files than those of a backup. Of a symbolic link, deletes only the link. */
    private static void delete(Path backup) throws IOException {
        if (Files.isDirectory(backup, LinkOption.NOFOLLOW_LINKS)) {
            try (var files = Files.list(backup)) {
                for (Path file : files.filter(ClusterBackup::isOfBackup).toList()) {
                    Files.delete(file);
                }
            }
        }
        Files.deleteIfExists(backup);
    }
}
