package io.raftkv.server.watch;

import com.google.protobuf.ByteString;
import io.raftkv.client.proto.etcdserverpb.ResponseHeader;
import io.raftkv.client.proto.etcdserverpb.WatchResponse;
import io.raftkv.client.proto.mvccpb.Event;
import io.raftkv.server.mvcc.PastEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;

/**
 * Events of whole revisions that a client receives in one response. They are encoded once for all watches that share
 * them. Each response consists of the header, the id of the watch and the events, which protobuf's format allows to be
 * encoded separately.
 *
 * @param header a {@code WatchResponse} that contains only the header
 * @param events the events
 * @param encoded a {@code WatchResponse} that contains only the events
 * @param lastRevision the revision of the last event
 * @param isComplete false if the events of one revision are too large to send; then some events are missing
 */
record EventBatch(ByteString header, List<Event> events, ByteString encoded, long lastRevision, boolean isComplete) {

    /** A portion of this size gets no further revision. */
    private static final long ENOUGH_BYTES = 1 << 20;

    /**
     * Collects the first events that fit into one response.
     *
     * @param events at least one
     * @param maxBytes the maximum size of all events together
     * @param headers creates a response header for a revision
     */
    static EventBatch firstOf(
            List<PastEvent> events, boolean withPrevious, long maxBytes, LongFunction<ResponseHeader> headers) {
        var taken = new ArrayList<Event>();
        long bytes = 0;
        long last = events.getFirst().revision();
        for (PastEvent next : events) {
            if (next.revision() != last && bytes >= ENOUGH_BYTES) {
                break;
            }
            last = next.revision();
            var event = next.toEvent(withPrevious);
            bytes += event.getSerializedSize();
            if (bytes > maxBytes) {
                return new EventBatch(ByteString.EMPTY, List.of(), ByteString.EMPTY, last, false);
            }
            taken.add(event);
        }
        var header = WatchResponse.newBuilder().setHeader(headers.apply(last)).build();
        return new EventBatch(header.toByteString(), taken, encode(taken), last, true);
    }

    /** The same events in parts of at most {@code maxBytes}. A single larger event is a part of its own. */
    List<ByteString> fragments(int maxBytes) {
        if (encoded.size() <= maxBytes) {
            return List.of(encoded);
        }
        var fragments = new ArrayList<ByteString>();
        var part = new ArrayList<Event>();
        long bytes = 0;
        for (Event event : events) {
            if (!part.isEmpty() && bytes + event.getSerializedSize() > maxBytes) {
                fragments.add(encode(part));
                part.clear();
                bytes = 0;
            }
            part.add(event);
            bytes += event.getSerializedSize();
        }
        fragments.add(encode(part));
        return List.copyOf(fragments);
    }

    private static ByteString encode(List<Event> events) {
        return WatchResponse.newBuilder().addAllEvents(events).build().toByteString();
    }
}
