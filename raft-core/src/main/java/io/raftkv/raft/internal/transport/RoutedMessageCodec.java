package io.raftkv.raft.internal.transport;

import com.google.protobuf.UnsafeByteOperations;
import io.raftkv.raft.core.Message;
import io.raftkv.raft.internal.transport.proto.RaftProto;
import io.raftkv.raft.snapshot.SnapshotPart;
import io.raftkv.raft.transport.RoutedMessage;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Converts routed messages to envelopes and back. The envelope of a message names its group and the servers in that group; the
 * stream identifies the hosts. The messages of the transport's own group are routed, too, between servers that have
 * the ids of their hosts.
 */
public record RoutedMessageCodec(Envelopes own) implements Encoder<RoutedMessage> {

    private static final int IDLE_BYTES = 5 * Long.BYTES;

    /** A message of the transport's own group. */
    public RoutedMessage of(Message message) {
        return new RoutedMessage.OfMessage(message.from(), message.to(), own.groupId(), message);
    }

    /** A snapshot message of the transport's own group. */
    public RoutedMessage of(SnapshotPart part) {
        return new RoutedMessage.OfSnapshot(part.from(), part.to(), own.groupId(), part);
    }

    @Override
    public long sizeOf(RoutedMessage routed) {
        return switch (routed) {
            case RoutedMessage.OfMessage f -> new MessageEncoder(own).sizeOf(f.message());
            case RoutedMessage.OfSnapshot f -> new SnapshotPartEncoder(own).sizeOf(f.part());
            case RoutedMessage.Heartbeat f ->
                FIXED_BYTES + (long) IDLE_BYTES * f.idle().size();
        };
    }

    @Override
    public RaftProto.Envelope encode(RoutedMessage routed) {
        return switch (routed) {
            case RoutedMessage.OfMessage f -> new MessageEncoder(envelopesOf(f.group())).encode(f.message());
            case RoutedMessage.OfSnapshot f -> new SnapshotPartEncoder(envelopesOf(f.group())).encode(f.part());
            case RoutedMessage.Heartbeat f ->
                own.address(f.from(), f.to()).setHostHeartbeat(encode(f.idle())).build();
        };
    }

    /** The envelope of a hosted replica's message. */
    public RaftProto.Envelope encode(RoutedMessage routed, Map<Long, Long> nonces) {
        RaftProto.Envelope envelope = encode(routed);
        return nonces.isEmpty()
                ? envelope
                : envelope.toBuilder().putAllNonces(nonces).build();
    }

    private Envelopes envelopesOf(long group) {
        return new Envelopes(own.clusterId(), group);
    }

    private static RaftProto.HostHeartbeat encode(List<RoutedMessage.Idle> servers) {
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
    public static RoutedMessage decode(long from, long to, Lane lane, RaftProto.Envelope envelope)
            throws MalformedMessageException {
        if (envelope.hasHostHeartbeat()) {
            return new RoutedMessage.Heartbeat(from, to, decode(envelope.getHostHeartbeat()));
        }
        return switch (lane) {
            case CONSENSUS ->
                new RoutedMessage.OfMessage(from, to, envelope.getGroupId(), MessageDecoder.decode(envelope));
            case SNAPSHOT ->
                new RoutedMessage.OfSnapshot(from, to, envelope.getGroupId(), SnapshotPartDecoder.decode(envelope));
        };
    }

    /** The values need no check, because a server only compares them with its own. */
    private static List<RoutedMessage.Idle> decode(RaftProto.HostHeartbeat heartbeat) throws MalformedMessageException {
        var bytes = heartbeat.getIdle().asReadOnlyByteBuffer();
        if (bytes.remaining() % IDLE_BYTES != 0) {
            throw FieldChecks.impossible("a list of idle servers with " + bytes.remaining() + " bytes");
        }
        var servers = new ArrayList<RoutedMessage.Idle>(bytes.remaining() / IDLE_BYTES);
        while (bytes.hasRemaining()) {
            servers.add(new RoutedMessage.Idle(
                    bytes.getLong(), bytes.getLong(), bytes.getLong(), bytes.getLong(), bytes.getLong()));
        }
        return servers;
    }
}
