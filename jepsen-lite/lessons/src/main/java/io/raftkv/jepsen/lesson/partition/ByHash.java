package io.raftkv.jepsen.lesson.partition;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;

/**
 * Scatters the keys.
 *
 * @param partitions their number. It must not depend on the number of machines, because most keys would have to move
 *     whenever it changes
 */
public record ByHash(int partitions) implements Partitioner {

    @Override
    public int partitionOf(String key) {
        long md5 = UUID.nameUUIDFromBytes(key.getBytes(UTF_8)).getLeastSignificantBits();
        return Math.floorMod(md5, partitions) + 1;
    }

    @Override
    public List<Integer> partitionsOf(String from, String to) {
        return IntStream.rangeClosed(1, partitions).boxed().toList();
    }
}
