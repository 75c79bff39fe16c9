package io.raftkv.jepsen.report;

import io.raftkv.jepsen.workload.KeyVersions;
import io.raftkv.raft.node.Recording;
import io.raftkv.raft.sim.Trace;
import java.util.List;
import java.util.Map;

/** The trace of a run: returns what the servers did during a part of a run. This may repeat the run. */
@FunctionalInterface
public interface RunTrace {

    /** For runs whose messages are unknown. */
    RunTrace NONE = (from, to) -> List.of();

    /**
     * The events between two moments, both included, in the order in which they happened.
     *
     * @param from nanoseconds since the start of the run
     * @param to nanoseconds since the start of the run; may be after its end
     */
    List<MessageRow> rows(long from, long to);

    /**
     * The text of a {@link Recording} of the same part; empty if the steps of the servers are unknown.
     *
     * @param notes events to add, in the order of their times
     */
    default String recording(long from, long to, Recording.Heading heading, List<Trace.Event> notes) {
        return "";
    }

    /**
     * The versions of the key that the explanation of a violation names; none if the stores are unknown.
     *
     * @param time nanoseconds since the start of the run; may be after its end
     */
    default KeyVersions versions(String explanation, long time) {
        return KeyVersions.NONE;
    }

    /** The name of a server in the {@link #rows}. */
    default String nameOf(long server) {
        return "S" + server;
    }

    /** What the servers have logged, by their names; empty if that is kept elsewhere. */
    default Map<String, String> logs() {
        return Map.of();
    }
}
