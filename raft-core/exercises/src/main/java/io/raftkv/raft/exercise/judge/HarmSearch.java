package io.raftkv.raft.exercise.judge;

import io.raftkv.raft.exercise.course.Exercise;
import io.raftkv.raft.exercise.judge.Examiner.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Looks for a run of a whole cluster in which a wrong core does harm. Each failure that it returns has a trial. */
final class HarmSearch {

    private final Exercise.Exam exam;
    private final Examiner examiner;

    /** The failures so far. The search ends at the first unsafe one. */
    private final List<Failure> found = new ArrayList<>();

    private boolean hasSearched;

    HarmSearch(Exercise.Exam exam, Examiner examiner) {
        this.exam = exam;
        this.examiner = examiner;
    }

    /** A run in which a client gets a wrong answer, or else one that breaks a guarantee of Figure 3 or has an unsafe step. */
    Optional<Failure> unsafeRun() {
        if (!hasSearched) {
            hasSearched = true;
            examiner.findWrongAnswer(exam.hasPreVote()).ifPresent(found::add);
            Judge.KNOWN_RUNS.stream()
                    .takeWhile(run -> firstUnsafe().isEmpty())
                    .forEach(run -> examiner.run(run).ifPresent(found::add));
            // Each failure costs a shortening, and a core that only stops would fail in every run.
            int enough = found.size() + 3;
            Judge.SEEDS.stream()
                    .takeWhile(seed -> firstUnsafe().isEmpty() && found.size() < enough)
                    .forEach(seed ->
                            examiner.runAtRandom(seed, exam.hasPreVote()).ifPresent(found::add));
            RuleTests.ofManyTerms().stream()
                    .takeWhile(test -> firstUnsafe().isEmpty())
                    .forEach(
                            test -> examiner.run(test).filter(Failure::isUnsafe).ifPresent(found::add));
        }
        return firstUnsafe();
    }

    private Optional<Failure> firstUnsafe() {
        return found.stream().filter(Failure::isUnsafe).findFirst();
    }

    /** A scenario that harms a client, or else a run in which the cluster stops serving or a server stops. */
    Optional<Failure> otherFailure() {
        return exam.harmScenarios().stream()
                .flatMap(name -> examiner.run(new Trial.Scenario(name)).stream())
                .findFirst()
                .or(() -> examiner.findOutage(exam.hasPreVote()))
                .or(() -> found.stream().findFirst())
                .filter(failure -> !failure.what().contains("(write ")); // an unwritten method is no harm
    }
}
