package io.raftkv.server.faults;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * One direction of a link through the {@link Proxy}, on which data can be held or delayed and connections can be
 * broken. Any thread may change it; connections notice at once.
 */
public final class Wire {

    /**
     * What a wire does to the data that it lets through. TCP neither reorders nor duplicates them.
     *
     * @param lossPercent the share of lost packets, of which some break the connection
     */
    public record Conditions(Duration minDelay, Duration maxDelay, int lossPercent, long bytesPerSecond) {
        /** The value of {@link #bytesPerSecond} for unlimited bandwidth. */
        public static final long UNLIMITED = Long.MAX_VALUE;

        public static final Conditions GOOD = delayedBy(Duration.ZERO);

        public static Conditions delayedBy(Duration delay) {
            return new Conditions(delay, delay, 0, UNLIMITED);
        }
    }

    private final Set<Pipe> pipes = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean hasNewConnection = new AtomicBoolean();
    private volatile boolean isCut;
    private volatile Conditions conditions = Conditions.GOOD;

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

    public Conditions conditions() {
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
    public void setConditions(Conditions conditions) {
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
