package io.raftkv.raft.exercise.judge;

import io.raftkv.raft.exercise.course.Core;
import io.raftkv.raft.exercise.judge.Examiner.Line;
import io.raftkv.raft.exercise.judge.Examiner.Step;
import io.raftkv.raft.exercise.judge.Examiner.Trace;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the method that makes a trial fail, by replacing each of the student's methods in turn by the project's. */
final class FaultLocalization {

    /**
     * What was found.
     *
     * @param method the wrong method, if one is known
     * @param divergence the first step that goes wrong, if a step shows it
     */
    record Finding(Optional<Core.Method> method, Optional<Divergence> divergence) {}

    /** Each suspect costs a compilation. No exercise has more methods. */
    private static final int MAX_SUSPECTS = 6;

    private final Core core;
    private final Excerpts excerpts;
    private final Trial trial;
    private final Trace trace;
    private final Examiner project = CompiledCore.OF_PROJECT.examiner();

    /** {@code trace} shows how {@code core} fails the trial. */
    FaultLocalization(Core core, Excerpts excerpts, Trial trial, Trace trace) {
        this.core = core;
        this.excerpts = excerpts;
        this.trial = trial;
        this.trace = trace;
    }

    /**
     * The best evidence is a method without which the trial passes. The two runs then differ only by that method, so
     * whatever the student does in another way elsewhere is not taken for the bug. If the core has several bugs, the method
     * of the first difference from the project's core is taken.
     */
    Finding find() throws IOException {
        Optional<Divergence> fromProject = fromProject(trace.steps());
        Optional<Finding> doubtful = Optional.empty();
        Optional<Finding> firstOfSeveral = Optional.empty();
        Optional<Finding> oneOfSeveralInAStep = Optional.empty();
        for (Core.Method suspect : suspects(fromProject)) {
            String body = Core.ofProject().versionOf(suspect).orElseThrow().body();
            var mended = CompiledCore.of(core.withBody(suspect, body));
            if (!mended.errors().isEmpty()) {
                continue;
            }
            Examiner examiner = mended.examiner();
            Trace without = examiner.trace(trial, trace.steps());
            if (without.isCut() ? examiner.run(trial).isEmpty() : without.hasPassed()) {
                var finding = new Finding(Optional.of(suspect), Divergence.between(trace.steps(), without.steps()));
                if (finding.divergence().filter(Divergence::mayBeHarmless).isEmpty()) {
                    return finding;
                }
                doubtful = doubtful.or(() -> Optional.of(finding));
            } else if (firstOfSeveral.isEmpty()
                    && fromProject.isPresent()
                    && !fromProject.get().mayBeHarmless()) {
                var finding = Optional.of(new Finding(Optional.of(suspect), fromProject));
                if (isRightUpTo(fromProject.get().position(), without)) {
                    firstOfSeveral = finding;
                } else if (oneOfSeveralInAStep.isEmpty()
                        && changesStep(fromProject.get().position(), without)) {
                    oneOfSeveralInAStep = finding;
                }
            }
        }
        return Stream.of(doubtful, firstOfSeveral, oneOfSeveralInAStep)
                .flatMap(Optional::stream)
                .findFirst()
                .orElse(new Finding(Optional.empty(), fromProject));
    }

    private Optional<Divergence> fromProject(List<Step> steps) {
        return Divergence.between(steps, project.trace(trial, steps).steps());
    }

    /** Whether a trace agrees with the project's core up to and including a step. */
    private boolean isRightUpTo(int position, Trace other) {
        return fromProject(other.steps())
                .filter(found -> found.position() <= position && !found.mayBeHarmless())
                .isEmpty();
    }

    /** Whether a trace first differs from the student's in this step. */
    private boolean changesStep(int position, Trace other) {
        return Divergence.between(trace.steps(), other.steps())
                .filter(found -> found.position() == position && !found.mayBeHarmless())
                .isPresent();
    }

    /**
     * The student's versions of the project's methods. Those of this exercise come first, and among them those that ran
     * last before the divergence.
     */
    private List<Core.Method> suspects(Optional<Divergence> divergence) {
        List<Step> steps = trace.steps();
        List<String> rules = divergence.map(Divergence::rules).orElse(List.of());
        var ran = new LinkedHashSet<Core.Method>();
        var seen = new HashSet<Line>();
        for (int at = divergence.map(Divergence::position).orElse(steps.size() - 1); at >= 0; at--) {
            if (seen.addAll(steps.get(at).lines())) {
                ran.addAll(excerpts.methodsToShow(steps.get(at), rules));
            }
        }
        ran.addAll(excerpts.methodsOf(trace.lines()).keySet());
        if (trace.isCut()) {
            core.files().keySet().forEach(type -> ran.addAll(core.methods(type)));
        }
        return ran.stream()
                .filter(method -> !Core.ofProject().hasSame(method)
                        && Core.ofProject().versionOf(method).isPresent()
                        && !method.isUnwritten())
                .sorted(Comparator.comparing(method -> !excerpts.isTask(method)))
                .limit(MAX_SUSPECTS)
                .toList();
    }
}
