package io.raftkv.raft.internal.transport;

import static io.raftkv.raft.internal.transport.FieldChecks.configuration;
import static io.raftkv.raft.internal.transport.FieldChecks.impossible;
import static io.raftkv.raft.internal.transport.FieldChecks.notNegative;
import static io.raftkv.raft.internal.transport.FieldChecks.position;
import static io.raftkv.raft.internal.transport.FieldChecks.started;
import static io.raftkv.raft.internal.transport.FieldChecks.term;

import io.raftkv.raft.core.InstallSnapshot;
import io.raftkv.raft.core.SnapshotMetadata;
import io.raftkv.raft.internal.transport.MalformedMessageException.Kind;
import io.raftkv.raft.internal.transport.proto.RaftProto;
import io.raftkv.raft.snapshot.SnapshotFile;
import io.raftkv.raft.snapshot.SnapshotManifest;
import io.raftkv.raft.snapshot.SnapshotPart;
import java.util.ArrayList;

/**
 * Converts envelopes to snapshot messages, and rejects messages that no correct server would send, such as a file name
 * that leads out of its directory (known bug snapshot-path-traversal) or bytes that were damaged after the leader had
 * read them from disk.
 *
 * <p>The data of a chunk is a read-only view of the array that the envelope was read into, like the payloads of
 * entries.
 */
public final class SnapshotPartDecoder {

    private SnapshotPartDecoder() {}

    /** Converts an envelope whose addresses have been checked. */
    public static SnapshotPart decode(RaftProto.Envelope envelope) throws MalformedMessageException {
        long from = envelope.getFrom();
        long to = envelope.getTo();
        return switch (envelope.getMessageCase()) {
            case SNAPSHOT_OFFER -> offer(from, to, started(term(envelope.getTerm())), envelope.getSnapshotOffer());
            case SNAPSHOT_CHUNK -> chunk(from, to, envelope.getSnapshotChunk());
            case SNAPSHOT_PROGRESS -> {
                var progress = envelope.getSnapshotProgress();
                yield new SnapshotPart.Progress(
                        from, to, progress.getSnapshotId(), notNegative("offset", progress.getOffset()));
            }
            case SNAPSHOT_DECLINED -> {
                var declined = envelope.getSnapshotDeclined();
                yield new SnapshotPart.Declined(from, to, declined.getSnapshotId(), declined.getReason());
            }
            case MESSAGE_NOT_SET -> throw MessageDecoder.unknownMessage();
            default -> throw impossible(envelope.getMessageCase() + " on the snapshot lane");
        };
    }

    private static SnapshotPart offer(long from, long to, long term, RaftProto.SnapshotOffer message)
            throws MalformedMessageException {
        var lastIncluded = position(message.getLastIncluded(), term);
        var snapshot = new SnapshotMetadata(lastIncluded, configuration(message.getConfiguration()));
        var manifest = manifest(lastIncluded.index(), message);
        return new SnapshotPart.Offer(new InstallSnapshot(from, to, term, snapshot), manifest);
    }

    private static SnapshotManifest manifest(long lastIncludedIndex, RaftProto.SnapshotOffer message)
            throws MalformedMessageException {
        var files = new ArrayList<SnapshotFile>(message.getFilesCount());
        long totalBytes = 0;
        try {
            for (var file : message.getFilesList()) {
                files.add(new SnapshotFile(file.getName(), file.getBytes()));
                totalBytes = Math.addExact(totalBytes, file.getBytes());
            }
            return new SnapshotManifest(message.getSnapshotId(), lastIncludedIndex, files);
        } catch (IllegalArgumentException e) {
            throw impossible("invalid snapshot manifest: " + e.getMessage());
        } catch (ArithmeticException e) {
            throw impossible("the total size of the snapshot's files is impossibly high");
        }
    }

    private static SnapshotPart chunk(long from, long to, RaftProto.SnapshotChunk message)
            throws MalformedMessageException {
        long offset = notNegative("offset", message.getOffset());
        int length = message.getData().size();
        if (offset > Long.MAX_VALUE - length) {
            throw impossible("offset " + offset + " is too high for " + length + " bytes");
        }
        var data = message.getData().asReadOnlyByteBuffer();
        int checksum = SnapshotPart.Chunk.checksumOf(data);
        if (checksum != message.getChecksum()) {
            throw new MalformedMessageException(
                    Kind.DAMAGED,
                    "the checksum of " + length + " bytes at offset " + offset + " of a snapshot is "
                            + Integer.toHexString(checksum) + ", not "
                            + Integer.toHexString(message.getChecksum()));
        }
        return new SnapshotPart.Chunk(from, to, message.getSnapshotId(), offset, message.getChecksum(), data);
    }
}
