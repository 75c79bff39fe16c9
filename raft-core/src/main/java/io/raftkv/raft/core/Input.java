package io.raftkv.raft.core;

import java.util.List;

/** Every event that a server can handle: the arguments of {@link Raft#handle}. */
public sealed interface Input {

    /** A message arrived from a peer, or from this server itself once its own writes are durable. */
    record MessageReceived(Message message) implements Input {}

    /** Time has passed, and {@link Raft#nextDeadline()} may have been reached. */
    record Tick() implements Input {}

    /**
     * The connection to the leader broke, and a new one was refused. This is only a hint that the leader has died, because a
     * firewall looks the same. It is safe at any moment.
     */
    record LeaderUnreachable() implements Input {}

    /** Clients of this server propose commands. */
    record Proposed(List<Proposal> proposals) implements Input {}

    /**
     * Clients of this server request a read of the latest committed state (D 6.4).
     *
     * @param readId identifies the attempt; this server never uses an id twice, not even after a restart
     */
    record ReadRequested(long readId) implements Input {}

    /**
     * The entries that {@link Effects.ReadEntries} asked for.
     *
     * @param request the request
     * @param entries the entries from {@code request.fromIndex()} on, in order and without a gap; at least one, unless
     *     the log was truncated in the meantime
     */
    record EntriesRead(Effects.ReadEntries request, List<LogEntry> entries) implements Input {}

    /**
     * The state machine has made the effects of all entries up to {@code index} durable, so the log may discard these
     * entries (P 7). It never discards later ones.
     *
     * @param index index of an applied command
     * @param followers which of these entries are kept for followers that lack them
     */
    record StatePersisted(long index, Followers followers) implements Input {

        /** Which entries the log keeps for followers. */
        public enum Followers {
            /**
             * The last {@link RaftConfig#retainedEntries()}, and those that a follower still needs to catch up after a
             * snapshot.
             */
            HOLD,
            /**
             * Only the last {@link RaftConfig#retainedEntries()}, because the log is too large. A follower that is
             * catching up will need another snapshot.
             */
            LET_GO,
            /** None, because the disk is full. Every follower that lacks an entry will need a snapshot. */
            KEEP_NOTHING
        }
    }

    /**
     * The snapshot that {@link Effects#snapshotWanted()} asked for is ready to be sent.
     *
     * @param lastIncludedIndex index of the last entry, a command, whose effects it contains
     */
    record SnapshotTaken(long lastIncludedIndex) implements Input {}

    /**
     * The transfer of a snapshot has ended, successfully or not. The peer's next response tells which.
     *
     * @param request what was being sent, as in {@link Effects#snapshotsToSend()}
     */
    record SnapshotTransferEnded(InstallSnapshot request) implements Input {}

    /**
     * A client of this server requests a membership change (P 6).
     *
     * @param number identifies the request, chosen like {@link Proposal#number}; the entry that completes the change
     *     carries it
     * @param change the requested change
     */
    record MembershipChangeRequested(long number, MembershipChange change) implements Input {}

    /**
     * A leadership transfer is requested (D 3.10). If it is impossible, {@link Effects#refusedTransfers()} says why.
     *
     * @param target id of a voter, or 0 for the one whose log is most complete
     */
    record TransferRequested(long target) implements Input {}
}
