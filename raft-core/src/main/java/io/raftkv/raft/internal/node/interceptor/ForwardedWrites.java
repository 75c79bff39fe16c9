package io.raftkv.raft.internal.node.interceptor;

import io.raftkv.raft.core.ForwardedProposals;
import io.raftkv.raft.core.Proposal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Decides which forwarded proposals a leader without free space can refuse before its core sees them. A refusal promises that the
 * proposal has no effect, and the network may deliver it twice. So the core must not have received a copy of a refused proposal
 * before, and must not receive one later. As in the core's {@code ForwardedOnce}, remembering the highest proposal numbers is
 * enough, because a follower's numbers ascend. Used only by the consensus loop.
 */
final class ForwardedWrites {

    /**
     * The proposals of one message, divided into accepted and refused ones. A proposal that is in neither list is dropped, as if
     * the network had lost it.
     *
     * @param taken the proposals to pass to the core
     * @param refused the numbers of proposals that the core has not had since this server started, and will never get
     */
    record Split(List<Proposal> taken, List<Long> refused) {}

    /**
     * Identifies a follower between two restarts. Its proposal numbers in that time share their upper bits
     * ({@link Proposal#number}).
     */
    private record Start(long follower, long upperBits) {}

    private static final class Highest {
        long seen = -1;
        long refused = -1;
    }

    private static final long COUNT_MASK = (1L << Proposal.RUN_BITS) - 1;

    private final Map<Start, Highest> highest = new HashMap<>();

    /** Divides the proposals of a message. Must be called for every forwarded message, even while the disk has free space. */
    Split split(ForwardedProposals message, Predicate<ByteBuffer> hasSpace) {
        var split = new Split(new ArrayList<>(), new ArrayList<>());
        for (Proposal proposal : message.proposals()) {
            var start = new Start(message.from(), proposal.number() >>> Proposal.RUN_BITS);
            Highest known = highest.computeIfAbsent(start, first -> new Highest());
            long count = proposal.number() & COUNT_MASK;
            if (count > known.refused && hasSpace.test(proposal.payload())) {
                split.taken().add(proposal);
            } else if (count > known.seen) {
                split.refused().add(proposal.number());
                known.refused = count;
            }
            known.seen = Math.max(known.seen, count);
        }
        return split;
    }
}
