package io.raftkv.jepsen.lesson.crdt;

import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A set with additions and removals (OR-set). Each addition has a tag of its own, and a removal removes only the tags that it
 * has seen. So if one replica removes an element while another one adds it, the element stays.
 *
 * @param added the elements by tag
 * @param removed the tags that were removed
 */
public record ObservedRemoveSet(SortedMap<String, String> added, SortedSet<String> removed)
        implements Mergeable<ObservedRemoveSet> {

    /** The empty set. */
    public static final ObservedRemoveSet EMPTY =
            new ObservedRemoveSet(Collections.emptySortedMap(), Collections.emptySortedSet());

    /** Keeps copies of the collections. */
    public ObservedRemoveSet {
        added = Collections.unmodifiableSortedMap(new TreeMap<>(added));
        removed = Collections.unmodifiableSortedSet(new TreeSet<>(removed));
    }

    /** The set after an addition. */
    public ObservedRemoveSet add(String replica, String element) {
        var next = new TreeMap<>(added);
        long before = added.keySet().stream()
                .filter(tag -> tag.startsWith(replica + ":"))
                .count();
        next.put(replica + ":" + (before + 1), element);
        return new ObservedRemoveSet(next, removed);
    }

    /** The set after a removal, which affects only the additions that this copy knows of. */
    public ObservedRemoveSet remove(String element) {
        var next = new TreeSet<>(removed);
        added.forEach((tag, one) -> {
            if (one.equals(element)) {
                next.add(tag);
            }
        });
        return new ObservedRemoveSet(added, next);
    }

    @Override
    public ObservedRemoveSet merge(ObservedRemoveSet other) {
        var allAdded = new TreeMap<>(added);
        allAdded.putAll(other.added);
        var allRemoved = new TreeSet<>(removed);
        allRemoved.addAll(other.removed);
        return new ObservedRemoveSet(allAdded, allRemoved);
    }

    /** The elements with a tag that was not removed. */
    public SortedSet<String> elements() {
        var elements = new TreeSet<String>();
        added.forEach((tag, element) -> {
            if (!removed.contains(tag)) {
                elements.add(element);
            }
        });
        return elements;
    }

    /** The elements with their tags, and the removed tags. */
    @Override
    public String toString() {
        var present = new TreeMap<>(added);
        present.keySet().removeAll(removed);
        return present + (removed.isEmpty() ? "" : " without " + String.join(", ", removed));
    }
}
