package io.raftkv.server.watch;

import com.google.protobuf.ByteString;
import io.raftkv.server.mvcc.Interval;
import io.raftkv.server.mvcc.PastEvent;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Watches, grouped by {@link Selection}. Finds the groups that an event concerns. Not thread-safe. */
final class WatchGroups {

    /** The selections in order, used as a balanced tree: the root of each range is the selection in its middle. */
    private static final class Index {
        private final List<Selection> selections;

        /** For each selection, the furthest end in its subtree. */
        private final ByteString[] furthestEnds;

        Index(Set<Selection> selections) {
            this.selections = List.copyOf(selections);
            this.furthestEnds = new ByteString[selections.size()];
            if (!selections.isEmpty()) {
                findEnds(0, selections.size());
            }
        }

        private ByteString findEnds(int from, int to) {
            int middle = (from + to) >>> 1;
            ByteString end = selections.get(middle).keys().endKey();
            if (from < middle) {
                end = Interval.laterEnd(end, findEnds(from, middle));
            }
            if (middle + 1 < to) {
                end = Interval.laterEnd(end, findEnds(middle + 1, to));
            }
            furthestEnds[middle] = end;
            return end;
        }

        void match(PastEvent event, Map<Selection, List<PastEvent>> matches) {
            match(event, 0, selections.size(), matches);
        }

        private void match(PastEvent event, int from, int to, Map<Selection, List<PastEvent>> matches) {
            int middle = (from + to) >>> 1;
            if (from == to || Interval.compareEnd(furthestEnds[middle], event.key()) <= 0) {
                return;
            }
            match(event, from, middle, matches);
            var selection = selections.get(middle);
            if (Interval.ORDER.compare(selection.keys().key(), event.key()) <= 0) {
                if (Interval.compareEnd(selection.keys().endKey(), event.key()) > 0 && selection.wants(event)) {
                    matches.computeIfAbsent(selection, unused -> new ArrayList<>())
                            .add(event);
                }
                match(event, middle + 1, to, matches);
            }
        }
    }

    private final NavigableMap<Selection, Set<OpenWatch>> groups = new TreeMap<>();

    /** Null if the selections have changed since the index was built. */
    private @Nullable Index index;

    void add(OpenWatch watch) {
        var group = groups.get(watch.selection());
        if (group == null) {
            group = new LinkedHashSet<>();
            groups.put(watch.selection(), group);
            index = null;
        }
        group.add(watch);
    }

    /** Removes a watch. Returns whether it was present. */
    boolean remove(OpenWatch watch) {
        var group = groups.get(watch.selection());
        if (group == null || !group.remove(watch)) {
            return false;
        }
        if (group.isEmpty()) {
            groups.remove(watch.selection());
            index = null;
        }
        return true;
    }

    boolean isEmpty() {
        return groups.isEmpty();
    }

    /** The number of different selections. */
    int size() {
        return groups.size();
    }

    List<OpenWatch> all() {
        return groups.values().stream().flatMap(Set::stream).toList();
    }

    /** A copy of the watches with this selection, so that the caller can add or remove watches while iterating. */
    List<OpenWatch> with(Selection selection) {
        return List.copyOf(groups.getOrDefault(selection, Set.of()));
    }

    /** Maps each selection that includes some of these events to those events, in their original order. */
    Map<Selection, List<PastEvent>> match(List<PastEvent> events) {
        var current = index;
        if (current == null) {
            current = new Index(groups.keySet());
            index = current;
        }
        var matches = new LinkedHashMap<Selection, List<PastEvent>>();
        for (PastEvent event : events) {
            current.match(event, matches);
        }
        return matches;
    }

    /** The same watches in two parts, each with half of the selections. */
    List<WatchGroups> halves() {
        var halves = List.of(new WatchGroups(), new WatchGroups());
        int position = 0;
        for (var group : groups.values()) {
            group.forEach(halves.get(position++ < groups.size() / 2 ? 0 : 1)::add);
        }
        return halves;
    }
}
