package io.raftkv.jepsen.lesson.partition;

import java.util.List;
import java.util.NavigableMap;

/**
 * Keeps neighbouring keys together, like the volumes of a dictionary.
 *
 * @param firstKeys the partitions by their lowest keys, the first of which is empty
 */
public record ByRange(NavigableMap<String, Integer> firstKeys) implements Partitioner {

    @Override
    public int partitionOf(String key) {
        return firstKeys.floorEntry(key).getValue();
    }

    @Override
    public List<Integer> partitionsOf(String from, String to) {
        String begin = firstKeys.floorKey(from);
        return List.copyOf(firstKeys.subMap(begin, to).values());
    }
}
