package io.raftkv.raft.internal.storage;

import io.raftkv.benchmarks.micro.CommandEntries;
import io.raftkv.benchmarks.micro.Microbenchmark;
import io.raftkv.raft.core.Invariants;
import io.raftkv.raft.core.LogEntry;
import java.nio.ByteBuffer;
import java.util.List;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;

/**
 * The cost of encoding a batch of 256-byte entries for the log, including checksums. Nothing is written to disk.
 *
 * <p>This class is in the measured package, because frames are encoded by package-private classes, and {@link
 * RaftStorage} would also write to a disk.
 */
public class FrameEncodingBenchmark extends Microbenchmark {

    private static final int SALT = 1;

    /** The number of entries written together. */
    @Param({"1", "64", "1024"})
    private int batch;

    private final AppendBuffer buffer = new AppendBuffer();
    private List<LogEntry> entries = List.of();

    /** Creates the entries. */
    @Setup
    public void makeEntries() {
        entries = CommandEntries.first(batch);
    }

    /** Encodes one batch. */
    @Benchmark
    public List<ByteBuffer> encode() {
        long offset = Segment.HEADER_BYTES;
        for (var entry : entries) {
            Invariants.check(buffer.hasRoomFor(entry), () -> "a batch must fit into the buffer");
            buffer.add(entry, SALT, offset, 0);
            offset += Frame.sizeOf(entry);
        }
        return buffer.take();
    }
}
