package io.raftkv.raft.exercise.judge;

import io.raftkv.raft.exercise.judge.Examiner.Step;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The first step in which a student's core and the project's do different things in the same trial. A guarantee often
 * breaks much later than that, and on another server.
 *
 * @param position of the step in both films
 * @param difference what the two did differently, in sentences
 */
record Divergence(int position, List<String> difference) {

    /**
     * Compares two films. The paper leaves some freedom in when to reset the election timer, so a different timer counts
     * only if it is what makes the servers act differently.
     */
    static Optional<Divergence> between(List<Step> students, List<Step> projects) {
        Optional<Divergence> timer = Optional.empty();
        for (int at = 0; at < Math.min(students.size(), projects.size()); at++) {
            Step own = students.get(at);
            Step correct = projects.get(at);
            if (own.server() != correct.server() || !own.event().equals(correct.event())) {
                break;
            }
            List<String> difference = compare(own, correct);
            if (!difference.isEmpty()) {
                return timer.isPresent() && own.event().equals(Examiner.TICK)
                        ? timer
                        : Optional.of(new Divergence(at, difference));
            }
            if (timer.isEmpty() && own.timer() != correct.timer()) {
                timer = Optional.of(new Divergence(at, List.of(compareTimers(own, correct))));
            }
        }
        return timer;
    }

    private static List<String> compare(Step own, Step correct) {
        List<String> extra = without(own.actions(), correct.actions());
        List<String> missing = without(correct.actions(), own.actions());
        if (Collections.disjoint(withoutTiming(extra), withoutTiming(missing))) {
            extra = withoutTiming(extra);
            missing = withoutTiming(missing);
        }
        var sentences = new ArrayList<String>();
        if (!extra.isEmpty()) {
            sentences.add("With your code, S" + own.server() + " " + String.join("; ", extra) + ".");
            sentences.add(
                    missing.isEmpty()
                            ? "A correct server does not."
                            : "A correct server instead " + String.join("; ", missing) + ".");
        } else if (!missing.isEmpty()) {
            sentences.add("A correct server " + String.join("; ", missing) + ".");
            sentences.add("With your code, S" + own.server() + " does not.");
        }
        return sentences;
    }

    private static List<String> without(List<String> actions, List<String> others) {
        return actions.stream()
                .filter(action -> !others.contains(action))
                .distinct()
                .toList();
    }

    /** When a message leaves is worth saying only if that is the difference. */
    private static List<String> withoutTiming(List<String> actions) {
        return actions.stream()
                .map(action -> action.replace(Examiner.AT_ONCE, "").replace(Examiner.WHEN_DURABLE, ""))
                .toList();
    }

    private static String compareTimers(Step own, Step correct) {
        String server = "With your code, S" + own.server();
        if (own.timer() == 0) {
            return server + " keeps its election timer running. A correct server resets it here.";
        }
        return correct.timer() == 0
                ? server + " resets its election timer. A correct server keeps it running here."
                : server + " does not draw its election timeout with raft.newElectionDeadline().";
    }
}
