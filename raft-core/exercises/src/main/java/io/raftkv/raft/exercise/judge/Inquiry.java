package io.raftkv.raft.exercise.judge;

import io.raftkv.raft.core.Rule;
import io.raftkv.raft.exercise.course.Core;
import io.raftkv.raft.exercise.course.Course;
import io.raftkv.raft.exercise.course.Exercise;
import io.raftkv.raft.exercise.course.Task;
import io.raftkv.raft.exercise.judge.Examiner.Excerpt;
import io.raftkv.raft.exercise.judge.Examiner.Failure;
import io.raftkv.raft.exercise.judge.Examiner.Film;
import io.raftkv.raft.exercise.judge.Examiner.Line;
import io.raftkv.raft.exercise.judge.Examiner.Step;
import io.raftkv.raft.exercise.judge.Verdict.WrongStep;
import io.raftkv.raft.playback.ExplorerPage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Explains a failure: repeats its trial with the student's core and with the project's, and compares the two. */
final class Inquiry {

    private static final Map<String, String> GUARANTEES = Map.of(
            "Election Safety", "a term has at most one leader (P Figure 3, 5.2)",
            "Leader Append-Only", "a leader deletes nothing from its log (P Figure 3, 5.3)",
            "Log Matching", "two logs that share an entry are identical up to that entry (P Figure 3, 5.3)",
            "Leader Completeness", "every later leader has each committed entry (P Figure 3, 5.4)",
            "State Machine Safety", "all servers apply the same entry at an index (P Figure 3, 5.4.3)",
            "Linearizable reads", "a read sees everything that was committed before it was requested (P 8, D 6.4)",
            "Configuration", "a server uses the latest configuration in its log (P 6)",
            "At most once", "a request takes effect at most once (P 8)",
            "Refusal", "a refused request has no effect");

    private static final Set<String> METHODS_OF_RULES =
            Arrays.stream(Rule.values()).map(Rule::method).collect(Collectors.toSet());

    /** Each suspect costs a compilation. No exercise has more methods. */
    private static final int MAX_SUSPECTS = 6;

    private final Exercise exercise;
    private final Core core;
    private final CompiledCore compiled;
    private final List<String> tasks;
    private final Examiner reference = CompiledCore.OF_PROJECT.examiner();

    Inquiry(Exercise exercise, Core core, CompiledCore compiled) {
        this.exercise = exercise;
        this.core = core;
        this.compiled = compiled;
        this.tasks = exercise.tasks().stream().map(Task::name).toList();
    }

    Verdict explain(Failure failure) throws IOException {
        String promise = promiseOf(failure);
        if (failure.trial().isEmpty()) {
            return new Verdict.Failed(
                    "a search through all states",
                    promise,
                    failure.what(),
                    List.of(),
                    Optional.empty(),
                    "",
                    Optional.empty());
        }
        Trial trial = failure.trial().get();
        Film film = compiled.examiner().film(trial, List.of());
        for (Core.Method method : methodsOf(film.lines()).keySet()) {
            if (method.isUnwritten()) {
                return new Verdict.Unwritten(method.type(), method.name(), method.from());
            }
        }
        List<Step> steps = film.steps();
        Optional<WrongStep> wrong = exercise.isBugHunt() ? Optional.empty() : wrongStep(trial, steps);
        int at = wrong.map(WrongStep::position).orElse(-1);

        String recording = film.recording(
                "Your code in " + nameOf(trial),
                failure.guarantee().isEmpty()
                        ? "Promised: " + promise + ". But " + failure.what()
                        : failure.guarantee() + " is broken: " + failure.what(),
                at,
                wrong.map(step -> String.join(" ", step.difference()) + " The rule: " + step.rule() + ".")
                        .orElse(""),
                position -> position == at
                        ? wrong.orElseThrow().code()
                        : excerpts(
                                steps.get(position),
                                methodsToShow(
                                        steps.get(position), steps.get(position).rules())));
        var code = new ExplorerPage.Code("your code, exercise " + exercise.name(), core.files());
        return new Verdict.Failed(
                nameOf(trial),
                promise,
                failure.what(),
                story(at < 0 ? steps : steps.subList(0, at + 1), at >= 0),
                wrong,
                film.printed(),
                steps.isEmpty() ? Optional.empty() : Optional.of(ExplorerPage.of(recording, code)));
    }

    private static String promiseOf(Failure failure) {
        if (GUARANTEES.containsKey(failure.guarantee())) {
            return failure.guarantee() + ": " + GUARANTEES.get(failure.guarantee());
        }
        return switch (failure.trial().orElse(null)) {
            case Trial.Test test ->
                test.method().replaceAll("(?=[A-Z])", " ").toLowerCase(Locale.ROOT)
                        + (test.source().isEmpty() ? "" : " (" + test.source() + ")");
            case Trial.Scenario scenario -> "everything that raft-core/bin/scenario " + scenario.name() + " shows";
            case null, default -> "no message, crash or delay makes a server fail";
        };
    }

    private static String nameOf(Trial trial) {
        return switch (trial) {
            case Trial.Test test -> "the test " + test.type() + "." + test.method();
            case Trial.Scenario scenario -> "the scenario " + scenario.name();
            case Trial.Run run ->
                "a run of " + run.text().substring(0, run.text().indexOf('.')) + " servers";
        };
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

    private Optional<WrongStep> wrongStep(Trial trial, List<Step> steps) throws IOException {
        List<Step> correct = reference.film(trial, steps).steps();
        Optional<Divergence> divergence = Divergence.between(steps, correct);
        int end = divergence.map(Divergence::position).orElse(steps.size() - 1);
        if (end < 0) {
            return Optional.empty();
        }
        List<String> rules = end < correct.size() ? correct.get(end).rules() : List.of();
        for (var suspect : suspects(steps.subList(0, end + 1), rules).entrySet()) {
            Core.Method method = suspect.getKey();
            if (isCorrectWithout(method, trial, divergence)) {
                // A method that only leaves a wrong value behind has run before the difference shows.
                int ranAt = suspect.getValue();
                int at = divergence.isPresent() ? end : ranAt;
                var code = new ArrayList<>(excerpts(steps.get(ranAt), List.of(method)));
                var others = new ArrayList<>(methodsToShow(steps.get(at), rules));
                others.remove(method);
                code.addAll(excerpts(steps.get(at), others));
                var difference =
                        new ArrayList<>(divergence.map(Divergence::difference).orElse(List.of()));
                if (divergence.isEmpty() || ranAt < end) {
                    difference.add("The cause is a value that " + method.fullName() + " leaves behind.");
                }
                String rule = ruleOf(method, ranAt == end ? rules : List.of());
                return Optional.of(new WrongStep(at, steps.get(at).server(), difference, rule, true, code));
            }
        }
        String rule = rulesOf(rules).reversed().stream()
                .findFirst()
                .map(Inquiry::textOf)
                .orElse("see the exercise's README.md");
        Step last = steps.get(end);
        return divergence.map(found -> new WrongStep(
                end, last.server(), found.difference(), rule, false, excerpts(last, methodsToShow(last, rules))));
    }

    /**
     * The student's versions of the project's methods that ran in these steps, each with the position of the last step in
     * which it did. Those of this exercise come first, and among them those that ran last.
     */
    private Map<Core.Method, Integer> suspects(List<Step> steps, List<String> rules) {
        var lastRan = new LinkedHashMap<Core.Method, Integer>();
        var seen = new HashSet<Line>();
        for (int at = steps.size() - 1; at >= 0; at--) {
            if (seen.addAll(steps.get(at).lines())) {
                for (Core.Method method : methodsToShow(steps.get(at), rules)) {
                    lastRan.putIfAbsent(method, at);
                }
            }
        }
        var suspects = new LinkedHashMap<Core.Method, Integer>();
        lastRan.entrySet().stream()
                .filter(ran -> !Core.ofProject().hasSame(ran.getKey())
                        && Core.ofProject().versionOf(ran.getKey()).isPresent())
                .sorted(Comparator.comparing(ran -> !tasks.contains(ran.getKey().fullName())))
                .limit(MAX_SUSPECTS)
                .forEach(ran -> suspects.put(ran.getKey(), ran.getValue()));
        return suspects;
    }

    /** Whether the wrong step, or else the trial, becomes right if the project's version replaces a method. */
    private boolean isCorrectWithout(Core.Method suspect, Trial trial, Optional<Divergence> divergence)
            throws IOException {
        String body = Core.ofProject().versionOf(suspect).orElseThrow().body();
        var mended = CompiledCore.of(core.withBody(suspect, body));
        if (!mended.errors().isEmpty()) {
            return false;
        }
        if (divergence.isEmpty()) {
            return mended.examiner().run(trial).isEmpty();
        }
        List<Step> steps = mended.examiner().film(trial, List.of()).steps();
        return Divergence.between(steps, reference.film(trial, steps).steps())
                .filter(other -> other.position() <= divergence.get().position())
                .isEmpty();
    }

    private static String textOf(Rule rule) {
        return rule.text() + " (" + rule.source() + ")";
    }

    /** The rule that a correct server applies in this method and step, or else what the exercise asks of the method. */
    private static String ruleOf(Core.Method method, List<String> applied) {
        return rulesOf(applied).reversed().stream()
                .filter(rule -> rule.method().equals(method.fullName()))
                .map(Inquiry::textOf)
                .findFirst()
                .or(() -> Course.EXERCISES.stream()
                        .flatMap(each -> each.tasks().stream())
                        .filter(task -> task.name().equals(method.fullName()))
                        .map(Task::rule)
                        .findFirst())
                .orElse("see the comment of " + method.fullName());
    }

    /**
     * The methods that ran in a step and apply a rule, or that the student has written. First come those of this
     * exercise, then those of the given rules, and otherwise the later ones before the earlier ones.
     */
    private List<Core.Method> methodsToShow(Step step, List<String> rules) {
        List<String> ofRules = rulesOf(rules).stream().map(Rule::method).toList();
        return List.copyOf(methodsOf(step.lines()).keySet()).reversed().stream()
                .filter(method -> METHODS_OF_RULES.contains(method.fullName())
                        || tasks.contains(method.fullName())
                        || !Core.ofProject().hasSame(method))
                .sorted(Comparator.comparing((Core.Method method) -> !tasks.contains(method.fullName()))
                        .thenComparingInt(method -> -ofRules.lastIndexOf(method.fullName())))
                .toList();
    }

    private List<Excerpt> excerpts(Step step, List<Core.Method> methods) {
        var lines = methodsOf(step.lines());
        return methods.stream()
                .map(method -> new Excerpt(
                        method.type(),
                        method.name(),
                        method.from(),
                        method.to(),
                        List.copyOf(lines.getOrDefault(method, new TreeSet<>()))))
                .toList();
    }

    /** The lines by their methods, in the order in which the methods first ran. */
    private Map<Core.Method, SortedSet<Integer>> methodsOf(Set<Line> lines) {
        var methods = new LinkedHashMap<Core.Method, SortedSet<Integer>>();
        for (Line line : lines) {
            core.methods(line.type()).stream()
                    .filter(method -> method.from() <= line.number() && line.number() <= method.to())
                    .findFirst()
                    .ifPresent(method -> methods.computeIfAbsent(method, first -> new TreeSet<>())
                            .add(line.number()));
        }
        return methods;
    }

    /** Without those that a student has added. */
    private static List<Rule> rulesOf(List<String> names) {
        return names.stream()
                .flatMap(name ->
                        Arrays.stream(Rule.values()).filter(rule -> rule.name().equals(name)))
                .toList();
    }
}
