package io.raftkv.raft.sim;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.random.RandomGenerator;

/**
 * The bytes of one file on a {@link SimulatedDisk}, in two versions: in the system's page cache, and on the disk. They
 * can differ in dirty sectors, which the next force writes, and in sectors whose force has failed, which no force
 * writes.
 */
final class StoredBytes {

    private static final int SECTOR_BYTES = 512;

    /** The largest sector size in use. A drive that loses power may destroy one such sector. */
    private static final int LARGE_SECTOR_BYTES = 4096;

    private static final int DESTROYS_ONE_TIME_IN = 4;

    private byte[] bytes = new byte[SECTOR_BYTES];
    private int size;
    private byte[] durableBytes = new byte[SECTOR_BYTES];
    private int durableSize;
    private final BitSet dirtySectors = new BitSet();

    /** Offset of the first byte written since the last force, and of the first byte written by the last force. */
    private int dirtyFrom = Integer.MAX_VALUE;

    private int lastForcedFrom;

    int size() {
        return size;
    }

    /**
     * Reads from {@code position} until {@code target} is full or the file ends, and returns the number of bytes read.
     */
    int read(ByteBuffer target, long position) {
        int length = (int) Math.min(target.remaining(), Math.max(0, size - position));
        target.put(bytes, (int) Math.min(position, size), length);
        return length;
    }

    void write(ByteBuffer source, int position) {
        int end = position + source.remaining();
        if (end > bytes.length) {
            bytes = Arrays.copyOf(bytes, roundedUp(Math.max(end, bytes.length * 2)));
        }
        source.get(bytes, position, end - position);
        size = Math.max(size, end);
        markDirty(position, end);
    }

    void truncate(int newSize) {
        if (newSize < size) {
            Arrays.fill(bytes, newSize, size, (byte) 0);
            markDirty(newSize, size);
            size = newSize;
        }
    }

    private void markDirty(int from, int to) {
        if (from < to) {
            dirtyFrom = Math.min(dirtyFrom, from);
            dirtySectors.set(from / SECTOR_BYTES, roundedUp(to) / SECTOR_BYTES);
        }
    }

    void force() {
        if (!dirtySectors.isEmpty()) {
            lastForcedFrom = dirtyFrom;
        }
        for (int from = dirtySectors.nextSetBit(0); from >= 0; ) {
            int to = dirtySectors.nextClearBit(from);
            writeToDisk(from, to);
            from = dirtySectors.nextSetBit(to);
        }
        durableSize = size;
        markClean();
    }

    /**
     * A force failed. The bytes can still be read, but the system considers them clean. No later force writes them,
     * unless they are written to the file again.
     */
    void failToForce() {
        markClean();
    }

    /**
     * The power fails while the bytes from {@code from} on are being written. Those before {@code to} reach the disk,
     * and no other new data does. The drive may destroy the sector that it was writing.
     */
    void tear(int from, int to, RandomGenerator random) {
        growDurableBytes();
        System.arraycopy(bytes, from, durableBytes, from, to - from);
        durableSize = Math.max(durableSize, to);
        if (destroysASector(random)) {
            destroy((to - 1) / LARGE_SECTOR_BYTES, random);
        }
        markClean();
    }

    /**
     * Chooses a byte whose damage a reader can detect. If the last force did not write the whole file, the byte is
     * older than that force. Otherwise it is in the first large sector, because the rest may be the last batch of a log,
     * for which no later one vouches. The byte is not zero, unless all candidates are.
     */
    int drawByteThatMatters(RandomGenerator random) {
        int end = Math.min(size, lastForcedFrom == 0 ? LARGE_SECTOR_BYTES : lastForcedFrom);
        int drawn = random.nextInt(end);
        for (int i = 0; i < end; i++) {
            int candidate = (drawn + i) % end;
            if (bytes[candidate] != 0) {
                return candidate;
            }
        }
        return drawn;
    }

    private void writeToDisk(int fromSector, int toSector) {
        growDurableBytes();
        int from = fromSector * SECTOR_BYTES;
        System.arraycopy(bytes, from, durableBytes, from, toSector * SECTOR_BYTES - from);
    }

    private void growDurableBytes() {
        if (durableBytes.length < bytes.length) {
            durableBytes = Arrays.copyOf(durableBytes, bytes.length);
        }
    }

    private void markClean() {
        dirtyFrom = Integer.MAX_VALUE;
        dirtySectors.clear();
    }

    /**
     * Each dirty sector is lost or kept at random. An unforced length is kept if a sector beyond the old length is
     * kept. The drive may destroy a sector that it was writing, including data forced there before.
     */
    void losePower(RandomGenerator random) {
        if (!dirtySectors.isEmpty() && random.nextBoolean()) {
            dirtySectors.stream().filter(sector -> random.nextBoolean()).forEach(sector -> {
                writeToDisk(sector, sector + 1);
                durableSize = Math.max(durableSize, Math.min(size, (sector + 1) * SECTOR_BYTES));
            });
            if (destroysASector(random)) {
                int sector = dirtySectors.nextSetBit(random.nextInt(dirtySectors.length()));
                destroy(sector * SECTOR_BYTES / LARGE_SECTOR_BYTES, random);
            }
        }
        bytes = Arrays.copyOf(durableBytes, durableBytes.length);
        size = durableSize;
        markClean();
    }

    /** A file with the bytes that are certainly on the disk. */
    StoredBytes durableCopy() {
        var copy = new StoredBytes();
        copy.bytes = Arrays.copyOf(durableBytes, durableBytes.length);
        copy.durableBytes = Arrays.copyOf(durableBytes, durableBytes.length);
        copy.size = durableSize;
        copy.durableSize = durableSize;
        return copy;
    }

    /** An independent file in the same state. */
    StoredBytes copy() {
        var copy = new StoredBytes();
        copy.bytes = bytes.clone();
        copy.size = size;
        copy.durableBytes = durableBytes.clone();
        copy.durableSize = durableSize;
        copy.dirtySectors.or(dirtySectors);
        copy.dirtyFrom = dirtyFrom;
        copy.lastForcedFrom = lastForcedFrom;
        return copy;
    }

    private static boolean destroysASector(RandomGenerator random) {
        return random.nextInt(DESTROYS_ONE_TIME_IN) == DESTROYS_ONE_TIME_IN - 1;
    }

    private void destroy(int largeSector, RandomGenerator random) {
        int end = Math.min((largeSector + 1) * LARGE_SECTOR_BYTES, durableSize);
        for (int i = largeSector * LARGE_SECTOR_BYTES; i < end; i++) {
            durableBytes[i] = (byte) random.nextInt();
        }
    }

    /** Flips one bit of the byte at {@code position}, whether it was forced or not. */
    void flipBit(int position, int bit) {
        bytes[position] ^= (byte) (1 << bit);
        if (position < durableSize) {
            durableBytes[position] ^= (byte) (1 << bit);
        }
    }

    private static int roundedUp(int length) {
        return (length + SECTOR_BYTES - 1) / SECTOR_BYTES * SECTOR_BYTES;
    }
}
