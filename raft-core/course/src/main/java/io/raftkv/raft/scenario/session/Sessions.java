package io.raftkv.raft.scenario.session;

import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Makes a request take effect once, however often its client retries it (P 8, D 6.3). A client numbers its requests in
 * ascending order, sends one at a time, and repeats the number when it retries. Sessions are part of the state machine,
 * so every server decides in the same way.
 */
public final class Sessions {

    /** The number of a session's latest request, and the answer to it. */
    public record LastAnswer(long sequence, String answer) {}

    private final SortedMap<String, LastAnswer> lastAnswers = new TreeMap<>();

    /**
     * Runs a command unless its session has made this request or a later one. Returns the answer to the session's latest
     * request: its client no longer waits for an earlier one.
     */
    public String applyOnce(String session, long sequence, Supplier<String> command) {
        LastAnswer last = lastAnswers.get(session);
        if (last != null && last.sequence() >= sequence) {
            return last.answer();
        }
        String answer = command.get();
        lastAnswers.put(session, new LastAnswer(sequence, answer));
        return answer;
    }

    /** A copy of all sessions by their names, for a snapshot of the state machine. */
    public SortedMap<String, LastAnswer> snapshot() {
        return new TreeMap<>(lastAnswers);
    }

    /** Replaces all sessions by those of a snapshot. */
    public void restore(SortedMap<String, LastAnswer> snapshot) {
        lastAnswers.clear();
        lastAnswers.putAll(snapshot);
    }
}
