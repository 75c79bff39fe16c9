package io.raftkv.raft.internal.storage;

import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.LogPosition;
import io.raftkv.raft.core.SnapshotMetadata;
import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.storage.Identity;
import io.raftkv.raft.storage.StorageException;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * The file that says where the log begins after a snapshot has replaced its first entries. As long as the log is
 * complete, there is no such file. It is written before any entry is deleted, so recovery never takes deleted
 * entries for missing ones.
 *
 * <p>It also announces a {@link LogReset}. The atomic replacement of this file is the moment at which the old log
 * becomes invalid.
 *
 * @param stage whether the log's files match this file
 * @param snapshot describes the entries that were replaced
 */
record LogStart(Stage stage, SnapshotMetadata snapshot) {
    static final String NAME = "snapshot";
    static final String PATH = Segment.DIRECTORY + "/" + NAME;

    private static final FileFormat FORMAT = new FileFormat(0x7261_6674_6b76_2d73L, 1); // "raftkv-s"
    private static final int VALUES = 5;

    /** More entries than there can ever be. The indexes after a higher one could overflow. */
    private static final long MAX_INDEX = 1L << 62;

    private static final LogStart AT_THE_FIRST_ENTRY = new LogStart(Stage.SETTLED, SnapshotMetadata.NONE);

    /** Whether the log's files match this file. */
    enum Stage {
        /**
         * The log's files contain the entry after the snapshot or begin there, and reach at least to the end of the
         * snapshot.
         */
        SETTLED(1),
        /**
         * All files of the log must be deleted, whatever their names. No entry after the snapshot has been written yet.
         */
        RESETTING(2);

        private final long code;

        Stage(long code) {
            this.code = code;
        }
    }

    /** Replaces the file; durable on return. */
    void write(Disk disk, Identity identity) throws IOException {
        var configuration = snapshot.configuration().encode();
        var content = ByteBuffer.allocate(VALUES * Long.BYTES + configuration.remaining());
        content.putLong(identity.clusterId()).putLong(identity.serverId()).putLong(stage.code);
        content.putLong(snapshot.lastIncluded().index())
                .putLong(snapshot.lastIncluded().term());
        file(disk).write(content.put(configuration).flip());
    }

    /**
     * Reads the file.
     *
     * @throws StorageException if the file is damaged or belongs to another server
     */
    static LogStart read(Disk disk, Identity identity) throws IOException {
        var file = file(disk);
        if (!file.exists()) {
            return AT_THE_FIRST_ENTRY;
        }
        var content = file.read();
        if (content == null || content.remaining() < VALUES * Long.BYTES) {
            throw damaged(file);
        }
        IdentityFile.requireOwner(content.getLong(), content.getLong(), identity, file.where());
        long code = content.getLong();
        var stage = code == Stage.SETTLED.code ? Stage.SETTLED : Stage.RESETTING;
        var lastIncluded = new LogPosition(content.getLong(), content.getLong());
        if (code != stage.code || lastIncluded.index() < 0 || lastIncluded.index() > MAX_INDEX) {
            throw damaged(file);
        }
        try {
            return new LogStart(stage, new SnapshotMetadata(lastIncluded, Configuration.decode(content)));
        } catch (IllegalArgumentException e) {
            throw new StorageException(file.where() + " cannot be read: " + e.getMessage(), e);
        }
    }

    private static StorageException damaged(CheckedFile file) {
        return StorageException.lostData(file.where() + " is damaged, so the server cannot tell where the log begins");
    }

    private static CheckedFile file(Disk disk) {
        return new CheckedFile(disk, Segment.DIRECTORY, NAME, FORMAT);
    }
}
