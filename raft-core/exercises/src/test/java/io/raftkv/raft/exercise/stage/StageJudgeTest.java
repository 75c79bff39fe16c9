package io.raftkv.raft.exercise.stage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.raftkv.jepsen.trace.RaftTrace;
import io.raftkv.raft.exercise.course.Language;
import io.raftkv.raft.exercise.course.RaftProject;
import io.raftkv.raft.exercise.course.Template;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Hands in right and wrong solutions of the exercise {@code raft}. With {@value #ALL}, all of them. */
@Tag("slow")
class StageJudgeTest {

    private static final String ALL = "raftkv.exercises.all";
    private static final List<Stage> STAGES = List.of(Stage.values());
    private static final Path RESOURCES = Path.of("src/test/resources");

    record Bug(Stage stage, PaperRule rule, String name, String right, String wrong) {
        static Bug parse(String text) {
            List<String> lines = text.lines().toList();
            String[] heading = lines.getFirst().split(" ", 3);
            return new Bug(
                    STAGES.get(Integer.parseInt(heading[0]) - 1),
                    PaperRule.valueOf(heading[1]),
                    heading[2],
                    lines.get(1).translateEscapes(),
                    lines.get(2).translateEscapes());
        }

        @Override
        public String toString() {
            return name;
        }
    }

    /** One for each rule, unless all are wanted. */
    static Stream<Bug> bugs() throws IOException {
        var rules = EnumSet.noneOf(PaperRule.class);
        return allBugs().filter(bug -> rules.add(bug.rule()) || Boolean.getBoolean(ALL));
    }

    private static Stream<Bug> allBugs() throws IOException {
        return Stream.of(Files.readString(RESOURCES.resolve("raft-bugs.txt")).split("\r?\n\r?\n"))
                .skip(1)
                .map(Bug::parse);
    }

    private static Bug named(String name) throws IOException {
        return allBugs().filter(bug -> bug.name().equals(name)).findAny().orElseThrow();
    }

    @Test
    void raftInOneFilePassesAllButSnapshots() throws IOException {
        assertPasses(example("java"), 7);
    }

    @Test
    @EnabledIfSystemProperty(named = ALL, matches = "true")
    void goExamplePassesAllButSessionsAndSnapshots() throws IOException {
        assertPasses(example("go"), 6);
    }

    @Test
    void solutionWithTheDissertationsExtensionsPasses() throws IOException {
        assertPasses(python(solution("no-op optimistic forward read-index pre-vote sticky")), 8);
    }

    @Test
    void followerThatAsksTheLeaderForEachReadPasses() throws IOException {
        try (var program = python(solution("follower-read no-op"));
                var judge = new StageJudge(program)) {
            assertThat(judge.check(List.of(Stage.STORE), stage -> {}).flatMap(Outcome::violation))
                    .isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "no-op one-entry",
                "one-entry lazy slow",
                "sticky forward read-index",
                "pre-vote optimistic one-entry",
                "lease",
                "lease pre-vote no-op optimistic"
            })
    @EnabledIfSystemProperty(named = ALL, matches = "true")
    void legalVariationPasses(String variations) throws IOException {
        assertPasses(python(solution(variations)), 8);
    }

    /** These are model-written from the pages and the paper, without sight of the judge, and differ in design. */
    @ParameterizedTest
    @EnumSource
    @EnabledIfSystemProperty(named = ALL, matches = "true")
    void independentSolutionPasses(Language language) throws IOException {
        var sources = new HashMap<String, String>();
        language.library().forEach(file -> sources.put(file, Template.resource("raft/" + file)));
        sources.put(language.mainFile(), Files.readString(RESOURCES.resolve("independent/" + language.mainFile())));
        assertPasses(new Program(language, sources), 8);
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void bugIsRejectedWithItsRule(Bug bug) throws IOException {
        String source = solution(bug.name());
        assertThat(source).containsOnlyOnce(bug.right());
        try (var program = python(source.replace(bug.right(), bug.wrong()));
                var judge = new StageJudge(program)) {
            var violation = judge.check(List.of(bug.stage()), stage -> {}).flatMap(Outcome::violation);
            assertThat(violation.map(Violation::rule))
                    .as("%s: %s", bug, violation)
                    .contains(bug.rule());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"counts copies of old entries", "answers at once", "the longest log wins", "votes twice"})
    void failureGoesOnUntilAClientIsHarmed(String name) throws IOException {
        Bug bug = named(name);
        try (var program = withBug(name);
                var judge = new StageJudge(program)) {
            Outcome shown = judge.shrink(
                            judge.check(List.of(bug.stage()), stage -> {}).orElseThrow())
                    .orElseThrow();

            assertThat(shown.breaks(bug.rule())).isTrue();
            assertThat(shown.harm().orElseThrow()).contains("write_ok, but afterwards");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "takes matchIndex from a refusal, optimistic",
                "loads a snapshot behind its applied entries",
                "gives a snapshot the term of its last entry in the log",
                "shares its sessions with the snapshot",
                "lets a read join a question that is on its way, follower-read no-op",
                "numbers its questions anew after a restart, follower-read no-op",
                "does not answer an old leader",
                "does not confirm a snapshot twice"
            })
    void bugThatNeedsARareRunIsFound(String name) throws IOException {
        bugIsRejectedWithItsRule(named(name));
    }

    static Stream<Arguments> readingsOfTheChapters() {
        return STAGES.stream().flatMap(stage -> Stream.of(arguments(stage, false), arguments(stage, true)));
    }

    @ParameterizedTest
    @MethodSource("readingsOfTheChapters")
    void rulesOfAChapterPassItsStageAndFailTheNext(Stage stage, boolean takesOtherChoice) throws IOException {
        try (var program = python(upToChapter(stage.number(), takesOtherChoice));
                var judge = new StageJudge(program)) {
            var stages = STAGES.subList(Boolean.getBoolean(ALL) ? 0 : stage.ordinal(), stage.number());
            assertThat(judge.check(stages, passed -> {}).flatMap(Outcome::violation))
                    .isEmpty();
            if (stage != Stage.SNAPSHOT) {
                Stage next = STAGES.get(stage.number());
                var violation = judge.check(List.of(next), passed -> {}).flatMap(Outcome::violation);
                assertThat(violation.map(broken -> broken.rule().explainedAt(next)))
                        .as("%s", violation)
                        .contains(next);
                if (next.hasClients() && !stage.hasClients()) {
                    assertThat(violation.orElseThrow().text()).contains("no handler for write");
                } else {
                    assertThat(violation.orElseThrow().rule())
                            .as("these point to any chapter")
                            .isNotIn(PaperRule.FIGURE_3, PaperRule.MILLISECONDS, PaperRule.FORMAT, PaperRule.RUNS);
                }
            }
        }
    }

    @Test
    void faultsHitEachTypeThatTheProgramSendsIncludingItsOwn() throws IOException {
        try (var program = python(solution("forward pre-vote"));
                var judge = new StageJudge(program)) {
            List<Script> runs = judge.play(
                            Stage.STORE.script("clients-of-three-leaders").orElseThrow())
                    .generatedRuns();

            for (String kind : List.of("late", "twice", "restart-sender", "restart-receiver")) {
                assertThat(runs.stream()
                                .map(run -> run.moves().getFirst().split(" ", -1))
                                .filter(words -> words[1].equals(kind))
                                .map(words -> words[2]))
                        .as(kind)
                        .containsOnly(
                                "PreVote",
                                "PreVoteReply",
                                "RequestVote",
                                "RequestVoteReply",
                                "AppendEntries",
                                "AppendEntriesReply",
                                "Forward");
            }
            assertThat(runs)
                    .allSatisfy(
                            run -> assertThat(Stage.STORE.script(run.name())).contains(run));
            assertThat(runs)
                    .allSatisfy(run -> assertThat(judge.play(run).recording(Map.of()))
                            .as(run.name())
                            .contains(run.name().contains(".restart-") ? "crashes" : "delayed in the network"));
        }
    }

    @Test
    void stateThatReliesOnTheEntriesAfterItsSnapshotPasses() throws IOException {
        String source = solution("")
                .replace("{\"currentTerm\": self.term,", "{\"applied\": self.applied, \"currentTerm\": self.term,")
                .replace(
                        "node.on_request(self.on_request)",
                        "node.on_request(self.on_request); self.commit(saved.get('applied', 0))");
        assertThat(source).contains("\"applied\":", "saved.get('applied'");
        try (var program = python(source);
                var judge = new StageJudge(program)) {
            assertThat(judge.check(List.of(Stage.SNAPSHOT), stage -> {}).flatMap(Outcome::violation))
                    .isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource
    void eachRuleSaysWhatItMeansForClientsAndHasASecondHintThatSaysMore(PaperRule rule) {
        assertThat(rule.harm()).containsIgnoringCase("client");
        assertThat(rule.hints()).hasSize(2);
        assertThat(rule.hints().getLast())
                .hasSizeGreaterThan(rule.hints().getFirst().length());
    }

    @Test
    void failureIsShrunkAndRepeatsExactly(@TempDir Path directory) throws IOException {
        String source = solution("").replace("self.voted_for in (None, sender)", "True");
        try (var program = python(source);
                var judge = new StageJudge(program)) {
            Outcome shrunk =
                    judge.shrink(judge.check(STAGES, stage -> {}).orElseThrow()).orElseThrow();
            String recording = shrunk.recording(Map.of("raft.py", source));

            assertThat(shrunk.script().judged()).hasSizeLessThanOrEqualTo(4);
            assertThat(recording)
                    .contains("granted two votes in term 1", "\"method\":\"on_request_vote\"")
                    .isEqualTo(judge.trace(Script.parse(shrunk.script().toString()))
                            .recording(Map.of("raft.py", source)));
            var trace = new RaftTrace().read(Files.writeString(directory.resolve("run.jsonl"), recording));
            assertThat(trace.check(Duration.ofHours(1)).steps()).isEqualTo(shrunk.steps());
        }
    }

    private static void assertPasses(Program program, int stages) {
        try (program;
                var judge = new StageJudge(program)) {
            assertThat(program.errors()).isEmpty();
            assertThat(judge.check(STAGES.subList(0, stages), stage -> {})
                            .map(failed -> failed.script() + " " + failed.violation()))
                    .isEmpty();
        }
    }

    static Program withBug(String name) throws IOException {
        Bug bug = named(name);
        return python(solution(name).replace(bug.right(), bug.wrong()));
    }

    private static Program example(String language) throws IOException {
        var project =
                RaftProject.at(Path.of("../../jepsen-lite/examples", language)).orElseThrow();
        return new Program(project.language(), project.sources());
    }

    private static String upToChapter(int chapter, boolean takesOtherChoice) throws IOException {
        return Files.readString(RESOURCES.resolve("chapters.py"))
                .replace("CHAPTER = 8", "CHAPTER = " + chapter)
                .replace("OTHER_CHOICE = False", "OTHER_CHOICE = " + (takesOtherChoice ? "True" : "False"));
    }

    private static String solution(String variations) throws IOException {
        return Files.readString(RESOURCES.resolve("raft.py"))
                .replace("VARIATIONS = \"", "VARIATIONS = \"" + variations);
    }

    private static Program python(String source) throws IOException {
        return new Program(Language.PYTHON, Map.of("raft.py", source, "node.py", Template.resource("raft/node.py")));
    }
}
