package io.raftkv.client;

import io.raftkv.client.proto.etcdserverpb.AlarmResponse;
import io.raftkv.client.proto.etcdserverpb.AlarmType;
import io.raftkv.client.proto.etcdserverpb.CompactionResponse;
import io.raftkv.client.proto.etcdserverpb.DeleteRangeResponse;
import io.raftkv.client.proto.etcdserverpb.HashKVResponse;
import io.raftkv.client.proto.etcdserverpb.LeaseGrantResponse;
import io.raftkv.client.proto.etcdserverpb.LeaseKeepAliveResponse;
import io.raftkv.client.proto.etcdserverpb.LeaseLeasesResponse;
import io.raftkv.client.proto.etcdserverpb.LeaseRevokeResponse;
import io.raftkv.client.proto.etcdserverpb.LeaseStatus;
import io.raftkv.client.proto.etcdserverpb.LeaseTimeToLiveResponse;
import io.raftkv.client.proto.etcdserverpb.MemberAddResponse;
import io.raftkv.client.proto.etcdserverpb.MemberListResponse;
import io.raftkv.client.proto.etcdserverpb.PutResponse;
import io.raftkv.client.proto.etcdserverpb.RangeResponse;
import io.raftkv.client.proto.etcdserverpb.ResponseHeader;
import io.raftkv.client.proto.etcdserverpb.ResponseOp;
import io.raftkv.client.proto.etcdserverpb.StatusResponse;
import io.raftkv.client.proto.etcdserverpb.TxnResponse;
import io.raftkv.client.proto.etcdserverpb.WatchResponse;
import io.raftkv.client.proto.mvccpb.Event;
import java.time.Duration;
import java.util.List;

/** Converts response messages to this client's values. */
final class ResponseMessages {
    private ResponseMessages() {}

    static GetResult of(RangeResponse answer) {
        return new GetResult(of(answer.getHeader()), of(answer.getKvsList()), answer.getMore(), answer.getCount());
    }

    static PutResult of(PutResponse answer) {
        return new PutResult(of(answer.getHeader()), answer.hasPrevKv() ? of(answer.getPrevKv()) : null);
    }

    static DeleteResult of(DeleteRangeResponse answer) {
        return new DeleteResult(of(answer.getHeader()), answer.getDeleted(), of(answer.getPrevKvsList()));
    }

    static TxnResult of(TxnResponse answer) {
        return new TxnResult(
                of(answer.getHeader()),
                answer.getSucceeded(),
                answer.getResponsesList().stream().map(ResponseMessages::of).toList());
    }

    static CompactResult of(CompactionResponse answer) {
        return new CompactResult(of(answer.getHeader()));
    }

    static MemberList of(MemberListResponse answer) {
        return of(answer.getHeader(), answer.getMembersList());
    }

    static MemberList of(ResponseHeader header, List<io.raftkv.client.proto.etcdserverpb.Member> members) {
        return new MemberList(
                of(header), members.stream().map(ResponseMessages::of).toList());
    }

    static MemberAddResult of(MemberAddResponse answer) {
        return new MemberAddResult(
                of(answer.getHeader()),
                of(answer.getMember()),
                answer.getMembersList().stream().map(ResponseMessages::of).toList());
    }

    static MemberStatus of(StatusResponse answer) {
        return new MemberStatus(
                of(answer.getHeader()),
                answer.getVersion(),
                answer.getDbSize(),
                answer.getDbSizeInUse(),
                answer.getLeader(),
                answer.getRaftTerm(),
                answer.getRaftIndex(),
                answer.getRaftAppliedIndex(),
                answer.getIsLearner() ? Member.Role.LEARNER : Member.Role.VOTER,
                answer.getErrorsList(),
                answer.getStorageVersion(),
                answer.getDbSizeQuota(),
                answer.getDowngradeInfo().getTargetVersion());
    }

    static AlarmList of(AlarmResponse answer) {
        return new AlarmList(
                of(answer.getHeader()),
                answer.getAlarmsList().stream()
                        .map(alarm -> new Alarm(alarm.getMemberID(), of(alarm.getAlarm())))
                        .toList());
    }

    static Alarm.Type of(AlarmType type) {
        return switch (type) {
            case NOSPACE -> Alarm.Type.NOSPACE;
            case CORRUPT -> Alarm.Type.CORRUPT;
            case NONE, UNRECOGNIZED -> Alarm.Type.UNKNOWN;
        };
    }

    static HashKvResult of(HashKVResponse answer) {
        return new HashKvResult(
                of(answer.getHeader()),
                Integer.toUnsignedLong(answer.getHash()),
                answer.getCompactRevision(),
                answer.getHashRevision());
    }

    static WatchEvents of(WatchResponse answer) {
        return new WatchEvents(
                of(answer.getHeader()),
                answer.getEventsList().stream().map(ResponseMessages::of).toList());
    }

    private static WatchEvent of(Event event) {
        return new WatchEvent(
                event.getType() == Event.EventType.DELETE ? WatchEvent.Type.DELETE : WatchEvent.Type.PUT,
                of(event.getKv()),
                event.hasPrevKv() ? of(event.getPrevKv()) : null);
    }

    static LeaseGrantResult of(LeaseGrantResponse answer) {
        return new LeaseGrantResult(of(answer.getHeader()), answer.getID(), Duration.ofSeconds(answer.getTTL()));
    }

    static LeaseRevokeResult of(LeaseRevokeResponse answer) {
        return new LeaseRevokeResult(of(answer.getHeader()));
    }

    static LeaseKeepAliveResult of(LeaseKeepAliveResponse answer) {
        return new LeaseKeepAliveResult(of(answer.getHeader()), answer.getID(), Duration.ofSeconds(answer.getTTL()));
    }

    static LeaseTimeToLiveResult of(LeaseTimeToLiveResponse answer) {
        return new LeaseTimeToLiveResult(
                of(answer.getHeader()),
                answer.getID(),
                answer.getTTL() < 0 ? null : Duration.ofSeconds(answer.getTTL()),
                Duration.ofSeconds(answer.getGrantedTTL()),
                answer.getKeysList());
    }

    static LeaseListResult of(LeaseLeasesResponse answer) {
        return new LeaseListResult(
                of(answer.getHeader()),
                answer.getLeasesList().stream().map(LeaseStatus::getID).toList());
    }

    private static Member of(io.raftkv.client.proto.etcdserverpb.Member member) {
        return new Member(
                member.getID(),
                member.getName(),
                member.getPeerURLsList(),
                member.getClientURLsList(),
                member.getIsLearner() ? Member.Role.LEARNER : Member.Role.VOTER);
    }

    private static OpResult of(ResponseOp answer) {
        return switch (answer.getResponseCase()) {
            case RESPONSE_RANGE -> of(answer.getResponseRange());
            case RESPONSE_PUT -> of(answer.getResponsePut());
            case RESPONSE_DELETE_RANGE -> of(answer.getResponseDeleteRange());
            case RESPONSE_TXN -> of(answer.getResponseTxn());
            case RESPONSE_NOT_SET ->
                throw new IllegalStateException(
                        "the response to a transaction lacks the result of an operation; is this an etcd v3 server?");
        };
    }

    static Permission of(io.raftkv.client.proto.authpb.Permission permission) {
        return new Permission(
                switch (permission.getPermType()) {
                    case READ, UNRECOGNIZED -> Permission.Type.READ;
                    case WRITE -> Permission.Type.WRITE;
                    case READWRITE -> Permission.Type.READWRITE;
                },
                new KeyRange(permission.getKey(), permission.getRangeEnd()));
    }

    static Header of(ResponseHeader header) {
        return new Header(header.getClusterId(), header.getMemberId(), header.getRevision(), header.getRaftTerm());
    }

    private static List<KeyValue> of(List<io.raftkv.client.proto.mvccpb.KeyValue> pairs) {
        return pairs.stream().map(ResponseMessages::of).toList();
    }

    static KeyValue of(io.raftkv.client.proto.mvccpb.KeyValue pair) {
        return new KeyValue(
                pair.getKey(),
                pair.getValue(),
                pair.getCreateRevision(),
                pair.getModRevision(),
                pair.getVersion(),
                pair.getLease());
    }
}
