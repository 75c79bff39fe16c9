package io.raftkv.raft.sim;

import java.util.List;

/** What a {@link Fault} must know about a cluster, whether it is simulated or consists of real processes. */
public interface Cluster {

    /**
     * Ids of all servers, running or not, in the order of their machines. Ids of servers that were never rebuilt are
     * ascending.
     */
    List<Long> ids();

    /**
     * The servers that currently consider themselves the leader, in the order of {@link #ids}: none, one, or also a
     * deposed one.
     */
    List<Long> leaders();

    /**
     * The server that is now on the machine of this one: itself, or the one that has replaced it since it was rebuilt.
     */
    default long identityOf(long id) {
        return id;
    }
}
