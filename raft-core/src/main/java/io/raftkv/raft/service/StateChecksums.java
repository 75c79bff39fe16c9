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
 * @param notCompared the members that did not answer, had another index, or have a state on disk that saves nothing
 */
public record StateChecksums(long index, Map<Long, Long> checksums, Set<Long> notCompared) {
    /** Copies the collections. */
    public StateChecksums {
        checksums = Collections.unmodifiableMap(new TreeMap<>(checksums));
        notCompared = Set.copyOf(notCompared);
    }

    /** Whether the states of all members were compared, and are equal. */
    public boolean agree() {
        return notCompared.isEmpty() && Set.copyOf(checksums.values()).size() == 1;
    }

    /** Whether two states are known to differ. If neither this nor {@link #agree} holds, the comparison was incomplete. */
    public boolean differ() {
        return Set.copyOf(checksums.values()).size() > 1;
    }
}
