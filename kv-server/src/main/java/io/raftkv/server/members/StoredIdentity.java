package io.raftkv.server.members;

import io.raftkv.raft.internal.storage.Participants;
import io.raftkv.raft.storage.Identity;
import io.raftkv.raft.storage.NioDisk;
import io.raftkv.raft.transport.Transport.Introductions;
import io.raftkv.server.config.StartRefusedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads whose data a directory contains, for programs other than its server. */
public final class StoredIdentity {

    private StoredIdentity() {}

    /**
     * The identity in a data directory, or null if it has none. Changes nothing.
     *
     * @throws StartRefusedException if a server could not read it either
     */
    public static @Nullable ClusterIdentity of(Path dataDir) {
        var content = new MemberFile(dataDir).read();
        return content == null ? null : content.identity();
    }

    /**
     * The {@linkplain Introductions#nonces nonces} in the data directory of this member; none if they are damaged. Changes nothing.
     *
     * @throws IOException if they cannot be read
     */
    public static Map<Long, Long> nonces(Path dataDir, ClusterIdentity owner) throws IOException {
        var raft = dataDir.resolve("raft");
        return Files.isDirectory(raft)
                ? Participants.noncesOn(NioDisk.open(raft), new Identity(owner.clusterId(), owner.memberId()))
                : Map.of();
    }

    /** Whether the data comes from a backup, and its server has not taken part in the new cluster yet. */
    public static boolean isFreshlyRestored(Path dataDir) {
        var content = new MemberFile(dataDir).read();
        return content != null && content.isRestored();
    }
}
