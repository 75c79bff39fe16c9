package io.raftkv.raft.internal.node.request;

import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.node.RaftStatus;
import java.util.function.Supplier;

/**
 * Refuses commands that are too large. An entry that no message can carry would never be committed, and neither would any
 * entry after it.
 *
 * @param maxPayloadBytes of the transport, which does not matter to a server that is the only member
 */
public record CommandLimit(int maxCommandBytes, int maxPayloadBytes, Supplier<RaftStatus> status) {

    /** Throws {@link IllegalArgumentException} if a command is too large, and names the setting that must be raised. */
    public void check(int bytes) {
        if (bytes > maxCommandBytes) {
            throw new IllegalArgumentException(
                    "a command of " + bytes + " bytes is larger than maxCommandBytes, which is " + maxCommandBytes);
        }
        int carried = Math.max(0, maxPayloadBytes - LogEntry.OVERHEAD_BYTES);
        if (bytes > carried && status.get().configuration().members().size() != 1) {
            throw new IllegalArgumentException("a command of " + bytes + " bytes is larger than the " + carried
                    + " that the transport can carry; raise its maxMessageBytes on all servers");
        }
    }
}
