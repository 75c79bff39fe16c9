package io.raftkv.raft.core;

import static io.raftkv.raft.core.Safety.UNSAFE;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.raft.scenario.session.Sessions;
import org.junit.jupiter.api.Test;

/** A request that a client retries takes effect once: P 8, D 6.3. */
class SessionsTest {

    private final Sessions sessions = new Sessions();
    private int counter;

    @Test
    void eachNewRequestIsRun() { // D 6.3
        assertThat(increment("ann", 1)).isEqualTo("1");
        assertThat(increment("ann", 2)).isEqualTo("2");
        assertThat(increment("ann", 7)).isEqualTo("3");
    }

    @Test
    void eachSessionHasItsOwnNumbers() { // D 6.3
        increment("ann", 5);
        assertThat(increment("bob", 1)).as(UNSAFE).isEqualTo("2");
    }

    @Test
    void sessionIsIdentifiedByTheTextOfItsName() { // D 6.3
        increment("Aa", 1);
        assertThat(increment("BB", 1)).as(UNSAFE).isEqualTo("2"); // the same hash code
        assertThat(increment("B".repeat(2), 1)).as(UNSAFE).isEqualTo("2"); // another object
    }

    @Test
    void retryIsNotRunAgain() { // P 8
        increment("ann", 1);
        increment("ann", 2);
        increment("ann", 2);
        assertThat(counter).as(UNSAFE).isLessThanOrEqualTo(2);
        assertThat(counter).isEqualTo(2);
    }

    @Test
    void retryGetsTheAnswerOfTheFirstAttempt() { // P 8
        increment("ann", 1);
        increment("bob", 1);
        assertThat(increment("ann", 1)).as(UNSAFE).isEqualTo("1");
    }

    @Test
    void lateCopyOfAnEarlierRequestChangesNothing() { // D 6.3
        increment("ann", 1);
        increment("ann", 2);
        increment("ann", 1);
        assertThat(increment("ann", 2)).as(UNSAFE).isEqualTo("2");
        assertThat(counter).as(UNSAFE).isEqualTo(2);
    }

    @Test
    void retryIsRecognizedAfterASnapshot() { // D 6.3
        var leaders = new Sessions();
        leaders.applyOnce("ann", 1, () -> "done");
        sessions.restore(leaders.snapshot());
        assertThat(increment("ann", 1)).as(UNSAFE).isEqualTo("done");
    }

    @Test
    void snapshotReplacesAllSessions() { // P 7
        increment("ann", 1);
        sessions.restore(new Sessions().snapshot());
        assertThat(sessions.snapshot()).as(UNSAFE).isEmpty();
    }

    @Test
    void eachSnapshotReplacesTheAnswersThatThisServerHasGiven() { // D 6.3
        var leaders = new Sessions();
        for (long sequence = 1; sequence < 9; sequence += 3) {
            increment("ann", sequence);
            increment("ann", sequence);
            String answer = "answer " + sequence;
            leaders.applyOnce("ann", sequence + 1, () -> answer);
            sessions.restore(leaders.snapshot());
            assertThat(increment("ann", sequence + 1)).as(UNSAFE).isEqualTo(answer);
        }
    }

    @Test
    void requestsAfterASnapshotAreRunAgainWhenItIsRestored() { // P 7
        increment("ann", 1);
        var snapshot = sessions.snapshot();
        for (int replay = 1; replay <= 3; replay++) {
            increment("ann", 2);
            assertThat(counter).as(UNSAFE).isEqualTo(1 + replay);
            sessions.restore(snapshot);
        }
    }

    @Test
    void requestsWithLargeNumbersAreRunOnce() { // D 6.3
        for (long sequence : new long[] {1000, 1L << 31, 1L << 32, 1L << 33, Long.MAX_VALUE - 1, Long.MAX_VALUE}) {
            String answer = String.valueOf(counter + 1);
            assertThat(increment("ann", sequence)).as(UNSAFE).isEqualTo(answer);
            assertThat(increment("ann", sequence)).as(UNSAFE).isEqualTo(answer);
        }
    }

    private String increment(String session, long sequence) {
        return sessions.applyOnce(session, sequence, () -> String.valueOf(++counter));
    }
}
