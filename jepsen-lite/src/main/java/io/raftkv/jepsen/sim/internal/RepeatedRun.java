package io.raftkv.jepsen.sim.internal;

import io.raftkv.jepsen.report.MessageRow;
import io.raftkv.jepsen.report.RunTrace;
import io.raftkv.jepsen.workload.KeyVersions;
import io.raftkv.raft.node.Recording;
import io.raftkv.raft.sim.Trace;
import io.raftkv.raft.sim.internal.TraceRecording;
import io.raftkv.server.state.RequestText;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/** Tells what happened in a simulated run by repeating it, once for each part that is asked for. */
public final class RepeatedRun implements RunTrace {

    /** A recording has at most about this many events, the last ones, so that a report stays small. */
    private static final int MAX_EVENTS = 10_000;

    private final Consumer<Trace> again;
    private final BiFunction<String, Long, KeyVersions> versions;
    private List<Trace.Event> events = List.of();
    private long eventsFrom = -1;
    private long eventsTo = -1;

    /** {@code again} repeats the run with a trace, which does not change what happens. */
    public RepeatedRun(Consumer<Trace> again) {
        this(again, RunTrace.NONE::versions);
    }

    /** The same for servers with stores, which {@code versions} reads. */
    public RepeatedRun(Consumer<Trace> again, BiFunction<String, Long, KeyVersions> versions) {
        this.again = again;
        this.versions = versions;
    }

    @Override
    public KeyVersions versions(String explanation, long time) {
        return versions.apply(explanation, time);
    }

    @Override
    public List<MessageRow> rows(long from, long to) {
        return TracedMessages.rows(events(from, to));
    }

    @Override
    public String recording(long from, long to, Recording.Heading heading, List<Trace.Event> notes) {
        List<Trace.Event> steps = events(from, to);
        long begin = from;
        if (steps.size() > MAX_EVENTS) {
            // Once more, because a recording must begin with the states of the servers.
            begin = steps.get(steps.size() - MAX_EVENTS).time();
            steps = events(begin, to);
        }
        if (steps.stream().noneMatch(Trace.Event.Started.class::isInstance)) {
            return ""; // no server did anything
        }
        var all = new ArrayList<>(steps);
        if (begin > from) {
            all.addFirst(new Trace.Event.Note(begin, "Earlier events are left out, so that this file stays small."));
        }
        for (Trace.Event note : notes) {
            if (note.time() >= begin && note.time() <= to) {
                all.add(note);
            }
        }
        all.sort(Comparator.comparingLong(Trace.Event::time));
        return TraceRecording.of(heading, all, new RequestText());
    }

    private List<Trace.Event> events(long from, long to) {
        if (from != eventsFrom || to != eventsTo) {
            var trace = Trace.withSteps(from, to);
            again.accept(trace);
            events = trace.events();
            eventsFrom = from;
            eventsTo = to;
        }
        return events;
    }
}
