package io.raftkv.benchmarks.micro;

import static java.util.Objects.requireNonNull;

import io.raftkv.raft.core.Effects;
import io.raftkv.raft.core.EntryType;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.internal.storage.RaftStorage;
import io.raftkv.raft.storage.Identity;
import io.raftkv.raft.storage.NioDisk;
import io.raftkv.raft.storage.StorageOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.TearDown;

/** The cost of appending a batch of 256-byte entries to the log and forcing it to disk. */
public class LogAppendBenchmark extends Microbenchmark {

    private static final int PAYLOAD_BYTES = 256;

    /** The number of entries in a batch. */
    @Param({"1", "64", "1024"})
    private int batch;

    private @Nullable ScratchDirectory directory;
    private @Nullable RaftStorage opened;
    private long nextIndex = 1;

    /** Opens an empty log. */
    @Setup(Level.Iteration)
    public void open() throws IOException {
        directory = ScratchDirectory.create("log-append-benchmark");
        opened = RaftStorage.open(NioDisk.open(directory.path()), new Identity(1, 1), StorageOptions.DEFAULTS);
        opened.write(List.of(new Effects.Write.TermAndVote(1, 1)));
        nextIndex = 1;
    }

    /** Deletes the log. */
    @TearDown(Level.Iteration)
    public void close() throws IOException {
        requireNonNull(opened).close();
        requireNonNull(directory).close();
    }

    /** Appends one batch durably. */
    @Benchmark
    public void appendAndForce() {
        List<LogEntry> entries = new ArrayList<>(batch);
        for (int i = 0; i < batch; i++) {
            entries.add(
                    new LogEntry(nextIndex, 1, EntryType.COMMAND, 1, nextIndex, ByteBuffer.allocate(PAYLOAD_BYTES)));
            nextIndex++;
        }
        RaftStorage storage = requireNonNull(opened);
        storage.write(List.of(new Effects.Write.Append(entries)));
        storage.sync();
    }
}
