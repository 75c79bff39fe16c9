package io.raftkv.jepsen.run.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.jepsen.history.Event;
import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.history.History;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ExaminationTest {

    private static final Event START = nemesis("pause", Map.of("phase", "start", "fault", "pause S1"));
    private static final Event END = nemesis("pause", Map.of("phase", "end", "fault", "resume S1"));
    private static final Event HEAL = nemesis("heal", Map.of("phase", "end"));

    @Test
    void requestsAfterTheEndOfTheLastFaultWereNotUnderFaults() {
        var history = new History(List.of(START, write(0), END, write(1), HEAL));

        assertThat(Rounds.untilFaultsEnded(history).events()).containsExactly(START, write(0));
    }

    @Test
    void faultWithoutAnEndLastsUntilEverythingIsHealed() {
        var history = new History(List.of(START, write(0), HEAL, write(1)));

        assertThat(Rounds.untilFaultsEnded(history).events()).containsExactly(START, write(0));
    }

    private static Event nemesis(String name, Map<String, String> step) {
        return new Event(0, Event.NEMESIS, EventType.INFO, name, null, step, null);
    }

    private static Event write(int process) {
        return new Event(0, process, EventType.INVOKE, "write", "k", 1, null);
    }
}
