package io.raftkv.raft.snapshot;

import io.raftkv.raft.core.InstallSnapshot;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The messages that transfer a snapshot. Like every message, they may be lost, duplicated, delayed and reordered. The
 * receiver accepts only the chunk that begins at its current {@code offset}, and asks for it again if another one
 * arrives.
 */
public sealed interface SnapshotPart {

    /** Id of the server that sent this message. */
    long from();

    /** Id of the server that this message is for. */
    long to();

    /** The {@link SnapshotManifest#id()} of the snapshot. */
    long snapshotId();

    /**
     * The leader offers a snapshot. The follower answers with {@link Progress}, which says where the leader must
     * continue, or with {@link Declined}.
     *
     * @param request what the follower's core receives when the snapshot is complete
     * @param manifest the contents of the snapshot
     */
    record Offer(InstallSnapshot request, SnapshotManifest manifest) implements SnapshotPart {
        @Override
        public long from() {
            return request.from();
        }

        @Override
        public long to() {
            return request.to();
        }

        @Override
        public long snapshotId() {
            return manifest.id();
        }
    }

    /**
     * Some bytes of the snapshot.
     *
     * @param from the leader
     * @param to the follower
     * @param snapshotId id of the snapshot
     * @param offset offset of the first of these bytes
     * @param checksum CRC32C of {@code data}, computed when the leader read it from disk
     * @param data the bytes; never changed, and read only through {@link ByteBuffer#duplicate()}
     */
    record Chunk(long from, long to, long snapshotId, long offset, int checksum, ByteBuffer data)
            implements SnapshotPart {

        /** The {@code checksum} for these bytes. */
        public static int checksumOf(ByteBuffer data) {
            var crc = new CRC32C();
            crc.update(data.duplicate());
            return (int) crc.getValue();
        }
    }

    /**
     * The follower has all bytes before {@code offset}. When it has all bytes of the snapshot, they are also durable.
     *
     * @param from the follower
     * @param to the leader
     * @param snapshotId id of the snapshot
     * @param offset offset of the next byte that the follower needs
     */
    record Progress(long from, long to, long snapshotId, long offset) implements SnapshotPart {}

    /**
     * The follower does not accept the snapshot.
     *
     * @param from the follower
     * @param to the leader
     * @param snapshotId id of the snapshot
     * @param reason the reason, for the leader's operator
     */
    record Declined(long from, long to, long snapshotId, String reason) implements SnapshotPart {}
}
