package io.raftkv.raft.sim.internal;

import io.raftkv.raft.node.CommandText;
import io.raftkv.raft.node.Recording;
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
        long last = 0;
        for (Trace.Event event : events) {
            switch (event) {
                case Trace.Event.Started(long time, var start) -> recording.started(start);
                case Trace.Event.Stepped(long time, var step) -> recording.stepped(step.at(time));
                case Trace.Event.Ended(long time, long server, var how) -> recording.stopped(time, server, how);
                case Trace.Event.Delivered(long time, Packet.OfSnapshot(SnapshotPart.Chunk chunk)) ->
                    recording.happened(
                            time,
                            chunk.to(),
                            "part of a snapshot from S" + chunk.from() + ", at byte " + chunk.offset());
                case Trace.Event.Delivered ignored -> {} // seen as a step of the receiver
                case Trace.Event.Lost(long time, Packet.OfMessage(var message), var why) ->
                    recording.lost(time, message, why.text());
                case Trace.Event.Lost ignored -> {} // a snapshot is sent again
                case Trace.Event.Broken(long time, var what) -> recording.broken(Math.min(time, last), what);
                case Trace.Event.Note(long time, var text)
                when STARTS.matcher(text).matches() -> {} // seen as Started
                case Trace.Event.Note(long time, var text) -> recording.said(text);
            }
            last = event.time();
        }
        return recording.toString();
    }
}
