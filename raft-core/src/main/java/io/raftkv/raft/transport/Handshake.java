package io.raftkv.raft.transport;

import static io.raftkv.raft.transport.GrpcTransportConfig.hex;

import io.grpc.Status;
import io.raftkv.raft.internal.transport.Enumerations;
import io.raftkv.raft.internal.transport.SendMethod;
import io.raftkv.raft.internal.transport.proto.RaftProto;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether the sender of a new stream uses the same protocol and means this server.
 *
 * @param remote the sender's address
 * @param local the address of this server that the sender connected to
 */
record Handshake(GrpcTransportConfig config, String remote, String local) {

    static final String OTHER_CLUSTER = "other_cluster";
    static final String OTHER_BOOTSTRAP = "other_bootstrap";

    /**
     * Why a stream is refused.
     *
     * @param code how the stream ends
     * @param reason a word for the metric's tag
     * @param here a sentence for this server's log, where "peer" is the sender
     * @param there a sentence for the sender's log, where "peer" is this server
     */
    record Refusal(Status.Code code, String reason, String here, String there) {

        Refusal(String reason, String here, String there) {
            this(Status.Code.FAILED_PRECONDITION, reason, here, there);
        }
    }

    /** Why the first message of a stream is refused, regardless of its sender; null if it is accepted. */
    @Nullable
    Refusal check(RaftProto.Envelope first) {
        if (!first.hasHello()) {
            return new Refusal(
                    "no_hello",
                    "peer " + remote + " does not begin with a Hello, so it is probably not a raft-kv server",
                    "peer " + local + " expects a Hello first");
        }
        int version = first.getHello().getProtocolVersion();
        if (version != SendMethod.PROTOCOL_VERSION) {
            return version(version);
        }
        if (first.getClusterId() != config.clusterId()) {
            return new Refusal(
                    OTHER_CLUSTER,
                    otherCluster(remote, first.getClusterId(), config.clusterId()),
                    otherCluster(local, config.clusterId(), first.getClusterId()));
        }
        if (first.getGroupId() != config.groupId()) {
            return new Refusal(
                    "other_group",
                    otherGroup(remote, first.getGroupId(), config.groupId()),
                    otherGroup(local, config.groupId(), first.getGroupId()));
        }
        if (first.getTo() != config.self()) {
            return otherServer(first.getTo());
        }
        if (Enumerations.decode(first.getHello().getLane()) == null) {
            return new Refusal(
                    "unknown_lane",
                    "peer " + remote + " opens a lane that this server does not know; upgrade this server",
                    "peer " + local + " does not know the lane that this server opens; upgrade the peer");
        }
        return null;
    }

    private Refusal version(int version) {
        return new Refusal(
                "other_version",
                "peer " + remote + " uses protocol version " + Integer.toUnsignedString(version)
                        + ", this server version " + SendMethod.PROTOCOL_VERSION + "; upgrade the older one",
                "peer " + local + " uses protocol version " + SendMethod.PROTOCOL_VERSION + ", this server version "
                        + Integer.toUnsignedString(version) + "; upgrade the older one");
    }

    private static String otherCluster(String peer, long its, long ours) {
        return "peer " + peer + " belongs to cluster " + hex(its) + ", not " + hex(ours)
                + "; check the address, and that both were started for one cluster (kv-server: --initial-cluster and"
                + " --initial-cluster-token). After a restore or recovery, stop the members of the former cluster";
    }

    private static String otherGroup(String peer, long its, long ours) {
        return "peer " + peer + " serves group " + hex(its) + ", not " + hex(ours)
                + "; check that both servers have the same configuration";
    }

    private Refusal otherServer(long to) {
        return new Refusal(
                "other_server",
                "peer " + remote + " expects server " + hex(to) + " here, but this is server " + hex(config.self())
                        + "; check the addresses in the peer's list of members",
                "peer " + local + " is server " + hex(config.self()) + ", not " + hex(to)
                        + "; check the addresses in this server's list of members");
    }

    /** The refusal for a sender that has taken part before, and has no data now. */
    Refusal remembered(long from) {
        return new Refusal(
                IncomingStreams.REMEMBERED,
                "lost_data",
                "peer " + remote + " is server " + hex(from)
                        + ", which has taken part before, but has no data now; it must not continue under this id",
                "peer " + local + ", server " + hex(config.self()) + ", remembers that server " + hex(from)
                        + " has taken part before, but this server has no data");
    }

    /** The refusal for a sender whose nonces conflict with those of this server. */
    Refusal otherBootstrap() {
        String text = " comes from another bootstrap of cluster " + hex(config.clusterId())
                + ", and has other data: servers that had lost theirs, or were restored again, have formed it a second time."
                + " Find out which side has the original data, and stop the other";
        return new Refusal(OTHER_BOOTSTRAP, "peer " + remote + text, "peer " + local + text);
    }

    /** The refusal for a sender whose removal is committed. */
    Refusal removed(long from) {
        var unknown = unknownPeer(from);
        return new Refusal(IncomingStreams.REMOVED, unknown.reason(), unknown.here(), unknown.there());
    }

    /** The refusal for a sender that {@link PeerTable#hear} does not accept. */
    Refusal unknownPeer(long from) {
        return new Refusal(
                "unknown_peer",
                "peer " + remote + " is server " + hex(from)
                        + ", which is not a member: it was removed, or is missing in this server's initial members",
                "peer " + local + ", server " + hex(config.self()) + ", does not know server " + hex(from)
                        + ": it was removed, or is missing in the peer's initial members");
    }
}
