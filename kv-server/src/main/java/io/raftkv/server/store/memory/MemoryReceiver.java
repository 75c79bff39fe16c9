package io.raftkv.server.store.memory;

import io.raftkv.raft.core.Invariants;
import io.raftkv.raft.snapshot.SnapshotManifest;
import io.raftkv.raft.snapshot.SnapshotReceiver;
import io.raftkv.server.store.ContentsFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

/** The part of a snapshot that a {@link MemoryStore} has received so far. */
final class MemoryReceiver implements SnapshotReceiver {
    private final SnapshotManifest manifest;
    private final byte[] file;
    private final ByteBuffer content;
    private volatile boolean complete;

    MemoryReceiver(SnapshotManifest manifest) {
        this.manifest = manifest;
        this.file = new byte[Math.toIntExact(manifest.totalBytes())];
        this.content = ByteBuffer.wrap(file);
    }

    SnapshotManifest manifest() {
        return manifest;
    }

    boolean isComplete() {
        return complete;
    }

    /** Decodes a complete snapshot. */
    MemoryStore.Contents contents() {
        var decoded = new MemoryStore();
        try (var transaction = decoded.begin()) {
            ContentsFile.read(new ByteArrayInputStream(file), transaction::put);
            transaction.commit();
        } catch (IOException e) {
            throw new UncheckedIOException("could not read from an array", e);
        }
        return decoded.current();
    }

    @Override
    public long offset() {
        return content.position();
    }

    @Override
    public void write(ByteBuffer data) {
        content.put(data.duplicate());
    }

    @Override
    public void complete() {
        Invariants.check(
                !content.hasRemaining(),
                () -> "snapshot " + manifest + " was completed with only " + content.position() + " bytes");
        complete = true;
    }

    @Override
    public void close() {}
}
