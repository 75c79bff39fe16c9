package io.raftkv.jepsen.node.internal;

import io.raftkv.raft.sim.Link;
import java.util.HashMap;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * A partition that follows the leader. The first node to send more than a drawn number of messages, usually the leader, is
 * cut off from all others. That reconnects the previous victim, and the counting starts again.
 *
 * <p>Counting messages needs no knowledge of the protocol or its timers, and stops a new leader at any step: before anybody
 * has heard of it, after its first entry, or after it has served for a while. Figure 8 of the Raft paper needs three such
 * leaders in a row, which faults at planned times almost never meet.
 */
final class LeaderIsolation {

    /** The allowance is 1 to 2^DOUBLINGS messages for each other node. Small allowances are the most likely. */
    private static final int DOUBLINGS = 4;

    private static final long NOBODY = 0;

    private final RandomGenerator random;
    private final int others;
    private final long longestCutNanos;
    private final Map<Long, Integer> sent = new HashMap<>();

    private long victim = NOBODY;
    private long cutUntil;
    private int allowed;

    LeaderIsolation(RandomGenerator random, int nodes, long longestCutNanos) {
        this.random = random;
        this.others = nodes - 1;
        this.longestCutNanos = longestCutNanos;
        drawAllowance();
    }

    /** Counts a message, and returns whether its sender is cut off for it. */
    boolean takesEffect(long sender, long now) {
        if (isCutOff(sender, now) || sent.merge(sender, 1, Integer::sum) <= allowed) {
            return false;
        }
        victim = sender;
        cutUntil = now + longestCutNanos;
        sent.clear();
        drawAllowance();
        return true;
    }

    boolean cuts(Link link, long now) {
        return link.from() != link.to() && (isCutOff(link.from(), now) || isCutOff(link.to(), now));
    }

    private boolean isCutOff(long node, long now) {
        return node == victim && now < cutUntil;
    }

    private void drawAllowance() {
        int least = others << random.nextInt(DOUBLINGS);
        allowed = least + random.nextInt(least + 1);
    }
}
