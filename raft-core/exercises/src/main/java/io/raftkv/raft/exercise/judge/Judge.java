package io.raftkv.raft.exercise.judge;

import io.raftkv.raft.exercise.course.Core;
import io.raftkv.raft.exercise.course.Exercise;
import io.raftkv.raft.exercise.course.Template;
import io.raftkv.raft.exercise.judge.Examiner.Failure;
import io.raftkv.raft.mistake.Mistakes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/**
 * Checks a solution by what it does, never by how it is written. Nothing in a check depends on time or chance, so a core
 * gets the same verdict on every machine.
 */
public final class Judge {

    /** A test, and the comment beside its name if that cites the paper or the dissertation. */
    private static final Pattern TEST =
            Pattern.compile("@Test\\b(?s:.*?)\\bvoid (\\w+)\\(\\)[^{]*\\{(?: // ([PD] .*))?");

    private static final int RANDOM_RUNS = 60;

    /** A part of the check. It reports its progress, and returns the first failure. */
    private interface Part {
        Optional<Failure> run();
    }

    private final Exercise exercise;
    private final Examiner examiner;
    private final Consumer<String> progress;

    private Judge(Exercise exercise, Examiner examiner, Consumer<String> progress) {
        this.exercise = exercise;
        this.examiner = examiner;
        this.progress = progress;
    }

    /**
     * Checks a core up to its first failure.
     *
     * @param progress is given one line for each part of the check that the core has passed
     */
    public static Verdict check(Exercise exercise, Core core, Consumer<String> progress) throws IOException {
        var compiled = CompiledCore.of(core);
        if (!compiled.errors().isEmpty()) {
            return new Verdict.NotRunnable(compiled.errors());
        }
        progress.accept("the core compiles");
        for (Part part : new Judge(exercise, compiled.examiner(), progress).parts()) {
            Optional<Failure> failure = part.run();
            if (failure.isPresent()) {
                return new Inquiry(exercise, core, compiled).explain(failure.get());
            }
        }
        return new Verdict.Passed();
    }

    private List<Part> parts() {
        Exercise.Exam exam = exercise.exam();
        List<Trial.Test> all = tests();
        List<Trial.Test> own = exam.tests().stream()
                .flatMap(name -> named(name, all).stream())
                .distinct()
                .toList();
        Part ownTests = each(own, "tests of these rules", examiner::run);
        Part otherTests = each(
                all.stream().filter(test -> !own.contains(test)).toList(), "tests of the other rules", examiner::run);
        Part scenarios = each(exam.scenarios(), "scenarios", name -> examiner.run(new Trial.Scenario(name)));
        Part knownRuns = each(knownRuns(), "runs that break well-known wrong cores", examiner::run);
        Part searches = () -> exam.searches().stream()
                .flatMap(search -> report(
                        examiner.search(search, exam.hasPreVote()),
                        "all states within " + search.events() + " events, with " + search.subject())
                        .stream())
                .findFirst();
        Part randomRuns = each(
                LongStream.range(0, RANDOM_RUNS).boxed().toList(),
                "random runs",
                seed -> examiner.runAtRandom(seed, exam.hasPreVote()));
        // The name of a failing test would give a bug away.
        return exercise.isBugHunt()
                ? List.of(searches, knownRuns, randomRuns, scenarios, ownTests, otherTests)
                : List.of(ownTests, otherTests, scenarios, knownRuns, searches, randomRuns);
    }

    private <T> Part each(List<T> trials, String kind, Function<T, Optional<Failure>> run) {
        return () -> {
            for (int passed = 0; passed < trials.size(); passed++) {
                Optional<Failure> failure = run.apply(trials.get(passed));
                if (failure.isPresent()) {
                    if (passed > 0) {
                        progress.accept(passed + " of " + trials.size() + " " + kind);
                    }
                    return failure;
                }
            }
            return report(Optional.empty(), trials.size() + " " + kind);
        };
    }

    private Optional<Failure> report(Optional<Failure> failure, String passed) {
        if (failure.isEmpty()) {
            progress.accept(passed);
        }
        return failure;
    }

    /** Those of a class are in the order of its source, which begins with the simplest. */
    private static List<Trial.Test> tests() {
        var tests = new ArrayList<Trial.Test>();
        Template.tests()
                .forEach((type, source) -> TEST.matcher(source)
                        .results()
                        .forEach(test -> tests.add(
                                new Trial.Test(type, test.group(1), Objects.requireNonNullElse(test.group(2), "")))));
        return tests;
    }

    private static List<Trial.Test> named(String name, List<Trial.Test> tests) {
        List<Trial.Test> named = tests.stream()
                .filter(test -> name.equals(test.type()) || name.equals(test.type() + "." + test.method()))
                .toList();
        if (named.isEmpty()) {
            throw new IllegalStateException("the course names " + name + ", which is not among the rules' tests");
        }
        return named;
    }

    /** Among them is the paper's Figure 8, which is too long for a search of a few seconds. */
    private static List<Trial> knownRuns() {
        return Mistakes.ALL.stream()
                .filter(mistake -> !mistake.example().isEmpty())
                .<Trial>map(mistake -> new Trial.Run(mistake.example(), true))
                .toList();
    }
}
