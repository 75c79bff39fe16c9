package io.raftkv.server.watch;

import com.google.protobuf.ByteString;
import io.raftkv.client.proto.etcdserverpb.WatchResponse;

/** A client's watch. Used only by the loop of {@link Watches}. */
final class OpenWatch {

    /** Estimated memory of the objects and of their entries in collections. */
    private static final long OVERHEAD_BYTES = 1_000;

    private final WatchStream stream;
    private final long id;
    private final ByteString encodedId;
    private final Selection selection;
    private final long startRevision;
    private final boolean wantsProgress;
    private final boolean wantsFragments;
    private long next;
    private boolean isUpToDate;
    private boolean isQuiet = true;

    /**
     * Creates a watch that has not been served yet.
     *
     * @param id the id that the client uses
     * @param startRevision the first revision that the client requested, 0 if it did not request one
     * @param next the first revision to serve
     * @param wantsProgress whether the client receives progress reports
     * @param wantsFragments whether a large response may be sent in several parts
     */
    OpenWatch(
            WatchStream stream,
            long id,
            Selection selection,
            long startRevision,
            long next,
            boolean wantsProgress,
            boolean wantsFragments) {
        this.stream = stream;
        this.id = id;
        this.encodedId = WatchResponse.newBuilder().setWatchId(id).build().toByteString();
        this.selection = selection;
        this.startRevision = startRevision;
        this.next = next;
        this.wantsProgress = wantsProgress;
        this.wantsFragments = wantsFragments;
    }

    WatchStream stream() {
        return stream;
    }

    long id() {
        return id;
    }

    /** A {@code WatchResponse} that contains only the id. */
    ByteString encodedId() {
        return encodedId;
    }

    Selection selection() {
        return selection;
    }

    boolean wantsProgress() {
        return wantsProgress;
    }

    boolean wantsFragments() {
        return wantsFragments;
    }

    /**
     * The first revision that this watch has not been served. If the watch is up to date, this may be an older
     * revision, because only the events that it selects advance it.
     */
    long next() {
        return next;
    }

    /**
     * Records that everything before {@code revision} has been served or does not concern this watch. Never moves back.
     */
    void moveTo(long revision) {
        next = Math.max(next, revision);
    }

    /** Whether this watch shares the position of the watches that are up to date. */
    boolean isUpToDate() {
        return isUpToDate;
    }

    /**
     * Whether the client has been served everything up to {@code revision}, and nothing later. Only then may a progress
     * report name this revision.
     */
    boolean isServedExactlyUpTo(long revision) {
        return isUpToDate && startRevision <= revision && next <= revision + 1;
    }

    void setUpToDate(boolean upToDate) {
        isUpToDate = upToDate;
    }

    /** The approximate memory of this watch, in bytes. */
    long sizeInBytes() {
        return OVERHEAD_BYTES
                + selection.keys().key().size()
                + selection.keys().rangeEnd().size();
    }

    /** Records that events were sent. */
    void disturb() {
        isQuiet = false;
    }

    /** Whether no events were sent since the last call. */
    boolean wasQuiet() {
        boolean wasQuiet = isQuiet;
        isQuiet = true;
        return wasQuiet;
    }
}
