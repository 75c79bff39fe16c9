package io.raftkv.client;

import io.raftkv.client.proto.raftkv.KeyspaceStatus;
import io.raftkv.client.proto.raftkv.KeyspaceStatusResponse;
import io.raftkv.client.proto.raftkv.MachineStatus;
import java.util.List;

/**
 * The keyspaces of a cluster besides the first, and the machines that carry them.
 *
 * @param keyspaces ordered by name
 * @param machines ordered by name
 */
public record KeyspaceList(List<Keyspace> keyspaces, List<Machine> machines) {

    /** Copies the lists. */
    public KeyspaceList {
        keyspaces = List.copyOf(keyspaces);
        machines = List.copyOf(machines);
    }

    /** How a keyspace is doing. The cluster notices a silent machine after a few seconds. */
    public enum Condition {
        /** The keyspace has not had a leader yet. */
        STARTING,
        /** The keyspace serves requests, and has all its replicas. */
        READY,
        /** The keyspace serves requests, and a replica is joining or leaving. */
        MOVING,
        /** The keyspace serves requests, but has fewer working replicas than it should. */
        DEGRADED,
        /** Too few of its replicas work for it to serve. */
        NO_MAJORITY,
        /** A later release has reported something that this one does not know. */
        UNKNOWN
    }

    /**
     * A keyspace.
     *
     * @param name what clients call it
     * @param condition how it is doing
     * @param wantedReplicas how many replicas it should have
     * @param quotaBytes the maximum size of its store; 0 for that of the first keyspace
     * @param leader the machine of its last known leader; empty if there is none
     * @param replicas from the oldest to the newest
     * @param notes sentences about what is under way or planned, and what it waits for
     */
    public record Keyspace(
            String name,
            Condition condition,
            int wantedReplicas,
            long quotaBytes,
            String leader,
            List<Replica> replicas,
            List<String> notes) {}

    /**
     * A replica.
     *
     * @param id its member id in its keyspace
     * @param machine the name of its machine
     * @param machineId the id of that machine
     * @param state {@code planned}, {@code joining}, {@code voter}, {@code leaving} or {@code lost}
     */
    public record Replica(long id, String machine, long machineId, String state) {}

    /**
     * A machine.
     *
     * @param id its member id in the first keyspace
     * @param name its member's name
     * @param failureDomain empty if it has none
     * @param health {@code up}, {@code silent}, {@code gone}, or {@code unknown} until it has reported
     * @param draining whether it should have no replicas
     * @param roomBytes its free disk space, roughly
     * @param replicas how many replicas it has, besides that of the first keyspace
     * @param leaders how many of them lead
     */
    public record Machine(
            long id,
            String name,
            String failureDomain,
            String health,
            boolean draining,
            long roomBytes,
            int replicas,
            int leaders) {}

    static KeyspaceList of(KeyspaceStatusResponse response) {
        return new KeyspaceList(
                response.getKeyspacesList().stream().map(KeyspaceList::of).toList(),
                response.getMachinesList().stream().map(KeyspaceList::of).toList());
    }

    private static Keyspace of(KeyspaceStatus status) {
        return new Keyspace(
                status.getName(),
                status.getCondition() == KeyspaceStatus.Condition.UNRECOGNIZED
                        ? Condition.UNKNOWN
                        : Condition.valueOf(status.getCondition().name()),
                status.getWantedReplicas(),
                status.getQuotaBytes(),
                status.getLeader(),
                status.getReplicasList().stream()
                        .map(each -> new Replica(each.getId(), each.getMachine(), each.getMachineId(), each.getState()))
                        .toList(),
                List.copyOf(status.getNotesList()));
    }

    private static Machine of(MachineStatus status) {
        return new Machine(
                status.getId(),
                status.getName(),
                status.getFailureDomain(),
                status.getHealth(),
                status.getDraining(),
                status.getRoomBytes(),
                status.getReplicas(),
                status.getLeaders());
    }
}
