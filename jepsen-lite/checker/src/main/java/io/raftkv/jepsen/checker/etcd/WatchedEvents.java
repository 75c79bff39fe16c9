package io.raftkv.jepsen.checker.etcd;

import io.raftkv.jepsen.checker.etcd.WatchedStream.Watch;
import io.raftkv.jepsen.model.EtcdMessage;
import io.raftkv.jepsen.model.EtcdStore;
import io.raftkv.jepsen.model.EtcdStore.Pair;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Compares the events that watches have shown with the changes of the store, revision by revision. */
public final class WatchedEvents {
    private static final String PREVIOUS = "prevKv";

    /** The change of a key, which exists before it, after it, or both. */
    private record Change(
            String key, @Nullable Pair before, @Nullable Pair after) {

        boolean isSelectedBy(EtcdMessage watch) {
            return watch.covers(key) && !watch.list("filters").contains(after == null ? "NODELETE" : "NOPUT");
        }

        @Override
        public String toString() {
            return (after == null ? "the deletion of " : "the put of ") + key;
        }
    }

    private final Revisions revisions;
    private final List<WatchedStream> streams;

    /** The watches that begin after the current revision, and those that include it. */
    private final Queue<Watch> later = new PriorityQueue<>(Comparator.comparingLong(watch -> watch.first));

    private final List<Watch> current = new ArrayList<>();

    public WatchedEvents(Revisions revisions) {
        this.revisions = revisions;
        this.streams = revisions.watches.stream()
                .map(call -> new WatchedStream(call, revisions))
                .toList();
        streams.stream()
                .filter(stream -> stream.contradiction == null)
                .forEach(stream -> later.addAll(stream.watches()));
    }

    /** The first response that is wrong whatever the store holds; null if there is none. */
    public @Nullable Contradiction disorder() {
        return Contradiction.first(streams, stream -> stream.contradiction);
    }

    /**
     * The watches that contradict a write. The revisions of successive calls must not decrease.
     *
     * @param result what the write makes of the store before it, which must be the next revision
     */
    public List<Supplier<Contradiction>> contradictions(EtcdStore before, EtcdCall maker, EtcdStore.Result result) {
        long revision = result.store().revision();
        while (!later.isEmpty() && later.element().first <= revision) {
            current.add(later.remove());
        }
        current.removeIf(watch -> watch.last < revision);
        if (current.isEmpty()) {
            return List.of();
        }
        List<Change> changes = changes(before, maker, result);
        var found = new ArrayList<Supplier<Contradiction>>();
        for (Watch watch : current) {
            String difference = difference(watch, revision, changes);
            if (difference != null) {
                found.add(() -> watch.wrong("events", difference + " at revision " + revision, maker));
            }
        }
        return List.copyOf(found);
    }

    /** In the order of the operations that make them, and for each operation in the order of the keys. */
    private static List<Change> changes(EtcdStore before, EtcdCall maker, EtcdStore.Result result) {
        var keys = new TreeSet<>(before.pairs().keySet());
        keys.addAll(result.store().pairs().keySet());
        var changes = new ArrayList<Change>();
        for (String key : keys) {
            var change = new Change(
                    key, before.pairs().get(key), result.store().pairs().get(key));
            if (!Objects.equals(change.before, change.after)) {
                changes.add(change);
            }
        }
        if (changes.size() > 1) {
            List<EtcdCall.Part> writes = maker.executed(result.answer()).stream()
                    .filter(part -> !part.is("Range"))
                    .toList();
            changes.sort(Comparator.comparingLong(change -> writes.stream()
                    .takeWhile(write -> !write.request().covers(change.key))
                    .count()));
        }
        return changes;
    }

    /** How the events of a revision differ from the right ones, as a predicate; null if they do not. */
    private @Nullable String difference(Watch watch, long revision, List<Change> changes) {
        var shown = watch.events.getOrDefault(revision, List.of()).iterator();
        for (Change change : changes) {
            if (change.isSelectedBy(watch.request)) {
                if (!shown.hasNext()) {
                    return "lacks " + change;
                }
                EtcdMessage event = shown.next();
                if (!keyOf(event).equals(change.key) || isDeletion(event) != (change.after == null)) {
                    return "shows " + text(event) + " instead of " + change;
                }
                String difference = difference(watch, revision, event, change);
                if (difference != null) {
                    return difference;
                }
            }
        }
        return shown.hasNext() ? "shows " + text(shown.next()) + ", which it must not show" : null;
    }

    private @Nullable String difference(Watch watch, long revision, EtcdMessage event, Change change) {
        Map<String, Object> pair =
                change.after == null ? Map.of("key", change.key, "modRevision", revision) : change.after.plain(true);
        Map<?, ?> shown = event.message("kv").fields();
        if (!shown.equals(pair)) {
            return "shows " + change + " as " + shown + " instead of " + new TreeMap<>(pair);
        }
        Map<String, Object> previous =
                watch.request.isSet(PREVIOUS) && change.before != null ? change.before.plain(true) : Map.of();
        Map<?, ?> shownPrevious = event.message(PREVIOUS).fields();
        // The previous pair is lost if its revision was compacted, which only a later read can rule out.
        return shownPrevious.equals(previous)
                        || (shownPrevious.isEmpty() && revisions.laterReadBelow(watch.call, revision) == null)
                ? null
                : "shows " + change + " with the previous pair " + shownPrevious + " instead of " + previous;
    }

    private static String keyOf(EtcdMessage event) {
        return event.message("kv").text("key");
    }

    private static boolean isDeletion(EtcdMessage event) {
        return event.text("type").equals("DELETE");
    }

    private static String text(EtcdMessage event) {
        return (isDeletion(event) ? "a deletion of " : "a put of ") + keyOf(event);
    }
}
