package io.raftkv.raft.core;

import java.util.List;

/**
 * What a leader knows of one of the other servers (P Figure 2, volatile state on leaders), and what it sends to it. How
 * far it may run ahead of the answers depends on the state of the {@link Replication}.
 */
final class Peer {

    private final long id;

    /** The state of the replication to this peer; holds {@code nextIndex}. */
    private Replication replication;

    /** Index of highest log entry known to be replicated, durably, on that server (P Figure 2). */
    private long matchIndex;

    /**
     * When it was last heard from, in nanoseconds. Until it has answered, the time when this leader started to wait for
     * it.
     */
    private long lastContact;

    private boolean hasAnswered;

    /** The latest round in which it confirmed this leader (D 6.4). */
    private long confirmedRound;

    /** The round and the commit index of the last message to it. */
    private long sentRound;

    private long sentCommit;

    /** Whether entries for it are being read from disk. Only heartbeats are sent meanwhile. */
    private boolean fetching;

    /**
     * Whether compaction keeps the entries that this peer needs. Set when it needs a snapshot; cleared when it lacks
     * only entries that the log retains anyway.
     */
    private boolean holdsLog;

    /** A server that this leader replicates to from now on. */
    Peer(long id, long lastLogIndex, long now) {
        this.id = id;
        this.replication = new Replication.Probing(lastLogIndex + 1);
        this.lastContact = now;
    }

    long id() {
        return id;
    }

    /** Index of the next log entry to send to that server (P Figure 2). */
    long nextIndex() {
        return replication.nextIndex();
    }

    long matchIndex() {
        return matchIndex;
    }

    long lastContact() {
        return lastContact;
    }

    long confirmedRound() {
        return confirmedRound;
    }

    /** Its progress, for monitoring. */
    PeerProgress progress() {
        return new PeerProgress(id, replication.state(), nextIndex(), matchIndex, lastContact);
    }

    // What comes back.

    /**
     * Any response of the current term. It shows that the peer is alive and accepted this server as leader in that
     * round.
     */
    void hear(long now, long round) {
        lastContact = now;
        hasAnswered = true;
        confirmedRound = Math.max(confirmedRound, round);
    }

    /** If successful: update nextIndex and matchIndex for follower (P Figure 2, rules for leaders). */
    void accept(long newMatchIndex, Raft raft) {
        matchIndex = Math.max(matchIndex, newMatchIndex);
        replication = replication.accepted(matchIndex, raft);
        holdsLog &= matchIndex + raft.config().retainedEntries() < raft.log().commitIndex();
    }

    /**
     * If AppendEntries fails because of log inconsistency: decrement nextIndex and retry (P Figure 2), by as much as
     * the hint allows (P 5.3, end). A rejection at or below matchIndex is out of date, because the peer has stored
     * those entries since. A rejection at or above nextIndex answers an attempt that this leader has given up. Returns
     * false if the rejection is out of date in one of these ways.
     */
    boolean reject(AppendEntriesResponse.Rejected rejected, Log log) {
        boolean isOld = rejected.prevLogIndex() <= matchIndex || rejected.prevLogIndex() >= nextIndex();
        if (!isOld) {
            long lastCommon = log.lastPossiblyShared(rejected.hint()).index();
            replication = replication.rejected(Math.max(lastCommon, matchIndex) + 1);
        }
        return !isOld;
    }

    // What goes out.

    /**
     * If last log index ≥ nextIndex for a follower: send the entries from there on (P Figure 2), as the window allows.
     */
    void sendEntries(Leader leader, Raft raft) {
        while (!fetching && nextIndex() <= raft.log().lastIndex() && isWindowOpen(raft)) {
            if (nextIndex() < raft.log().firstIndex()) {
                needSnapshot(raft);
            } else if (raft.log().isInMemory(nextIndex())) {
                long maxBytes = raft.config().windows().maxAppendBytes();
                send(raft.log().entries(nextIndex(), raft.log().lastIndex(), maxBytes), leader, raft);
            } else {
                fetch(raft);
            }
        }
    }

    private boolean isWindowOpen(Raft raft) {
        return replication.isWindowOpen(raft.config().windows());
    }

    private void send(List<LogEntry> entries, Leader leader, Raft raft) {
        raft.fired(Rule.SEND_ENTRIES);
        sendAppendEntries(entries, leader, raft);
        long bytes = LogEntry.sizeOf(entries);
        replication.sent(entries.getLast().index(), bytes, raft.now());
    }

    private void fetch(Raft raft) {
        fetching = true;
        raft.effects()
                .read(new Effects.ReadEntries(
                        id,
                        raft.currentTerm(),
                        nextIndex(),
                        raft.log().lastIndex(),
                        raft.config().windows().maxAppendBytes()));
    }

    /**
     * Entries have been read from disk. They are sent unless the peer has answered, or the log has been compacted, in
     * the meantime.
     */
    void fetched(List<LogEntry> entries, Leader leader, Raft raft) {
        fetching = false;
        boolean wanted = !entries.isEmpty()
                && entries.getFirst().index() == nextIndex()
                && nextIndex() >= raft.log().firstIndex()
                && raft.log().contains(entries.getLast().position());
        if (wanted && isWindowOpen(raft)) {
            send(entries, leader, raft);
        }
    }

    /**
     * Tells the peer about a new round, because reads wait for it, and about a new commit index, because the peer's
     * clients wait until it applies their commands and the next heartbeat may be far off. While entries are in flight
     * the commit index can wait: the responses will soon cause the next message.
     */
    void sendNews(Leader leader, Raft raft) {
        boolean newRound = sentRound < leader.round();
        boolean newCommit = sentCommit < raft.log().commitIndex() && !replication.hasInflight();
        if (newRound || newCommit) {
            sendHeartbeat(leader, raft);
        }
    }

    /** Tells the peer about a new commit index even while entries are in flight, because its reads wait for it. */
    void sendCommitIndex(Leader leader, Raft raft) {
        if (sentCommit < raft.log().commitIndex()) {
            sendHeartbeat(leader, raft);
        }
    }

    /**
     * Prevents elections, and makes the peer answer, which this leader needs to know that it still reaches a majority.
     * The heartbeat's prevLog is the last entry that was sent. If an earlier message was lost, the follower rejects the
     * heartbeat, and the leader sends the entries again. This is how a leader retries indefinitely (P 5.3). While it
     * probes, it also sends them again after a heartbeat that the follower accepts ({@link Replication.Probing}).
     */
    void sendHeartbeat(Leader leader, Raft raft) {
        if (nextIndex() < raft.log().firstIndex() && !(replication instanceof Replication.SnapshotSent)) {
            needSnapshot(raft);
        }
        sendAppendEntries(List.of(), leader, raft);
    }

    private void sendAppendEntries(List<LogEntry> entries, Leader leader, Raft raft) {
        sentRound = leader.round();
        sentCommit = raft.log().commitIndex();
        // For a peer that needs a snapshot, the entry before nextIndex may no longer exist here.
        long prevLogIndex = Math.max(nextIndex(), raft.log().firstIndex()) - 1;
        raft.send(new AppendEntries(
                raft.self(),
                id,
                raft.currentTerm(),
                raft.log().positionAt(prevLogIndex),
                entries,
                sentCommit,
                sentRound));
    }

    // Snapshots (P 7).

    /**
     * The entry at {@code nextIndex} has been compacted away. From now on heartbeats name the last entry before the
     * log. No snapshot is created for a peer that does not answer: when it answers again, it says how much it has.
     */
    private void needSnapshot(Raft raft) {
        if (isAlive(raft)) {
            raft.fired(Rule.NEEDS_SNAPSHOT);
            holdsLog = true;
            replication = new Replication.SnapshotWanted(raft.log().firstIndex());
            raft.effects().wantSnapshot();
        } else {
            replication = new Replication.Probing(raft.log().firstIndex());
        }
    }

    /** Whether it has answered this leader within an election timeout. */
    boolean isAlive(Raft raft) {
        return hasAnswered && !isSilent(raft);
    }

    /** Whether the peer has not answered for a whole election timeout. */
    boolean isSilent(Raft raft) {
        return raft.now() - lastContact >= raft.electionTimeoutNanos();
    }

    /** A snapshot has been created. It is sent if this peer waits for one and the log still continues from it. */
    void snapshotTaken(long lastIncludedIndex, Raft raft) {
        if (!(replication instanceof Replication.SnapshotWanted)) {
            return;
        }
        if (lastIncludedIndex < raft.log().firstIndex() - 1) {
            raft.effects().wantSnapshot(); // created too early: the log has been compacted further since
            return;
        }
        replication = new Replication.SnapshotSent(lastIncludedIndex + 1);
        raft.fired(Rule.SEND_SNAPSHOT);
        raft.effects()
                .sendSnapshot(new InstallSnapshot(
                        raft.self(), id, raft.currentTerm(), raft.log().snapshotAt(lastIncludedIndex)));
    }

    /** The transfer has ended, successfully or not. The peer's next response tells what it has. */
    void snapshotTransferEnded(long lastIncludedIndex) {
        if (replication.equals(new Replication.SnapshotSent(lastIncludedIndex + 1))) {
            replication = new Replication.Probing(lastIncludedIndex + 1);
        }
    }

    /**
     * The lowest index that the log must keep for this peer. Without the entries after its snapshot, the peer would
     * need another snapshot as soon as the first had arrived, and on a slow network or disk another one after that.
     * Nothing is kept for a peer that does not answer.
     */
    long neededFrom(Raft raft) {
        if (!holdsLog || !isAlive(raft)) {
            return Long.MAX_VALUE;
        }
        return replication instanceof Replication.WaitingForSnapshot ? nextIndex() : matchIndex + 1;
    }

    @Override
    public String toString() {
        return replication.state() + " nextIndex=" + nextIndex() + " matchIndex=" + matchIndex;
    }
}
