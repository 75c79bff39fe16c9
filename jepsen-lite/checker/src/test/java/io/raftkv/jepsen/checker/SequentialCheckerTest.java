package io.raftkv.jepsen.checker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.jepsen.history.Event;
import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.model.UnsuitableEventException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SequentialCheckerTest {

    /** Both values of x are read after both writes of y, and the reverse. No order of two writes follows on its own. */
    private static final List<String> CROSSED =
            List.of("wx1 wa1 rb1 ry1", "wx2 wb1 ra1 ry2", "wy1 wc1 rd1 rx1", "wy2 wd1 rc1 rx2");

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

    @Test
    void violationThatOnlyTryingBothOrdersOfTwoWritesShowsIsFound() throws UnsuitableEventException {
        assertThat(check(CROSSED)).isInstanceOfSatisfying(Verdict.Invalid.class, verdict -> {
            assertThat(verdict.kinds()).containsExactly("not sequential");
            assertThat(verdict.explanation()).contains("every order of the writes to keys x, y");
        });
    }

    @Test
    void unknownAndFailedOperationsGetTheVerdictOfASearchThroughAllOrders() throws UnsuitableEventException {
        for (long seed = 1; seed <= Long.getLong("raftkv.jepsen.histories", 2_000); seed++) {
            List<String> processes = randomProcesses(new SplittableRandom(seed));

            assertThat(check(processes).conclusion())
                    .as("seed %d: %s", seed, processes)
                    .isEqualTo(hasOrder(processes, Map.of()) ? Conclusion.GOOD : Conclusion.VIOLATION);
        }
    }

    /** Chance alone hardly ever makes a history that needs a search, so some are variations of one that does. */
    private static List<String> randomProcesses(SplittableRandom random) {
        boolean isVariation = random.nextInt(4) == 0;
        var processes = new ArrayList<List<String>>();
        for (String process : isVariation ? CROSSED : List.of("wx1", "wx2", "wy1", "wy2")) {
            processes.add(new ArrayList<>(List.of(process.split(" ", -1))));
        }
        int[] last = {2, 2};
        for (int i = random.nextInt(isVariation ? 3 : 8); i > 0; i--) {
            int key = random.nextInt(2);
            int seen = random.nextInt(last[key] + 1);
            char kind = "rrrwc".charAt(random.nextInt(5));
            List<String> words = processes.get(random.nextInt(processes.size()));
            words.add(
                    random.nextInt(words.size() + 1),
                    "" + kind + "xy".charAt(key) + (kind == 'w' ? "" : seen) + (kind == 'r' ? "" : ++last[key]));
        }
        int oneIn = isVariation ? 40 : 10;
        for (List<String> words : processes) {
            words.replaceAll(word -> word + (random.nextInt(oneIn) < 2 ? "?" : random.nextInt(oneIn) == 0 ? "!" : ""));
        }
        processes.getFirst().add("rz0");
        return processes.stream().map(words -> String.join(" ", words)).toList();
    }

    private static boolean hasOrder(List<String> processes, Map<Character, Character> state) {
        return hasOrder(processes, state, new HashSet<>());
    }

    /** An operation with an unknown outcome takes effect at any time after the earlier ones of its process, or never. */
    private static boolean hasOrder(List<String> processes, Map<Character, Character> state, Set<String> tried) {
        if (!tried.add(processes + " " + state)) {
            return false;
        }
        boolean isComplete = true;
        for (int process = 0; process < processes.size(); process++) {
            for (String word : processes.get(process).split(" ", -1)) {
                if (word.isEmpty() || word.endsWith("!")) {
                    continue;
                }
                if (word.startsWith("w") || state.getOrDefault(word.charAt(1), '0') == word.charAt(2)) {
                    var words = new ArrayList<>(List.of(processes.get(process).split(" ", -1)));
                    words.remove(word);
                    var rest = new ArrayList<>(processes);
                    rest.set(process, String.join(" ", words));
                    var next = new TreeMap<>(state);
                    next.put(word.charAt(1), word.charAt(word.startsWith("c") ? 3 : 2));
                    if (hasOrder(rest, next, tried)) {
                        return true;
                    }
                }
                if (!word.endsWith("?")) {
                    isComplete = false;
                    break;
                }
            }
        }
        return isComplete;
    }
}
