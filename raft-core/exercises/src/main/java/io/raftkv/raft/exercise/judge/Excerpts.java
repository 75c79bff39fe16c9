package io.raftkv.raft.exercise.judge;

import io.raftkv.raft.core.Rule;
import io.raftkv.raft.exercise.course.Core;
import io.raftkv.raft.exercise.course.Exercise;
import io.raftkv.raft.exercise.course.Task;
import io.raftkv.raft.exercise.judge.Examiner.Excerpt;
import io.raftkv.raft.exercise.judge.Examiner.Line;
import io.raftkv.raft.exercise.judge.Examiner.Step;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Chooses the code of a student's core to show beside a step. */
final class Excerpts {

    private static final Map<String, String> METHOD_OF_RULE =
            Arrays.stream(Rule.values()).collect(Collectors.toMap(Rule::name, Rule::method));

    private final Core core;
    private final List<String> tasks;

    Excerpts(Exercise exercise, Core core) {
        this.core = core;
        this.tasks = exercise.tasks().stream().map(Task::name).toList();
    }

    /** Whether the exercise asks for this method. */
    boolean isTask(Core.Method method) {
        return tasks.contains(method.fullName());
    }

    /** All code to show beside a step. */
    List<Excerpt> beside(Step step) {
        return of(step, methodsToShow(step, step.rules()));
    }

    /**
     * The methods that ran in a step and apply a rule, or that the student has written. First come those of this
     * exercise, then those of the given rules, and otherwise the later ones before the earlier ones.
     */
    List<Core.Method> methodsToShow(Step step, List<String> rules) {
        List<String> ofRules = rules.stream()
                .map(rule -> METHOD_OF_RULE.getOrDefault(rule, ""))
                .toList();
        return List.copyOf(methodsOf(step.lines()).keySet()).reversed().stream()
                .filter(method -> METHOD_OF_RULE.containsValue(method.fullName())
                        || isTask(method)
                        || !Core.ofProject().hasSame(method))
                .sorted(Comparator.comparing((Core.Method method) -> !isTask(method))
                        .thenComparingInt(method -> -ofRules.lastIndexOf(method.fullName())))
                .toList();
    }

    /** These methods, each with its lines that ran in the step. */
    List<Excerpt> of(Step step, List<Core.Method> methods) {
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
    Map<Core.Method, SortedSet<Integer>> methodsOf(Set<Line> lines) {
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
}
