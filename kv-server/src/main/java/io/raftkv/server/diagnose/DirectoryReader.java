package io.raftkv.server.diagnose;

import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.internal.storage.FileTrouble;
import io.raftkv.raft.storage.Replica;
import io.raftkv.raft.storage.StorageException;
import io.raftkv.server.catalog.Assignment;
import io.raftkv.server.catalog.Keyspace;
import io.raftkv.server.config.StartRefusedException;
import io.raftkv.server.members.ClusterIdentity;
import io.raftkv.server.members.DataParts;
import io.raftkv.server.members.StoredIdentity;
import io.raftkv.server.recovery.StoppedMember;
import io.raftkv.server.recovery.StoredReplica;
import io.raftkv.server.store.DamagedStoreException;
import io.raftkv.server.store.ProcessLimits;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Examines a data directory with the checks of a server that starts, but without changing it. */
final class DirectoryReader {
    private final Path path;

    DirectoryReader(Path path) {
        this.path = path;
    }

    Directory read() {
        ClusterIdentity owner = null;
        try {
            if (Files.notExists(path)) {
                return new Directory.Empty(path);
            }
            StoppedMember.requireStopped(path);
            if (Files.isDirectory(path.resolve("member"))) {
                return new Directory.Unreadable(path, "it has the data of an etcd");
            }
            var lostWrites = DataParts.lostWrites(path);
            if (lostWrites.isPresent()) {
                return new Directory.WithLostWrites(path, lostWrites.get());
            }
            owner = StoredIdentity.of(path);
            if (owner == null) {
                return Files.exists(path.resolve("raft/identity"))
                        ? new Directory.Damaged(path, null, "the file 'member' is missing", List.of())
                        : new Directory.Empty(path);
            }
            try (var member = StoppedMember.open(path, owner, ProcessLimits.temporaryDirectory())) {
                return read(member);
            }
        } catch (StorageException | StartRefusedException refused) {
            var reason = String.valueOf(refused.getMessage());
            // Neither a later format nor a failure to read or to write the copy proves damage.
            boolean hasFailed = refused.getCause() instanceof IOException
                    && !(refused.getCause() instanceof CharacterCodingException);
            return hasFailed || isInaccessible(refused)
                    ? new Directory.Unreadable(path, reason)
                    : new Directory.Damaged(path, owner, reason, List.of());
        } catch (IOException e) {
            return new Directory.Unreadable(path, FileTrouble.reason(e));
        }
    }

    private static boolean isInaccessible(@Nullable Throwable failure) {
        return failure != null
                && (failure instanceof StorageException.Inaccessible || isInaccessible(failure.getCause()));
    }

    private Directory read(StoppedMember member) throws IOException {
        try (var first = member.first()) {
            var log = first.log();
            var state = first.store().state();
            if (log == null || !first.damage().isEmpty()) {
                return new Directory.Damaged(path, member.owner(), first.damage(), replicas(member, first));
            }
            var members = log.configuration().equals(Configuration.NONE)
                    ? member.owner().firstConfiguration()
                    : log.configuration();
            return new Directory.Intact(
                    path,
                    member.owner(),
                    member.nonces(),
                    log.lastEntry(),
                    members,
                    state.appliedIndex(),
                    state.revision(),
                    replicas(member, first));
        }
    }

    /**
     * The rest of a log may have the latest names of keyspaces and the latest alarms, so it is applied to the copy. Its last entries
     * may not be committed, which one directory cannot tell.
     */
    private static void applyLog(StoredReplica replica) {
        var log = replica.log();
        if (log != null) {
            log.applyAll(index -> {});
        }
    }

    /** Applies the log of a sound replica. A failure concerns only that replica, so it must not end the diagnosis. */
    private static String damageAfterLog(StoredReplica replica) {
        try {
            if (replica.damage().isEmpty()) {
                applyLog(replica);
            }
            return replica.damage();
        } catch (DamagedStoreException damaged) {
            return String.valueOf(damaged.getMessage());
        }
    }

    private static List<Directory.KeyspaceReplica> replicas(StoppedMember member, StoredReplica first)
            throws IOException {
        var stored = member.replicas();
        if (!stored.isEmpty()) {
            applyLog(first);
        }
        var catalog = first.store().catalog();
        var replicas = new ArrayList<Directory.KeyspaceReplica>();
        for (Replica replica : stored) {
            Keyspace keyspace = catalog.keyspace(replica.group());
            boolean isRemoved = catalog.hasIssued(replica.server())
                    && (keyspace == null || keyspace.replica(replica.server()) == null);
            if (!isRemoved) {
                try (var opened = member.open(replica)) {
                    String name = keyspace == null ? "group-" + Long.toHexString(replica.group()) : keyspace.name();
                    replicas.add(new Directory.KeyspaceReplica(
                            name,
                            damageAfterLog(opened),
                            !opened.store().alarms().list().isEmpty()));
                }
            }
        }
        for (Keyspace keyspace : catalog.keyspaces()) {
            Assignment here = keyspace.replicaOn(member.owner().memberId());
            if (here != null
                    && here.stage() != Assignment.Stage.PLANNED
                    && !here.isLeaving()
                    && !stored.contains(new Replica(keyspace.group(), here.server()))) {
                replicas.add(new Directory.KeyspaceReplica(keyspace.name(), "its directory is missing", false));
            }
        }
        return replicas;
    }
}
