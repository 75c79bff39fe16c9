package io.raftkv.raft.internal.node;

import io.raftkv.raft.node.VersionedState;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The log entry that changes the version of a {@link VersionedState}, and the rule for proposing it.
 *
 * <p>Its payload is {@code "raftkv-sversion "} and the version (u32). A release of this library without versions takes that for a
 * malformed request of a session, and ignores it. Such a release must therefore be locked out before a rule changes. So a cluster
 * begins at version 0, which means 1 without a {@link StateHeader}, and first switches to 1, whose header those releases refuse.
 */
public final class VersionSwitch {
    private static final ByteBuffer PREFIX =
            StandardCharsets.US_ASCII.encode("raftkv-sversion ").asReadOnlyBuffer();

    /**
     * The versions of a running member.
     *
     * @param applied the one in force there
     * @param durable that of its saved state
     * @param max the newest that its program supports
     */
    public record Member(int applied, int durable, int max) {
        /** Stands for a member that is down, or of a release without versions. */
        public static final Member SILENT = new Member(0, 0, 1);
    }

    private VersionSwitch() {}

    /**
     * The entry that a leader should propose now, if any. The members must just have been asked: an earlier announcement says nothing
     * about a server that has gone back to its former program.
     *
     * @param members all of them, with the learners
     */
    public static Optional<ByteBuffer> next(Collection<Member> members) {
        int next = members.stream().mapToInt(Member::durable).min().orElse(0) + 1;
        boolean isDue = members.stream().allMatch(member -> member.max() >= Math.max(next, 2))
                && members.stream().anyMatch(member -> member.applied() < next);
        return isDue ? Optional.of(to(next)) : Optional.empty();
    }

    /** The payload of the entry. It has an effect only if the previous version is in force, so it may be repeated. */
    public static ByteBuffer to(int version) {
        return ByteBuffer.allocate(PREFIX.remaining() + Integer.BYTES)
                .put(PREFIX.duplicate())
                .putInt(version)
                .flip();
    }

    /** The version that a payload switches to; empty for any other command. */
    public static OptionalInt in(ByteBuffer payload) {
        int length = PREFIX.remaining();
        return payload.remaining() == length + Integer.BYTES
                        && payload.slice().limit(length).equals(PREFIX)
                ? OptionalInt.of(payload.slice().getInt(length))
                : OptionalInt.empty();
    }
}
