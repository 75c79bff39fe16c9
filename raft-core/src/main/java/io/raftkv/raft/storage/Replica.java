package io.raftkv.raft.storage;

/**
 * One server of one Raft group, in a process that runs servers of many groups.
 *
 * @param group id of the group, not 0
 * @param server id of the server within the group, not 0. A server that was deleted must never get the same id again
 */
public record Replica(long group, long server) {

    /**
     * Checks the ids.
     *
     * @throws IllegalArgumentException if one of them is 0
     */
    public Replica {
        if (group == 0 || server == 0) {
            throw new IllegalArgumentException("a replica needs ids other than 0, but group=" + Long.toHexString(group)
                    + " and server=" + Long.toHexString(server));
        }
    }

    /** Both ids in hexadecimal, such as {@code 2-1f}. This is also the name of the replica's directory. */
    @Override
    public String toString() {
        return Long.toHexString(group) + "-" + Long.toHexString(server);
    }
}
