package io.raftkv.server.keyspace;

import io.raftkv.raft.node.RaftNode;
import io.raftkv.raft.storage.Replica;
import io.raftkv.server.catalog.Keyspace;
import java.util.List;

/**
 * The replicas on this machine. Each has a directory in a {@code RaftHost}, and a store.
 *
 * <p>One loop calls these methods, and only once the catalog is in use. They may block. A {@link RuntimeException}
 * affects only the replica concerned; its message is shown to the operator.
 */
public interface LocalReplicas {

    /** All replicas of which anything is on disk, even if their creation or deletion was interrupted. */
    List<Replica> list();

    /** Whether both the directory and the store of a replica exist. False once its deletion has begun. */
    boolean has(Replica replica);

    /** Whether damaged storage was moved aside and is still kept, so that a missing replica may be in it. */
    default boolean hasFormerStorage() {
        return false;
    }

    /** Creates an empty directory and an empty store, durably. */
    void create(Replica replica);

    /**
     * Assigns the store that was prepared for a restored keyspace to its initial member, durably and at most once.
     *
     * @return false if there is no store with the id {@link Keyspace#origin}
     */
    default boolean adopt(Launch initialMember) {
        return false;
    }

    /** Starts a replica that this machine {@linkplain #has has}. If that fails, nothing of it is left running. */
    RaftNode<?> start(Launch launch);

    /** Stops a replica that was started, even if its node has failed. */
    void stop(Replica replica);

    /** Deletes whatever is left of a replica that is not running. */
    void delete(Replica replica);

    /** The free disk space for replicas, in bytes. */
    long roomBytes();
}
