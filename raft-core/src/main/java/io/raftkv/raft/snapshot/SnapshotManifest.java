package io.raftkv.raft.snapshot;

import static io.raftkv.raft.core.Invariants.require;

import java.util.List;

/**
 * The contents of a snapshot. Offsets count the bytes of all files, concatenated in the order of this list; they are
 * the {@code offset} of the paper's InstallSnapshot (P Figure 13).
 *
 * @param id identifies this snapshot, so that parts of two snapshots are never mixed
 * @param lastIncludedIndex index of the last log entry whose effects the snapshot contains
 * @param files the files, with distinct names
 */
public record SnapshotManifest(long id, long lastIncludedIndex, List<SnapshotFile> files) {

    /**
     * Checks the values and copies the list.
     *
     * @throws IllegalArgumentException if two files have the same name or the index is not positive
     */
    public SnapshotManifest {
        require(lastIncludedIndex >= 1, "lastIncludedIndex", lastIncludedIndex, "positive");
        if (files.stream().map(SnapshotFile::name).distinct().count() != files.size()) {
            throw new IllegalArgumentException("two files of a snapshot have the same name: " + files);
        }
        files = List.copyOf(files);
    }

    /** The total length of all files, in bytes. */
    public long totalBytes() {
        return files.stream().mapToLong(SnapshotFile::bytes).sum();
    }
}
