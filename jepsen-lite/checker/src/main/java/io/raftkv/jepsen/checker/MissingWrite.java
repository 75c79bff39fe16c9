package io.raftkv.jepsen.checker;

import io.raftkv.jepsen.checker.explain.Answered;
import io.raftkv.jepsen.checker.explain.Explanations;
import io.raftkv.jepsen.history.Event;
import io.raftkv.jepsen.history.History;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * An acknowledged write that a final read lacks.
 *
 * @param server whose final read that is
 * @param holders the servers whose final reads do not lack it
 */
record MissingWrite(Answered write, String server, Answered finalRead, List<String> holders) {

    private static final int MAX_FAULTS = 6;

    boolean isLostEverywhere() {
        return holders.isEmpty();
    }

    /**
     * Says where and when the write went missing. The events of the result end with the first read that lacks it for good.
     *
     * @param reads all reads of the written object, in the order of invocation
     * @param lacks whether a read that began after the write lacks it
     */
    Verdict.Invalid explain(
            String kind, String headline, History history, List<Answered> reads, Predicate<Answered> lacks) {
        Answered lastSeen = write;
        Answered firstMiss = finalRead;
        for (Answered read : reads.reversed()) {
            long begun = read.operation().invokedAt();
            if (begun > write.operation().completedAt()
                    && begun < finalRead.operation().invokedAt()
                    && (isLostEverywhere() || read.node().equals(server))) {
                if (!lacks.test(read)) {
                    lastSeen = read;
                    break;
                }
                firstMiss = read;
            }
        }
        String text = headline + "\n  "
                + (isLostEverywhere()
                        ? "lost everywhere: no final read has this write"
                        : "a replica lags: " + server + " lacks this write, but it is at " + String.join(", ", holders))
                + "\n  acknowledged" + step(write) + (lastSeen.equals(write) ? "" : "\n  last seen" + step(lastSeen))
                + faultsBetween(history, lastSeen, firstMiss) + "\n  first missed" + step(firstMiss);
        return new Verdict.Invalid(
                text,
                Set.of(kind),
                Explanations.events(List.of(write.operation(), lastSeen.operation(), firstMiss.operation())));
    }

    private static String step(Answered answered) {
        Event end = answered.completion();
        return (end.node() == null ? "" : " by " + end.node()) + time(end) + ": "
                + Explanations.of(answered.operation());
    }

    private static String faultsBetween(History history, Answered from, Answered to) {
        // A fault is recorded when it is begun, and may take effect only after the last read that saw the write.
        long first = IntStream.range(0, (int) from.operation().invokedAt())
                .boxed()
                .filter(i -> !phaseOf(history.events().get(i)).isEmpty())
                .reduce((earlier, later) -> later)
                .filter(i -> phaseOf(history.events().get(i)).equals("start"))
                .orElse((int) from.operation().invokedAt());
        return history.events().stream()
                .limit(to.operation().completedAt())
                .skip(first)
                .filter(event -> !phaseOf(event).isEmpty())
                .map(event -> "\n  fault" + time(event) + ": " + event.function() + " " + phaseOf(event))
                .limit(MAX_FAULTS)
                .collect(Collectors.joining());
    }

    /** Empty unless the event is the start or the end of a fault. */
    private static String phaseOf(Event event) {
        return event.isNemesis() && event.value() instanceof Map<?, ?> step && step.containsKey("fault")
                ? String.valueOf(step.get("phase"))
                : "";
    }

    private static String time(Event event) {
        return event.timeNanos() < 0 ? "" : String.format(Locale.ROOT, " at %.3f s", event.timeNanos() / 1e9);
    }
}
