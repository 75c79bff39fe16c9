package io.raftkv.jepsen.sim.internal;

import io.raftkv.client.proto.etcdserverpb.AlarmMember;
import io.raftkv.client.proto.etcdserverpb.AlarmRequest;
import io.raftkv.client.proto.etcdserverpb.AlarmRequest.AlarmAction;
import io.raftkv.client.proto.etcdserverpb.AlarmResponse;
import io.raftkv.client.proto.etcdserverpb.AlarmType;
import io.raftkv.jepsen.workload.internal.Etcd;
import io.raftkv.raft.sim.Fault;
import io.raftkv.raft.sim.Simulation;
import io.raftkv.raft.sim.Target;
import io.raftkv.server.proto.InternalRequest;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** Injects the faults that concern the store, and overload by extra clients. */
final class ServiceFaults {

    /** Any member will do, because the alarm of one stops the writes of all. */
    private static final AlarmMember ALARM =
            AlarmMember.newBuilder().setMemberID(1).setAlarm(AlarmType.NOSPACE).build();

    private static final long BETWEEN_LOOKS_NANOS = 250_000_000;

    private final Simulation simulation;
    private final SimulatedServers servers;
    private final BackgroundLoad load;
    private boolean isAlarmWanted;
    private boolean isAlarmWatched;
    private boolean isHealed;

    ServiceFaults(Simulation simulation, SimulatedServers servers, BackgroundLoad load) {
        this.simulation = simulation;
        this.servers = servers;
        this.load = load;
    }

    /** Injects a fault now. The result says later whether it took effect. */
    BooleanSupplier inject(Fault.OfService fault) {
        return switch (fault) {
            case Fault.Compact(long keep) -> compact(keep);
            case Fault.Defragment(Target target, Duration lasts) -> defragment(target, lasts);
            case Fault.NoSpace(boolean isActive) -> isActive ? raiseAlarm() : clearAlarm();
            case Fault.Overload(int requestsPerSecond) -> {
                load.leave();
                yield requestsPerSecond == 0 ? noEffect() : load.come(requestsPerSecond);
            }
            case Fault.BadClients onlyReal -> noEffect();
            case Fault.ClientLinks links -> noEffect();
            case Fault.HealClients heal -> noEffect();
            case Fault.Silence silence -> noEffect();
            case Fault.OfKeyspaces ofOthers -> noEffect();
        };
    }

    /** Stops the extra clients, and clears all alarms, also those that clients have raised. */
    void heal() {
        load.leave();
        isAlarmWanted = false;
        isHealed = true;
        startWatching();
    }

    private BooleanSupplier raiseAlarm() {
        isAlarmWanted = true;
        startWatching();
        return servers.cluster().leaders().stream()
                .findFirst()
                .map(leader -> change(leader, AlarmAction.ACTIVATE, ALARM))
                .orElse(noEffect());
    }

    private BooleanSupplier clearAlarm() {
        isAlarmWanted = false;
        return noEffect();
    }

    private void startWatching() {
        if (!isAlarmWatched) {
            isAlarmWatched = true;
            watchAlarms();
        }
    }

    /** Clears alarms again and again, because a delayed request may still raise one. A leader may be a deposed one. */
    private void watchAlarms() {
        for (long leader : servers.cluster().leaders()) {
            for (AlarmMember alarm : servers.alarmsOf(leader)) {
                if (alarm.equals(ALARM) ? !isAlarmWanted : isHealed) {
                    var _ = change(leader, AlarmAction.DEACTIVATE, alarm);
                }
            }
        }
        simulation.schedule(BETWEEN_LOOKS_NANOS, this::watchAlarms);
    }

    private BooleanSupplier change(long leader, AlarmAction action, AlarmMember alarm) {
        var request = AlarmRequest.newBuilder()
                .setAction(action)
                .setMemberID(alarm.getMemberID())
                .setAlarm(alarm.getAlarm());
        var answer = servers.replicated(leader)
                .propose(InternalRequest.newBuilder().setAlarm(request).build(), AlarmResponse.class);
        return () -> answer.isDone() && !answer.isCompletedExceptionally();
    }

    /** Compacts the store through a leader, or through any running server if there is none. */
    private BooleanSupplier compact(long keep) {
        var cluster = servers.cluster();
        return Stream.concat(cluster.leaders().stream(), cluster.ids().stream())
                .filter(cluster::isRunning)
                .findFirst()
                .map(server -> compactAt(server, keep))
                .orElse(noEffect());
    }

    private BooleanSupplier compactAt(long server, long keep) {
        long revision = servers.revisionOf(server) - keep;
        if (revision <= 0) {
            return noEffect();
        }
        var answer = servers.replicated(server).compact(Etcd.compact(revision));
        return () -> answer.isDone() && !answer.isCompletedExceptionally();
    }

    private BooleanSupplier defragment(Target target, Duration lasts) {
        var cluster = servers.cluster();
        List<BooleanSupplier> each = target.in(cluster).stream()
                .filter(cluster::isRunning)
                .map(server -> servers.defragment(server, lasts))
                .toList();
        return () -> lasts.isPositive() && each.stream().anyMatch(BooleanSupplier::getAsBoolean);
    }

    private static BooleanSupplier noEffect() {
        return Boolean.FALSE::booleanValue;
    }
}
