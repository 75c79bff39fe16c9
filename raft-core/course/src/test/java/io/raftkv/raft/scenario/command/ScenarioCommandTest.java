package io.raftkv.raft.scenario.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftkv.raft.scenario.Lesson;
import io.raftkv.raft.scenario.Scenario;
import io.raftkv.raft.scenario.Stage;
import io.raftkv.raft.scenario.script.FirstElection;
import io.raftkv.raft.scenario.transcript.Paint;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ScenarioCommandTest {

    /** Claims what is not so. */
    private record Wrong() implements Scenario {
        @Override
        public Lesson lesson() {
            return new Lesson("wrong-claim", "A wrong claim", "-", "It claims something.", "It was wrong.");
        }

        @Override
        public void play(Stage stage) {
            stage.cast(1);
            stage.expect("S1 runs", stage.server(1)::isRunning);
        }
    }

    private static final Path FIGURE_8 = Path.of("../docs/figure-8.txt");

    @TempDir
    Path directory;

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @Test
    void listNamesEachWithItsSource() {
        assertThat(run("list")).isZero();
        assertThat(printed()).contains("first-election  P 5.2").contains("wrong-claim");
    }

    @Test
    void allTellsWhichFailAndSaysSoWithItsExitCode() {
        assertThat(run("all")).isEqualTo(1);
        assertThat(printed())
                .contains("✓  first-election")
                .contains("✗  wrong-claim")
                .contains("not true: S1 runs")
                .contains("2 scenarios, 1 failed, seed 1");
    }

    @Test
    void allSaysThatItMakesNoRecording() {
        run("all", "--recording");
        assertThat(err.toString(UTF_8)).contains("name one scenario");
    }

    @Test
    void oneIsPlayedWithItsTranscript() {
        assertThat(run("first-election", "--seed=3")).isZero();
        assertThat(printed()).contains("RequestVote term=1 candidateId=S1", "What happened, and why");
    }

    @Test
    void diagramLeavesOutRulesAndChanges() {
        assertThat(run("first-election", "--diagram")).isZero();
        assertThat(printed()).contains("RequestVote term=1 candidateId=S1").doesNotContain("role follower");
    }

    @Test
    void jsonHasALineForEachStep() {
        assertThat(run("first-election", "--json")).isZero();
        assertThat(printed().lines()).isNotEmpty().allMatch(line -> line.startsWith("{\"server\":"));
    }

    @Test
    void recordingBeginsWithItsVersionAndTheTextsOfTheLesson() {
        assertThat(run("first-election", "--recording")).isZero();
        assertThat(printed())
                .startsWith("{\"recording\":1,\"title\":\"First election\",")
                .contains("\"said\":");
    }

    @Test
    void failureIsToldWithTheSeed() {
        assertThat(run("wrong-claim", "--seed", "5")).isEqualTo(1);
        assertThat(complaint()).contains("wrong-claim with seed 5", "not true: S1 runs");
    }

    @Test
    void failureComesWithAPageThatHasTheSource() throws IOException {
        run("wrong-claim");
        Path page = Path.of(
                URI.create(complaint().substring(complaint().indexOf("file:")).strip()));
        assertThat(page).content(UTF_8).contains("final class Follower");
        Files.delete(page);
    }

    @Test
    void coloursAreThereOnlyWhenWanted() {
        run("first-election");
        assertThat(printed()).doesNotContain("\u001B[");
        run("first-election", "--color", "always");
        assertThat(printed()).contains("\u001B[");
    }

    @Test
    void stepByStepEndsWithItsReader() {
        assertThat(run("first-election", "--step")).isZero();
    }

    @Test
    void unknownNameIsAnsweredWithSimilarOnes() {
        assertThat(run("first-elektion")).isEqualTo(2);
        assertThat(complaint()).contains("unknown scenario first-elektion", "did you mean first-election?");
        assertThat(run("nonsense")).isEqualTo(2);
        assertThat(complaint()).contains("unknown scenario nonsense; run 'scenario list' to see all");
    }

    @Test
    void whatIsNotUnderstoodIsSaid() {
        assertThat(run("--sed", "1")).isEqualTo(2);
        assertThat(run("first-election", "--seed", "one")).isEqualTo(2);
        assertThat(run("first-election", "--color=blue")).isEqualTo(2);
        assertThat(run("first-election", "wrong-claim")).isEqualTo(2);
        assertThat(complaint())
                .contains("unknown option --sed")
                .contains("--seed is one, but must be a whole number")
                .contains("--color is blue, but must be always, never or auto")
                .contains("expected one scenario, not first-election and wrong-claim");
    }

    @Test
    void theLastOfConflictingFlagsCounts() {
        assertThat(run("--recording", "--json", "--seed", "1", "--seed", "-2", "first-election"))
                .isZero();
        assertThat(printed()).startsWith("{\"server\":");
    }

    @Test
    void aFlagWithoutItsValueIsNamed() {
        assertThat(run("first-election", "--seed")).isEqualTo(2);
        assertThat(complaint().lines()).singleElement().asString().contains("--seed");
    }

    @Test
    void helpIsPrintedInsteadOfAScenario() {
        assertThat(run("wrong-claim", "-h")).isZero();
        assertThat(printed()).contains("scenario list");
    }

    @Test
    void helpIsPrintedWhenNothingIsAsked() {
        assertThat(run()).isZero();
        assertThat(printed()).contains("scenario list", "--step", "--seed", "--color");
    }

    @Test
    void figure8OfTheManualIsShortAndTrue() throws IOException {
        assertThat(run(FIGURE_8.toString())).isZero();

        assertThat(Files.readAllLines(FIGURE_8)).hasSizeLessThanOrEqualTo(25);
        assertThat(printed()).contains("▶ line 5: elect 1", "(a) S1 leads term 2.", "[1/t1][2/t3][3/t5]", "file:");
        assertThat(Path.of("../docs/scripts.md")).content(UTF_8).contains(Files.readString(FIGURE_8));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void scriptMayHaveAByteOrderMark(String encoding) throws IOException {
        Path file = Files.writeString(directory.resolve("s.txt"), "\uFEFFelect 2 # für\r\n", Charset.forName(encoding));

        assertThat(run(file.toString(), "--recording")).isZero();
        assertThat(printed()).contains("für", "LEADER");
    }

    @Test
    void wrongLineAndWrongExpectationHaveDifferentExitCodes() throws IOException {
        Path file = Files.writeString(directory.resolve("s.txt"), "crash 1\nwrite 1");
        assertThat(run(file.toString())).isEqualTo(2);
        assertThat(complaint()).startsWith(file + ":2: S1 is down");

        Files.writeString(file, "elect 1\nexpect leader 2");
        assertThat(run(file.toString())).isEqualTo(1);
        assertThat(complaint()).contains("line 2: expect leader 2: the expectation is wrong: the leader is S1");
    }

    @Test
    void fileThatIsNoScriptGetsOneLine() throws IOException {
        Path file = Files.write(directory.resolve("s.txt"), new byte[] {'#', (byte) 0xfc, '\n'});

        assertThat(List.of(run(file.toString()), run(directory.toString()), run("missing.txt")))
                .containsOnly(2);
        assertThat(complaint().lines()).hasSize(3).first().asString().contains("UTF-8");
    }

    @Test
    void partitionIsInTheRecording() throws IOException {
        run(Files.writeString(directory.resolve("s.txt"), "partition 1").toString(), "--recording");

        assertThat(printed()).contains("\"cuts\":[[\"1\",\"2\"],[\"1\",\"3\"]]");
    }

    @Test
    void checkSaysWhichQuorumsTheCoreUses() {
        assertThat(run("check", "--runs", "100")).isZero();
        assertThat(printed()).contains("of 5 servers, 3 elect a leader and 3 commit an entry");
    }

    @Test
    @Tag("slow")
    void jdbStopsAtALineOfTheScriptAndAtEachBreakpointOfTheManual() throws Exception {
        Path output = directory.resolve("output");
        Process jdb = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin/java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        ScenarioCommand.class.getName(),
                        FIGURE_8.toString(),
                        "--debug=5")
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try (var keys = new PrintStream(jdb.getOutputStream(), true, UTF_8)) {
            awaitIn(output, "elect 1; sync 1 2; drop");
            keys.println("next");
            awaitIn(output, "line=6");
            Matcher breakpoint =
                    Pattern.compile("`stop in (\\S+)`").matcher(Files.readString(Path.of("../docs/debugging.md")));
            while (breakpoint.find()) {
                keys.println("stop in " + breakpoint.group(1));
                awaitIn(output, "breakpoint " + breakpoint.group(1));
            }
            keys.println("cont");
            awaitIn(output, "Raft.step(), line=");
            keys.println("list");
            awaitIn(output, "=>");
            keys.println("exit");
            assertThat(jdb.waitFor()).isZero();
            assertThat(Files.readString(output, ISO_8859_1)).doesNotContain("Unable to set");
        } finally {
            jdb.descendants().forEach(ProcessHandle::destroyForcibly);
            jdb.destroyForcibly();
        }
    }

    private static void awaitIn(Path output, String text) {
        await().atMost(Duration.ofMinutes(2))
                .untilAsserted(() -> assertThat(output).content(ISO_8859_1).contains(text));
    }

    private int run(String... arguments) {
        var command = new ScenarioCommand(
                List.of(new FirstElection(), new Wrong()),
                new PrintStream(out, true, UTF_8),
                new PrintStream(err, true, UTF_8),
                new ByteArrayInputStream(new byte[] {'\n'}),
                Paint.NONE);
        return command.run(List.of(arguments));
    }

    private String printed() {
        return out.toString(UTF_8);
    }

    private String complaint() {
        return err.toString(UTF_8);
    }
}
