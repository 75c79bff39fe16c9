package io.raftkv.jepsen.node.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.jepsen.history.Event;
import io.raftkv.jepsen.history.EventType;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReadBackTest {

    /** Each letter is a success at that server, and ! is a fault. */
    @ParameterizedTest
    @CsvSource({"abcabc!aa, a, bc", "cabab!ab, a, bc", "!abc, ab, c", "aaabbbaaa!bcbcbc, c, ''", "abab!ab, ab, ''"})
    void aServerThatHasServedMustAnswerAgainUnlessOnlyLeadersServe(String answers, String answering, String absent) {
        var events = new ArrayList<Event>();
        for (String server : answers.split("", answers.length())) {
            if (server.equals("!")) {
                events.add(new Event(events.size(), Event.NEMESIS, EventType.INFO, "kill", null, null, null));
            } else {
                events.add(new Event(events.size(), 0, EventType.INVOKE, "read", null, null, null, server));
                events.add(new Event(events.size(), 0, EventType.OK, "read", null, null, null, server));
            }
        }

        assertThat(String.join("", ReadBack.absentServers(events, List.of(answering.split("")))))
                .isEqualTo(absent);
    }
}
