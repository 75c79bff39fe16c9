package io.raftkv.raft.sim.internal;

import io.raftkv.raft.node.CommandText;
import io.raftkv.raft.node.Recording;
import io.raftkv.raft.node.StepObserver;
import io.raftkv.raft.sim.Packet;
import io.raftkv.raft.sim.Trace;
import io.raftkv.raft.snapshot.SnapshotPart;
import java.util.List;
import java.util.regex.Pattern;

/** Turns the events of a {@link Trace#withSteps} into a {@link Recording}, which the explorer plays back. */
public final class TraceRecording {

    private static final Pattern STARTS = Pattern.compile("S\\d+ starts");

    private TraceRecording() {}

    /** The text of the recording. Notes of the trace become comments. */
    public static String of(Recording.Heading heading, List<Trace.Event> events) {
        return of(heading, events, CommandText.PLAIN);
    }

    /** The text of the recording, in which {@code commands} says what each command does. */
    public static String of(Recording.Heading heading, List<Trace.Event> events, CommandText commands) {
        var recording = new Recording(heading, commands);
        add(events, recording);
        return recording.toString();
    }

    /** The same for two parts of a run. {@code gap} tells the reader what lies between them. */
    public static String of(
            Recording.Heading heading,
            List<Trace.Event> first,
            String gap,
            List<Trace.Event> last,
            CommandText commands) {
        var recording = new Recording(heading, commands);
        add(first, recording);
        // The last part begins with the states of the running servers, which are no starts.
        var states = last.stream()
                .dropWhile(event -> !(event instanceof Trace.Event.Started))
                .takeWhile(Trace.Event.Started.class::isInstance)
                .toList();
        recording.summarized(gap);
        add(states, recording);
        recording.summarized("");
        add(last.stream().filter(event -> !states.contains(event)).toList(), recording);
        return recording.toString();
    }

    /** Every line gets the time of the simulation, because a server's own clock begins anywhere. */
    private static void add(List<Trace.Event> events, Recording recording) {
        long last = 0;
        for (Trace.Event event : events) {
            switch (event) {
                case Trace.Event.Started(long time, var start) ->
                    recording.started(new StepObserver.Start(start.server(), time, start.state(), start.terms()));
                case Trace.Event.Stepped(long time, var step) -> recording.stepped(step.at(time));
                case Trace.Event.Ended(long time, long server, var how) -> recording.stopped(time, server, how);
                case Trace.Event.Delivered(long time, Packet.OfSnapshot(SnapshotPart.Chunk chunk)) ->
                    recording.happened(
                            time,
                            chunk.to(),
                            "part of a snapshot from S" + chunk.from() + ", at byte " + chunk.offset());
                case Trace.Event.Delivered _ -> {} // seen as a step of the receiver
                case Trace.Event.Lost(long time, Packet.OfMessage(var message), var why) ->
                    recording.lost(time, message, why.text());
                case Trace.Event.Lost _ -> {} // a snapshot is sent again
                case Trace.Event.Broken(long time, var what) ->
                    recording.broken(time == Long.MAX_VALUE ? last : time, what);
                case Trace.Event.Note(long time, var text)
                when STARTS.matcher(text).matches() -> {} // seen as Started
                case Trace.Event.Note(long time, var text) -> recording.said(time, text);
            }
            last = event.time();
        }
    }
}
