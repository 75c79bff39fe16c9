package io.raftkv.raft.internal.node.interceptor;

import io.raftkv.raft.core.AppendEntries;
import io.raftkv.raft.core.ForwardedRead;
import io.raftkv.raft.core.ForwardedReadResponse;
import io.raftkv.raft.core.InstallSnapshot;
import io.raftkv.raft.core.Log;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.core.LogPosition;
import io.raftkv.raft.core.Message;
import io.raftkv.raft.core.Raft;
import io.raftkv.raft.internal.storage.CommitHint;
import io.raftkv.raft.internal.storage.MarkerFile;
import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.storage.StorageException;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Stops a server whose leader lacks a committed entry, before that leader overwrites what may be the only copy. Raft rules such a
 * leader out (P 5.4.3), unless a voter was rolled back to an older copy of its disk. Used only by the consensus loop.
 *
 * <p>That voter has also forgotten its votes, so the new leader can even have the term of the lost entries. Their positions then
 * prove nothing, but their proposal numbers differ, or the leader's read index (D 6.4) is too low.
 */
public final class LeaderCompleteness {
    /** A few messages with an old commit index are normal, because the network may reorder them. */
    private static final int OLD_MESSAGES_PER_READ = 10;

    /** A read that was sent when the entry at {@code index} was known to be committed. Its id is random, like that of any read. */
    private record Question(long readId, long index) {}

    private final Raft raft;
    private final RandomGenerator random;
    private final Disk disk;
    private final Consumer<Message> send;
    private final Consumer<CommitHint> store;

    /** The last entry that is known to be committed. After a restart, it is beyond the core's commit index. */
    private CommitHint committed = CommitHint.NONE;

    private int oldMessages;
    private @Nullable Question question;

    /** Begins with the hint of the last run, if the log and the term that it describes have survived. */
    public LeaderCompleteness(
            Raft raft,
            RandomGenerator random,
            Disk disk,
            CommitHint stored,
            Consumer<Message> send,
            Consumer<CommitHint> store) {
        this.raft = raft;
        this.random = random;
        this.disk = disk;
        this.send = send;
        this.store = store;
        if (stored.knownInTerm() <= raft.currentTerm() && raft.log().contains(stored.position())) {
            committed = stored;
        }
    }

    /** Must be called after each turn. Entries beyond {@code durableIndex} may not survive a crash, so they are no evidence. */
    public void observe(long durableIndex) {
        Log log = raft.log();
        long index = Math.min(log.commitIndex(), durableIndex);
        if (index > committed.position().index() && index >= log.firstIndex() - 1) {
            long proposal = log.isInMemory(index)
                    ? log.entries(index, index, 0).getFirst().proposal()
                    : 0;
            committed = new CommitHint(log.positionAt(index), proposal, raft.currentTerm());
            store.accept(committed);
        }
    }

    /**
     * Must be called with each message before the core gets it.
     *
     * @throws StorageException if the message proves the loss; {@link MarkerFile#LOST_WRITES} is then set
     */
    public void check(Message message) {
        if (message.term() < raft.currentTerm()) {
            return;
        }
        if (provesLoss(message)) {
            MarkerFile.LOST_WRITES.set(disk);
            throw MarkerFile.LOST_WRITES.refusal(disk.describe());
        }
        if (message instanceof AppendEntries request) {
            askIfBehind(request);
        }
    }

    private boolean provesLoss(Message message) {
        long index = committed.position().index();
        return switch (message) {
            case AppendEntries request ->
                conflicts(request.prevLog())
                        || (request.prevLog().index() < index
                                && request.entries().stream().anyMatch(this::conflicts));
            case InstallSnapshot request -> conflicts(request.snapshot().lastIncluded());
            case ForwardedReadResponse.Granted answer ->
                question != null && answer.readId() == question.readId() && answer.readIndex() < question.index();
            default -> false;
        };
    }

    private boolean conflicts(LogEntry ofLeader) {
        return conflicts(ofLeader.position())
                || (ofLeader.position().equals(committed.position())
                        && committed.proposal() != 0
                        && ofLeader.proposal() != committed.proposal());
    }

    /** Terms never fall along a log, so this also works where one of the two logs has been compacted. */
    private boolean conflicts(LogPosition ofLeader) {
        LogPosition own = committed.position();
        return ofLeader.index() > own.index()
                ? ofLeader.term() < own.term()
                : ofLeader.term() > own.term() || !raft.log().contains(ofLeader);
    }

    private void askIfBehind(AppendEntries request) {
        LogPosition own = committed.position();
        boolean isOld = request.term() == own.term() && request.leaderCommit() < own.index();
        oldMessages = isOld ? oldMessages + 1 : 0;
        if (oldMessages == OLD_MESSAGES_PER_READ) {
            oldMessages = 0;
            if (question == null || question.index() != own.index()) {
                question = new Question(random.nextLong(), own.index());
            }
            send.accept(new ForwardedRead(raft.self(), request.from(), request.term(), question.readId()));
        }
    }
}
