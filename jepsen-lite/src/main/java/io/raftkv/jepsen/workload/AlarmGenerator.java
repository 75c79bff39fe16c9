package io.raftkv.jepsen.workload;

import static io.raftkv.jepsen.workload.Chance.anyOf;

import io.raftkv.client.proto.etcdserverpb.AlarmRequest;
import io.raftkv.client.proto.etcdserverpb.AlarmRequest.AlarmAction;
import io.raftkv.client.proto.etcdserverpb.AlarmType;
import io.raftkv.jepsen.model.EtcdMessage;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Raises alarms, lists them, and clears them a few operations later. Each alarm names another member, which need not
 * exist, so that an answer shows which request has raised it.
 */
final class AlarmGenerator {
    /** Lower ids are left to the nemesis. */
    private static final long FIRST_MEMBER = 101;

    private static final int OPERATIONS_PER_ALARM = 8;

    /** The alarms that may be active, by member. */
    private final SortedMap<Long, AlarmType> active = new TreeMap<>();

    /** The alarms whose activation has no answer. It may arrive after they were cleared. */
    private final SortedMap<Long, AlarmType> doubtful = new TreeMap<>();

    private long nextMember = FIRST_MEMBER;

    /** Raises an alarm, or lists them. */
    Attempt next(RandomGenerator random) {
        if (!active.isEmpty() || random.nextBoolean()) {
            return list(random);
        }
        return request(
                AlarmAction.ACTIVATE, nextMember++, random.nextInt(4) == 0 ? AlarmType.CORRUPT : AlarmType.NOSPACE);
    }

    /** Now and then, the next request about an alarm that may be active. Otherwise null. */
    @Nullable
    Attempt followUp(RandomGenerator random) {
        if (active.isEmpty() || random.nextInt(OPERATIONS_PER_ALARM / 2) > 0) {
            return null;
        }
        var first = active.firstEntry();
        return switch (random.nextInt(8)) {
            case 0, 1 -> list(random);
            // Clearing one alarm must leave another one active.
            case 2 -> request(AlarmAction.ACTIVATE, nextMember++, first.getValue());
            default -> request(AlarmAction.DEACTIVATE, first.getKey(), first.getValue());
        };
    }

    /** Clears all alarms that may be active. */
    Stream<Attempt> clearAll() {
        var all = new TreeMap<>(doubtful);
        all.putAll(active);
        return all.entrySet().stream().map(alarm -> request(AlarmAction.DEACTIVATE, alarm.getKey(), alarm.getValue()));
    }

    private static Attempt list(RandomGenerator random) {
        var kinds = List.of(AlarmType.NONE, AlarmType.NONE, AlarmType.NOSPACE, AlarmType.CORRUPT);
        return request(AlarmAction.GET, 0, anyOf(random, kinds));
    }

    private static Attempt request(AlarmAction action, long member, AlarmType kind) {
        var request =
                AlarmRequest.newBuilder().setAction(action).setMemberID(member).setAlarm(kind);
        return StoreAttempts.of("Alarm", request.build(), Store::alarm);
    }

    /** Notes the end of a request about alarms. The response is null if there is none. */
    void ended(EtcdMessage request, @Nullable EtcdMessage response) {
        long member = request.number("memberID");
        if (request.text("action").equals("ACTIVATE")) {
            active.put(member, AlarmType.valueOf(request.text("alarm")));
            if (response == null) {
                doubtful.put(member, AlarmType.valueOf(request.text("alarm")));
            }
        } else if (response != null && request.text("action").equals("DEACTIVATE")) {
            active.remove(member);
        } else if (response != null) {
            for (EtcdMessage alarm : response.messages("alarms")) {
                AlarmType late = doubtful.get(alarm.number("memberID"));
                if (late != null) {
                    active.put(alarm.number("memberID"), late);
                }
            }
        }
    }
}
