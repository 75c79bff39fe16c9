package io.raftkv.jepsen.checker;

import static io.raftkv.jepsen.history.EventType.INVOKE;
import static io.raftkv.jepsen.history.EventType.OK;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.jepsen.model.UnsuitableEventException;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class KeyspacesCheckerTest {

    private final Recorder recorder = new Recorder()
            .event(0, INVOKE, "write", "events/r0", "events/1")
            .event(0, OK, "write", "events/r0", "events/1");

    @Test
    void sameKeyInAnotherKeyspaceIsAnotherRegister() throws UnsuitableEventException {
        assertThat(verdictOnRead("team-a/r0", null)).isInstanceOf(Verdict.Valid.class);
    }

    @Test
    void keyspaceThatIsAddedAgainMustNotHaveValuesOfTheFormerOne() throws UnsuitableEventException {
        assertThat(verdictOnRead("events.2/r0", "events/1"))
                .isEqualTo(new Verdict.Invalid(
                        "process 1 found events/1 in events.2/r0, but that value was written to keyspace events",
                        Set.of("value of another keyspace"),
                        List.of(2, 3)));
    }

    @Test
    void writeMustNotBeLostInItsOwnKeyspace() throws UnsuitableEventException {
        assertThat(verdictOnRead("events/r0", null)).isInstanceOf(Verdict.Invalid.class);
    }

    private Verdict verdictOnRead(String key, @Nullable String answer) throws UnsuitableEventException {
        recorder.event(1, INVOKE, "read", key, null).event(1, OK, "read", key, answer);
        return new KeyspacesChecker().check(recorder.history());
    }
}
