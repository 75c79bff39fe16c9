package io.raftkv.jepsen.checker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.jepsen.history.Event;
import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.model.UnsuitableEventException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SequentialCheckerTest {

    /** Each text is a process with operations such as wx1, rx0 (unset) and cx12. A final ? is an unknown outcome, and ! a failure. */
    private static Verdict check(List<String> processes) throws UnsuitableEventException {
        var events = new ArrayList<Event>();
        for (int process = 0; process < processes.size(); process++) {
            for (String word : processes.get(process).split(" ", -1)) {
                String function = Map.of('r', "read", 'w', "write", 'c', "cas").get(word.charAt(0));
                Long first = word.charAt(2) == '0' ? null : Long.valueOf(word.charAt(2) - '0');
                Object value =
                        function.equals("cas") ? Arrays.asList(first, Long.valueOf(word.charAt(3) - '0')) : first;
                EventType outcome =
                        word.endsWith("?") ? EventType.INFO : word.endsWith("!") ? EventType.FAIL : EventType.OK;
                for (EventType type : List.of(EventType.INVOKE, outcome)) {
                    events.add(new Event(events.size(), process, type, function, word.substring(1, 2), value, null));
                }
            }
        }
        return new SequentialChecker().check(new History(events));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"wx1 wx2|rx0 rx1", "wx1|wx2|rx2 rx1", "wx1?|cx12?|rx2", "wx1|cx12?|cx13 rx3", "wx1 rx0?|rx1"})
    void staleReadsAndUnknownOutcomesAreAllowed(String history) throws UnsuitableEventException {
        assertThat(check(List.of(history.split("[|]")))).isInstanceOf(Verdict.Valid.class);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "wx1 rx0",
                "wx1 wx2|rx2 rx1",
                "wx1 ry0|wy1 rx0",
                "wx1|wy1|rx1 ry0|ry1 rx0",
                "wx1|wx2|rx1 rx2|rx2 rx1",
                "wx1 wy1|ry1 wx2 wy2|ry2 rx1",
                "wx1|cx12|cx13",
                "wx1!|rx1"
            })
    void allProcessesMustSeeOneOrderThatKeepsTheirOwn(String history) throws UnsuitableEventException {
        assertThat(check(List.of(history.split("[|]")))).isInstanceOf(Verdict.Invalid.class);
    }

    @Test
    void aValueThatIsWrittenTwiceIsRefused() {
        assertThatThrownBy(() -> check(List.of("wx1 wx1 rx1"))).isInstanceOf(UnsuitableEventException.class);
    }

    @Test
    void smallRandomHistoriesGetTheVerdictOfASearchThroughAllOrders() throws UnsuitableEventException {
        var random = new SplittableRandom(1);
        for (int round = 0; round < 400; round++) {
            var processes = new ArrayList<>(List.of("rz0", "rz0", "rz0"));
            int[] last = new int[2];
            for (int i = 0; i < 9; i++) {
                int key = random.nextInt(2);
                int seen = Math.max(0, last[key] - random.nextInt(2));
                char kind = "rrrwwc".charAt(random.nextInt(6));
                String word =
                        " " + kind + "xy".charAt(key) + (kind == 'w' ? "" : seen) + (kind == 'r' ? "" : ++last[key]);
                int process = random.nextInt(3);
                processes.set(process, processes.get(process) + word);
            }
            assertThat(check(processes) instanceof Verdict.Valid)
                    .as("%s", processes)
                    .isEqualTo(hasOrder(processes, Map.of()));
        }
    }

    private static boolean hasOrder(List<String> processes, Map<Character, Character> state) {
        for (int process = 0; process < processes.size(); process++) {
            String word = processes.get(process).split(" ", 2)[0];
            if (!word.isEmpty()
                    && (word.startsWith("w") || state.getOrDefault(word.charAt(1), '0') == word.charAt(2))) {
                var rest = new ArrayList<>(processes);
                rest.set(
                        process, processes.get(process).substring(word.length()).strip());
                var next = new HashMap<>(state);
                next.put(word.charAt(1), word.charAt(word.length() - 1));
                if (hasOrder(rest, next)) {
                    return true;
                }
            }
        }
        return processes.stream().allMatch(String::isEmpty);
    }
}
