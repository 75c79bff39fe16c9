package io.raftkv.raft.internal.transport;

import com.google.protobuf.UnsafeByteOperations;
import io.raftkv.raft.internal.transport.proto.RaftProto;
import io.raftkv.raft.snapshot.SnapshotFile;
import io.raftkv.raft.snapshot.SnapshotPart;

/** Converts snapshot messages to envelopes. */
record SnapshotPartEncoder(Envelopes envelopes) implements Encoder<SnapshotPart> {

    @Override
    public RaftProto.Envelope encode(SnapshotPart part) {
        var envelope = envelopes.address(part.from(), part.to());
        switch (part) {
            case SnapshotPart.Offer p -> envelope.setTerm(p.request().term()).setSnapshotOffer(offer(p));
            case SnapshotPart.Chunk p ->
                envelope.setSnapshotChunk(RaftProto.SnapshotChunk.newBuilder()
                        .setSnapshotId(p.snapshotId())
                        .setOffset(p.offset())
                        .setChecksum(p.checksum())
                        .setData(UnsafeByteOperations.unsafeWrap(p.data())));
            case SnapshotPart.Progress p ->
                envelope.setSnapshotProgress(RaftProto.SnapshotProgress.newBuilder()
                        .setSnapshotId(p.snapshotId())
                        .setOffset(p.offset()));
            case SnapshotPart.Declined p ->
                envelope.setSnapshotDeclined(RaftProto.SnapshotDeclined.newBuilder()
                        .setSnapshotId(p.snapshotId())
                        .setReason(p.reason()));
        }
        return envelope.build();
    }

    @Override
    public long sizeOf(SnapshotPart part) {
        // Encoding a message twice is slow, but only chunks and their acknowledgements are frequent.
        return switch (part) {
            case SnapshotPart.Chunk p -> FIXED_BYTES + (long) p.data().remaining();
            case SnapshotPart.Progress _ -> FIXED_BYTES;
            default -> FIXED_BYTES + (long) encode(part).getSerializedSize();
        };
    }

    private static RaftProto.SnapshotOffer offer(SnapshotPart.Offer offer) {
        var snapshot = offer.request().snapshot();
        var builder = RaftProto.SnapshotOffer.newBuilder()
                .setLastIncluded(MessageEncoder.position(snapshot.lastIncluded()))
                .setConfiguration(
                        UnsafeByteOperations.unsafeWrap(snapshot.configuration().encode()))
                .setSnapshotId(offer.manifest().id());
        for (SnapshotFile file : offer.manifest().files()) {
            builder.addFiles(
                    RaftProto.SnapshotFile.newBuilder().setName(file.name()).setBytes(file.bytes()));
        }
        return builder.build();
    }
}
