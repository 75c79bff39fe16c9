package io.raftkv.raft.storage;

import io.raftkv.raft.internal.storage.FileTrouble;
import io.raftkv.raft.internal.storage.IdentityFile;
import java.io.IOException;
import java.util.Optional;

/**
 * The owner of a data directory. It is written at the first start and checked at every later one, so that no server
 * votes with the data of another.
 *
 * @param clusterId id of the cluster, not 0
 * @param serverId id of the server within the cluster, not 0
 */
public record Identity(long clusterId, long serverId) {

    /**
     * Checks the ids.
     *
     * @throws IllegalArgumentException if one of them is 0
     */
    public Identity {
        if (clusterId == 0 || serverId == 0) {
            throw new IllegalArgumentException(
                    "an identity needs a cluster id and a server id other than 0, but cluster="
                            + Long.toHexString(clusterId) + " and server=" + Long.toHexString(serverId));
        }
    }

    /**
     * The owner of a data directory; empty if no server has been started with it.
     *
     * @throws StorageException if the directory cannot be read
     */
    public static Optional<Identity> of(Disk disk) {
        try {
            return disk.exists(IdentityFile.PATH) ? Optional.of(IdentityFile.read(disk)) : Optional.empty();
        } catch (IOException e) {
            throw new StorageException(
                    "cannot read data directory " + disk.describe() + ": " + FileTrouble.reason(e), e);
        }
    }

    @Override
    public String toString() {
        return "member " + Long.toHexString(serverId) + " of cluster " + Long.toHexString(clusterId);
    }
}
