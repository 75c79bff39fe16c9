package io.raftkv.server.maintenance;

import io.raftkv.server.mvcc.KvHash;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * The result of comparing the members' data.
 *
 * @param damaged the members whose data differs from that of a majority, or only {@link #UNKNOWN} if no majority has
 *     the same data; empty if no difference was found
 * @param compared how many members were compared, including this one
 * @param compactedDifferently how many members could not be compared, because they had applied another compaction
 */
record HashComparison(Set<Long> damaged, int compared, int compactedDifferently) {

    /** Stands for the whole cluster, as in etcd. */
    static final long UNKNOWN = 0;

    /** Copies the set. */
    HashComparison {
        damaged = Set.copyOf(damaged);
    }

    /**
     * Compares this member with others. Hashes of different revisions or compactions say nothing about each other, so
     * they are left out.
     *
     * @param members the number of members of the cluster
     */
    static HashComparison of(long self, KvHash own, Map<Long, KvHash> others, int members) {
        Map<Integer, List<Long>> byHash = new HashMap<>();
        byHash.computeIfAbsent(own.hash(), hash -> new ArrayList<>()).add(self);
        int compared = 1;
        int compactedDifferently = 0;
        for (var other : others.entrySet()) {
            var hash = other.getValue();
            if (hash.compactedRevision() != own.compactedRevision()) {
                compactedDifferently++;
            } else if (hash.revision() == own.revision()) {
                byHash.computeIfAbsent(hash.hash(), none -> new ArrayList<>()).add(other.getKey());
                compared++;
            }
        }
        return new HashComparison(damaged(byHash, Math.max(members, compared)), compared, compactedDifferently);
    }

    private static Set<Long> damaged(Map<Integer, List<Long>> byHash, int members) {
        if (byHash.size() == 1) {
            return Set.of();
        }
        boolean hasMajority = byHash.values().stream().anyMatch(same -> isMajority(same, members));
        var damaged = new TreeSet<Long>();
        byHash.values().stream()
                .filter(same -> hasMajority && !isMajority(same, members))
                .forEach(damaged::addAll);
        return hasMajority ? damaged : Set.of(UNKNOWN);
    }

    private static boolean isMajority(List<Long> same, int members) {
        return same.size() > members / 2;
    }
}
