package io.raftkv.raft.core;

import static io.raftkv.raft.core.Solo.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** What a log knows of its entries, and which of them it keeps in memory. */
class LogTest {

    private static final int ENTRY = LogEntry.OVERHEAD_BYTES;
    private static final Configuration THREE = Configuration.of(1L, 2L, 3L);
    private static final Configuration TWO = Configuration.of(1L, 2L);

    private final Effects effects = new Effects();

    @Test
    void lastEntryOfTheSnapshotIsComparedByItsTerm() {
        Log log = compacted(2, 1, 1, 2);
        assertThat(log.contains(new LogPosition(2, 1))).isTrue();
        assertThat(log.contains(new LogPosition(2, 2))).isFalse();
    }

    @Test
    void lastPossiblySharedEntryHasAtMostTheOtherLogsIndexAndTerm() { // P 5.3, end
        Log log = log(1, 1, 2, 2, 4);
        assertThat(log.lastPossiblyShared(new LogPosition(9, 2))).isEqualTo(new LogPosition(4, 2));
        assertThat(log.lastPossiblyShared(new LogPosition(3, 3))).isEqualTo(new LogPosition(3, 2));
        assertThat(log(2, 2).lastPossiblyShared(new LogPosition(2, 1))).isEqualTo(LogPosition.ORIGIN);
    }

    @Test
    void uncommittedBytesAreThoseOfTheEntriesAfterTheCommitIndex() {
        Log log = log(1, 1, 1);
        log.commitUpTo(1, effects);
        log.commitUpTo(2, effects);
        assertThat(log.uncommittedBytes()).isEqualTo(ENTRY);
        log.reconcile(List.of(entry(3, 2), entry(4, 2)), effects);
        assertThat(log.uncommittedBytes()).isEqualTo(2 * ENTRY);
    }

    @Test
    void commitIndexIsReportedOnlyWhenItRises() {
        Log log = log(1);
        log.commitUpTo(1, effects);
        var again = new Effects();
        log.commitUpTo(1, again);
        assertThat(again.commitIndex()).isZero();
    }

    @Test
    void committedEntriesLeaveMemoryOnlyWhileTheCacheIsOverItsSize() {
        Log log = log(1, 1, 1, 1, 1);
        log.commitUpTo(1, effects);
        assertThat(inMemory(log)).containsExactly(2L, 3L, 4L, 5L);
        log.commitUpTo(5, effects);
        assertThat(inMemory(log)).containsExactly(3L, 4L, 5L);
    }

    @Test
    void deletedEntriesLeaveTheCache() {
        Log log = log(1, 1, 1, 1, 1);
        log.reconcile(List.of(entry(3, 2)), effects);
        log.commitUpTo(3, effects);
        assertThat(inMemory(log)).containsExactly(1L, 2L, 3L);
    }

    @Test
    void compactionDiscardsTheEntriesTheirTermsAndTheirConfigurations() {
        assertThat(inMemory(compacted(2, 1, 1, 2))).containsExactly(3L);
        assertThat(compacted(2, 1, 1, 2).configuration()).isEqualTo(new ConfigurationEntry(2, THREE));
        assertThat(compacted(1, 1, 1, 2).termRuns()).containsExactly(new LogPosition(2, 1), new LogPosition(3, 2));
        assertThat(compacted(2, 1, 1, 2).termRuns()).containsExactly(new LogPosition(3, 2));
        assertThat(compacted(1, 1, 1).termRuns()).containsExactly(new LogPosition(2, 1));
        assertThat(compacted(3, 1, 1, 2).termRuns()).isEmpty();
    }

    @Test
    void configurationsBeforeTheLogAreUnknown() {
        var configurations = new Configurations(
                new ConfigurationEntry(0, THREE),
                List.of(new ConfigurationEntry(2, TWO), new ConfigurationEntry(5, THREE)));
        configurations.compact(3);
        assertThat(configurations.asOf(4)).isEqualTo(TWO);
        assertThat(configurations.asOf(5)).isEqualTo(THREE);
        assertThatThrownBy(() -> configurations.asOf(2)).hasMessage("entry 2 is before the log, which begins after 3");
        assertThat(configurations.mayHaveVoter(9, 0)).isFalse();
    }

    @Test
    void messageIsFilledUpToItsLimit() {
        List<LogEntry> entries = log(1, 1, 1).entries(1, 3, 2 * ENTRY);
        assertThat(entries).containsExactly(entry(1, 1), entry(2, 1));
        assertThat(LogEntry.sizeOf(entries)).isEqualTo(2 * ENTRY);
    }

    @Test
    void memoryGrowsWithTheEntries() {
        var recent = new RecentEntries(5000);
        List<LogEntry> entries =
                LongStream.range(5000, 8000).mapToObj(index -> entry(index, 1)).toList();
        entries.forEach(recent::append);
        assertThat(recent.entries(5000, 7999, Long.MAX_VALUE).equals(entries)).isTrue();
        recent.evictTo(9000);
        assertThat(recent.bytes()).isZero();
    }

    /** A log with entries of these terms, and a cache for three entries. */
    private Log log(long... terms) {
        var log = new Log(PersistentState.EMPTY, THREE, 3 * ENTRY);
        for (long term : terms) {
            log.append(entry(log.lastIndex() + 1, term), effects);
        }
        return log;
    }

    private Log compacted(long index, long... terms) {
        Log log = log(terms);
        log.commitUpTo(index, effects);
        log.compact(index, effects);
        return log;
    }

    private static List<Long> inMemory(Log log) {
        return LongStream.rangeClosed(0, 9).filter(log::isInMemory).boxed().toList();
    }
}
