package io.raftkv.server.keyspace;

import io.raftkv.client.proto.raftkv.KeyspaceStatus;
import io.raftkv.client.proto.raftkv.KeyspaceStatus.Condition;
import io.raftkv.client.proto.raftkv.KeyspaceStatusResponse;
import io.raftkv.client.proto.raftkv.MachineStatus;
import io.raftkv.client.proto.raftkv.ReplicaStatus;
import io.raftkv.server.catalog.Assignment;
import io.raftkv.server.catalog.Keyspace;
import io.raftkv.server.catalog.Machine;
import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Describes keyspaces and machines to an operator.
 *
 * @param states what replicas have reported, by their ids
 */
record StatusReport(Layout layout, PlacementPlan plan, Map<Long, ReplicaSurvey.State> states) {

    KeyspaceStatusResponse of(Collection<Keyspace> keyspaces) {
        var response = KeyspaceStatusResponse.newBuilder();
        keyspaces.stream()
                .sorted(Comparator.comparing(Keyspace::name))
                .map(this::of)
                .forEach(response::addKeyspaces);
        layout.members().stream()
                .map(this::of)
                .sorted(Comparator.comparing(MachineStatus::getName))
                .forEach(response::addMachines);
        return response.build();
    }

    private KeyspaceStatus of(Keyspace keyspace) {
        Assignment leader = leaderOf(keyspace);
        var status = KeyspaceStatus.newBuilder()
                .setName(keyspace.name())
                .setGroup(keyspace.group())
                .setWantedReplicas(keyspace.wantedReplicas())
                .setQuotaBytes(keyspace.quotaBytes())
                .setRate(layout.catalog().rateOf(keyspace.group()))
                .setCondition(conditionOf(layout, keyspace))
                .setLeader(leader == null ? "" : layout.nameOf(leader.machine()));
        for (Assignment replica : keyspace.replicas()) {
            status.addReplicas(ReplicaStatus.newBuilder()
                    .setId(replica.server())
                    .setMachineId(replica.machine())
                    .setMachine(layout.nameOf(replica.machine()))
                    .setState(stateOf(keyspace, replica)));
            String activity = activityOf(keyspace, replica);
            if (activity != null) {
                status.addNotes("the replica on " + layout.nameOf(replica.machine()) + " " + activity);
            }
        }
        keyspace.replicas().stream()
                .map(replica -> states.get(replica.server()))
                .filter(Objects::nonNull)
                .flatMap(state -> state.alarms().stream())
                .distinct()
                .forEach(alarm -> status.addAlarms(alarm)
                        .addNotes("refuses writes because of the alarm " + alarm + "; kvctl diagnose says what to do"));
        plan.about(keyspace.group()).forEach(note -> status.addNotes((note.isStep() ? "next: " : "") + note.text()));
        return status.build();
    }

    private @Nullable Assignment leaderOf(Keyspace keyspace) {
        Assignment leader = keyspace.replica(keyspace.leader());
        return leader != null && layout.works(leader) && layout.hasMajority(keyspace) ? leader : null;
    }

    static Condition conditionOf(Layout layout, Keyspace keyspace) {
        if (!layout.catalog().needsInitialMembers(keyspace) && !layout.hasMajority(keyspace)) {
            return Condition.NO_MAJORITY;
        }
        if (keyspace.term() == 0) {
            return Condition.STARTING;
        }
        if (layout.workingVoters(keyspace) < keyspace.wantedReplicas()) {
            return Condition.DEGRADED;
        }
        return keyspace.isMoving() || keyspace.replicas().size() > keyspace.wantedReplicas()
                ? Condition.MOVING
                : Condition.READY;
    }

    private static String stateOf(Keyspace keyspace, Assignment replica) {
        if (replica.isLost() || replica.isLeaving()) {
            return replica.isLost() ? "lost" : "leaving";
        }
        if (replica.stage() == Assignment.Stage.PLANNED) {
            return "planned";
        }
        return keyspace.votes(replica) ? "voter" : "joining";
    }

    private @Nullable String activityOf(Keyspace keyspace, Assignment replica) {
        if (replica.isLost()) {
            return "is lost, because " + replica.trouble();
        }
        if (replica.isLeaving()) {
            boolean waits = keyspace.staying().stream().filter(keyspace::votes).count() < keyspace.wantedReplicas();
            return (waits ? "leaves once its successor votes" : "is leaving") + ", because " + replica.whyLeaving();
        }
        if (!layout.works(replica)) {
            return "does not answer";
        }
        if (replica.stage() == Assignment.Stage.PLANNED) {
            return "is being created";
        }
        if (!keyspace.votes(replica)) {
            return "is catching up";
        }
        return replica.server() == keyspace.preferred() ? "is taking over the leadership" : null;
    }

    private MachineStatus of(Machine machine) {
        var status = MachineStatus.newBuilder()
                .setId(machine.id())
                .setName(layout.nameOf(machine.id()))
                .setFailureDomain(machine.failureDomain())
                .setHealth(
                        machine.isUp() && !machine.hasReported()
                                ? "unknown"
                                : machine.health().name().toLowerCase(Locale.ROOT))
                .setDraining(machine.draining())
                .setRoomBytes(machine.roomBytes());
        for (Keyspace keyspace : layout.catalog().keyspaces()) {
            Assignment replica = keyspace.replicaOn(machine.id());
            if (replica != null) {
                status.setReplicas(status.getReplicas() + 1);
                status.setLeaders(status.getLeaders() + (replica.equals(leaderOf(keyspace)) ? 1 : 0));
            }
        }
        return status.build();
    }
}
