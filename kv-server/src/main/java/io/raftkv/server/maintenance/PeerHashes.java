package io.raftkv.server.maintenance;

import io.raftkv.server.mvcc.KvHash;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Asks the other members for the hashes of their keys. */
@FunctionalInterface
public interface PeerHashes {
    /**
     * The hashes at a revision, by the ids of the members. Members that do not answer, or have compacted that revision,
     * are missing. Does not block.
     */
    CompletableFuture<Map<Long, KvHash>> at(long revision);
}
