package io.raftkv.jepsen.run.internal;

import static java.util.Objects.requireNonNull;

import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.workload.Attempt.Answer;
import io.raftkv.jepsen.workload.Invocation;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A client as the history knows it: a process that performs one operation at a time. As in Jepsen, it continues under
 * another process number after an unknown outcome, because the operation may still take effect. It also does after a
 * restart of its server, because the guarantees of a session end with its connection.
 *
 * <p>One thread drives it; any thread may call {@link #began}.
 */
public final class ClientProcess {

    private final Recorder recorder;
    private final int step;
    private final Map<Integer, Object> incarnations = new HashMap<>();
    private final AtomicLong began = new AtomicLong();
    private int number;
    private @Nullable Invocation pending;

    /** Begins as the process {@code number}. Each later number is greater by {@code step}. */
    public ClientProcess(Recorder recorder, int number, int step) {
        this.recorder = recorder;
        this.number = number;
        this.step = step;
    }

    /** The current process number. */
    public int number() {
        return number;
    }

    /** The number of operations begun so far. */
    public long began() {
        return began.get();
    }

    /** Whether an operation is in progress. */
    public boolean waits() {
        return pending != null;
    }

    /**
     * Notes to which server the next operation goes.
     *
     * @param incarnation differs after each start of the server; null if there is none
     */
    public void connect(int server, @Nullable Object incarnation) {
        Object former = incarnation == null ? incarnations.remove(server) : incarnations.put(server, incarnation);
        if (former != null && !former.equals(incarnation)) {
            number += step;
        }
    }

    /** Begins an operation whose events name the server that is asked. */
    public void invoke(Invocation operation, String node) {
        recorder.asks(number, node);
        invoke(operation);
    }

    /** Begins an operation. */
    public void invoke(Invocation operation) {
        pending = operation;
        recorder.invoked(number, operation);
        began.incrementAndGet();
    }

    /** Ends the operation and returns its outcome. Either the answer or the failure is null. */
    public EventType complete(@Nullable Answer answer, @Nullable Throwable failure) {
        return end(recorder.completed(number, requireNonNull(pending), answer, failure));
    }

    /** Stops waiting for the answer, so that the outcome is unknown. */
    public EventType timeOut() {
        recorder.timedOut(number, requireNonNull(pending));
        return end(EventType.INFO);
    }

    private EventType end(EventType outcome) {
        pending = null;
        if (outcome == EventType.INFO) {
            number += step;
        }
        return outcome;
    }
}
