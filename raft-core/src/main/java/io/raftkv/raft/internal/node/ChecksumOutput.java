package io.raftkv.raft.internal.node;

import io.raftkv.raft.internal.storage.ChunkedOutput;
import io.raftkv.raft.node.StoredStateMachine;
import java.io.DataOutputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.zip.CRC32C;

/** Computes two checksums of a state while it is saved: of all bytes, and of the application's alone. For one thread. */
public final class ChecksumOutput extends DataOutputStream {
    /**
     * The CRC-32Cs of a saved state.
     *
     * @param index the last command that the state contained
     * @param ofApplication without the sessions and their cached results
     */
    public record Sums(long index, long ofAll, long ofApplication, long bytes) {}

    private final ChunkedOutput chunks = new ChunkedOutput(this::add);
    private final CRC32C all = new CRC32C();
    private final CRC32C application = new CRC32C();
    private long applicationOffset;

    public ChecksumOutput() {
        super(OutputStream.nullOutputStream());
        out = chunks;
    }

    /** Like {@link StoredStateMachine#checksum}, with both checksums. */
    public static CompletableFuture<Sums> sumsOf(StoredStateMachine<?> machine, long fromIndex) {
        return machine.checksums(fromIndex);
    }

    /** A state that wraps the application's calls this after it has written its own data. */
    public void beginApplication() {
        applicationOffset = size();
        application.reset();
    }

    private void add(ByteBuffer chunk, long offset) {
        all.update(chunk.duplicate());
        application.update(
                chunk.position(chunk.position() + Math.clamp(applicationOffset - offset, 0, chunk.remaining())));
    }

    public Sums finish(long index) {
        long bytes = chunks.passedBytes() + chunks.rest().remaining();
        add(chunks.rest(), chunks.passedBytes());
        return new Sums(index, all.getValue(), application.getValue(), bytes);
    }
}
