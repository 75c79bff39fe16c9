package io.raftkv.jepsen.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.jepsen.checker.Conclusion;
import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.history.Event;
import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.recovery.RecoveryProbe.Duty;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecoveryTest {

    /** In {@code before}, each letter is a write that this server has accepted, and ! is a fault. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            EXPECTED_OF_ALL | abcabc! | abc | abc | good      | 3 answered
            EXPECTED_OF_ALL | aaaaaa! | a   | a   | unknown   | b, c never answered ok
            EXPECTED_OF_ALL | aaab!   | ac  | a   | unknown   | b served earlier
            EXPECTED_OF_ALL | abcabc! | abc | a   | unknown   | b, c accepted writes earlier
            EXPECTED_OF_ALL | aaa!bbb | abc | c   | good      | 3 answered
            EXPECTED_OF_ALL | aaa!    | abc | ''  | violation | accepted no write
            EXPECTED_OF_ALL | !       | abc | ''  | unknown   | has ever accepted a write
            LEADER_ONLY     | aaa!bbb | c   | c   | good      | a, b were not required
            LEADER_ONLY     | aaa!    | ''  | ''  | violation | the servers did not answer the final reads
            PROMISED_BY_ALL | abcabc! | ab  | abc | violation | c did not answer the final reads
            PROMISED_BY_ALL | aaa!    | abc | ac  | violation | b did not serve within 30 s
            """)
    void eachServerMustDoItsDuty(
            Duty duty, String before, String reading, String writing, String conclusion, String text) {
        Verdict verdict = new Recovery(new Servers(duty, before, reading, writing)).check();

        assertThat(verdict.explanation()).contains(text);
        assertThat(verdict.conclusion()).isEqualTo(Conclusion.parse(conclusion));
    }

    private static final class Servers implements RecoveryProbe {
        private final Duty duty;
        private final String reading;
        private final String writing;
        private final List<Event> events = new ArrayList<>();
        private long now;

        Servers(Duty duty, String before, String reading, String writing) {
            this.duty = duty;
            this.reading = reading;
            this.writing = writing;
            for (String server : before.split("", before.length())) {
                if (server.equals("!")) {
                    events.add(new Event(events.size(), Event.NEMESIS, EventType.INFO, "kill", null, null, null));
                } else {
                    events.add(new Event(events.size(), 0, EventType.INVOKE, "write", null, 1L, null, server));
                    events.add(new Event(events.size(), 0, EventType.OK, "write", null, 1L, null, server));
                }
            }
        }

        @Override
        public Duty duty() {
            return duty;
        }

        @Override
        public Limits limits() {
            return new Limits(Duration.ofSeconds(30), Duration.ofSeconds(10), Duration.ofSeconds(1));
        }

        @Override
        public long now() {
            return now;
        }

        @Override
        public void pause(Duration time) {
            now += time.toNanos();
        }

        @Override
        public History history() {
            return new History(events);
        }

        @Override
        public List<String> servers() {
            return List.of("a", "b", "c");
        }

        @Override
        public String whyUnsettled() {
            return "";
        }

        @Override
        public Reads readFinally() {
            return new Reads(
                    Set.copyOf(servers().stream().filter(reading::contains).toList()), "");
        }

        @Override
        public Supplier<String> writeTo(String server) {
            return () -> writing.contains(server) ? "" : "refused";
        }
    }
}
