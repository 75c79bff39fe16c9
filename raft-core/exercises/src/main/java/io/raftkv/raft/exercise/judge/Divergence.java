package io.raftkv.raft.exercise.judge;

import io.raftkv.raft.exercise.judge.Examiner.Step;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The first step in which a student's core and a correct one do different things in the same trial. A guarantee often
 * breaks much later than that, and on another server.
 *
 * @param position of the step in both traces
 * @param server the server that took it
 * @param extra what only the student's core did, in words after the server's name
 * @param missing what only the correct core did
 * @param rules names of the rules that the correct core applied
 */
record Divergence(int position, long server, List<String> extra, List<String> missing, List<String> rules) {

    static final String RESETS_TIMER = "resets its election timer";

    private static final String DRAWS_TIMEOUT = "draws its election timeout with raft.newElectionDeadline()";

    private static final Pattern HINT = Pattern.compile(" hint=\\S+");

    /** Where a leader looks for a follower's last matching entry, and whether a candidate sends itself its vote. */
    private static final Pattern FREE_CHOICE = Pattern.compile("has nextIndex .*|sends itself \\w*VoteResponse .*");

    /**
     * Compares two traces. The paper leaves some freedom in when to reset the election timer, so a different timer counts
     * only if it is what makes the servers act differently. Another hint, or a longer wait for the disk, counts only if
     * nothing else differs.
     */
    static Optional<Divergence> between(List<Step> students, List<Step> corrects) {
        Optional<Divergence> timer = Optional.empty();
        Optional<Divergence> slower = Optional.empty();
        for (int at = 0; at < Math.min(students.size(), corrects.size()); at++) {
            Step own = students.get(at);
            Step correct = corrects.get(at);
            if (own.server() != correct.server() || !withoutHint(own.event()).equals(withoutHint(correct.event()))) {
                break;
            }
            var found = new Divergence(
                    at,
                    own.server(),
                    without(own.actions(), correct.actions()),
                    without(correct.actions(), own.actions()),
                    correct.rules());
            var essential = found.withoutSlowerVariants();
            if (essential.differs()) {
                if (timer.isPresent() && own.event().equals(Examiner.TICK)) {
                    return timer;
                }
                return slower.isPresent() && essential.mayBeHarmless() ? slower : Optional.of(essential);
            }
            if (slower.isEmpty() && found.differs()) {
                slower = Optional.of(found);
            }
            if (timer.isEmpty() && own.timer() != correct.timer()) {
                timer = Optional.of(ofTimers(at, own, correct));
            }
        }
        return timer.isPresent() ? timer : slower;
    }

    private static Divergence ofTimers(int at, Step own, Step correct) {
        List<String> extra = correct.timer() == 0 ? List.of(RESETS_TIMER) : List.of();
        List<String> missing =
                correct.timer() == 0 ? List.of() : List.of(own.timer() == 0 ? RESETS_TIMER : DRAWS_TIMEOUT);
        return new Divergence(at, own.server(), extra, missing, correct.rules());
    }

    private boolean differs() {
        return !extra.isEmpty() || !missing.isEmpty();
    }

    /** Whether a core that is correct, but slower or written in another way, can differ like this. */
    boolean mayBeHarmless() {
        Divergence essential = withoutSlowerVariants();
        return Stream.concat(essential.extra.stream(), essential.missing.stream())
                .allMatch(FREE_CHOICE.asMatchPredicate());
    }

    /** Without the messages that both cores send, if the student's has another hint or waits for the disk. */
    private Divergence withoutSlowerVariants() {
        List<String> ownLeft = extra.stream()
                .filter(own -> missing.stream().noneMatch(correct -> isSlowerVariant(own, correct)))
                .toList();
        List<String> correctLeft = missing.stream()
                .filter(correct -> extra.stream().noneMatch(own -> isSlowerVariant(own, correct)))
                .toList();
        return new Divergence(position, server, ownLeft, correctLeft, rules);
    }

    private static boolean isSlowerVariant(String own, String correct) {
        String sooner = withoutHint(own).replace(Examiner.WHEN_DURABLE, Examiner.AT_ONCE);
        return withoutHint(correct).equals(withoutHint(own))
                || withoutHint(correct).equals(sooner);
    }

    /** What the student's core and the correct one did differently, in sentences. */
    List<String> sentences() {
        // When a message leaves is worth saying only if that is the difference.
        boolean isTiming = !Collections.disjoint(withoutTiming(extra), withoutTiming(missing));
        String own = String.join("; ", isTiming ? extra : withoutTiming(extra));
        String correct = String.join("; ", isTiming ? missing : withoutTiming(missing));
        if (own.isEmpty()) {
            return List.of("A correct server " + correct + ".", "With your code, S" + server + " does not.");
        }
        return List.of(
                "With your code, S" + server + " " + own + ".",
                correct.isEmpty() ? "A correct server does not." : "A correct server instead " + correct + ".");
    }

    private static List<String> without(List<String> actions, List<String> others) {
        return actions.stream()
                .filter(action -> !others.contains(action))
                .distinct()
                .toList();
    }

    private static String withoutHint(String words) {
        return HINT.matcher(words).replaceAll("");
    }

    private static List<String> withoutTiming(List<String> actions) {
        return actions.stream()
                .map(action -> action.replace(Examiner.AT_ONCE, "").replace(Examiner.WHEN_DURABLE, ""))
                .toList();
    }
}
