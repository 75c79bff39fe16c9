package io.raftkv.raft.internal.node.pipeline;

import io.raftkv.raft.core.Message;
import io.raftkv.raft.node.Loop;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongConsumer;

/**
 * The messages and results that other threads have queued for the next turn of the {@link ConsensusLoop}. Any thread may add to
 * the queues; only that loop removes from them.
 */
final class Inbox {
    private final Loop loop;

    /**
     * Messages from peers, dropped if the queue is full. Clients have another queue, so a flood of requests cannot crowd out
     * responses.
     */
    private final ArrayBlockingQueue<Message> messages = new ArrayBlockingQueue<>(16 * 1024);

    /** Results from this node's other loops. Bounded by the work that the consensus loop has given them. */
    private final ConcurrentLinkedQueue<Runnable> completions = new ConcurrentLinkedQueue<>();

    /** Peers that refuse connections. The transport reports each lost connection only a few times. */
    private final ConcurrentLinkedQueue<Long> suspects = new ConcurrentLinkedQueue<>();

    Inbox(Loop loop) {
        this.loop = loop;
    }

    void receive(Message message) {
        if (messages.offer(message)) {
            loop.takeTurn();
        }
    }

    void suspect(long peer) {
        suspects.add(peer);
        loop.wake();
    }

    void drainSuspectsTo(LongConsumer taker) {
        for (Long peer = suspects.poll(); peer != null; peer = suspects.poll()) {
            taker.accept(peer);
        }
    }

    /** Runs an action on the consensus loop. */
    void complete(Runnable completion) {
        completions.add(completion);
        loop.takeTurn();
    }

    void runCompletions() {
        for (Runnable completion = completions.poll(); completion != null; completion = completions.poll()) {
            completion.run();
        }
    }

    /** Moves the queued messages to a list, which the caller can reuse in each turn. */
    void drainMessagesTo(List<Message> arrived) {
        messages.drainTo(arrived);
    }

    int waitingMessages() {
        return messages.size();
    }
}
