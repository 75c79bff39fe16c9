package io.raftkv.raft.exercise.judge;

import static io.raftkv.raft.mistake.Replacement.ofCore;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.raftkv.raft.exercise.course.Core;
import io.raftkv.raft.exercise.course.Course;
import io.raftkv.raft.exercise.course.Exercise;
import io.raftkv.raft.mistake.Mistakes;
import io.raftkv.raft.mistake.Replacement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Each check compiles a core, so a build tries only some. With {@code -Draftkv.exercises.all=true} it tries all. */
@Tag("slow")
class JudgeTest {

    private static final boolean TRIES_ALL = Boolean.getBoolean("raftkv.exercises.all");

    private static final Exercise ELECTIONS = Course.named("elections");
    private static final Path EDITED = Path.of("src/test/resources/solutions.txt");
    private static final String ALWAYS_TRIED = "gives up at the first denial|.*in a static set|.*in a bit mask";

    static final List<WrongSolution> WRONG = TRIES_ALL
            ? WrongSolution.ALL
            : List.of(
                    WrongSolution.VOTES_WITHOUT_LOGS,
                    WrongSolution.RESETS_TIMER_ON_DENIAL,
                    WrongSolution.COMPARES_INDEX_ONLY,
                    WrongSolution.CONFLICT_AT_FIRST_ENTRY_ONLY,
                    WrongSolution.COMMITS_BEFORE_IT_RECONCILES,
                    WrongSolution.COUNTS_OLD_COPIES,
                    WrongSolution.ACKNOWLEDGES_EARLY);

    static final List<LiteralSolution> LITERAL =
            TRIES_ALL ? LiteralSolution.ALL : List.of(LiteralSolution.ONE_STEP_BACK);

    static final List<String> SOLVED = Course.EXERCISES.stream()
            .filter(exercise -> TRIES_ALL || exercise.name().equals("persistence"))
            .map(Exercise::name)
            .toList();

    static final List<String> BUG_HUNTS = Course.EXERCISES.stream()
            .filter(Exercise::isBugHunt)
            .map(Exercise::name)
            .limit(TRIES_ALL ? Long.MAX_VALUE : 1)
            .toList();

    @ParameterizedTest
    @FieldSource("SOLVED")
    void projectsOwnCodePasses(String exercise) throws IOException {
        assertThat(check(Course.named(exercise), Core.ofProject())).isEqualTo(new Verdict.Passed(List.of()));
    }

    @ParameterizedTest
    @FieldSource("WRONG")
    void wrongSolutionIsShownWithItsRuleAndItsMethod(WrongSolution wrong) throws IOException {
        Exercise exercise = Course.named(wrong.exercise());
        var failed = failed(check(exercise, writtenByAStudent(exercise, wrong.core())));
        var explanation = failed.analysis().explain();

        assertThat(explanation.cause().map(Core.Method::fullName)).contains(wrong.method());
        assertThat(explanation.rule()).contains(wrong.rule());
        assertThat(failed.what()).doesNotContainPattern("\\dL\\b|expected: ");
    }

    @ParameterizedTest
    @FieldSource("LITERAL")
    void literalSolutionPassesWithItsCosts(LiteralSolution literal) throws IOException {
        assertThat(check(Course.named(literal.exercise()), literal.in(Core.ofProject())))
                .isInstanceOfSatisfying(
                        Verdict.Passed.class,
                        passed -> assertThat(passed.costs())
                                .zipSatisfy(
                                        literal.costs(),
                                        (cost, part) -> assertThat(cost).contains(part)));
    }

    static Stream<EditedSolution> edited() throws IOException {
        return EditedSolution.readAll(EDITED).stream()
                .filter(solution -> TRIES_ALL || solution.description().matches(ALWAYS_TRIED));
    }

    @ParameterizedTest
    @MethodSource("edited")
    void solutionGetsExactlyTheVerdictThatItDeserves(EditedSolution solution) throws IOException {
        Verdict verdict = solution.check();
        assertThat(EditedSolution.nameOf(verdict)).as("%s", verdict).isEqualTo(solution.verdict());
    }

    @Test
    void editedSolutionsFitTheCoreAndCoverEveryExercise() throws IOException {
        var solutions = EditedSolution.readAll(EDITED);
        solutions.forEach(EditedSolution::core);
        assertThat(Course.EXERCISES)
                .filteredOn(exercise -> !exercise.isBugHunt())
                .extracting(Exercise::name)
                .isSubsetOf(solutions.stream().map(EditedSolution::exercise).toList());
    }

    @Test
    void candidateThatKeepsEarlierVotesIsShownToLoseAWrite() throws IOException {
        var failed = failed(checkEdited("keeps the votes of its previous election"));
        assertThat(failed.kind()).isEqualTo(Verdict.Kind.UNSAFE);
        assertThat(failed.analysis().explain().cause().map(Core.Method::fullName))
                .contains("Candidate.onTick");
        assertThat(failed.analysis().harm().orElseThrow().what()).contains("here it disappears");
    }

    @Test
    void comparisonOfBoxedIdsIsShownWithItsLine() throws IOException {
        assertThat(failed(checkEdited("compares ids as Long objects")).what())
                .containsPattern("Long objects by identity at Candidate.java:\\d+");
    }

    @Test
    void slowerMethodIsNotTakenForTheWrongOne() throws IOException {
        Exercise exercise = Course.named("log-matching");
        Core core = LiteralSolution.ONE_STEP_BACK.in(WrongSolution.CONFLICT_AT_FIRST_ENTRY_ONLY.core());

        assertThat(explained(check(exercise, core)).cause().map(Core.Method::fullName))
                .contains("Log.reconcile");
    }

    @Test
    void firstOfTwoWrongMethodsIsNamed() throws IOException {
        Core core = Core.ofProject()
                .with(List.of(
                        ofCore("core.Follower", "raft.now() < electionDeadline", "raft.now() <= electionDeadline"),
                        ofCore("core.Candidate", "return new Candidate(raft.newElectionDeadline());", "return null;")));

        assertThat(explained(check(ELECTIONS, core)).cause().map(Core.Method::fullName))
                .contains("Follower.onTick");
    }

    @Test
    void commitByCountingAndAForgottenVoteEachLoseAnAcknowledgedWrite() throws IOException {
        for (var wrong : List.of(WrongSolution.COUNTS_OLD_COPIES, WrongSolution.FORGETS_VOTE)) {
            var failed = failed(check(Course.named(wrong.exercise()), wrong.core()));

            assertThat(failed.kind()).isEqualTo(Verdict.Kind.UNSAFE);
            assertThat(failed.analysis().harm().orElseThrow().what())
                    .startsWith("the client was told that x=1 is stored; here it disappears");
        }
    }

    @Test
    void coreThatNeverElectsALeaderMakesNoProgress() throws IOException {
        var failed = failed(checkCounting("if (true) return this;"));

        assertThat(failed.kind()).isEqualTo(Verdict.Kind.NO_PROGRESS);
        assertThat(failed.analysis().harm().orElseThrow().what()).contains("no leader is elected");
    }

    @Test
    void traceOfALongTrialIsCut() {
        var trial = new Trial.Test("DiskFaultsTest", "serverWithAHungDiskKeepsNobodyFromElectingALeader", "", 0);
        var trace = CompiledCore.OF_PROJECT.examiner().trace(trial, List.of());

        assertThat(trace.isCut()).isTrue();
        assertThat(trace.steps()).hasSizeLessThan(5_000);
    }

    @Test
    void serverThatKeepsSendingItselfMessagesIsStopped() throws IOException {
        Core core = Core.ofProject()
                .with(List.of(ofCore(
                        "core.PreCandidate", "if (response.voteGranted()) {", "raft.send(response); if (false) {")));

        assertThat(CompiledCore.of(core).examiner().run(new Trial.Run("3.t1", true)))
                .hasValueSatisfying(failure -> assertThat(failure.what()).contains("never come to rest"));
    }

    @Test
    void eachExerciseHasThreeMisunderstandingsThatTheManualDoesNotGiveAway() throws IOException {
        var byExercise = WrongSolution.ALL.stream().collect(Collectors.groupingBy(WrongSolution::exercise));
        String page = Files.readString(Path.of("../docs/teaching.md"));

        assertThat(Course.EXERCISES)
                .filteredOn(exercise -> !exercise.isBugHunt())
                .allSatisfy(
                        exercise -> assertThat(byExercise.get(exercise.name())).hasSizeGreaterThanOrEqualTo(3));
        for (WrongSolution wrong : WrongSolution.ALL) {
            assertThat(page).doesNotContain(wrong.misunderstanding());
            assertThat(wrong.core().files()).isNotEqualTo(Core.ofProject().files());
        }
    }

    @ParameterizedTest
    @FieldSource("BUG_HUNTS")
    void bugHuntShowsABrokenGuaranteeButNotItsCause(String name) throws IOException {
        Exercise hunt = Course.named(name);
        var failed = failed(check(hunt, hunt.cutFrom(Core.ofProject())));

        assertThat(failed.where()).startsWith("a run of");
        assertThat(failed.promise()).containsAnyOf("Figure 3", "Linearizable reads");
        assertThat(failed.kind()).isEqualTo(Verdict.Kind.UNSAFE);
        var explanation = failed.analysis().explain();
        assertThat(explanation.wrongStep()).isEmpty();
        assertThat(explanation.cause()).isEmpty();
        assertThat(explanation.page()).isPresent();
    }

    /** It names no rules, sends in another order, and draws more random numbers, which changes all later timeouts. */
    @Test
    void correctSolutionInAnotherStylePasses() throws IOException {
        assertThat(check(ELECTIONS, inAnotherStyle())).isEqualTo(new Verdict.Passed(List.of()));
    }

    @Test
    void anotherStyleIsNotTakenForTheWrongStep() throws IOException {
        var core = inAnotherStyle()
                .with(List.of(ofCore(
                        "core.Follower",
                        "raft.mayStand() ? raft.campaign() : becomeFollower(raft)",
                        "raft.campaign()")));
        var step = explained(check(ELECTIONS, core)).wrongStep().orElseThrow();

        assertThat(step.code().getFirst().type()).isEqualTo("Follower");
        assertThat(step.difference().getFirst()).contains("becomes pre-candidate");
    }

    @Test
    void methodThatLeavesAWrongValueBehindIsNamedAlthoughItRanEarlier() throws IOException {
        Exercise transfer = Course.named("leadership-transfer");
        Core core = writtenByAStudent(transfer, Core.ofProject().with(Mistakes.LEASE_AFTER_TRANSFER.changes()));
        var step = explained(check(transfer, core)).wrongStep().orElseThrow();

        assertThat(step.code().getFirst().method()).isEqualTo("advance");
    }

    @Test
    void placeholderInACommentDoesNotHideAFailure() throws IOException {
        String placeholder =
                "\n// throw new UnsupportedOperationException(\"write Candidate.onRequestVoteResponse\");\n";

        assertThat(failed(checkCounting(placeholder + "if (true) throw new RuntimeException();"))
                        .what())
                .contains("throws RuntimeException at Candidate.java");
    }

    @Test
    void unwrittenMethodIsNamedInsteadOfAFailure() throws IOException {
        assertThat(check(ELECTIONS, ELECTIONS.cutFrom(Core.ofProject())))
                .isInstanceOfSatisfying(
                        Verdict.Unwritten.class,
                        unwritten -> assertThat(unwritten.method()).isEqualTo("onTick"));
    }

    @Test
    void endlessLoopIsStoppedWithItsLine() throws IOException {
        assertThat(failed(checkCounting("while (response.voteGranted()) {}")).what())
                .containsPattern("endless loop at .*Candidate.java:\\d+");
    }

    @Test
    void endlessLoopIsStoppedEvenIfItCatchesEverything() throws IOException {
        String loop =
                "while (response.voteGranted()) { try { while (response.voteGranted()) {} } catch (Throwable t) {} }";

        assertThat(failed(checkCounting(loop)).what()).contains("endless loop");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            boolean free = | while (votedFor == 0) { try { log.last(); } catch (Exception e) {} } boolean free = | endless loop
            public final class Raft { | public final class Raft { static final int Z = Integer.parseInt("x"); | NumberFormatException
            boolean free = | new Object() { void spin() { try { spin(); } catch (Throwable e) { spin(); } } }.spin(); boolean free = | StackOverflowError
            votedFor = state.votedFor(); | if (true) throw new StackOverflowError(); | StackOverflowError
            """)
    void failureThatEscapesTheStepsStillGetsAVerdictAndAnExplanation(String old, String changed, String reason)
            throws IOException {
        var failed = failed(check(ELECTIONS, Core.ofProject().with(List.of(ofCore("core.Raft", old, changed)))));

        assertThat(failed.what()).contains(reason, "Raft.java:");
        assertThatNoException().isThrownBy(failed.analysis()::explain);
        assertThatNoException().isThrownBy(failed.analysis()::harm);
    }

    @Test
    void exceptionIsShownWithItsLineAndWhatTheCodePrinted() throws IOException {
        var failed =
                failed(checkCounting("System.out.println(\"from \" + response.from()); int[] none = {}; none[0]++;"));

        assertThat(failed.what()).containsPattern("throws ArrayIndexOutOfBoundsException .* at Candidate.java:\\d+");
        assertThat(failed.analysis().explain().printed().lines()).containsExactly("from 1");
    }

    @Test
    void clockOrRandomNumbersOfItsOwnAreRefused() throws IOException {
        assertThat(
                        checkCounting(
                                "System.nanoTime(); new java.util.Random(); java.util.UUID.randomUUID();"
                                        + " java.util.Collections.shuffle(null); java.util.function.LongSupplier time = System::nanoTime;"))
                .isInstanceOfSatisfying(
                        Verdict.NotRunnable.class,
                        refused -> assertThat(refused.errors())
                                .hasSize(5)
                                .allMatch(error -> error.matches("Candidate.java:\\d+: .* is not allowed.*")));
    }

    @Test
    void projectsClassDoesNotStandInForADeletedOne() throws IOException {
        var files = new TreeMap<>(Core.ofProject().files());
        files.remove("Candidate");

        assertThat(check(ELECTIONS, new Core(files))).isInstanceOf(Verdict.NotRunnable.class);
    }

    private static Core inAnotherStyle() {
        return Core.ofProject()
                .with(List.of(
                        ofCore("core.Candidate", "raft.fired(Rule.START_ELECTION);", "raft.newElectionDeadline();"),
                        ofCore("core.Candidate", "raft.otherVoters()", "raft.otherVoters().reversed()"),
                        ofCore("core.Raft", "fired(Rule.GRANT_VOTE);", "")));
    }

    /** No method of the exercise has the project's text, so the judge cannot find the wrong one by comparing texts. */
    private static Core writtenByAStudent(Exercise exercise, Core core) {
        Core written = core;
        for (Core.Method projects : exercise.solution()) {
            Core.Method method = written.versionOf(projects).orElseThrow();
            written = written.withBody(method, method.body().replaceFirst("\\{", "{ // mine"));
        }
        return written;
    }

    /** Checks a core that runs this code before it counts a vote. */
    private static Verdict checkCounting(String code) throws IOException {
        Replacement change =
                ofCore("core.Candidate", "if (response.voteGranted()) {", code + " if (response.voteGranted()) {");
        return check(ELECTIONS, Core.ofProject().with(List.of(change)));
    }

    private static Verdict checkEdited(String description) throws IOException {
        return EditedSolution.readAll(EDITED).stream()
                .filter(solution -> solution.description().equals(description))
                .findFirst()
                .orElseThrow()
                .check();
    }

    private static Verdict check(Exercise exercise, Core core) throws IOException {
        return Judge.check(exercise, core, passed -> {});
    }

    private static Explanation explained(Verdict verdict) throws IOException {
        return failed(verdict).analysis().explain();
    }

    private static Verdict.Failed failed(Verdict verdict) {
        assertThat(verdict).isInstanceOf(Verdict.Failed.class);
        return (Verdict.Failed) verdict;
    }
}
