package io.raftkv.raft.internal.transport;

import static io.raftkv.raft.internal.transport.FieldChecks.impossible;

import io.raftkv.raft.core.EntryType;
import io.raftkv.raft.core.MembershipChange.Safety;
import io.raftkv.raft.core.Notice;
import io.raftkv.raft.core.Refusal;
import io.raftkv.raft.core.RequestVote.Reason;
import io.raftkv.raft.internal.transport.proto.RaftProto;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Converts enumerations to and from the protocol. Unknown values are refused, because a receiver that does not know a
 * value has not understood the message.
 */
public final class Enumerations {

    private Enumerations() {}

    static RaftProto.Lane encode(Lane lane) {
        return switch (lane) {
            case CONSENSUS -> RaftProto.Lane.LANE_CONSENSUS;
            case SNAPSHOT -> RaftProto.Lane.LANE_SNAPSHOT;
        };
    }

    /** Returns null for a lane that this version does not know. */
    public static @Nullable Lane decode(RaftProto.Lane lane) {
        return switch (lane) {
            case LANE_CONSENSUS -> Lane.CONSENSUS;
            case LANE_SNAPSHOT -> Lane.SNAPSHOT;
            case LANE_UNSPECIFIED, UNRECOGNIZED -> null;
        };
    }

    static RaftProto.EntryType encode(EntryType type) {
        return switch (type) {
            case NO_OP -> RaftProto.EntryType.ENTRY_TYPE_NO_OP;
            case COMMAND -> RaftProto.EntryType.ENTRY_TYPE_COMMAND;
            case CONFIGURATION -> RaftProto.EntryType.ENTRY_TYPE_CONFIGURATION;
        };
    }

    static EntryType decode(RaftProto.EntryType type) throws MalformedMessageException {
        return switch (type) {
            case ENTRY_TYPE_NO_OP -> EntryType.NO_OP;
            case ENTRY_TYPE_COMMAND -> EntryType.COMMAND;
            case ENTRY_TYPE_CONFIGURATION -> EntryType.CONFIGURATION;
            case ENTRY_TYPE_UNSPECIFIED, UNRECOGNIZED -> throw impossible("unknown entry type");
        };
    }

    static RaftProto.Refusal encode(Refusal refusal) {
        return switch (refusal) {
            case NOT_LEADER -> RaftProto.Refusal.REFUSAL_NOT_LEADER;
            case TOO_MANY_UNCOMMITTED -> RaftProto.Refusal.REFUSAL_TOO_MANY_UNCOMMITTED;
            case LEADERSHIP_TRANSFER -> RaftProto.Refusal.REFUSAL_LEADERSHIP_TRANSFER;
            case CHANGE_IN_PROGRESS -> RaftProto.Refusal.REFUSAL_CHANGE_IN_PROGRESS;
            case LEADER_NOT_READY -> RaftProto.Refusal.REFUSAL_LEADER_NOT_READY;
            case QUORUM_WOULD_BE_LOST -> RaftProto.Refusal.REFUSAL_QUORUM_WOULD_BE_LOST;
            case LEARNER_NOT_READY -> RaftProto.Refusal.REFUSAL_LEARNER_NOT_READY;
            case IMPOSSIBLE_CHANGE -> RaftProto.Refusal.REFUSAL_IMPOSSIBLE_CHANGE;
        };
    }

    static Refusal decode(RaftProto.Refusal refusal) throws MalformedMessageException {
        return decode(refusal, Refusal.values(), Enumerations::encode, "refusal");
    }

    static RaftProto.CampaignReason encode(Reason reason) {
        return switch (reason) {
            case ELECTION_TIMEOUT -> RaftProto.CampaignReason.CAMPAIGN_REASON_ELECTION_TIMEOUT;
            case LEADERSHIP_TRANSFER -> RaftProto.CampaignReason.CAMPAIGN_REASON_LEADERSHIP_TRANSFER;
        };
    }

    static Reason decode(RaftProto.CampaignReason reason) throws MalformedMessageException {
        return decode(reason, Reason.values(), Enumerations::encode, "campaign reason");
    }

    static RaftProto.NoticeKind encode(Notice.Kind kind) {
        return switch (kind) {
            case DISK_FULL -> RaftProto.NoticeKind.NOTICE_KIND_DISK_FULL;
            case APPLYING_SLOWLY -> RaftProto.NoticeKind.NOTICE_KIND_APPLYING_SLOWLY;
            case STATE_DIFFERS -> RaftProto.NoticeKind.NOTICE_KIND_STATE_DIFFERS;
        };
    }

    static Notice.Kind decode(RaftProto.NoticeKind kind) throws MalformedMessageException {
        return decode(kind, Notice.Kind.values(), Enumerations::encode, "notice");
    }

    static RaftProto.MembershipSafety encode(Safety safety) {
        return switch (safety) {
            case KEEP_LIVING_QUORUM -> RaftProto.MembershipSafety.MEMBERSHIP_SAFETY_KEEP_LIVING_QUORUM;
            case FORCED -> RaftProto.MembershipSafety.MEMBERSHIP_SAFETY_FORCED;
        };
    }

    static Safety decode(RaftProto.MembershipSafety safety) throws MalformedMessageException {
        return decode(safety, Safety.values(), Enumerations::encode, "safety of a membership change");
    }

    /** Finds the value that is encoded as {@code received}. */
    private static <V, P> V decode(P received, V[] values, Function<V, P> encoding, String what)
            throws MalformedMessageException {
        for (V value : values) {
            if (encoding.apply(value).equals(received)) {
                return value;
            }
        }
        throw impossible("unknown " + what);
    }
}
