package io.raftkv.jepsen.checker;

import io.raftkv.jepsen.checker.explain.Answered;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.model.Arguments;
import io.raftkv.jepsen.model.UnsuitableEventException;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks that a client which waits for a lock or for the lead gets it when it is free, and no earlier. Other operations of
 * the history are ignored.
 */
public final class HandoverChecker implements Checker {

    /** A client waits under a new name, and the holder releases it. Answers what became of the waiting client. */
    public static final String HAND_OVER = "hand-over";

    /** After the faults. Answers a list of the clients that are still {@code waiting}, after so many {@code seconds}. */
    public static final String SETTLE = "settle";

    /**
     * After the faults. Succeeds if a holder can ask again, and a client that stops waiting loses its place. It is not
     * judged here, because every final read must succeed.
     */
    public static final String GIVE_UP = "give-up";

    /** The answer to a hand-over that has worked. */
    public static final String DONE = "done";

    /** The answer if the second client got its turn before the holder released it. */
    public static final String TOO_EARLY = "too early";

    static final Set<String> FUNCTIONS = Set.of(HAND_OVER, SETTLE, GIVE_UP);

    /** The error for a client whose key was deleted while it waited. */
    public static final String LOST_PLACE = "mutex: session is expired";

    /** Whether the answer to a hand-over is a violation by itself. */
    public static boolean isWrong(String outcome) {
        return outcome.equals(TOO_EARLY) || outcome.endsWith(LOST_PLACE);
    }

    @Override
    public String name() {
        return HAND_OVER;
    }

    @Override
    public Verdict check(History history) throws UnsuitableEventException {
        int done = 0;
        for (Answered answered : Answered.in(history)) {
            if (answered.is(HAND_OVER)) {
                String outcome = answered.answer(String.class, "a text");
                done += outcome.equals(DONE) ? 1 : 0;
                if (outcome.equals(TOO_EARLY)) {
                    return Violations.violation(
                            "two holders", "a client got its turn while another still had it", answered.operation());
                }
                if (outcome.endsWith(LOST_PLACE)) {
                    return Violations.violation(
                            "lost place",
                            "a client lost its place when the one ahead of it left",
                            answered.operation());
                }
            } else if (answered.is(SETTLE)) {
                Map<?, ?> answer = new Arguments(answered.operation()).answeredMap();
                if (answer.get("waiting") instanceof List<?> waiting && !waiting.isEmpty()) {
                    return Violations.violation(
                            "never ends",
                            waiting.getFirst()
                                    + ", although all faults are healed and its server has answered reads for "
                                    + answer.get("seconds") + " s",
                            answered.operation());
                }
            }
        }
        return new Verdict.Valid(done + " waiting clients got their turn");
    }
}
