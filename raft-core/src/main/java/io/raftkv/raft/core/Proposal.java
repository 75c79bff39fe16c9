package io.raftkv.raft.core;

import java.nio.ByteBuffer;

/**
 * A command that a client proposes for the log.
 *
 * @param number identifies the proposal. A server starts counting at a random number each time it starts. Numbers that
 *     differ only in the lowest {@link #RUN_BITS} bits belong to the same start; that two starts share the other bits,
 *     and could use a number twice, happens once in 16 million
 * @param payload the command, opaque here and never changed
 */
public record Proposal(long number, ByteBuffer payload) {

    /** The number of low bits that a server uses for counting after a start: enough for 2^40 proposals. */
    public static final int RUN_BITS = 40;

    /** The size of this proposal in bytes, as limits count it: the same as that of its entry. */
    public int sizeInBytes() {
        return LogEntry.OVERHEAD_BYTES + payload.remaining();
    }

    /** Short, such as {@code #7 "x=1"} for number 7, or {@code #7 (12 B)} for 12 bytes that are not text. */
    @Override
    public String toString() {
        return "#" + number + " " + DebugText.command(payload);
    }
}
