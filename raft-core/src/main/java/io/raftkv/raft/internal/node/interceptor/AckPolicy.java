package io.raftkv.raft.internal.node.interceptor;

import io.raftkv.raft.core.AppendEntriesResponse.Accepted;
import io.raftkv.raft.core.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides which acknowledgements of a follower must wait for its disk. The core answers every AppendEntries, and lets
 * each answer wait for the disk.
 *
 * <ul>
 *   <li>The answer to a new commit index only repeats the answer to the entries. It is dropped, as a network may drop any
 *       message. Heartbeats come less often, so they are still answered.
 *   <li>If the disk has nothing to do, an answer is sent without waking the log writer.
 *   <li>If the disk is busy, a new round is confirmed ahead of the entries, by an answer that acknowledges none. Reads need
 *       to know only that the leader still leads (D 6.4).
 *   <li>If the disk is slow, heartbeats get such an answer, too. Otherwise the leader would take slow followers for dead ones, and
 *       step down (D 6.2).
 * </ul>
 *
 * <p>If the disk has finished nothing for 15 s, all answers wait for it, so the leader no longer counts this server as alive.
 */
public final class AckPolicy {

    private static final long HUNG_NANOS = Duration.ofSeconds(15).toNanos();

    private final long quietNanos;
    private final Consumer<Message> network;

    private @Nullable Accepted last;
    private long lastAt;

    /** When the last answer left, or the disk had no reason to delay one. */
    private long answeredAt;

    /** When the disk last finished a write, or had none. */
    private long diskHeardAt;

    public AckPolicy(Duration heartbeatInterval, Consumer<Message> network) {
        this.quietNanos = heartbeatInterval.toNanos() / 2;
        this.network = network;
    }

    /** The disk has finished a write, or has none. */
    public void hearDisk(long now) {
        diskHeardAt = now;
        answeredAt = now;
    }

    /**
     * Sends or drops the answers that need not wait, and returns the other messages.
     *
     * @param isDiskIdle whether everything that this server has written is durable, also in the current step
     */
    public List<Message> thoseThatWait(List<Message> whenDurable, boolean isDiskIdle, long now) {
        if (whenDurable.isEmpty()) {
            return whenDurable;
        }
        var waiting = new ArrayList<Message>(whenDurable.size());
        for (Message message : whenDurable) {
            if (!(message instanceof Accepted answer) || answer.to() == answer.from()) {
                waiting.add(message);
            } else if (!answer.equals(last) || now - lastAt >= quietNanos) {
                if (isDiskIdle) {
                    network.accept(answer);
                } else {
                    answerEarly(answer, now);
                    waiting.add(answer);
                }
                last = answer;
                lastAt = now;
            }
        }
        return waiting;
    }

    private void answerEarly(Accepted answer, long now) {
        boolean isNewRound = last != null && last.term() == answer.term() && last.round() < answer.round();
        boolean isOverdue = now - answeredAt >= quietNanos;
        if ((isNewRound || isOverdue) && now - diskHeardAt < HUNG_NANOS) {
            answeredAt = now;
            network.accept(answer.withoutEntries());
        }
    }
}
