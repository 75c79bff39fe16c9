package io.raftkv.jepsen.checker.etcd;

import io.raftkv.jepsen.model.EtcdMessage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads the responses of a {@code Watch}, assigns them to its watches, and checks their order. {@link WatchedEvents}
 * compares the events with the store.
 */
final class WatchedStream {
    /** The id in a response for all watches of the stream. */
    private static final long ALL = -1;

    /** The first revision of a store has no events. */
    private static final long FIRST_WITH_EVENTS = 2;

    /** What one watch has shown. */
    static final class Watch {
        final EtcdCall call;
        final EtcdMessage request;
        final long id;

        /** The events of the revisions that have any. */
        final Map<Long, List<EtcdMessage>> events = new HashMap<>();

        /** The watch claims to have shown all events from the first revision to the last. */
        long first;

        long last;

        /** The latest revision in a report of progress, and of an event. */
        private long progress;

        private long lastEvent;
        private final List<EtcdMessage> fragments = new ArrayList<>();
        private boolean isCancelled;

        private Watch(EtcdCall call, EtcdMessage request, long id, long first) {
            this.call = call;
            this.request = request;
            this.id = id;
            this.first = first;
        }

        Contradiction wrong(String kind, String what, @Nullable EtcdCall because) {
            return new Contradiction(
                    kind,
                    "watch " + id + " of process "
                            + call.operation().invocation().process() + " " + what + "; it was created with "
                            + request.fields(),
                    call,
                    null,
                    because);
        }
    }

    private final EtcdCall call;
    private final Revisions revisions;
    private final Iterator<EtcdMessage> creates;
    private final List<?> cancels;
    private final Map<Long, Watch> byId = new LinkedHashMap<>();
    private final List<Watch> watches = new ArrayList<>();

    /** The first response that is wrong whatever the store holds; null if there is none. */
    final @Nullable Contradiction contradiction;

    WatchedStream(EtcdCall call, Revisions revisions) {
        this.call = call;
        this.revisions = revisions;
        this.creates = call.request().messages("creates").iterator();
        this.cancels = call.request().list("cancels");
        this.contradiction = Contradiction.first(call.response().messages("responses"), this::read);
    }

    List<Watch> watches() {
        return watches;
    }

    private @Nullable Contradiction read(EtcdMessage response) {
        long id = response.number("watchId");
        if (response.isSet("created")) {
            return creates.hasNext()
                    ? create(creates.next(), response)
                    : wrong("creates a watch that nobody asked for");
        }
        boolean hasEvents = !response.messages("events").isEmpty();
        if (id == ALL && !hasEvents && !response.isSet("canceled")) {
            // An etcd may send the progress of the remaining watches before it confirms that one was cancelled.
            return Contradiction.first(
                    byId.values(),
                    watch -> watch.isCancelled || cancels.contains(watch.id) ? null : progress(watch, response));
        }
        Watch watch = byId.get(id);
        if (watch == null) {
            return wrong("has a response for watch " + id + ", which was never created");
        }
        if (response.isSet("canceled") || response.number("compactRevision") > 0) {
            return cancel(watch, response);
        }
        if (watch.isCancelled) {
            return hasEvents ? watch.wrong("cancelled", "showed events after it was cancelled", null) : null;
        }
        if (hasEvents) {
            return events(watch, response);
        }
        return watch.request.isSet("progressNotify")
                ? progress(watch, response)
                : watch.wrong("progress", "reported progress although the client did not ask for it", null);
    }

    private @Nullable Contradiction create(EtcdMessage request, EtcdMessage response) {
        long asked = request.number("watchId");
        long id = response.number("watchId");
        String end = request.text("rangeEnd");
        boolean isEmpty = !end.isEmpty() && !request.covers(request.text("key"));
        if (response.isSet("canceled")) {
            String reason = response.text("cancelReason");
            // Other reasons, such as limits, are up to the store.
            boolean isWrong = (reason.contains("range is empty") && !isEmpty)
                    || (reason.contains("duplicate watch ID") && (asked == 0 || !byId.containsKey(asked)));
            return isWrong ? wrong("refuses a watch with \"" + reason + "\" without a reason") : null;
        }
        Watch other = byId.get(id);
        if ((asked != 0 && id != asked) || id < 0 || (other != null && !other.isCancelled)) {
            return wrong("gives the id " + id + " to a watch that must have another one");
        }
        long start = request.number("startRevision");
        var watch = new Watch(call, request, id, start == 0 ? response.number("revision") + 1 : start);
        byId.put(id, watch);
        watches.add(watch);
        return null;
    }

    private @Nullable Contradiction events(Watch watch, EtcdMessage response) {
        watch.fragments.addAll(response.messages("events"));
        if (response.isSet("fragment")) {
            return watch.request.isSet("fragment")
                    ? null
                    : watch.wrong("fragment", "sent a fragment although the client accepts none", null);
        }
        // The header of an etcd may name a later revision than the one after which the watch begins.
        long start = watch.request.number("startRevision");
        long earliest = Math.max(FIRST_WITH_EVENTS, start == 0 ? call.response().number("before") + 1 : start);
        long complete = watch.lastEvent;
        for (EtcdMessage event : watch.fragments) {
            long revision = event.message("kv").number("modRevision");
            if (revision < earliest) {
                return watch.wrong("early", "showed revision " + revision + ", which precedes its start", null);
            }
            if (revision <= complete || revision < watch.lastEvent) {
                return watch.wrong(
                        "twice",
                        "showed events of revision " + revision + " after it had completed revision " + watch.lastEvent,
                        null);
            }
            if (revision <= watch.progress) {
                return watch.wrong(
                        "progress ahead",
                        "reported progress up to " + watch.progress + " before the events of revision " + revision,
                        null);
            }
            watch.events.computeIfAbsent(revision, none -> new ArrayList<>()).add(event);
            watch.lastEvent = revision;
            watch.first = Math.min(watch.first, revision);
            watch.last = revision;
        }
        watch.fragments.clear();
        return null;
    }

    private static @Nullable Contradiction progress(Watch watch, EtcdMessage response) {
        long revision = response.number("revision");
        long before = Math.max(watch.progress, watch.lastEvent);
        if (revision < before) {
            return watch.wrong("progress back", "reported progress up to " + revision + " after " + before, null);
        }
        if (!watch.fragments.isEmpty()) {
            return watch.wrong("fragment", "reported progress before the last fragment of its events", null);
        }
        watch.progress = revision;
        watch.last = revision;
        return null;
    }

    private @Nullable Contradiction cancel(Watch watch, EtcdMessage response) {
        boolean wasCancelled = watch.isCancelled;
        watch.isCancelled = true;
        long compacted = response.number("compactRevision");
        if (compacted == 0) {
            return wasCancelled
                            || cancels.contains(watch.id)
                            || !response.text("cancelReason").isEmpty()
                    ? null
                    : watch.wrong("cancelled", "was cancelled without a reason", null);
        }
        long start = watch.request.number("startRevision");
        long next = Math.max(watch.last + 1, start == 0 ? call.response().number("before") + 1 : start);
        EtcdCall read = revisions.laterReadBelow(call, compacted);
        return compacted > next && read == null
                ? null
                : watch.wrong(
                        "cancelled",
                        "was cancelled by a compaction at " + compacted + ", although revision "
                                + (read == null ? next : read.askedRevision()) + " is readable",
                        read);
    }

    private Contradiction wrong(String what) {
        return new Contradiction("watch", call + " " + what, call, null, null);
    }
}
