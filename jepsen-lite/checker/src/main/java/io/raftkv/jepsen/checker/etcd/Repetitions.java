package io.raftkv.jepsen.checker.etcd;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Makes one request of all attempts at a write in a session, and checks that they got the same answer. If the write was
 * executed twice all the same, {@code Reconstruction} finds a revision that no request can have made.
 */
public final class Repetitions {
    private static final String ABANDONED = "raft-kv: the client of this session no longer waits for this write";
    private static final String UNKNOWN = "raft-kv: unknown session";
    private static final String TOO_BUSY = "raft-kv: too many unanswered writes";

    /** Far fewer sessions, and unanswered writes in one of them, than a store must accept. */
    private static final int FEW = 100;

    private record Write(long session, long number) {

        static Write of(EtcdCall call) {
            return new Write(call.request().number("session"), call.request().number("number"));
        }
    }

    private final List<EtcdCall> calls;

    /** In the order of their beginnings. */
    private final Map<Write, List<EtcdCall>> attempts = new LinkedHashMap<>();

    public Repetitions(List<EtcdCall> calls) {
        this.calls = calls;
        calls.stream()
                .filter(EtcdCall::isInSession)
                .forEach(call -> attempts.computeIfAbsent(Write.of(call), none -> new ArrayList<>())
                        .add(call));
    }

    /** All requests in the order of their beginnings. A repeated write lasts from its first attempt to its first answer. */
    public List<EtcdCall> merged() {
        var merged = new ArrayList<EtcdCall>();
        var seen = new HashSet<Write>();
        for (EtcdCall call : calls) {
            if (!call.isInSession() || call.hasFailed()) {
                merged.add(call);
            } else if (seen.add(Write.of(call))) {
                EtcdCall answered = firstAnswered(Write.of(call));
                merged.add(answered == null ? call : answered.begunWith(call));
            }
        }
        return merged;
    }

    private @Nullable EtcdCall firstAnswered(Write write) {
        return attempts.getOrDefault(write, List.of()).stream()
                .filter(EtcdCall::isAnswered)
                .min(Comparator.comparingLong(EtcdCall::end))
                .orElse(null);
    }

    /** The first attempt with a wrong outcome; null if there is none. */
    public @Nullable Contradiction contradiction() {
        return Contradiction.first(
                attempts.values(),
                all -> Contradiction.first(all, call -> call.hasFailed() ? ofRefusal(call) : ofAnswer(call)));
    }

    private @Nullable Contradiction ofAnswer(EtcdCall call) {
        EtcdCall first = firstAnswered(Write.of(call));
        if (first == null || !call.isAnswered()) {
            return null;
        }
        if (call.revision() != first.revision()) {
            return wrong(call, "is answered at another revision than the same write before", first);
        }
        Difference difference = Difference.between(call.answer(), first.answer());
        return difference == null ? null : wrong(call, difference.text() + ", unlike the same write before", first);
    }

    private @Nullable Contradiction ofRefusal(EtcdCall call) {
        Write write = Write.of(call);
        EtcdCall answered = firstAnswered(write);
        // Other errors, such as those of a quota, can come before the session is asked.
        if (answered != null && call.error().equals(LeaseAnswers.NOT_FOUND)) {
            return wrong(
                    call, "is refused with \"" + call.error() + "\", unlike the same write at another time", answered);
        }
        boolean isWrong = false;
        if (call.error().equals(ABANDONED)) {
            isWrong = attempts.values().stream()
                    .map(List::getFirst)
                    .noneMatch(other -> Write.of(other).session == write.session
                            && other.request().number("answered") >= write.number
                            && other.begin() < call.end());
        } else if (call.error().startsWith(UNKNOWN)) {
            isWrong = attempts.keySet().stream().map(Write::session).distinct().count() < FEW;
        } else if (call.error().startsWith(TOO_BUSY)) {
            isWrong = write.number - call.request().number("answered") < FEW;
        }
        return isWrong ? wrong(call, "is refused with \"" + call.error() + "\" without a reason", null) : null;
    }

    private static Contradiction wrong(EtcdCall call, String what, @Nullable EtcdCall because) {
        return new Contradiction("session", call + " in a session " + what, call, null, because);
    }
}
