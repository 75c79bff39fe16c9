package io.raftkv.jepsen.lesson.script;

import static io.raftkv.jepsen.checker.Conclusion.GOOD;
import static io.raftkv.jepsen.checker.Conclusion.VIOLATION;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import io.raftkv.jepsen.checker.Conclusion;
import io.raftkv.jepsen.lesson.Lesson;
import io.raftkv.jepsen.lesson.Recording;
import io.raftkv.jepsen.lesson.Stage;
import io.raftkv.jepsen.lesson.Step;
import io.raftkv.jepsen.lesson.show.LessonPage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Predictions turn out as the servers behaved, and checkers judged what the clients saw, so both show what a lesson teaches. */
class LessonsTest {

    private static final Map<String, Recording> RECORDINGS = new LinkedHashMap<>();

    @BeforeAll
    static void play() {
        Lessons.ALL.forEach(lesson -> RECORDINGS.put(lesson.about().name(), Stage.play(lesson)));
    }

    @Test
    void followerThatLagsShowsTheClientAnOlderStateUnlessTheClientRemembers() {
        assertThat(outcomes("replication-lag")).containsExactly("draft 1", "about 400 ms", "draft 1");
        assertThat(verdicts("replication-lag")).containsExactly(VIOLATION, GOOD, VIOLATION);
    }

    @Test
    void repeatedRequestIsExecutedTwiceUnlessItHasANumber() {
        assertThat(outcomes("exactly-once")).containsExactly("Emil", "2", "1");
        assertThat(verdicts("exactly-once")).containsExactly(VIOLATION, GOOD, VIOLATION);
    }

    @Test
    void twoPhaseCommitBlocksWithoutItsCoordinatorAndASagaIsSeenHalfDone() {
        assertThat(outcomes("two-stores")).containsExactly("no balance", "70");
        assertThat(verdicts("two-stores")).containsExactly(GOOD, VIOLATION, VIOLATION);
    }

    @Test
    void physicalClocksLoseAWriteThatLogicalAndHybridClocksKeep() {
        assertThat(outcomes("clocks")).containsExactly("1", "2", "neither knew of the other", "2");
        assertThat(verdicts("clocks")).containsExactly(VIOLATION, GOOD, GOOD, VIOLATION);
    }

    @Test
    void mergedValuesAreAvailableDuringAPartitionAndNotLinearizable() {
        assertThat(outcomes("merge-or-agree")).containsExactly("it does not count", "3", "milk");
        assertThat(verdicts("merge-or-agree")).containsExactly(GOOD, VIOLATION, VIOLATION);
    }

    @Test
    void consistencyCostsRoundTripsAndTheMinoritysAvailability() {
        assertThat(outcomes("cap-and-pacelc")).containsExactly("about 60 ms", "at S2 and S3");
        assertThat(steps("cap-and-pacelc", Step.Measured.class).map(Step.Measured::rows))
                .element(1)
                .isIn(withoutS1("62 ms", "122 ms"), withoutS1("122 ms", "62 ms")); // either of the two may be elected
        assertThat(verdicts("cap-and-pacelc")).containsExactly(VIOLATION);
    }

    private static List<List<String>> withoutS1(String writeAtS2, String writeAtS3) {
        return List.of(
                List.of("serializable read", "2 ms", "2 ms", "2 ms"),
                List.of("linearizable read", "no answer", "62 ms", "62 ms"),
                List.of("write", "no answer", writeAtS2, writeAtS3));
    }

    @Test
    void rangesMakeScansCheapAndHashesSpreadWritesExceptThoseOfAHotKey() {
        assertThat(outcomes("partitioning")).startsWith("1", "only one", "3", "all three", "only one");
        assertThat(steps("partitioning", Step.Measured.class)
                        .findFirst()
                        .orElseThrow()
                        .rows())
                .containsExactly(List.of("days 1 to 30", "10", "10", "10"), List.of("days 31 to 60", "0", "0", "30"));
    }

    @Test
    void partitionThatMovesLosesNoWriteAndItsOldMachineRefusesRequests() {
        assertThat(outcomes("partitioning")).endsWith("it is acknowledged", "none", "S3 refuses it");
        assertThat(steps("partitioning", Step.Measured.class).toList().get(3).rows())
                .extracting(row -> row.get(1) + " | " + row.get(2))
                .containsExactly("S1 S2 S3 | none", "S1 S2 S3 | S4", "S1 S2 S3 S4 | none", "S1 S2 S4 | none");
        assertThat(verdicts("partitioning")).containsExactly(GOOD, VIOLATION);
    }

    @Test
    void lessonEndsWithAMistakeThatACheckerHasNoticed() {
        assertThat(RECORDINGS.values()).allSatisfy(lesson -> {
            List<Step> last = lesson.scenes().getLast().steps();
            assertThat(last.get(last.size() - 2))
                    .isInstanceOfSatisfying(
                            Step.Judged.class,
                            judged -> assertThat(judged.conclusion()).isEqualTo(VIOLATION));
            assertThat(last.getLast())
                    .isInstanceOfSatisfying(
                            Step.Mistaken.class,
                            mistaken -> assertThat(mistaken.code().lines())
                                    .hasSizeGreaterThan(mistaken.line())
                                    .noneMatch(line -> line.contains("the mistake")));
        });
    }

    @Test
    void lessonIsTheSameOnEveryRun() {
        for (Lesson lesson : Lessons.ALL) {
            assertThat(Stage.play(lesson))
                    .isEqualTo(RECORDINGS.get(lesson.about().name()));
        }
    }

    @Test
    void pageHasEveryStepOfEveryLesson() throws IOException {
        String page = LessonPage.of(List.copyOf(RECORDINGS.values()));
        Matcher data = Pattern.compile("id=\"lessons\">(.*)</script>").matcher(page);
        assertThat(data.find()).isTrue();
        Map<String, Integer> steps = new LinkedHashMap<>();
        for (JsonElement lesson : JsonParser.parseString(data.group(1)).getAsJsonArray()) {
            int count = 0;
            for (JsonElement scene : lesson.getAsJsonObject().getAsJsonArray("scenes")) {
                count += scene.getAsJsonObject().getAsJsonArray("steps").size();
            }
            steps.put(lesson.getAsJsonObject().get("name").getAsString(), count);
        }
        assertThat(steps.keySet()).containsExactlyElementsOf(RECORDINGS.keySet());
        assertThat(steps)
                .allSatisfy((lesson, count) -> assertThat((long) count)
                        .isEqualTo(steps(lesson, Step.class).count()));
        assertThat(page).doesNotContain("{{");
    }

    /** What the predictions turned out to be. */
    private static List<String> outcomes(String lesson) {
        var outcomes = new ArrayList<String>();
        List<String> options = List.of();
        for (Step step : steps(lesson, Step.class).toList()) {
            if (step instanceof Step.Asked asked) {
                options = asked.options();
            } else if (step instanceof Step.TurnedOut turnedOut) {
                outcomes.add(options.get(turnedOut.option()));
            }
        }
        return outcomes;
    }

    private static List<Conclusion> verdicts(String lesson) {
        return steps(lesson, Step.Judged.class).map(Step.Judged::conclusion).toList();
    }

    private static <T extends Step> Stream<T> steps(String lesson, Class<T> kind) {
        Recording recording = RECORDINGS.get(lesson);
        assertThat(recording).as(lesson).isNotNull();
        return recording.scenes().stream()
                .flatMap(scene -> scene.steps().stream())
                .filter(kind::isInstance)
                .map(kind::cast);
    }
}
