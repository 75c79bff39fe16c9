package io.raftkv.raft.internal.storage;

import io.raftkv.raft.storage.StorageException;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Examines the bytes of {@code segment} from {@code from} on, which follow the last readable frame, to distinguish a
 * torn tail from damage.
 *
 * <p>Each frame contains the highest index that had been fsynced when the frame was written. So if the frame of X cannot
 * be read, but a later frame says that X had been fsynced, X was damaged after it had been written. Otherwise X belongs
 * to the last batch, whose fsync never returned. X was then never acknowledged and may be discarded.
 */
record TailScan(Segment segment, long from) {
    private static final int CHUNK_BYTES = 1 << 20;

    /** Whether there are only zeros, as allocated in advance. */
    boolean isBlank() throws IOException {
        var chunk = ByteBuffer.allocate(64 << 10);
        var zeros = ByteBuffer.allocate(chunk.capacity());
        for (long at = from; at < segment.allocatedTo(); at += chunk.position()) {
            segment.read(chunk.clear(), at);
            if (chunk.duplicate().flip().mismatch(zeros.duplicate().limit(chunk.position())) >= 0) {
                return false;
            }
        }
        return true;
    }

    /** @throws StorageException if a frame says that the entry at {@code index} had been fsynced */
    void requireNeverFsynced(long index) throws IOException {
        long end = segment.allocatedTo();
        var chunk = ByteBuffer.allocate(CHUNK_BYTES);
        var memory = new ReadBuffer();
        for (long chunkAt = from; chunkAt + Frame.PAYLOAD_AT <= end; chunkAt += CHUNK_BYTES - 2 * Frame.PADDED_HEADER) {
            segment.read(chunk.clear(), chunkAt);
            chunk.flip();
            for (int at = 0; at + Frame.PAYLOAD_AT <= chunk.limit(); at += Frame.ALIGNMENT) {
                if (looksLikeProof(chunk, at, index, end - chunkAt - at)) {
                    var reader = segment.readerFrom(chunkAt + at, memory);
                    if (reader.next()) {
                        throw Segment.damage(
                                segment.where(),
                                from,
                                index,
                                "entry " + reader.index() + " at byte " + reader.offset()
                                        + " proves that everything up to entry " + reader.durableIndex()
                                        + " had been fsynced");
                    }
                }
            }
        }
    }

    /** A quick check at every eighth byte, before the checksum is computed. */
    private boolean looksLikeProof(ByteBuffer chunk, int at, long index, long available) {
        long most = index + segment.allocatedTo() / Frame.PADDED_HEADER;
        return Frame.isPossible(chunk.getInt(at + Frame.LENGTH_AT), available)
                && isBetween(index, chunk.getLong(at + Frame.DURABLE_INDEX_AT), most)
                && isBetween(index, chunk.getLong(at + Frame.INDEX_AT), most);
    }

    private static boolean isBetween(long least, long value, long most) {
        return value >= least && value <= most;
    }
}
