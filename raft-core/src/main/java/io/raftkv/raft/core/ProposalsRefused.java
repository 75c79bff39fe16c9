package io.raftkv.raft.core;

import java.util.List;

/**
 * Tells a follower that the leader refused forwarded proposals: they were not appended and never will be.
 *
 * @param from the server that refused them
 * @param to the follower that forwarded them
 * @param term the sender's term
 * @param numbers the numbers of the refused proposals. The core always names some; a node uses a message without any to
 *     tell another node of a full disk
 * @param refusal the reason
 */
public record ProposalsRefused(long from, long to, long term, List<Long> numbers, Refusal refusal) implements Message {}
