package io.raftkv.jepsen.trace.internal;

import io.raftkv.jepsen.trace.RaftTrace;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The check of {@link RaftTrace} for a cluster that is still running, one step at a time. */
public final class LiveTrace {

    /** An entry of a log. Equal commands have equal texts. */
    public record Entry(long term, String command) {}

    private final TraceInvariants guarantees = new TraceInvariants();
    private final Map<String, TracedLog> logs = new HashMap<>();

    /**
     * Checks the state of a server after a step. Returns one line about the guarantee of Figure 3 that it breaks, if any.
     *
     * @param ledTerm the term that the server leads, or 0
     * @param log all its entries from index 1
     */
    public Optional<String> check(int step, String server, long term, long ledTerm, long commitIndex, List<Entry> log) {
        var entries = new ArrayList<TracedLog.Entry>();
        log.forEach(entry -> entries.add(new TracedLog.Entry(entries.size() + 1L, entry.term(), entry.command())));
        TracedLog traced = logs.getOrDefault(server, TracedLog.EMPTY).withEntries(entries);
        logs.put(server, traced);
        var state = new TracedState(
                new FileLine("step", step), server, term, term > 0 && ledTerm == term, commitIndex, traced, false);
        return guarantees.check(server, state).map(TraceInvariants.Broken::text);
    }
}
