package io.raftkv.raft.session;

import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The commands of sessions in the log, and their results. Numbers are big-endian.
 *
 * <pre>
 * command: magic (8) | kind (1) | session (8) | nonce (8) | number (8) | answered (8) | the client's command
 * result:  magic (8) | outcome (1) | the state's result, or the id of a new session
 * </pre>
 */
final class SessionFormat {
    /** Also begins a saved state with sessions. Another format needs another last byte. */
    static final long MAGIC = 0x7261_6674_6b76_2d73L; // "raftkv-s"

    private static final int HEADER_BYTES = Long.BYTES + 1;
    private static final int REQUEST_BYTES = HEADER_BYTES + 4 * Long.BYTES;

    /** The position of a constant is its code. */
    enum Kind {
        /** RegisterClient in D Figure 6.1. */
        REGISTER,
        /** ClientRequest in D Figure 6.1. */
        COMMAND,
        CLOSE
    }

    /** The position of a constant is its code. */
    enum Outcome {
        OK,
        /** The session has ended, or its client no longer waits for this number. This copy of the command had no effect. */
        SESSION_EXPIRED,
        MALFORMED
    }

    private static final List<Kind> KINDS = List.of(Kind.values());
    private static final List<Outcome> OUTCOMES = List.of(Outcome.values());

    /**
     * A command of a session.
     *
     * @param nonce a random number of the client. A cluster that has lost entries in a recovery gives out ids again, and
     *     must not take one client for another
     */
    record Request(Kind kind, long session, long nonce, long number, long answered, ByteBuffer command) {
        ByteBuffer encode() {
            return ByteBuffer.allocate(REQUEST_BYTES + command.remaining())
                    .putLong(MAGIC)
                    .put((byte) KINDS.indexOf(kind))
                    .putLong(session)
                    .putLong(nonce)
                    .putLong(number)
                    .putLong(answered)
                    .put(command.duplicate())
                    .flip();
        }

        /** Null if the bytes are no request. */
        static @Nullable Request decode(ByteBuffer bytes) {
            if (!hasMagic(bytes) || bytes.remaining() < REQUEST_BYTES) {
                return null;
            }
            ByteBuffer in = bytes.slice().position(Long.BYTES);
            int kind = Byte.toUnsignedInt(in.get());
            return kind >= KINDS.size()
                    ? null
                    : new Request(KINDS.get(kind), in.getLong(), in.getLong(), in.getLong(), in.getLong(), in.slice());
        }
    }

    /** The result of a request. */
    record Reply(Outcome outcome, ByteBuffer result) {
        Reply(Outcome outcome) {
            this(outcome, ByteBuffer.allocate(0));
        }

        ByteBuffer encode() {
            return ByteBuffer.allocate(HEADER_BYTES + result.remaining())
                    .putLong(MAGIC)
                    .put((byte) OUTCOMES.indexOf(outcome))
                    .put(result.duplicate())
                    .flip();
        }

        /** @throws IllegalStateException if the bytes are not from {@link ClientSessions} */
        static Reply decode(@Nullable ByteBuffer bytes) {
            if (bytes != null && hasMagic(bytes) && bytes.remaining() >= HEADER_BYTES) {
                ByteBuffer in = bytes.slice().position(Long.BYTES);
                int outcome = Byte.toUnsignedInt(in.get());
                if (outcome < OUTCOMES.indexOf(Outcome.MALFORMED)) {
                    return new Reply(OUTCOMES.get(outcome), in.slice());
                }
            }
            throw new IllegalStateException(
                    "the state machine does not understand sessions; wrap its state in ClientSessions on every server");
        }
    }

    private SessionFormat() {}

    static boolean hasMagic(ByteBuffer bytes) {
        return bytes.remaining() >= Long.BYTES && bytes.slice().getLong() == MAGIC;
    }
}
