package io.raftkv.raft.internal.node.pipeline;

import io.raftkv.raft.core.Effects;
import io.raftkv.raft.core.Message;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The writes that the disk has been given and has not finished, in order. An entry may be applied when it is committed
 * and no unfinished write covers an index at or below it. So a state machine never runs ahead of its own server's log,
 * even if entries were truncated and written again.
 *
 * <p>The windows of the core bound the entries in these writes. Responses that write nothing, such as those to
 * heartbeats, are bounded here, because a leader also sends heartbeats to a follower whose disk hangs.
 */
final class UnfinishedWrites {

    /**
     * Once this many writes are unfinished, only the latest response to each server is kept. A working disk never has so
     * many.
     */
    private static final int MAX_BEFORE_ANSWERS_WAIT = 512;

    /**
     * What one write covers.
     *
     * @param firstIndex the first index that it covers, {@link Long#MAX_VALUE} if none
     * @param installIndex the last index in the snapshot that the log now begins after, 0 if there is no such snapshot
     */
    private record Unfinished(long firstIndex, long installIndex) {}

    private final Consumer<LogWriter.Job> disk;
    private final ArrayDeque<Unfinished> unfinished = new ArrayDeque<>();

    /**
     * A sliding-window minimum: the first index of each unfinished write, omitted if a later write has a lower one. The head is
     * therefore the lowest index of all, which is needed in every turn and must not require a search, however long the queue is.
     */
    private final ArrayDeque<Long> lowest = new ArrayDeque<>();

    /**
     * The latest response to each server while too many writes are unfinished. Dropping the one before is harmless, as
     * if the network had lost it: the peer asks again.
     */
    private final Map<Long, Message> answers = new LinkedHashMap<>();

    /** Passes the writes to {@code disk}. */
    UnfinishedWrites(Consumer<LogWriter.Job> disk) {
        this.disk = disk;
    }

    /** Starts these writes. The messages are sent when the writes are durable. */
    void begin(List<Effects.Write> writes, List<Message> thenSend) {
        if (writes.isEmpty() && unfinished.size() >= MAX_BEFORE_ANSWERS_WAIT) {
            thenSend.forEach(answer -> answers.put(answer.to(), answer));
        } else if (!writes.isEmpty() || !thenSend.isEmpty()) {
            add(covered(writes));
            disk.accept(new LogWriter.Job.Write(withoutReplacedVotes(writes), thenSend));
        }
    }

    /** A voter adopts a term and votes in one step. Each of these writes costs two fsyncs, and the second contains the first. */
    private static List<Effects.Write> withoutReplacedVotes(List<Effects.Write> writes) {
        boolean isReplaced = writes.size() > 1
                && writes.get(0) instanceof Effects.Write.TermAndVote
                && writes.get(1) instanceof Effects.Write.TermAndVote;
        return isReplaced ? writes.subList(1, writes.size()) : writes;
    }

    private static Unfinished covered(List<Effects.Write> writes) {
        long first = Long.MAX_VALUE;
        long install = 0;
        for (Effects.Write write : writes) {
            switch (write) {
                case Effects.Write.TermAndVote _ -> {}
                case Effects.Write.Truncate(long fromIndex) -> first = Math.min(first, fromIndex);
                case Effects.Write.Append(var entries) ->
                    first = Math.min(first, entries.getFirst().index());
                case Effects.Write.Compact _ -> {}
                case Effects.Write.Reset(var snapshot) ->
                    install = snapshot.lastIncluded().index();
            }
        }
        return new Unfinished(first, install);
    }

    private void add(Unfinished write) {
        unfinished.addLast(write);
        while (!lowest.isEmpty() && lowest.getLast() > write.firstIndex()) {
            lowest.removeLast();
        }
        lowest.addLast(write.firstIndex());
    }

    /**
     * The oldest {@code count} writes are durable. Returns the last index of the snapshot that can be installed now, 0
     * if none.
     */
    long finish(int count) {
        long install = 0;
        for (int i = 0; i < count; i++) {
            Unfinished finished = unfinished.removeFirst();
            install = Math.max(install, finished.installIndex());
            if (finished.firstIndex() == lowest.getFirst()) {
                lowest.removeFirst();
            }
        }
        if (!answers.isEmpty() && unfinished.size() < MAX_BEFORE_ANSWERS_WAIT) {
            begin(List.of(), List.copyOf(answers.values()));
            answers.clear();
        }
        return install;
    }

    /** Whether every write is durable, and every message that waited for one has been sent. */
    boolean isEmpty() {
        return unfinished.isEmpty();
    }

    /** The last index before all unfinished writes. */
    long lastIndexNotCovered() {
        return lowest.isEmpty() ? Long.MAX_VALUE : lowest.getFirst() - 1;
    }
}
