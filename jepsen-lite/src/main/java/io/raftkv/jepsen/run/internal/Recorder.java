package io.raftkv.jepsen.run.internal;

import io.raftkv.jepsen.history.Event;
import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.nemesis.Step;
import io.raftkv.jepsen.workload.Attempt.Answer;
import io.raftkv.jepsen.workload.Invocation;
import io.raftkv.jepsen.workload.internal.NotDoneException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Records the events of a run in the order in which they happen. Any thread may call it. */
public final class Recorder {

    /** The error of an operation whose client has stopped waiting. */
    static final String TIMEOUT = "timed out";

    /** The observation that a violation has ended a simulated run. Its text is the name of the check. */
    public static final String VIOLATION = "violation";

    private final LongSupplier clock;
    private final List<Event> events = new ArrayList<>();
    private final Map<Integer, String> nodes = new ConcurrentHashMap<>();

    /**
     * Begins a history.
     *
     * @param clock nanoseconds since the start of the run
     */
    public Recorder(LongSupplier clock) {
        this.clock = clock;
    }

    /** Names the server in the following events of a process. */
    void asks(int process, String node) {
        nodes.put(process, node);
    }

    /** Records that a client begins an operation. */
    public void invoked(int process, Invocation operation) {
        add(process, EventType.INVOKE, operation, operation.value(), null);
    }

    /** Records the end of an operation and returns its outcome. Either the answer or the failure is null. */
    public EventType completed(
            int process, Invocation operation, @Nullable Answer answer, @Nullable Throwable failure) {
        if (answer != null) {
            add(process, EventType.OK, operation, answer.value(), null);
            return EventType.OK;
        }
        var cause = failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        var type = cause instanceof NotDoneException ? EventType.FAIL : EventType.INFO;
        add(
                process,
                type,
                operation,
                operation.value(),
                cause == null ? "unknown" : String.valueOf(cause.getMessage()));
        return type;
    }

    /** Records that a client has stopped waiting for the answer. */
    public void timedOut(int process, Invocation operation) {
        add(process, EventType.INFO, operation, operation.value(), TIMEOUT);
    }

    /** Records the start or the end of a fault. */
    public void fault(Step step) {
        Map<String, String> value = Map.of("phase", step.phase().toString(), "fault", step.faultText());
        add(new Event(clock.getAsLong(), Event.NEMESIS, EventType.INFO, step.nemesis(), null, value, null));
    }

    /** Adds to the latest start or end of a fault what it has done, which is known only after its injection. */
    public synchronized void describeFault(String effect) {
        for (int at = events.size() - 1; at >= 0; at--) {
            Event event = events.get(at);
            if (event.isNemesis() && event.value() instanceof Map<?, ?> step) {
                var value = new LinkedHashMap<Object, Object>(step);
                value.put("effect", effect);
                events.set(
                        at,
                        new Event(
                                event.timeNanos(), Event.NEMESIS, EventType.INFO, event.function(), null, value, null));
                return;
            }
        }
    }

    /**
     * Records an observation about the cluster that does not follow from its faults.
     *
     * @param what the subject
     * @param text for people
     */
    public void observed(String what, String text) {
        add(new Event(clock.getAsLong(), Event.NEMESIS, EventType.INFO, what, null, text, null));
    }

    /** Records that all faults are healed. */
    public void healed() {
        add(new Event(clock.getAsLong(), Event.NEMESIS, EventType.INFO, "heal", null, Map.of("phase", "end"), null));
    }

    private void add(
            int process, EventType type, Invocation operation, @Nullable Object value, @Nullable String error) {
        add(new Event(
                clock.getAsLong(),
                process,
                type,
                operation.function(),
                operation.key(),
                value,
                error,
                nodes.get(process)));
    }

    private synchronized void add(Event event) {
        events.add(event);
    }

    /** The history so far. */
    public synchronized History history() {
        return new History(events);
    }
}
