package io.raftkv.jepsen.sim.internal;

import io.raftkv.jepsen.report.MessageRow;
import io.raftkv.jepsen.report.RunTrace;
import io.raftkv.jepsen.workload.KeyVersions;
import io.raftkv.raft.node.Recording;
import io.raftkv.raft.sim.Trace;
import io.raftkv.raft.sim.internal.TraceRecording;
import io.raftkv.server.state.RequestText;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Tells what happened in a simulated run by repeating it, once for each part that is asked for. */
public final class RepeatedRun implements RunTrace {

    /** A recording has at most about this many events, the first and the last ones, so that a report stays small. */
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
        if (steps.stream().noneMatch(Trace.Event.Started.class::isInstance)) {
            return ""; // no server did anything
        } else if (steps.size() <= MAX_EVENTS) {
            return TraceRecording.of(heading, merged(steps.stream(), notes, from, to), new RequestText());
        }
        long gap = steps.get(MAX_EVENTS / 2).time();
        long begin = Math.max(gap, steps.get(steps.size() - MAX_EVENTS / 2).time());
        // Faults, starts and ends stay in the gap. The last part is repeated, because it must begin with the states of
        // the servers.
        Stream<Trace.Event> first = steps.stream()
                .filter(event -> event.time() < gap
                        || (event.time() < begin
                                && (event instanceof Trace.Event.Note
                                        || event instanceof Trace.Event.Started
                                        || event instanceof Trace.Event.Ended)));
        return TraceRecording.of(
                heading,
                merged(first, notes, from, begin - 1),
                String.format(
                        Locale.ROOT,
                        "The steps from %.3f s to %.3f s are left out, so that this file stays small.",
                        gap / 1e9,
                        begin / 1e9),
                merged(events(begin, to).stream(), notes, begin, to),
                new RequestText());
    }

    private static List<Trace.Event> merged(Stream<Trace.Event> steps, List<Trace.Event> notes, long from, long to) {
        return Stream.concat(steps, notes.stream().filter(note -> note.time() >= from && note.time() <= to))
                .sorted(Comparator.comparingLong(Trace.Event::time))
                .toList();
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
