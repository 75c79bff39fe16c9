package io.raftkv.server.watch;

import com.google.protobuf.ByteString;
import io.raftkv.client.proto.etcdserverpb.ResponseHeader;
import io.raftkv.client.proto.etcdserverpb.WatchResponse;
import io.raftkv.server.mvcc.EventHistory;
import io.raftkv.server.mvcc.KvError;
import io.raftkv.server.mvcc.PastEvent;
import io.raftkv.server.state.MvccStore;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongFunction;

/**
 * Sends the events that the store has applied to the watches that select them, in the order of their revisions, and
 * progress reports to those that have none. Keeps the position of each watch, which never moves back, even if a snapshot
 * replaces the store. Used only by the loop of {@link Watches}.
 */
final class Deliveries {

    private static final ByteString FRAGMENT =
            WatchResponse.newBuilder().setFragment(true).build().toByteString();

    /** The maximum number of (event, selection) pairs that are matched at once. */
    private static final int MAX_MATCHES = 1 << 20;

    private static final int MAX_EVENTS = 1_000;

    /**
     * The number of reads of the history in one turn of the loop. After that, other watches and requests are served
     * first.
     */
    private static final int HISTORIES_PER_TURN = 16;

    private final MvccStore store;
    private final OpenWatches open;
    private final long maxEventBytes;
    private final int maxFragmentBytes;
    private final LongFunction<ResponseHeader> headers;

    /** The watches that have been served up to {@link #served}. */
    private final WatchGroups upToDate = new WatchGroups();

    private final AtomicInteger countUpToDate = new AtomicInteger();

    private final UnsyncedWatches behind = new UnsyncedWatches();

    /** Streams whose clients have requested a progress report. */
    private final Set<WatchStream> askForProgress = new LinkedHashSet<>();

    private long served;

    /**
     * Sends events from now on.
     *
     * @param open cancels watches that cannot be served
     * @param maxEventBytes a watch is cancelled if the events of one revision are larger
     * @param maxFragmentBytes the size of a fragment, for clients that accept fragments
     */
    Deliveries(
            MvccStore store,
            OpenWatches open,
            long maxEventBytes,
            int maxFragmentBytes,
            LongFunction<ResponseHeader> headers) {
        this.store = store;
        this.open = open;
        this.maxEventBytes = maxEventBytes;
        this.maxFragmentBytes = maxFragmentBytes;
        this.headers = headers;
        this.served = store.state().revision();
    }

    /** The number of watches that are up to date. Any thread may call this. */
    int countUpToDate() {
        return countUpToDate.get();
    }

    /** Starts a turn of the loop: skips events that no watch needs. */
    void begin() {
        if (upToDate.isEmpty()) {
            served = store.state().revision();
        }
    }

    // The position of a watch.

    /** Adds a watch, or gives it a new position after it was served. */
    void place(OpenWatch watch) {
        if (watch.next() > served) {
            behind.remove(watch);
            watch.setUpToDate(true);
            countUpToDate.incrementAndGet();
            upToDate.add(watch);
        } else {
            behind.add(watch);
        }
    }

    void remove(OpenWatch watch) {
        if (watch.isUpToDate()) {
            watch.moveTo(served + 1);
            watch.setUpToDate(false);
            countUpToDate.decrementAndGet();
            upToDate.remove(watch);
        }
        behind.remove(watch);
        watch.stream().blocked().remove(watch);
    }

    void remove(WatchStream stream) {

        askForProgress.remove(stream);
    }

    /**
     * Resumes the blocked watches of a stream, because its client accepts events again or there may be memory for them.
     */
    void unblock(WatchStream stream) {

        stream.blocked().forEach(behind::add);
        stream.blocked().clear();
    }

    // Events.

    /** Serves new events to the watches that are up to date. Returns whether there are more. */
    boolean serveNews() {
        long revision = store.state().revision();
        for (int i = 0; served < revision && !upToDate.isEmpty(); i++) {
            if (i == HISTORIES_PER_TURN) {
                return true;
            }
            try (var news = history(served + 1, upToDate)) {
                if (news.isCompacted()) {
                    // A snapshot has replaced the store, and its history starts after the next events of some watches.
                    served = news.compactedRevision() - 1;
                    upToDate.all().stream()
                            .filter(watch -> watch.next() <= served)
                            .forEach(watch -> open.cancelCompacted(watch, news.compactedRevision()));
                } else if (news.isTooLarge()) {
                    for (OpenWatch watch : upToDate.all()) {
                        if (watch.next() <= served + 1) {
                            remove(watch);
                            behind.add(watch); // where fewer are served together
                        }
                    }
                    served++;
                } else {
                    serve(news, upToDate);
                    served = news.nextRevision() - 1;
                }
            }
        }
        return false;
    }

    /** Serves the next group of watches that are behind. Returns whether more watches are behind. */
    boolean serveBehind() {
        if (behind.isEmpty()) {
            return false;
        }
        long compactedRevision = store.state().compactedRevision();
        var together = new WatchGroups();
        long from = Long.MAX_VALUE;
        for (OpenWatch watch : behind.nextGroup(MAX_EVENTS)) {
            if (watch.next() < compactedRevision) {
                open.cancelCompacted(watch, compactedRevision);
            } else {
                together.add(watch);
                from = Math.min(from, watch.next());
            }
        }
        if (!together.isEmpty()) {
            serveBehind(together, from);
        }
        return !behind.isEmpty();
    }

    private void serveBehind(WatchGroups together, long from) {
        try (var past = history(from, together)) {
            if (past.isCompacted()) {
                return; // compacted since the check; a later turn cancels them
            }
            if (past.isTooLarge()) {
                serveApart(together, from);
                return;
            }
            serve(past, together);
            for (OpenWatch watch : together.all()) {
                // One that the read has not reached keeps its place in the queue, unless it is up to date anyway.
                if (watch.next() <= past.nextRevision() || watch.next() > served) {
                    watch.moveTo(past.nextRevision());
                    place(watch);
                }
            }
        }
    }

    /** Finds the watches for which a revision is too large, such as the deletion of millions of keys, and serves the others. */
    private void serveApart(WatchGroups together, long revision) {
        if (together.size() > 1) {
            together.halves().forEach(half -> serveBehind(half, revision));
            return;
        }
        for (OpenWatch watch : together.all()) {
            if (watch.next() <= revision) {
                cancelAsTooLarge(watch);
            }
        }
    }

    private void cancelAsTooLarge(OpenWatch watch) {
        open.cancel(watch, WatchResponse.newBuilder().setCancelReason(KvError.ANSWER_TOO_LARGE.text()));
    }

    private EventHistory history(long from, WatchGroups groups) {
        int maxEvents = Math.clamp(MAX_MATCHES / groups.size(), 1, MAX_EVENTS);
        long maxBytes = 2 * Math.min(maxEventBytes, Long.MAX_VALUE / 2);
        return store.history(
                from,
                new EventHistory.Wanted(
                        maxEvents,
                        maxBytes,
                        event -> !groups.match(List.of(event)).isEmpty()));
    }

    /**
     * Sends events to the watches that select them. Removes a watch from the groups if its client does not accept all
     * events.
     */
    private void serve(EventHistory history, WatchGroups groups) {
        groups.match(history.events()).forEach((selection, events) -> serve(selection, events, groups));
    }

    /** Goes through the events once for all watches, so that only one portion is in memory at a time. */
    private void serve(Selection selection, List<PastEvent> events, WatchGroups groups) {
        var byNextEvent = new TreeMap<Integer, List<OpenWatch>>();
        for (OpenWatch watch : groups.with(selection)) {
            // The permissions are at least as new as the events, which were read before.
            if (open.cancelIfForbidden(watch)) {
                groups.remove(watch);
            } else {
                byNextEvent
                        .computeIfAbsent(firstFor(watch, events), at -> new ArrayList<>())
                        .add(watch);
            }
        }
        while (!byNextEvent.isEmpty() && byNextEvent.firstKey() < events.size()) {
            var next = byNextEvent.pollFirstEntry();
            var rest = events.subList(next.getKey(), events.size());
            var portion = EventBatch.firstOf(rest, selection.previous(), maxEventBytes, headers);
            for (OpenWatch watch : next.getValue()) {
                if (serve(watch, portion, rest.getFirst().revision())) {
                    byNextEvent
                            .computeIfAbsent(next.getKey() + portion.events().size(), at -> new ArrayList<>())
                            .add(watch);
                } else {
                    groups.remove(watch);
                }
            }
        }
    }

    private static int firstFor(OpenWatch watch, List<PastEvent> events) {
        int at = 0;
        while (at < events.size() && events.get(at).revision() < watch.next()) {
            at++;
        }
        return at;
    }

    /** Returns false if the watch was blocked or cancelled. */
    private boolean serve(OpenWatch watch, EventBatch portion, long firstRevision) {
        if (!portion.isComplete()) {
            cancelAsTooLarge(watch);
            return false;
        }
        if (!send(watch, portion)) {
            watch.moveTo(firstRevision);
            remove(watch);
            watch.stream().blocked().add(watch);
            return false;
        }
        watch.moveTo(portion.lastRevision() + 1);
        return true;
    }

    /** Sends events. Returns false if the client does not accept them now or there is no memory. */
    private boolean send(OpenWatch watch, EventBatch portion) {
        var stream = watch.stream();
        if (!stream.subscriber().isReady()
                || !stream.subscriber().reserve(portion.encoded().size())) {
            return false;
        }
        var parts = watch.wantsFragments() ? portion.fragments(maxFragmentBytes) : List.of(portion.encoded());
        var head = portion.header().concat(watch.encodedId());
        for (int i = 0; i < parts.size(); i++) {
            var part = i < parts.size() - 1 ? head.concat(FRAGMENT) : head;
            stream.subscriber().send(part.concat(parts.get(i)));
        }

        watch.disturb();
        return true;
    }

    // Progress reports are sent by the same loop as events and after them, so a report is never ahead of an event. It
    // must not name an older revision than the client has seen either: a watch that has just read history may be ahead
    // of the others.

    void askForProgress(WatchStream stream) {
        askForProgress.add(stream);
    }

    void answerProgressRequests() {
        askForProgress.removeIf(stream -> {
            boolean isServed = stream.subscriber().isReady() && stream.isServedExactlyUpTo(served);
            if (isServed) {
                tellProgress(stream, OpenWatches.NO_ID);
            }
            return isServed;
        });
    }

    void reportProgress() {
        for (WatchStream stream : open.streams()) {
            for (OpenWatch watch : stream.byId().values()) {
                boolean isDue = watch.wasQuiet() && watch.wantsProgress() && watch.isServedExactlyUpTo(served);
                if (isDue && stream.subscriber().isReady()) {
                    tellProgress(stream, watch.id());
                }
            }
        }
    }

    private void tellProgress(WatchStream stream, long id) {
        stream.send(WatchResponse.newBuilder().setHeader(headers.apply(served)).setWatchId(id));
    }
}
