package io.raftkv.raft.internal.transport;

import io.raftkv.raft.core.LogPosition;
import io.raftkv.raft.internal.transport.proto.RaftProto;
import io.raftkv.raft.transport.GrpcTransportConfig;
import io.raftkv.raft.transport.Transport;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link PeerSurvey} has learned about a running server.
 *
 * @param address where it listens; may be empty
 * @param id 0 if it has no identity, or has not told it
 * @param hasData whether it has, or may have, data of a cluster
 * @param lastEntry the end of its log; null if unknown
 * @param nonces see {@link Transport.Introductions#nonces}
 */
public record PeerState(
        String address,
        long clusterId,
        long id,
        boolean hasData,
        boolean hasLeader,
        @Nullable LogPosition lastEntry,
        Map<Long, Long> nonces) {

    /** A server without data, or a tool. */
    public static final PeerState EMPTY = new PeerState("", 0, 0, false, false, null, Map.of());

    /** Copies the map. */
    public PeerState {
        nonces = Map.copyOf(nonces);
    }

    /** A server that is about to create a cluster from data. It hides its log, so no other server thinks itself ahead. */
    public static PeerState creating(String address, long clusterId, long id) {
        return new PeerState(address, clusterId, id, true, false, null, Map.of());
    }

    /** Something accepts connections at this address, but does not say who it is. */
    static PeerState unidentified(String address) {
        return new PeerState(address, 0, 0, true, false, null, Map.of());
    }

    public static PeerState of(GrpcTransportConfig config, Transport.Introductions own) {
        LogPosition last = own.lastEntry().orElse(null);
        return new PeerState(
                "", config.clusterId(), config.self(), hasData(own.isNew(), last), own.hasLeader(), last, own.nonces());
    }

    static PeerState ofHello(RaftProto.Envelope first) {
        RaftProto.Hello hello = first.getHello();
        LogPosition last = hello.hasLastEntry() ? position(hello.getLastEntry()) : null;
        return new PeerState(
                hello.getAddress(),
                first.getClusterId(),
                first.getFrom(),
                hasData(hello.getIsNew(), last),
                hello.getHasLeader(),
                last,
                hello.getNoncesMap());
    }

    private static boolean hasData(boolean isNew, @Nullable LogPosition last) {
        return !isNew && (last == null || last.index() > 0);
    }

    static PeerState decode(String address, RaftProto.PeerState wire) {
        return new PeerState(
                address,
                wire.getClusterId(),
                wire.getId(),
                wire.getHasData(),
                wire.getHasLeader(),
                wire.hasLastEntry() ? position(wire.getLastEntry()) : null,
                wire.getNoncesMap());
    }

    private static @Nullable LogPosition position(RaftProto.LogPosition wire) {
        return wire.getIndex() < 0 || wire.getTerm() < 0 ? null : new LogPosition(wire.getIndex(), wire.getTerm());
    }

    RaftProto.PeerState encode() {
        var wire = RaftProto.PeerState.newBuilder()
                .setAddress(address)
                .setClusterId(clusterId)
                .setId(id)
                .setHasData(hasData)
                .setHasLeader(hasLeader)
                .putAllNonces(nonces);
        if (lastEntry != null) {
            wire.getLastEntryBuilder().setIndex(lastEntry.index()).setTerm(lastEntry.term());
        }
        return wire.build();
    }

    /** Names the server in a message. */
    @Override
    public String toString() {
        String place = Addresses.oneLine(address);
        return id == 0 ? place : "server " + Long.toHexString(id) + (place.isEmpty() ? "" : " at " + place);
    }
}
