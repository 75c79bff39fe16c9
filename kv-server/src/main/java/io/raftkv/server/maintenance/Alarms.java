package io.raftkv.server.maintenance;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.raftkv.client.proto.etcdserverpb.AlarmRequest;
import io.raftkv.client.proto.etcdserverpb.AlarmResponse;
import io.raftkv.client.proto.etcdserverpb.AlarmType;
import io.raftkv.server.kv.ReplicatedStore;
import io.raftkv.server.permissions.Access;
import io.raftkv.server.permissions.Caller;
import io.raftkv.server.proto.InternalRequest;
import io.raftkv.server.state.MvccStore;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Lists, raises and clears the alarms of the cluster, on any member. All methods return immediately. Futures fail
 * as those of {@link ReplicatedStore} do.
 */
public record Alarms(ReplicatedStore replicated, MvccStore store) {

    /** Registers a gauge for each kind of alarm. */
    public void register(MeterRegistry registry) {
        for (var kind : List.of(AlarmType.NOSPACE, AlarmType.CORRUPT)) {
            Gauge.builder(
                            "raftkv.alarms",
                            () -> store.alarms().list(kind.getNumber()).size())
                    .description("Members with an active alarm of this kind")
                    .tag("alarm", kind.name())
                    .register(registry);
        }
    }

    /**
     * Processes a client's request. Any user may list the alarms, and only the role root may change them. Listing is
     * linearizable, so it shows an alarm that was just raised or cleared.
     */
    public CompletableFuture<AlarmResponse> request(AlarmRequest request, Caller caller) {
        if (request.getAction() != AlarmRequest.AlarmAction.GET) {
            return change(request, caller);
        }
        return replicated.read(() -> {
            var alarms = store.alarms().list(request.getAlarmValue());
            new Access(store.auth(), caller).requireUser();
            return AlarmResponse.newBuilder()
                    .setHeader(store.header())
                    .addAllAlarms(alarms)
                    .build();
        });
    }

    /**
     * Raises an alarm for a member.
     *
     * @param member the id of the member, or 0 if the alarm concerns the whole cluster
     */
    CompletableFuture<AlarmResponse> raise(long member, AlarmType kind) {
        return change(
                AlarmRequest.newBuilder()
                        .setAction(AlarmRequest.AlarmAction.ACTIVATE)
                        .setMemberID(member)
                        .setAlarm(kind)
                        .build(),
                Caller.MEMBER);
    }

    private CompletableFuture<AlarmResponse> change(AlarmRequest request, Caller caller) {
        var entry = InternalRequest.newBuilder().setAlarm(request).build();
        return replicated.as(caller).proposeAsCaller(entry, AlarmResponse.class);
    }
}
