package io.raftkv.client;

import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * Sorts any number of pairs in limited memory. It reads all pairs and keeps the first ones that fit; when these have been
 * returned, it reads all pairs again for the next ones. For use by one thread.
 */
final class SortedPairs implements Iterator<KeyValue> {
    private final Iterable<List<KeyValue>> unsorted;
    private final Comparator<KeyValue> order;
    private final long maxBytes;
    private final Deque<KeyValue> ready = new ArrayDeque<>();
    private @Nullable KeyValue lastSelected;
    private boolean isAllSelected;

    /** @param unsorted yields the same pairs each time */
    SortedPairs(Iterable<List<KeyValue>> unsorted, Get.SortTarget target, Get.SortOrder direction, long maxBytes) {
        this.unsorted = unsorted;
        this.order = order(target, direction);
        this.maxBytes = maxBytes;
    }

    @Override
    public boolean hasNext() {
        if (ready.isEmpty() && !isAllSelected) {
            select();
        }
        return !ready.isEmpty();
    }

    @Override
    public KeyValue next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        return ready.removeFirst();
    }

    private void select() {
        var kept = new PriorityQueue<>(order.reversed());
        KeyValue firstDropped = null;
        long bytes = 0;
        for (var page : unsorted) {
            for (var pair : page) {
                if ((lastSelected == null || order.compare(pair, lastSelected) > 0)
                        && (firstDropped == null || order.compare(pair, firstDropped) < 0)) {
                    kept.add(pair);
                    bytes += PageSize.bytes(pair);
                }
                while (bytes > maxBytes && kept.size() > 1) {
                    firstDropped = kept.remove();
                    bytes -= PageSize.bytes(firstDropped);
                }
            }
        }
        isAllSelected = firstDropped == null;
        lastSelected = kept.peek();
        while (!kept.isEmpty()) {
            ready.addFirst(kept.remove());
        }
    }

    /** The order of a server's response: pairs that compare as equal are sorted by key, ascending. */
    private static Comparator<KeyValue> order(Get.SortTarget target, Get.SortOrder direction) {
        var bytes = ByteString.unsignedLexicographicalComparator();
        var byKey = Comparator.comparing(KeyValue::key, bytes);
        Comparator<KeyValue> ascending = switch (target) {
            case KEY -> byKey;
            case VERSION -> Comparator.comparingLong(KeyValue::version);
            case CREATE -> Comparator.comparingLong(KeyValue::createRevision);
            case MOD -> Comparator.comparingLong(KeyValue::modRevision);
            case VALUE -> Comparator.comparing(KeyValue::value, bytes);
        };
        return (direction == Get.SortOrder.DESCEND ? ascending.reversed() : ascending).thenComparing(byKey);
    }
}
