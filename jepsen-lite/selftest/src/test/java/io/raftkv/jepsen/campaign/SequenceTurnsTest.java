package io.raftkv.jepsen.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.jepsen.sequence.SequenceRun;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Test;

class SequenceTurnsTest {
    private final List<Long> starts = new ArrayList<>();
    private long seconds;

    @Test
    void theFirstSequencesFollowEachOtherAndLaterOnesTakeHalfOfTheTime() {
        var turns = turnsOf(turn -> {
            starts.add(seconds);
            seconds += 9;
        });
        for (; seconds < 100; seconds++) {
            turns.runIfDue();
        }
        assertThat(starts).containsExactly(5L, 15L, 25L, 43L, 61L, 79L);
    }

    @Test
    void oneRunsAtATimeAndTheEndInterruptsOnlyThatSequence() throws Exception {
        seconds = 10;
        var begun = new CountDownLatch(1);
        var turns = turnsOf(turn -> {
            starts.add(turn);
            begun.countDown();
            while (!Thread.currentThread().isInterrupted()) {
                LockSupport.park();
            }
        });
        var staysInterrupted = SequenceRun.inBackground(() -> {
            turns.runIfDue();
            return Thread.interrupted();
        });
        begun.await();
        turns.runIfDue();
        turns.end();

        assertThat(staysInterrupted.get()).isFalse();
        turns.runIfDue();
        assertThat(starts).containsExactly(0L);
    }

    private SequenceTurns turnsOf(LongConsumer sequence) {
        return new SequenceTurns(sequence, 3, Duration.ofSeconds(100), () -> Duration.ofSeconds(seconds));
    }
}
