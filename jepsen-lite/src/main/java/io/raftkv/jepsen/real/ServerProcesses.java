package io.raftkv.jepsen.real;

import io.raftkv.jepsen.os.ServerLocation;
import io.raftkv.raft.sim.Cluster;

/** What {@link ProcessNemesis} does to the processes of any kind of server. */
public interface ServerProcesses extends Cluster {
    ServerLocation place(long id);

    ProcessTable table();

    /** Returns whether the server was running. */
    boolean kill(long id);

    /** Starts a server unless it runs. */
    void restart(long id);

    /** Returns whether the server was running, and not paused. */
    boolean pause(long id);

    void resume(long id);
}
