package io.raftkv.raft.internal.transport;

import io.raftkv.raft.internal.transport.proto.RaftProto;

/**
 * Creates envelopes for one Raft group.
 *
 * @param clusterId id of the cluster
 * @param groupId id of the group
 */
public record Envelopes(long clusterId, long groupId) {

    /**
     * The first message of a stream.
     *
     * @param address where the sender listens, empty if unknown
     */
    public RaftProto.Envelope hello(long from, long to, int protocolVersion, Lane lane, String address) {
        return address(from, to)
                .setHello(RaftProto.Hello.newBuilder()
                        .setProtocolVersion(protocolVersion)
                        .setLane(Enumerations.encode(lane))
                        .setAddress(address))
                .build();
    }

    /** An envelope without a message. */
    RaftProto.Envelope.Builder address(long from, long to) {
        return RaftProto.Envelope.newBuilder()
                .setClusterId(clusterId)
                .setGroupId(groupId)
                .setFrom(from)
                .setTo(to);
    }
}
