package io.raftkv.raft.internal.node.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.raft.core.AppendEntriesResponse;
import io.raftkv.raft.core.Effects;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.core.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** What waits for a disk, however long that takes. */
class UnfinishedWritesTest {

    private static final int BOUND = 512;

    private final List<LogWriter.Job.Write> jobs = new ArrayList<>();
    private final UnfinishedWrites writes = new UnfinishedWrites(job -> jobs.add((LogWriter.Job.Write) job));

    @Test
    void answersOfAServerWhoseDiskHangsDoNotPileUp() {
        for (long round = 1; round <= 10_000; round++) {
            writes.begin(List.of(), List.of(answer(2, round), answer(3, round)));
        }
        assertThat(jobs).hasSize(BOUND);

        writes.finish(1);
        assertThat(jobs.getLast().thenSend()).containsExactly(answer(2, 10_000), answer(3, 10_000));
        int given = jobs.size();
        writes.finish(1);
        assertThat(jobs).hasSize(given);
    }

    @Test
    void writesNeverWaitForAnswers() {
        for (long round = 1; round <= BOUND; round++) {
            writes.begin(List.of(), List.of(answer(2, round)));
        }
        writes.begin(List.of(new Effects.Write.TermAndVote(7, 2)), List.of(answer(2, BOUND)));
        assertThat(jobs.getLast().writes()).containsExactly(new Effects.Write.TermAndVote(7, 2));
    }

    @Test
    void entriesAreCoveredUntilEachWriteThatBeginsAtOrBelowThemIsFinished() {
        var random = new SplittableRandom(1);
        List<Long> firstIndexes = new ArrayList<>();
        for (int step = 0; step < 10_000; step++) {
            if (random.nextInt(3) > 0) {
                long first = random.nextLong(1, 20);
                writes.begin(List.of(new Effects.Write.Append(List.of(LogEntry.noOp(first, 1)))), List.of());
                firstIndexes.add(first);
            } else if (!firstIndexes.isEmpty()) {
                int count = random.nextInt(1, firstIndexes.size() + 1);
                writes.finish(count);
                firstIndexes.subList(0, count).clear();
            }
            long lowest = firstIndexes.stream().mapToLong(first -> first).min().orElse(Long.MAX_VALUE);
            assertThat(writes.lastIndexNotCovered()).isGreaterThanOrEqualTo(lowest - 1);
            assertThat(Math.min(writes.lastIndexNotCovered(), 1000)).isEqualTo(Math.min(lowest - 1, 1000));
        }
    }

    private static Message answer(long to, long round) {
        return new AppendEntriesResponse.Accepted(1, to, 1, round, 0);
    }
}
