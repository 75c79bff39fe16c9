package io.raftkv.raft.core;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Collects everything that the caller must do after one or more steps of {@link Raft}. The core has no other output.
 *
 * <p>The caller must carry the effects out as follows:
 *
 * <ul>
 *   <li>{@link #messages()} are sent at once;
 *   <li>{@link #writes()} are done in order, after those of all earlier effects;
 *   <li>{@link #messagesWhenDurable()} are sent when all those writes, and all earlier ones, would survive a power
 *       loss; messages to this server itself come back as {@link Input.MessageReceived};
 *   <li>entries up to {@link #commitIndex()} are applied, in order, each of them only when this server's own write of
 *       it is finished;
 *   <li>the waiting clients are told about {@link #refusals()}, {@link #refusedTransfers()} and {@link #grantedReads()};
 *   <li>{@link #entriesToRead()} are read from disk after all writes so far, and come back as {@link
 *       Input.EntriesRead};
 *   <li>if {@link #snapshotWanted()}, a snapshot of the state machine is created and reported by {@link
 *       Input.SnapshotTaken};
 *   <li>{@link #snapshotsToSend()} are sent with the files of that snapshot; the end of each transfer is reported by
 *       {@link Input.SnapshotTransferEnded};
 *   <li>after a {@link Write.Reset} is durable, the state machine is replaced by the snapshot named in it, before any
 *       later entry is applied.
 * </ul>
 */
public final class Effects {

    /** A change of what is on disk. */
    public sealed interface Write {

        /** {@code currentTerm} and {@code votedFor} (P Figure 2, persistent state); {@code votedFor} is 0 for none. */
        record TermAndVote(long term, long votedFor) implements Write {}

        /** Deletes the entry at {@code fromIndex} and all entries after it. */
        record Truncate(long fromIndex) implements Write {}

        /** Appends entries, in order and without a gap, after the last one. */
        record Append(List<LogEntry> entries) implements Write {}

        /**
         * Discards the entries up to {@code snapshot}, whose effects are durable in the state machine (P 7). The
         * entries after it stay. The snapshot's metadata must be durable before any entry is deleted.
         */
        record Compact(SnapshotMetadata snapshot) implements Write {}

        /**
         * Discards the whole log, which then continues after {@code snapshot} (P Figure 13, 7.). After a power failure
         * at any moment, the disk must hold either the old log or the new one, never a mixture. The snapshot's files
         * are durable already.
         */
        record Reset(SnapshotMetadata snapshot) implements Write {}
    }

    /**
     * A request to read entries that a peer needs and that are not in memory.
     *
     * @param peer the peer that needs them
     * @param term the term in which this server, as leader, asks
     * @param fromIndex index of the first one
     * @param lastIndex index of the last one that is wanted
     * @param maxBytes how much may be read, in bytes of {@link LogEntry#sizeInBytes()}; at least one entry is read
     */
    public record ReadEntries(long peer, long term, long fromIndex, long lastIndex, long maxBytes) {}

    /** The reads waiting under {@code readId} may be served once everything up to {@code readIndex} is applied. */
    public record GrantedRead(long readId, long readIndex) {}

    /** A request of this server's own clients was refused. */
    public sealed interface Refused {
        /** The proposal was not appended and never will be. */
        record ProposalRefused(long number, Refusal refusal) implements Refused {}

        /** The read was not served; it may be tried again under a new id. */
        record ReadRefused(long readId, Refusal refusal) implements Refused {}
    }

    /** A leadership transfer did not start. {@code target} is that of the {@link Input.TransferRequested}. */
    public record RefusedTransfer(long target, Reason reason) {

        /** Why it did not start. */
        public enum Reason {
            /** This server does not lead. */
            NOT_LEADER,
            /** The target is the leader itself, has no vote, or is not a member. */
            NOT_ANOTHER_VOTER,
            /** The target has not answered within an election timeout. */
            TARGET_IS_SILENT,
            /** Any voter would do, but none has answered within an election timeout. */
            NO_VOTER_ANSWERS
        }
    }

    private final List<Message> messages = new ArrayList<>();
    private final List<Message> messagesWhenDurable = new ArrayList<>();
    private final List<Write> writes = new ArrayList<>();
    private final List<GrantedRead> grantedReads = new ArrayList<>();
    private final List<Refused> refusals = new ArrayList<>();
    private final List<RefusedTransfer> refusedTransfers = new ArrayList<>();
    private final List<ReadEntries> entriesToRead = new ArrayList<>();
    private final List<InstallSnapshot> snapshotsToSend = new ArrayList<>();
    private boolean snapshotWanted;
    private long commitIndex;

    private final List<Rule> rules = new ArrayList<>();
    private final boolean recordsRules;

    /** The entries of the last write, if it is an append to which more entries may be added. */
    private List<LogEntry> growingAppend = List.of();

    /** No effects yet. */
    public Effects() {
        this(false);
    }

    private Effects(boolean recordsRules) {
        this.recordsRules = recordsRules;
    }

    /** No effects yet; records in {@link #rules()} which rules were applied. */
    public static Effects followed() {
        return new Effects(true);
    }

    // What the core adds.

    /** Records a rule, if these are {@link #followed} effects. */
    void fired(Rule rule) {
        if (recordsRules) {
            rules.add(rule);
        }
    }

    void send(Message message) {
        (message.isSentWhenDurable() ? messagesWhenDurable : messages).add(message);
    }

    void write(Write.TermAndVote termAndVote) {
        addWrite(termAndVote);
    }

    void truncate(long fromIndex) {
        addWrite(new Write.Truncate(fromIndex));
    }

    void append(LogEntry entry) {
        if (growingAppend.isEmpty()) {
            var entries = new ArrayList<LogEntry>();
            addWrite(new Write.Append(Collections.unmodifiableList(entries)));
            growingAppend = entries;
        }
        growingAppend.add(entry);
    }

    void committed(long index) {
        commitIndex = index;
    }

    void grantRead(long readId, long readIndex) {
        grantedReads.add(new GrantedRead(readId, readIndex));
    }

    void refuse(Refused refused) {
        refusals.add(refused);
    }

    void refuseTransfer(long target, RefusedTransfer.Reason reason) {
        refusedTransfers.add(new RefusedTransfer(target, reason));
    }

    void read(ReadEntries request) {
        entriesToRead.add(request);
    }

    void compact(SnapshotMetadata snapshot) {
        addWrite(new Write.Compact(snapshot));
    }

    void reset(SnapshotMetadata snapshot) {
        addWrite(new Write.Reset(snapshot));
    }

    void wantSnapshot() {
        snapshotWanted = true;
    }

    void sendSnapshot(InstallSnapshot request) {
        snapshotsToSend.add(request);
    }

    private void addWrite(Write write) {
        writes.add(write);
        growingAppend = List.of();
    }

    // What the caller reads.

    /** Whether there is nothing to do and no rule was recorded. */
    public boolean isEmpty() {
        return messages.isEmpty()
                && messagesWhenDurable.isEmpty()
                && writes.isEmpty()
                && grantedReads.isEmpty()
                && refusals.isEmpty()
                && refusedTransfers.isEmpty()
                && entriesToRead.isEmpty()
                && snapshotsToSend.isEmpty()
                && rules.isEmpty()
                && !snapshotWanted
                && commitIndex == 0;
    }

    /** Adds the effects of a later step, without its {@link #rules()}. */
    public void add(Effects later) {
        messages.addAll(later.messages);
        messagesWhenDurable.addAll(later.messagesWhenDurable);
        later.writes.forEach(this::addWrite);
        grantedReads.addAll(later.grantedReads);
        refusals.addAll(later.refusals);
        refusedTransfers.addAll(later.refusedTransfers);
        entriesToRead.addAll(later.entriesToRead);
        snapshotsToSend.addAll(later.snapshotsToSend);
        snapshotWanted |= later.snapshotWanted;
        commitIndex = Math.max(commitIndex, later.commitIndex);
    }

    /** Messages to send at once; none of them is addressed to this server itself. */
    public List<Message> messages() {
        return Collections.unmodifiableList(messages);
    }

    /** Messages to send when {@link #writes()} and all earlier ones are durable ({@link Message#isSentWhenDurable}). */
    public List<Message> messagesWhenDurable() {
        return Collections.unmodifiableList(messagesWhenDurable);
    }

    /** Changes to the disk, in the order in which they must be made. */
    public List<Write> writes() {
        return Collections.unmodifiableList(writes);
    }

    /** Reads that may be served. */
    public List<GrantedRead> grantedReads() {
        return Collections.unmodifiableList(grantedReads);
    }

    /** Requests of this server's own clients that were refused. */
    public List<Refused> refusals() {
        return Collections.unmodifiableList(refusals);
    }

    /** Leadership transfers that were refused. */
    public List<RefusedTransfer> refusedTransfers() {
        return Collections.unmodifiableList(refusedTransfers);
    }

    /** Entries to fetch from disk. */
    public List<ReadEntries> entriesToRead() {
        return Collections.unmodifiableList(entriesToRead);
    }

    /** Whether a snapshot must be created, because a follower needs one. */
    public boolean snapshotWanted() {
        return snapshotWanted;
    }

    /** Snapshots to send: those reported by the last {@link Input.SnapshotTaken}. */
    public List<InstallSnapshot> snapshotsToSend() {
        return Collections.unmodifiableList(snapshotsToSend);
    }

    /** The rules that were applied, in order; none unless these are {@link #followed} effects. */
    public List<Rule> rules() {
        return Collections.unmodifiableList(rules);
    }

    /** The new commit index, or 0 if it did not change. */
    public long commitIndex() {
        return commitIndex;
    }

    /** Omits the parts that are empty. */
    @Override
    public String toString() {
        var parts = new ArrayList<String>();
        addPart(parts, "writes", writes);
        addPart(parts, "messages", messages);
        addPart(parts, "messagesWhenDurable", messagesWhenDurable);
        if (commitIndex != 0) {
            parts.add("commitIndex=" + commitIndex);
        }
        addPart(parts, "grantedReads", grantedReads);
        addPart(parts, "refusals", refusals);
        addPart(parts, "refusedTransfers", refusedTransfers);
        addPart(parts, "entriesToRead", entriesToRead);
        if (snapshotWanted) {
            parts.add("snapshotWanted");
        }
        addPart(parts, "snapshotsToSend", snapshotsToSend);
        addPart(parts, "rules", rules);
        return parts.isEmpty() ? "no effects" : String.join(" ", parts);
    }

    private static void addPart(List<String> parts, String name, List<?> values) {
        if (!values.isEmpty()) {
            parts.add(name + "=" + values);
        }
    }
}
