package io.raftkv.jepsen.lesson.partition;

import java.util.List;

/** Says in which partition a key is. Partitions are numbered from 1. */
public interface Partitioner {

    /** The partition of a key. */
    int partitionOf(String key);

    /** The partitions that may have keys from {@code from} up to, but not including, {@code to}. */
    List<Integer> partitionsOf(String from, String to);
}
