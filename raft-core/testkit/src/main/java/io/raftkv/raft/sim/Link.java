package io.raftkv.raft.sim;

/**
 * One direction between two servers.
 *
 * @param from id of the sender
 * @param to id of the receiver
 */
public record Link(long from, long to) {

    @Override
    public String toString() {
        return "S" + from + " → S" + to;
    }
}
