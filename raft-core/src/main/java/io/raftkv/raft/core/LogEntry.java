package io.raftkv.raft.core;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * One entry of the replicated log (P 5.3): a command for the state machine and the term when the leader received it.
 *
 * <p>The pair of {@code proposer} and {@code proposal} identifies the client request behind the entry. The server that
 * accepted the request finds it again by this pair when it applies the entry, and answers the client. Both are 0 if no
 * client waits.
 *
 * @param index position in the log, 1 for the first entry
 * @param term term of the leader that appended it
 * @param type the purpose of the entry
 * @param proposer id of the server that accepted the request, 0 for none
 * @param proposal number of the request, unique at its proposer, 0 for none
 * @param payload the command, opaque here; never changed, and read only through {@link ByteBuffer#duplicate()}
 */
public record LogEntry(long index, long term, EntryType type, long proposer, long proposal, ByteBuffer payload) {

    /** The size of an entry without its payload, in bytes. Limits include it, so that empty entries count as well. */
    public static final int OVERHEAD_BYTES = 64;

    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0).asReadOnlyBuffer();

    /** The entry that opens a leader's term (P 8). */
    public static LogEntry noOp(long index, long term) {
        return new LogEntry(index, term, EntryType.NO_OP, 0, 0, NOTHING);
    }

    /** An entry that holds a command; {@code proposer} is the server that accepted it from a client. */
    public static LogEntry command(long index, long term, long proposer, Proposal proposal) {
        return new LogEntry(index, term, EntryType.COMMAND, proposer, proposal.number(), proposal.payload());
    }

    /**
     * An entry that holds a configuration; {@code proposer} and {@code proposal} identify the request for it, 0 for
     * none (P 6).
     */
    public static LogEntry configuration(
            long index, long term, long proposer, long proposal, Configuration configuration) {
        return new LogEntry(index, term, EntryType.CONFIGURATION, proposer, proposal, configuration.encode());
    }

    /** Index and term of this entry. */
    public LogPosition position() {
        return new LogPosition(index, term);
    }

    /** The size of this entry in bytes, as limits count it. */
    public int sizeInBytes() {
        return OVERHEAD_BYTES + payload.remaining();
    }

    /** The size of these entries together. */
    public static long sizeOf(List<LogEntry> entries) {
        long bytes = 0;
        for (LogEntry entry : entries) {
            bytes += entry.sizeInBytes();
        }
        return bytes;
    }

    /** Short, because lists of entries are printed in one line, such as {@code 5/t2 "x=1"} for index 5 and term 2. */
    @Override
    public String toString() {
        return position() + " " + (type == EntryType.COMMAND ? DebugText.command(payload) : type);
    }
}
