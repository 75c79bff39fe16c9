package io.raftkv.raft.service;

import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The result of {@link RaftServer#compareStates}.
 *
 * @param index the last command that the compared states contained
 * @param checksums of the saved states, by the id of their server
 * @param notCompared the members that did not answer, or had another index
 */
public record StateChecksums(long index, Map<Long, Long> checksums, Set<Long> notCompared) {
    /** Copies the collections. */
    public StateChecksums {
        checksums = Collections.unmodifiableMap(new TreeMap<>(checksums));
        notCompared = Set.copyOf(notCompared);
    }

    /** Whether two of the compared states differ. */
    public boolean differ() {
        return Set.copyOf(checksums.values()).size() > 1;
    }
}
