package io.raftkv.server.recovery;

import io.raftkv.raft.internal.storage.FileTrouble;
import io.raftkv.raft.internal.transport.CreationGuard;
import io.raftkv.raft.internal.transport.PeerState;
import io.raftkv.raft.storage.NioDisk;
import io.raftkv.raft.transport.Transport.Introductions;
import io.raftkv.server.backup.restore.BackupException;
import io.raftkv.server.backup.restore.Restore;
import io.raftkv.server.backup.restore.StoreRestore;
import io.raftkv.server.config.InitialMember;
import io.raftkv.server.config.ServerConfig;
import io.raftkv.server.config.StartRefusedException;
import io.raftkv.server.config.Url;
import io.raftkv.server.members.Bootstrap;
import io.raftkv.server.members.ClusterIdentity;
import io.raftkv.server.members.DataParts;
import io.raftkv.server.members.PeerClient;
import io.raftkv.server.members.PeerUrls;
import io.raftkv.server.members.StoredIdentity;
import io.raftkv.server.store.rocksdb.DirectoryTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code --force-new-cluster}: replaces a server's data by that of a new cluster, whose only member it is.
 *
 * <p>The flag acts once. The file {@code forced} records that it has been seen, until a start without it. The directory
 * {@code recovering} has the work in progress. It is renamed twice, to {@code recovered} when the new data is complete and to
 * {@code replacing} when the old data is out of the way, so any start can finish an interrupted replacement.
 */
public final class ForcedCluster {
    private static final Logger LOG = LoggerFactory.getLogger(ForcedCluster.class);
    private static final DateTimeFormatter TIMESTAMP = DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss-SSS", Locale.ROOT);

    private final ServerConfig config;
    private final Path dataDir;
    private final Path marker;

    private ForcedCluster(ServerConfig config) {
        this.config = config;
        this.dataDir = config.dataDir();
        this.marker = dataDir.resolve("forced");
    }

    /**
     * Does what the flag or its absence asks for. Must be called at each start, before the data is used.
     *
     * @param progress receives what the server is waiting for
     * @throws StartRefusedException if the data cannot be recovered; it is then unchanged
     */
    public static void prepare(ServerConfig config, PeerClient peers, Consumer<String> progress) {
        try {
            new ForcedCluster(config).prepare(peers, progress);
        } catch (BackupException | IOException e) {
            throw new StartRefusedException(
                    "--force-new-cluster in " + config.dataDir() + ": " + FileTrouble.reason(e), e);
        }
    }

    private void prepare(PeerClient peers, Consumer<String> progress) throws BackupException, IOException {
        finishReplacement();
        DataParts.requireComplete(dataDir);
        if (!config.cluster().isForced()) {
            if (Files.exists(marker)) {
                Files.delete(marker);
            }
            return;
        }
        var owner = StoredIdentity.of(dataDir);
        if (Files.exists(marker)) {
            LOG.warn(
                    "ignoring --force-new-cluster, because the last start had it, too; remove the flag. To force another"
                            + " new cluster, delete the file {}",
                    marker);
        } else if (owner == null) {
            LOG.warn(
                    "ignoring --force-new-cluster, because the data directory is empty; remove the flag dataDir={}",
                    dataDir);
            mark();
        } else if (StoredIdentity.isFreshlyRestored(dataDir)) {
            LOG.warn(
                    "ignoring --force-new-cluster, because the restore has already made a new cluster; remove the flag."
                            + " For a cluster of this member alone, use 'kvutl recover' on its directory");
            mark();
        } else if (hasRunningMajority(owner, peers)) {
            LOG.warn("ignoring --force-new-cluster, because a majority of the cluster is running; remove the flag");
            mark();
        } else {
            recover(owner, peers, progress);
            finishReplacement();
        }
    }

    /** Refuses a directory in which old and new data may be mixed. */
    static void requireFinished(Path dataDir) throws IOException {
        if (Files.exists(dataDir.resolve("recovered")) || Files.exists(dataDir.resolve("replacing"))) {
            throw new IOException("--force-new-cluster was interrupted there; start its server, which finishes that");
        }
    }

    /** Members that have lost their data do not count, even if they have bootstrapped again. */
    private boolean hasRunningMajority(ClusterIdentity owner, PeerClient peers) throws IOException {
        var nonces = StoredIdentity.nonces(dataDir, owner);
        return !config.cluster().abandoned().contains(owner.clusterId())
                && peers.confirmedSurvey(otherUrls(owner, owner.addresses())).values().stream()
                        .anyMatch(answer -> answer.getClusterId() == owner.clusterId()
                                && !Introductions.conflict(nonces, answer.getNoncesMap()));
    }

    private Set<Url> otherUrls(ClusterIdentity owner, Map<Long, String> members) {
        var urls = PeerUrls.except(owner.memberId(), members);
        urls.addAll(config.otherPeerUrls());
        config.peer().advertise().forEach(urls::remove);
        return urls;
    }

    private void checkRunningServers(ClusterIdentity owner, PeerClient peers, CreationGuard.Source source)
            throws BackupException {
        var own = PeerState.creating(
                config.peer().advertise().getFirst().toString(), owner.clusterId(), owner.memberId());
        var running = peers.runningServers(
                config.peer().listen(),
                own,
                otherUrls(owner, source.configuration().addresses()));
        var refusal = new CreationGuard(0, Set.of(), source, config.cluster().abandoned())
                .check(running, line -> LOG.warn("forcing a new cluster: {}", line));
        if (refusal.isPresent()) {
            throw new BackupException(
                    "nothing has changed, because " + refusal.get().message(Bootstrap.ABANDON_FLAG));
        }
    }

    private void recover(ClusterIdentity owner, PeerClient peers, Consumer<String> progress)
            throws BackupException, IOException {
        if (!owner.name().equals(config.name())) {
            throw new BackupException(
                    "the data belongs to " + owner + ", not to " + config.name() + "; check --data-dir and --name");
        }
        var work = dataDir.resolve(DataParts.RECOVERING);
        var own = new InitialMember(config.name(), config.peer().advertise().getFirst());
        Consumer<String> told = line -> {
            LOG.info("forcing a new cluster: {}", line);
            progress.accept("recovering the data for a new cluster");
        };
        var target = new Restore(
                dataDir,
                Restore.DigestPolicy.REQUIRED,
                new StoreRestore(StoreRestore.AuthPolicy.KEPT, StoreRestore.Raise.NOW, 0),
                own,
                List.of(own),
                config.cluster().token(),
                dataDir,
                told);
        StoppedMember.requireStopped(dataDir);
        DirectoryTree.delete(work);
        try {
            var result = new OfflineRecovery(
                            List.of(dataDir),
                            line -> LOG.warn("forcing a new cluster: {}", line),
                            told,
                            (source, failed) -> checkRunningServers(owner, peers, source))
                    .restoreIn(work, target);
            Bootstrap.markStarted(work.resolve("new"), result.identity());
            StoppedMember.requireStopped(dataDir); // another server may have been started meanwhile
            rename(work, "recovered");
        } finally {
            DirectoryTree.delete(work);
        }
    }

    private void finishReplacement() throws IOException {
        var recovered = dataDir.resolve("recovered");
        if (Files.exists(recovered)) {
            mark();
            var former = Files.createDirectories(recovered.resolve("former"));
            for (String part : DataParts.ALL) {
                DataParts.move(dataDir.resolve(part), former);
            }
            rename(recovered, "replacing");
        }
        var replacing = dataDir.resolve("replacing");
        if (Files.exists(replacing)) {
            for (String part : DataParts.ALL) {
                DataParts.move(replacing.resolve("new").resolve(part), dataDir);
            }
            String former = "before-recovery-" + TIMESTAMP.format(LocalDateTime.now(ZoneOffset.UTC));
            if (Files.exists(replacing.resolve("former"))) {
                rename(replacing.resolve("former"), former);
            }
            DirectoryTree.delete(replacing);
            LOG.warn(
                    "this server is the only member of a new cluster; remove --force-new-cluster, and add the other members"
                            + " with empty data directories formerData={}",
                    dataDir.resolve(former));
        }
    }

    private void mark() throws IOException {
        var disk = NioDisk.open(dataDir);
        Files.writeString(
                marker, "The last start had --force-new-cluster. While this file exists, the flag has no effect.\n");
        disk.forceDirectory("");
    }

    private void rename(Path directory, String name) throws IOException {
        Files.move(directory, dataDir.resolve(name), StandardCopyOption.ATOMIC_MOVE);
        NioDisk.open(dataDir).forceDirectory("");
    }
}
