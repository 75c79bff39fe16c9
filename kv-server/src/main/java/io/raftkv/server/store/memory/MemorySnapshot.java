package io.raftkv.server.store.memory;

import io.raftkv.raft.snapshot.Snapshot;
import io.raftkv.raft.snapshot.SnapshotFile;
import io.raftkv.raft.snapshot.SnapshotManifest;
import io.raftkv.server.store.ContentsFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A snapshot of a {@link MemoryStore}, which consists of one file.
 *
 * @param manifest describes the file
 * @param file a {@link ContentsFile}
 */
record MemorySnapshot(SnapshotManifest manifest, ByteBuffer file) implements Snapshot {

    static MemorySnapshot of(MemoryStore.Contents contents, long id, long lastIncludedIndex) {
        var bytes = new ByteArrayOutputStream();
        try {
            ContentsFile.write(new MemoryView(contents), bytes);
        } catch (IOException e) {
            throw new UncheckedIOException("could not write to an array", e);
        }
        var file = ByteBuffer.wrap(bytes.toByteArray());
        var files = List.of(new SnapshotFile("contents", file.limit()));
        return new MemorySnapshot(new SnapshotManifest(id, lastIncludedIndex, files), file);
    }

    @Override
    public void read(long offset, ByteBuffer target) {
        int length = target.remaining();
        target.put(target.position(), file, Math.toIntExact(offset), length);
        target.position(target.position() + length);
    }

    @Override
    public void close() {}
}
