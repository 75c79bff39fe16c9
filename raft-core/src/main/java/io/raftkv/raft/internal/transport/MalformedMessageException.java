package io.raftkv.raft.internal.transport;

/** A received message is invalid: no correct peer would send it to this server. It has had no effect. */
public final class MalformedMessageException extends Exception {
    private static final long serialVersionUID = 1;

    /** Kinds of invalid messages, used as a metric's tag. */
    public enum Kind {
        /** Not an envelope, or of an unknown type, which a newer server may send. */
        UNREADABLE,
        /** The sender, receiver, group or cluster differs from that of the stream. */
        MISADDRESSED,
        /** Has an impossible value, such as a negative index. */
        IMPOSSIBLE,
        /** The bytes of a snapshot differ from those that the sender read from its disk. */
        DAMAGED,
        /** Larger than allowed. The message is not read, and the stream ends. */
        OVERSIZED
    }

    private final Kind kind;

    public MalformedMessageException(Kind kind, String message) {
        super(message);
        this.kind = kind;
    }

    public Kind kind() {
        return kind;
    }
}
