package io.raftkv.raft.exercise.judge;

import static java.util.Map.entry;

import io.raftkv.raft.exercise.course.Core;
import io.raftkv.raft.exercise.course.Exercise;
import io.raftkv.raft.exercise.judge.Examiner.Excerpt;
import io.raftkv.raft.exercise.judge.Examiner.Failure;
import io.raftkv.raft.exercise.judge.Examiner.Step;
import io.raftkv.raft.exercise.judge.Examiner.Trace;
import io.raftkv.raft.exercise.judge.Explanation.WrongStep;
import io.raftkv.raft.exercise.judge.FaultLocalization.Finding;
import io.raftkv.raft.exercise.judge.Verdict.Kind;
import io.raftkv.raft.playback.ExplorerPage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Looks into a failure: how bad it is, why it happens, and what it does to a cluster. */
public final class FailureAnalysis {

    /**
     * What the bug does to a whole cluster.
     *
     * @param what in one sentence
     * @param page the explorer's page that plays the run beside the student's code
     */
    public record Harm(String what, String page) {}

    private static final Map<String, String> GUARANTEES = Map.ofEntries(
            entry("Election Safety", "a term has at most one leader (P Figure 3, 5.2)"),
            entry("Leader Append-Only", "a leader deletes nothing from its log (P Figure 3, 5.3)"),
            entry("Log Matching", "two logs that share an entry are identical up to that entry (P Figure 3, 5.3)"),
            entry("Leader Completeness", "every later leader has each committed entry (P Figure 3, 5.4)"),
            entry("State Machine Safety", "all servers apply the same entry at an index (P Figure 3, 5.4.3)"),
            entry(
                    "Linearizable reads",
                    "a read sees everything that was committed before it was requested (P 8, D 6.4)"),
            entry("Configuration", "a server uses the latest configuration in its log (P 6)"),
            entry("Durability", "a write that was acknowledged is never lost (P 5.3)"),
            entry("At most once", "a request takes effect at most once (P 8)"),
            entry("Refusal", "a refused request has no effect"));

    private final Exercise exercise;
    private final Core core;
    private final Failure failure;
    private final Examiner examiner;
    private final Excerpts excerpts;
    private final HarmSearch harms;

    FailureAnalysis(Exercise exercise, Core core, CompiledCore compiled, Failure failure) {
        this.exercise = exercise;
        this.core = core;
        this.failure = failure;
        this.examiner = compiled.examiner();
        this.excerpts = new Excerpts(exercise, core);
        this.harms = new HarmSearch(exercise.exam(), examiner);
    }

    Verdict.Failed verdict() {
        String where = failure.trial().map(Trial::title).orElse("a search through all states");
        return new Verdict.Failed(kind(), where, promise(), failure.what(), this);
    }

    /** A core is called unsafe only with evidence: a broken guarantee, or a step that can break one. */
    private Kind kind() {
        return failure.isUnsafe() || harms.unsafeRun().isPresent() ? Kind.UNSAFE : Kind.NO_PROGRESS;
    }

    private String promise() {
        if (GUARANTEES.containsKey(failure.guarantee())) {
            return failure.guarantee() + ": " + GUARANTEES.get(failure.guarantee());
        }
        return switch (failure.trial().orElse(null)) {
            case Trial.Test test ->
                test.method().replaceAll("(?=[A-Z])", " ").toLowerCase(Locale.ROOT)
                        + (test.source().isEmpty() ? "" : " (" + test.source() + ")");
            case Trial.Scenario scenario -> "everything that raft-core/bin/scenario " + scenario.name() + " shows";
            case Trial.ClientRun ignored -> "a cluster serves its clients while a majority can communicate (P 2)";
            case null, default -> "no message, crash or delay makes a server fail";
        };
    }

    /** The lines of a script that shows the failure; none if a test or a scenario shows it. */
    public List<String> script() {
        return failure.trial().map(examiner::script).orElse(List.of());
    }

    /** Repeats the trial, and compares it with a correct core. In a bug hunt, it only repeats it. */
    public Explanation explain() throws IOException {
        if (failure.trial().isEmpty()) {
            return Explanation.NONE;
        }
        try {
            return explain(failure.trial().get());
        } catch (OutOfMemoryError tooLarge) {
            return Explanation.NONE; // traces are limited, but the student's code can keep any amount
        }
    }

    private Explanation explain(Trial trial) throws IOException {
        Trace trace = examiner.trace(trial, List.of());
        List<Step> steps = trace.steps();
        Finding finding = exercise.isBugHunt()
                ? new Finding(Optional.empty(), Optional.empty())
                : new FaultLocalization(core, excerpts, trial, trace).find();
        String rule = BrokenRules.brokenBy(
                        finding.method().map(Core.Method::fullName).orElse(""), finding.divergence())
                .orElse("");
        Optional<WrongStep> wrong = wrongStep(finding, trace);
        if (steps.isEmpty() || (wrong.isEmpty() && trace.isCut())) {
            return new Explanation(List.of(), wrong, finding.method(), rule, trace.printed(), Optional.empty());
        }
        int at = wrong.map(WrongStep::position).orElse(-1);
        String why = wrong.map(step -> "Your code " + (kind() == Kind.UNSAFE ? "is " : "") + kind().text() + ". "
                        + String.join(" ", step.difference()) + " The rule: " + (rule.isEmpty() ? promise() : rule)
                        + ".")
                .orElse("");
        String recording = trace.recording(
                "Your code in " + trial.title(),
                failure.guarantee().isEmpty() ? "Promised: " + promise() + ". But " + failure.what() : textOf(failure),
                at,
                why,
                position -> position == at ? wrong.orElseThrow().code() : excerpts.beside(steps.get(position)));
        return new Explanation(
                story(at < 0 ? steps : steps.subList(0, at + 1), at >= 0),
                wrong,
                finding.method(),
                rule,
                trace.printed(),
                Optional.of(pageOf(recording)));
    }

    private Optional<WrongStep> wrongStep(Finding finding, Trace trace) {
        List<Step> steps = trace.steps();
        if (finding.divergence().isEmpty() && trace.isCut()) {
            return Optional.empty();
        }
        // A method that only leaves a wrong value behind has run before the difference shows.
        int end = finding.divergence().map(Divergence::position).orElse(steps.size() - 1);
        int ranAt = finding.method().map(method -> lastRun(method, steps, end)).orElse(-1);
        int at = finding.divergence().isPresent() ? end : ranAt;
        if (at < 0) {
            return Optional.empty();
        }
        var difference =
                new ArrayList<>(finding.divergence().map(Divergence::sentences).orElse(List.of()));
        var others = new ArrayList<>(excerpts.methodsToShow(
                steps.get(at), finding.divergence().map(Divergence::rules).orElse(List.of())));
        var code = new ArrayList<Excerpt>();
        if (ranAt >= 0) {
            Core.Method method = finding.method().orElseThrow();
            code.addAll(excerpts.of(steps.get(ranAt), List.of(method)));
            others.remove(method);
            if (difference.isEmpty() || ranAt < end) {
                difference.add("The cause is a value that " + method.fullName() + " leaves behind.");
            }
        }
        code.addAll(excerpts.of(steps.get(at), others));
        return Optional.of(new WrongStep(at, steps.get(at).server(), difference, code));
    }

    /** The last step up to {@code end} in which a method ran; -1 for none. */
    private int lastRun(Core.Method method, List<Step> steps, int end) {
        int at = end;
        while (at >= 0 && !excerpts.methodsOf(steps.get(at).lines()).containsKey(method)) {
            at--;
        }
        return at;
    }

    /** A run of a whole cluster in which the bug does harm; nothing if the judge finds none besides the failed trial. */
    public Optional<Harm> harm() {
        try {
            return harms.unsafeRun()
                    .or(harms::otherFailure)
                    .filter(found -> !found.trial().equals(failure.trial()))
                    .flatMap(this::show);
        } catch (OutOfMemoryError tooLarge) {
            return Optional.empty();
        }
    }

    private Optional<Harm> show(Failure harm) {
        Trial trial = harm.trial().orElseThrow();
        Trace trace = examiner.trace(trial, List.of());
        if (trace.isCut()) {
            return Optional.empty();
        }
        String recording = trace.recording(
                "What your code does to " + trial.title(),
                textOf(harm),
                -1,
                "",
                position -> excerpts.beside(trace.steps().get(position)));
        String what = switch (trial) {
            case Trial.ClientRun ignored -> harm.what();
            case Trial.Scenario ignored -> "in " + trial.title() + ", " + textOf(harm);
            default -> textOf(harm);
        };
        return Optional.of(new Harm(what, pageOf(recording)));
    }

    private static String textOf(Failure failure) {
        return failure.guarantee().isEmpty() ? failure.what() : failure.guarantee() + " is broken: " + failure.what();
    }

    private String pageOf(String recording) {
        return ExplorerPage.of(recording, exercise.codeOf(core));
    }

    /**
     * One sentence for each step in which something happened, numbered as on the page: the first starts are left out, and
     * what a server sends next belongs to its step.
     */
    private static List<String> story(List<Step> steps, boolean needsLast) {
        var story = new ArrayList<String>();
        Optional<String> untold = Optional.empty();
        int opening = (int) steps.stream()
                .takeWhile(step -> step.event().equals(Examiner.START))
                .count();
        for (int at = needsLast ? Math.min(opening, steps.size() - 1) : opening; at < steps.size(); at++) {
            Step step = steps.get(at);
            if (!step.event().isEmpty()) {
                untold = Optional.of("S" + step.server() + " " + step.event());
            }
            boolean isIdle = step.actions().isEmpty()
                    && (step.event().isEmpty() || step.event().equals(Examiner.TICK));
            if (!isIdle || (needsLast && at == steps.size() - 1)) {
                untold.ifPresent(story::add);
                untold = Optional.empty();
            }
        }
        return story;
    }
}
