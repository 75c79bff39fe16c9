package io.raftkv.raft.core;

import java.util.HashMap;
import java.util.Map;

/**
 * Prevents a leader from accepting a forwarded proposal twice if the network delivers it twice (known bug
 * retried-write-twice). A follower numbers its proposals in ascending order, so it is enough to remember the highest
 * number of each run that a follower uses. A proposal that arrives out of order is not accepted either, and gets no
 * answer.
 */
final class ForwardedOnce {

    /** One start of one follower: its numbers share their upper bits ({@link Proposal#number}). */
    private record NumberRun(long proposer, long upperBits) {}

    private final Map<NumberRun, Long> highest = new HashMap<>();

    /** Returns true the first time that the proposal with this number arrives from the sender of {@code request}. */
    boolean isNew(Message request, long number) {
        if (request.from() == request.to()) {
            return true; // it has not crossed the network
        }
        var run = new NumberRun(request.from(), number >>> Proposal.RUN_BITS);
        Long last = highest.get(run);
        if (last != null && number <= last) {
            return false;
        }
        highest.put(run, number);
        return true;
    }
}
