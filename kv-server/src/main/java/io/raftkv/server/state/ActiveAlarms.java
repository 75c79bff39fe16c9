package io.raftkv.server.state;

import io.raftkv.client.proto.etcdserverpb.AlarmMember;
import io.raftkv.client.proto.etcdserverpb.AlarmRequest;
import io.raftkv.client.proto.etcdserverpb.AlarmType;
import io.raftkv.server.mvcc.KvError;
import io.raftkv.server.mvcc.KvException;
import io.raftkv.server.proto.InternalRequest;
import io.raftkv.server.store.BigEndian;
import io.raftkv.server.store.ReadView;
import io.raftkv.server.store.Space;
import io.raftkv.server.store.StoreTransaction;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The active alarms of the cluster, and the requests that they stop. Immutable.
 *
 * <p>Alarms are raised and cleared through the log, and stored in {@link Space#META} with one record for each: {@code
 * alarm/ | member id | kind of alarm}. So every member refuses the same requests, no matter which member raised the
 * alarm.
 */
public final class ActiveAlarms {
    private static final byte[] PREFIX = "alarm/".getBytes(StandardCharsets.US_ASCII);
    private static final int KIND_AT = PREFIX.length + Long.BYTES;
    private static final int KEY_BYTES = KIND_AT + Integer.BYTES;
    private static final byte[] MARK = {1};

    /** The order of the records. */
    private static final Comparator<AlarmMember> ORDER = Comparator.comparing(
                    AlarmMember::getMemberID, Long::compareUnsigned)
            .thenComparing(AlarmMember::getAlarmValue, Integer::compareUnsigned);

    private final List<AlarmMember> alarms;

    private ActiveAlarms(List<AlarmMember> alarms) {
        this.alarms = List.copyOf(alarms);
    }

    static ActiveAlarms of(ReadView view) {
        return new ActiveAlarms(view.records(PREFIX, (key, mark) -> decode(key)));
    }

    /** The alarm that a request names. */
    static AlarmMember of(AlarmRequest request) {
        return AlarmMember.newBuilder()
                .setMemberID(request.getMemberID())
                .setAlarmValue(request.getAlarmValue())
                .build();
    }

    static boolean isOfAnyKind(AlarmMember alarm) {
        return alarm.getAlarm() != AlarmType.NONE;
    }

    /** All alarms. */
    public List<AlarmMember> list() {
        return alarms;
    }

    /** The alarms of one kind, or all if it is 0. */
    public List<AlarmMember> list(int kind) {
        return alarms.stream()
                .filter(alarm -> kind == AlarmType.NONE_VALUE || alarm.getAlarmValue() == kind)
                .toList();
    }

    /** Whether any member has an alarm of this kind. */
    public boolean has(AlarmType kind) {
        return alarms.stream().anyMatch(alarm -> alarm.getAlarm() == kind);
    }

    /** Whether a member has an alarm of this kind. */
    public boolean has(long member, AlarmType kind) {
        return contains(
                AlarmMember.newBuilder().setMemberID(member).setAlarm(kind).build());
    }

    boolean contains(AlarmMember alarm) {
        return alarms.contains(alarm);
    }

    ActiveAlarms with(StoreTransaction transaction, AlarmMember alarm) {
        transaction.put(Space.META, key(alarm), MARK);
        return contains(alarm)
                ? this
                : new ActiveAlarms(Stream.concat(alarms.stream(), Stream.of(alarm))
                        .sorted(ORDER)
                        .toList());
    }

    ActiveAlarms without(StoreTransaction transaction, AlarmMember alarm) {
        transaction.delete(Space.META, key(alarm));
        return new ActiveAlarms(
                alarms.stream().filter(other -> !other.equals(alarm)).toList());
    }

    /**
     * Refuses the requests that etcd refuses: with the alarm NOSPACE, those that add data; with the alarm CORRUPT, those
     * that change any. All others still work, so that an operator can remove the cause.
     */
    void check(InternalRequest request) throws KvException {
        if (alarms.isEmpty()) {
            return;
        }
        if (has(AlarmType.CORRUPT) && changesData(request)) {
            throw new KvException(KvError.CORRUPT);
        }
        if (has(AlarmType.NOSPACE) && addsData(request)) {
            throw new KvException(KvError.NO_SPACE);
        }
    }

    private static boolean changesData(InternalRequest request) {
        return switch (request.getRequestCase()) {
            case PUT, DELETE_RANGE, TXN, COMPACTION, GRANT_LEASE, REVOKE_LEASE, JUDGE_LEASES -> true;
            case RENEW_LEASES, MEMBER_ATTRIBUTES, RETIRE_MEMBER, CLAIM_MEMBER, ALARM, REQUEST_NOT_SET -> false;
            case CHANGE_CATALOG, RAISE_REVISION -> false;
            case AUTH_ENABLE,
                    AUTH_DISABLE,
                    USER_ADD,
                    USER_DELETE,
                    USER_CHANGE_PASSWORD,
                    USER_GRANT_ROLE,
                    USER_REVOKE_ROLE,
                    ROLE_ADD,
                    ROLE_DELETE,
                    ROLE_GRANT_PERMISSION,
                    ROLE_REVOKE_PERMISSION,
                    SET_TOKEN_KEY,
                    COPY_AUTH -> false;
            case OPEN_SESSION, SESSION_WRITE -> false; // the write itself is checked when it is executed
        };
    }

    private static boolean addsData(InternalRequest request) {
        return !request.hasSessionWrite() && SpaceNeeded.by(request) > 0;
    }

    private static byte[] key(AlarmMember alarm) {
        var key = Arrays.copyOf(PREFIX, KEY_BYTES);
        BigEndian.putLong(key, PREFIX.length, alarm.getMemberID());
        BigEndian.putInt(key, KIND_AT, alarm.getAlarmValue());
        return key;
    }

    private static AlarmMember decode(byte[] key) {
        return AlarmMember.newBuilder()
                .setMemberID(BigEndian.getLong(key, PREFIX.length))
                .setAlarmValue(BigEndian.getInt(key, KIND_AT))
                .build();
    }
}
