package io.raftkv.raft.core;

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

    @Safety
    @Test
    void eachSessionHasItsOwnNumbers() { // D 6.3
        increment("ann", 5);
        assertThat(increment("bob", 1)).isEqualTo("2");
    }

    @Safety
    @Test
    void retryIsNotRunAgain() { // P 8
        increment("ann", 1);
        increment("ann", 2);
        increment("ann", 2);
        assertThat(counter).isEqualTo(2);
    }

    @Safety
    @Test
    void retryGetsTheAnswerOfTheFirstAttempt() { // P 8
        increment("ann", 1);
        increment("bob", 1);
        assertThat(increment("ann", 1)).isEqualTo("1");
    }

    @Safety
    @Test
    void lateCopyOfAnEarlierRequestChangesNothing() { // D 6.3
        increment("ann", 1);
        increment("ann", 2);
        increment("ann", 1);
        assertThat(increment("ann", 2)).isEqualTo("2");
        assertThat(counter).isEqualTo(2);
    }

    @Safety
    @Test
    void retryIsRecognizedAfterASnapshot() { // D 6.3
        var leaders = new Sessions();
        leaders.applyOnce("ann", 1, () -> "done");
        sessions.restore(leaders.snapshot());
        assertThat(increment("ann", 1)).isEqualTo("done");
    }

    @Safety
    @Test
    void snapshotReplacesAllSessions() { // P 7
        increment("ann", 1);
        sessions.restore(new Sessions().snapshot());
        assertThat(sessions.snapshot()).isEmpty();
    }

    private String increment(String session, long sequence) {
        return sessions.applyOnce(session, sequence, () -> String.valueOf(++counter));
    }
}
