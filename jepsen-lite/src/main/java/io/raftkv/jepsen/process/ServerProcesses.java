package io.raftkv.jepsen.process;

import io.raftkv.raft.sim.Cluster;
import java.util.List;

/** What {@link ProcessNemesis} does to the processes of any kind of server. */
interface ServerProcesses extends Cluster {
    ServerLocation place(long id);

    /** The processes of a server; none if it does not run. */
    List<TestedProcess> processesOf(long id);

    /** Returns whether the server was running. */
    boolean kill(long id);

    /** Starts a server unless it runs. */
    void restart(long id);

    /** Returns whether the server was running, and not paused. */
    boolean pause(long id);

    void resume(long id);
}
