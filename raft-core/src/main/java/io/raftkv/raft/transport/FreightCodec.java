package io.raftkv.raft.transport;

import com.google.protobuf.UnsafeByteOperations;
import io.raftkv.raft.core.Message;
import io.raftkv.raft.snapshot.SnapshotPart;
import io.raftkv.raft.transport.proto.RaftProto;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Converts freight to envelopes and back. The envelope of a message names its group and the servers in that group; the
 * stream identifies the hosts. The messages of the transport's own group are freight, too, between servers that have
 * the ids of their hosts.
 */
record FreightCodec(Envelopes own) implements Encoder<Freight> {

    private static final int IDLE_BYTES = 5 * Long.BYTES;

    /** A message of the transport's own group. */
    Freight of(Message message) {
        return new Freight.OfMessage(message.from(), message.to(), own.groupId(), message);
    }

    /** A snapshot message of the transport's own group. */
    Freight of(SnapshotPart part) {
        return new Freight.OfSnapshot(part.from(), part.to(), own.groupId(), part);
    }

    @Override
    public long sizeOf(Freight freight) {
        return switch (freight) {
            case Freight.OfMessage f -> new MessageEncoder(own).sizeOf(f.message());
            case Freight.OfSnapshot f -> new SnapshotPartEncoder(own).sizeOf(f.part());
            case Freight.Heartbeat f ->
                FIXED_BYTES + (long) IDLE_BYTES * f.idle().size();
        };
    }

    @Override
    public RaftProto.Envelope encode(Freight freight) {
        return switch (freight) {
            case Freight.OfMessage f -> new MessageEncoder(envelopesOf(f.group())).encode(f.message());
            case Freight.OfSnapshot f -> new SnapshotPartEncoder(envelopesOf(f.group())).encode(f.part());
            case Freight.Heartbeat f ->
                own.address(f.from(), f.to()).setHostHeartbeat(encode(f.idle())).build();
        };
    }

    /** The envelope of a hosted replica's message. */
    RaftProto.Envelope encode(Freight freight, Map<Long, Long> nonces) {
        RaftProto.Envelope envelope = encode(freight);
        return nonces.isEmpty()
                ? envelope
                : envelope.toBuilder().putAllNonces(nonces).build();
    }

    private Envelopes envelopesOf(long group) {
        return new Envelopes(own.clusterId(), group);
    }

    private static RaftProto.HostHeartbeat encode(List<Freight.Idle> servers) {
        var bytes = ByteBuffer.allocate(IDLE_BYTES * servers.size());
        for (var idle : servers) {
            bytes.putLong(idle.group()).putLong(idle.server()).putLong(idle.term());
            bytes.putLong(idle.leader()).putLong(idle.lastIndex());
        }
        return RaftProto.HostHeartbeat.newBuilder()
                .setIdle(UnsafeByteOperations.unsafeWrap(bytes.array()))
                .build();
    }

    /** Converts an envelope that the host {@code from} has sent to the host {@code to} on this lane. */
    static Freight decode(long from, long to, Lane lane, RaftProto.Envelope envelope) throws MalformedMessageException {
        if (envelope.hasHostHeartbeat()) {
            return new Freight.Heartbeat(from, to, decode(envelope.getHostHeartbeat()));
        }
        return switch (lane) {
            case CONSENSUS -> new Freight.OfMessage(from, to, envelope.getGroupId(), MessageDecoder.decode(envelope));
            case SNAPSHOT ->
                new Freight.OfSnapshot(from, to, envelope.getGroupId(), SnapshotPartDecoder.decode(envelope));
        };
    }

    /** The values need no check, because a server only compares them with its own. */
    private static List<Freight.Idle> decode(RaftProto.HostHeartbeat heartbeat) throws MalformedMessageException {
        var bytes = heartbeat.getIdle().asReadOnlyByteBuffer();
        if (bytes.remaining() % IDLE_BYTES != 0) {
            throw FieldChecks.impossible("a list of idle servers with " + bytes.remaining() + " bytes");
        }
        var servers = new ArrayList<Freight.Idle>(bytes.remaining() / IDLE_BYTES);
        while (bytes.hasRemaining()) {
            servers.add(new Freight.Idle(
                    bytes.getLong(), bytes.getLong(), bytes.getLong(), bytes.getLong(), bytes.getLong()));
        }
        return servers;
    }
}
