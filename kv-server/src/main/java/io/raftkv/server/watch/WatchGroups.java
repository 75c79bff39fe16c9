package io.raftkv.server.watch;

import io.raftkv.server.mvcc.PastEvent;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/** Watches, grouped by {@link Selection}. Finds the groups that an event concerns. Not thread-safe. */
final class WatchGroups {
    private final NavigableMap<Selection, Set<OpenWatch>> groups = new TreeMap<>();
    private final SelectionTree selections = new SelectionTree();

    void add(OpenWatch watch) {
        var group = groups.get(watch.selection());
        if (group == null) {
            group = new LinkedHashSet<>();
            groups.put(watch.selection(), group);
            selections.add(watch.selection());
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
            selections.remove(watch.selection());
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
        var matches = new LinkedHashMap<Selection, List<PastEvent>>();
        for (PastEvent event : events) {
            selections.forEachAround(event.key(), selection -> {
                if (selection.wants(event)) {
                    matches.computeIfAbsent(selection, _ -> new ArrayList<>()).add(event);
                }
            });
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
