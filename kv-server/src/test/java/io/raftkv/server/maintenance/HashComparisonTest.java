package io.raftkv.server.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.server.mvcc.KvHash;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Which members are damaged, as far as their hashes show. This member has the id 1. */
class HashComparisonTest {
    private static final KvHash GOOD = new KvHash(7, 3, 10);
    private static final KvHash OTHER = new KvHash(8, 3, 10);

    @Test
    void membersWithTheSameHashAreSound() {
        assertThat(HashComparison.of(1, GOOD, Map.of(2L, GOOD, 3L, GOOD), 3))
                .isEqualTo(new HashComparison(Set.of(), 3, 0));
    }

    @Test
    void memberThatDiffersFromAMajorityIsDamaged() {
        assertThat(HashComparison.of(1, GOOD, Map.of(2L, OTHER, 3L, GOOD), 3).damaged())
                .containsExactly(2L);
        assertThat(HashComparison.of(1, OTHER, Map.of(2L, GOOD, 3L, GOOD), 3).damaged())
                .containsExactly(1L);
    }

    @Test
    void withoutAMajorityNobodyKnowsWhichMemberIsDamaged() {
        assertThat(HashComparison.of(1, GOOD, Map.of(2L, OTHER), 2).damaged()).containsExactly(HashComparison.UNKNOWN);
        assertThat(HashComparison.of(1, GOOD, Map.of(2L, OTHER), 3).damaged()).containsExactly(HashComparison.UNKNOWN);
        assertThat(HashComparison.of(1, GOOD, Map.of(2L, OTHER, 3L, GOOD), 5).damaged())
                .containsExactly(HashComparison.UNKNOWN);
    }

    @Test
    void hashesOfOtherRevisionsOrCompactionsProveNothing() {
        var otherCompaction = new KvHash(8, 4, 10);
        var otherRevision = new KvHash(8, 3, 9);

        var result = HashComparison.of(1, GOOD, Map.of(2L, otherCompaction, 3L, otherRevision), 3);

        assertThat(result.damaged()).isEmpty();
        assertThat(result.compared()).isEqualTo(1);
        assertThat(result.compactedDifferently()).isEqualTo(1);
    }
}
