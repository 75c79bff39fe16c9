package io.raftkv.server.catalog;

/**
 * A member of the first keyspace, as a place for replicas.
 *
 * @param id its member id
 * @param hasReported whether it has reported its failure domain and its free space. Until then it gets no replica
 * @param failureDomain the name of the machines that may fail together with it; empty if it fails alone
 * @param roomBytes its free disk space, roughly
 * @param health whether the leader of the first keyspace hears from it
 * @param draining whether an operator wants it to have no replicas
 * @param shrinks whether it is draining because the cluster shrinks. A replica that no other machine can take is then given up
 */
public record Machine(
        long id,
        boolean hasReported,
        String failureDomain,
        long roomBytes,
        Health health,
        boolean draining,
        boolean shrinks) {

    /** Whether the leader of the first keyspace hears from a machine. */
    public enum Health {
        /** The machine answers. */
        UP,
        /** The machine has not answered for some seconds, and gets no new replicas. */
        SILENT,
        /** The machine has not answered for so long that its replicas are replaced. */
        GONE
    }

    static Machine unknown(long id) {
        return new Machine(id, false, "", 0, Health.UP, false, false);
    }

    /** Whether it answers. */
    public boolean isUp() {
        return health == Health.UP;
    }

    /** Whether the two may fail together, and so must not have replicas of the same keyspace. */
    public boolean failsWith(Machine other) {
        return id == other.id || (!failureDomain.isEmpty() && failureDomain.equals(other.failureDomain));
    }
}
