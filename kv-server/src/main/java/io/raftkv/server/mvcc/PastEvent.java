package io.raftkv.server.mvcc;

import com.google.protobuf.ByteString;
import io.raftkv.client.proto.mvccpb.Event;
import io.raftkv.client.proto.mvccpb.KeyValue;
import org.jspecify.annotations.Nullable;

/** A put or a deletion in a {@link EventHistory}. Must not be used after the history was closed. Not thread-safe. */
public final class PastEvent {
    /** Larger previous values are read again for each use, because many small events could otherwise keep much memory. */
    private static final int MAX_KEPT_BYTES = 8 << 10;

    private final EventHistory history;
    private final StoredVersion version;
    private final ByteString key;
    private @Nullable Event event;
    private @Nullable Event eventWithPrevious;

    PastEvent(EventHistory history, StoredVersion version) {
        this.history = history;
        this.version = version;
        this.key = VersionKey.userKey(version.key());
    }

    /** The revision that contains the event. */
    public long revision() {
        return version.modRevision();
    }

    /** The key that was put or deleted. */
    public ByteString key() {
        return key;
    }

    /** Whether the key was deleted. */
    public boolean isDeletion() {
        return VersionKey.isTombstone(version.key());
    }

    /**
     * Converts the event to the message that clients receive.
     *
     * @param withPrevious whether to include the previous key-value pair, unless it has been compacted
     */
    public Event toEvent(boolean withPrevious) {
        var plain = event;
        if (plain == null) {
            plain = isDeletion() ? deletion() : put();
            event = plain;
        }
        // No revision deletes a key and puts it again (WrittenKeys), so a first version has none before it.
        boolean isCreation = !isDeletion() && version.version() == 1;
        if (!withPrevious || isCreation) {
            return plain;
        }
        var full = eventWithPrevious;
        if (full == null) {
            var previous = history.before(revision(), key);
            full = previous == null
                    ? plain
                    : plain.toBuilder().setPrevKv(previous.toKeyValue()).build();
            eventWithPrevious = previous == null || previous.storedBytes() <= MAX_KEPT_BYTES ? full : null;
        }
        return full;
    }

    private Event put() {
        return Event.newBuilder()
                .setType(Event.EventType.PUT)
                .setKv(version.toKeyValue())
                .build();
    }

    private Event deletion() {
        return Event.newBuilder()
                .setType(Event.EventType.DELETE)
                .setKv(KeyValue.newBuilder().setKey(key).setModRevision(revision()))
                .build();
    }
}
