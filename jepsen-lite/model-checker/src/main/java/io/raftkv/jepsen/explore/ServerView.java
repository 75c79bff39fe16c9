package io.raftkv.jepsen.explore;

import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.core.LogPosition;
import io.raftkv.raft.core.SnapshotMetadata;
import io.raftkv.raft.world.ModelServer;
import java.util.List;

/**
 * What {@link SafetyInvariants} must know about a server at one moment.
 *
 * @param log the entries that it has written after its snapshot, durable or not
 * @param members the configuration that it uses, or used before its crash
 * @param firstMembers the configuration that it was started with
 */
record ServerView(
        long self,
        boolean isRunning,
        boolean isLeader,
        long term,
        long commitIndex,
        SnapshotMetadata snapshot,
        List<LogEntry> log,
        Configuration members,
        Configuration firstMembers) {

    static ServerView of(ModelServer server) {
        var raft = server.raft();
        boolean isRunning = server.isRunning();
        return new ServerView(
                server.id(),
                isRunning,
                isRunning && raft.isLeader(),
                isRunning ? raft.currentTerm() : server.durable().currentTerm(),
                isRunning ? raft.log().commitIndex() : 0,
                server.written().snapshot(),
                List.copyOf(server.written().log()),
                raft.configuration(),
                raft.config().configuration());
    }

    /** Index of the last entry that the snapshot has replaced, 0 if there is no snapshot. */
    long startIndex() {
        return snapshot.lastIncluded().index();
    }

    /** Whether this entry is in the log, or the snapshot has replaced it. */
    boolean covers(LogPosition position) {
        return position.index() < startIndex()
                || position.equals(snapshot.lastIncluded())
                || log.stream().anyMatch(entry -> entry.position().equals(position));
    }

    boolean isElectedSince(ServerView before) {
        return isLeader && !(before.isLeader && before.term == term);
    }

    /** Whether anything has changed that a guarantee speaks of. */
    boolean hasNewsSince(ServerView before) {
        return isElectedSince(before)
                || commitIndex > before.commitIndex
                || !log.equals(before.log)
                || !snapshot.equals(before.snapshot)
                || !members.equals(before.members)
                || (isRunning && !before.isRunning);
    }
}
