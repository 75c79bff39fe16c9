package io.raftkv.server.faults;

import io.raftkv.raft.sim.LinkConditions;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * One direction of a link through the {@link Proxy}, on which data can be held or delayed and connections can be
 * broken. Any thread may change it; connections notice at once.
 */
public final class Wire {

    private final Set<Pipe> pipes = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean hasNewConnection = new AtomicBoolean();
    private volatile boolean isCut;
    private volatile LinkConditions conditions = LinkConditions.GOOD;

    public boolean isCut() {
        return isCut;
    }

    /** Whether a connection uses this wire now. */
    public boolean isUsed() {
        return !pipes.isEmpty();
    }

    /** Whether a connection uses this wire now, or one was opened since the last call. */
    public boolean pollUse() {
        return hasNewConnection.getAndSet(false) || isUsed();
    }

    public LinkConditions conditions() {
        return conditions;
    }

    /** Holds all data from now on. Connections stay open and the data waits, as with TCP retransmissions. */
    public void cut() {
        isCut = true;
    }

    /** Lets all data through again. */
    public void mend() {
        isCut = false;
        pipes.forEach(Pipe::wake);
    }

    /** Sets the conditions for data from now on. */
    public void setConditions(LinkConditions conditions) {
        this.conditions = conditions;
    }

    /** Ends the delay of the data in transit, behind which all later data would have to wait. */
    public void expedite() {
        pipes.forEach(Pipe::expedite);
    }

    /** Breaks all existing connections, as if their peer were lost. */
    public void reset() {
        pipes.forEach(Pipe::reset);
    }

    void add(Pipe pipe) {
        pipes.add(pipe);
        hasNewConnection.set(true);
    }

    void remove(Pipe pipe) {
        pipes.remove(pipe);
    }
}
