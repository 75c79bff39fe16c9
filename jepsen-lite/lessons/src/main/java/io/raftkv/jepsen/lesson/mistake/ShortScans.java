package io.raftkv.jepsen.lesson.mistake;

import io.raftkv.jepsen.lesson.partition.ByRange;
import io.raftkv.jepsen.lesson.partition.Partitioner;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;

/**
 * Like {@link ByRange}, but with a bug.
 *
 * @param firstKeys the partitions by their lowest keys, the first of which is empty
 */
public record ShortScans(NavigableMap<String, Integer> firstKeys) implements Partitioner {

    @Override
    public int partitionOf(String key) {
        return new ByRange(firstKeys).partitionOf(key);
    }

    @Override
    public List<Integer> partitionsOf(String from, String to) {
        var partitions = new ArrayList<Integer>();
        for (var partition : firstKeys.entrySet()) {
            String firstKey = partition.getKey();
            boolean beginsInTime = firstKey.compareTo(to) < 0;
            boolean endsLateEnough = firstKey.compareTo(from) >= 0; // the mistake
            if (beginsInTime && endsLateEnough) {
                partitions.add(partition.getValue());
            }
        }
        return partitions;
    }
}
