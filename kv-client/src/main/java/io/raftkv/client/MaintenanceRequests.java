package io.raftkv.client;

import io.raftkv.client.proto.etcdserverpb.AlarmRequest;
import io.raftkv.client.proto.etcdserverpb.AlarmResponse;
import io.raftkv.client.proto.etcdserverpb.DefragmentRequest;
import io.raftkv.client.proto.etcdserverpb.HashKVRequest;
import io.raftkv.client.proto.etcdserverpb.MaintenanceGrpc;
import io.raftkv.client.proto.etcdserverpb.MoveLeaderRequest;
import io.raftkv.client.proto.etcdserverpb.StatusRequest;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** The requests of etcd's Maintenance service that have one response. {@link KvClient} states their contracts. */
final class MaintenanceRequests {

    private final RequestSender sender;

    MaintenanceRequests(RequestSender sender) {
        this.sender = sender;
    }

    CompletableFuture<Void> moveLeader(Endpoint leader, long target) {
        return Cancellation.withoutResult(sender.ask(
                leader,
                MaintenanceGrpc.getMoveLeaderMethod(),
                MoveLeaderRequest.newBuilder().setTargetID(target).build(),
                RequestKind.WRITE));
    }

    CompletableFuture<MemberStatus> status(Endpoint endpoint) {
        return Cancellation.map(
                sender.ask(endpoint, MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance()),
                ResponseMessages::of);
    }

    CompletableFuture<Void> defragment(Endpoint endpoint) {
        return Cancellation.withoutResult(
                sender.ask(endpoint, MaintenanceGrpc.getDefragmentMethod(), DefragmentRequest.getDefaultInstance()));
    }

    CompletableFuture<HashKvResult> hashKv(Endpoint endpoint, long revision) {
        var request = HashKVRequest.newBuilder().setRevision(revision).build();
        return Cancellation.map(sender.ask(endpoint, MaintenanceGrpc.getHashKVMethod(), request), ResponseMessages::of);
    }

    CompletableFuture<AlarmList> alarms() {
        return Cancellation.map(listAlarms(), ResponseMessages::of);
    }

    CompletableFuture<AlarmList> disarm(Predicate<Alarm.Type> isChosen) {
        return Cancellation.ofSteps(ended -> disarm(isChosen, ended));
    }

    private CompletableFuture<AlarmList> disarm(Predicate<Alarm.Type> isChosen, CompletableFuture<?> ended) {
        return Cancellation.until(ended, listAlarms()).thenCompose(active -> {
            var chosen = active.toBuilder().clearAlarms();
            CompletableFuture<?> cleared = CompletableFuture.completedFuture(null);
            for (var alarm : active.getAlarmsList()) {
                if (isChosen.test(ResponseMessages.of(alarm.getAlarm()))) {
                    chosen.addAlarms(alarm);
                    var request = AlarmRequest.newBuilder()
                            .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
                            .setMemberID(alarm.getMemberID())
                            .setAlarmValue(alarm.getAlarmValue())
                            .build();
                    cleared = cleared.thenCompose(before -> Cancellation.until(
                            ended,
                            sender.send(MaintenanceGrpc.getAlarmMethod(), request, RequestKind.REPEATABLE_WRITE)));
                }
            }
            return cleared.thenApply(all -> ResponseMessages.of(chosen.build()));
        });
    }

    private CompletableFuture<AlarmResponse> listAlarms() {
        return sender.send(MaintenanceGrpc.getAlarmMethod(), AlarmRequest.getDefaultInstance(), RequestKind.READ);
    }
}
