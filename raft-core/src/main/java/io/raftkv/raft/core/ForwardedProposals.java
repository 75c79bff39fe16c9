package io.raftkv.raft.core;

import java.util.List;

/**
 * Proposals that a follower accepted from clients and forwards to its leader, once. Only the leader of {@code term}
 * accepts them, and it accepts none twice. The follower can learn their outcome from the log: they are committed before
 * the first entry of a later term, or never.
 *
 * @param from the follower that accepted them
 * @param to the leader
 * @param term the follower's term
 * @param proposals the proposals, in their order of arrival
 */
public record ForwardedProposals(long from, long to, long term, List<Proposal> proposals) implements Message {
    @Override
    public long payloadBytes() {
        long bytes = 0;
        for (Proposal proposal : proposals) {
            bytes += proposal.sizeInBytes();
        }
        return bytes;
    }

    @Override
    public String toString() {
        return DebugText.message(this, "proposals=" + proposals);
    }
}
