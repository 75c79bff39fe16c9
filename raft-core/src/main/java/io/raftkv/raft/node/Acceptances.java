package io.raftkv.raft.node;

import io.raftkv.raft.core.AppendEntriesResponse.Accepted;
import io.raftkv.raft.core.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Spares a follower work for the answers that acknowledge no new entries. The core answers every AppendEntries, and lets
 * each answer wait for the disk.
 *
 * <ul>
 *   <li>The answer to a new commit index only repeats the answer to the entries. It is dropped, as a network may drop any
 *       message. Heartbeats come less often, so they are still answered.
 *   <li>If the disk has nothing to do, an answer is sent without waking the log writer. If the disk hangs in a write, all
 *       answers wait, so the leader still notices that (D 6.2).
 * </ul>
 */
final class Acceptances {

    private final long quietNanos;
    private final Consumer<Message> network;

    private @Nullable Accepted last;
    private long lastAt;

    Acceptances(Duration heartbeatInterval, Consumer<Message> network) {
        this.quietNanos = heartbeatInterval.toNanos() / 2;
        this.network = network;
    }

    /**
     * Sends or drops the answers that need not wait, and returns the other messages.
     *
     * @param isDiskIdle whether everything that this server has written is durable, also in the current step
     */
    List<Message> thoseThatWait(List<Message> whenDurable, boolean isDiskIdle, long now) {
        if (whenDurable.isEmpty()) {
            return whenDurable;
        }
        var waiting = new ArrayList<Message>(whenDurable.size());
        for (Message message : whenDurable) {
            if (!(message instanceof Accepted answer) || answer.to() == answer.from()) {
                waiting.add(message);
            } else if (!answer.equals(last) || now - lastAt >= quietNanos) {
                last = answer;
                lastAt = now;
                if (isDiskIdle) {
                    network.accept(answer);
                } else {
                    waiting.add(answer);
                }
            }
        }
        return waiting;
    }
}
