package io.raftkv.raft.node;

import io.raftkv.raft.core.Refusal;
import org.jspecify.annotations.Nullable;

/**
 * Why a proposal, a read or another request failed. The type says whether the request had an effect: after {@link
 * OutcomeUnknown} the command may have taken effect, may still do so, or never will. After every other exception it has
 * not taken effect and will not.
 */
public abstract sealed class RaftException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private RaftException(String message) {
        this(message, null);
    }

    private RaftException(String message, @Nullable Throwable cause) {
        // Thrown once per request when a leader is lost, so a stack trace would be expensive.
        super(message, cause, false, false);
    }

    /** No leader was reachable within the timeout. The request had no effect. */
    public static sealed class NoLeader extends RaftException {
        private static final long serialVersionUID = 1;

        public NoLeader(String message) {
            super(message);
        }
    }

    /** A leader's job has proposed a command, but its node no longer leads in the job's term. The command had no effect. */
    public static final class Deposed extends NoLeader {
        private static final long serialVersionUID = 1;

        public Deposed(String message) {
            super(message);
        }
    }

    /** The leader or the connection to it was lost before it answered, or no answer came in time. */
    public static final class OutcomeUnknown extends RaftException {
        private static final long serialVersionUID = 1;

        public OutcomeUnknown(String message) {
            super(message);
        }

        public OutcomeUnknown(String message, Throwable cause) {
            super(message, cause);
        }
    }

    /** This server did not apply the entries that a read must see in time. The read can be repeated. */
    public static final class TimedOut extends RaftException {
        private static final long serialVersionUID = 1;

        public TimedOut(String message) {
            super(message);
        }
    }

    /** A queue or window is full. The request had no effect; try again later. */
    public static final class Overloaded extends RaftException {
        private static final long serialVersionUID = 1;

        public Overloaded(String message) {
            super(message);
        }
    }

    /** The disk of this server, of the leader, or of too many followers is nearly full. The request had no effect; free some space. */
    public static final class DiskFull extends RaftException {
        private static final long serialVersionUID = 1;

        public DiskFull(String message) {
            super(message);
        }
    }

    /** A membership change was refused; {@link #refusal()} gives the reason. It had no effect. */
    public static final class ChangeRefused extends RaftException {
        private static final long serialVersionUID = 1;

        private final Refusal refusal;

        public ChangeRefused(Refusal refusal, String message) {
            super(message);
            this.refusal = refusal;
        }

        /** The reason. */
        public Refusal refusal() {
            return refusal;
        }
    }

    /** The leadership was not transferred: this server is not the leader, or the target did not take over in time, though it still may. */
    public static final class TransferFailed extends RaftException {
        private static final long serialVersionUID = 1;

        public TransferFailed(String message) {
            super(message);
        }
    }

    /** The node has stopped or is stopping, or its state differs from that of a majority. The request had no effect. */
    public static sealed class Stopped extends RaftException {
        private static final long serialVersionUID = 1;

        public Stopped(String message) {
            super(message);
        }

        public Stopped(String message, @Nullable Throwable cause) {
            super(message, cause);
        }
    }

    /** The node was removed from its cluster. The request had no effect; use another server, and close this one. */
    public static final class Removed extends Stopped {
        private static final long serialVersionUID = 1;

        public Removed(String message) {
            super(message);
        }
    }
}
