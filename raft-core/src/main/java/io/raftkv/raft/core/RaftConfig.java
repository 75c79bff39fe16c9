package io.raftkv.raft.core;

import static io.raftkv.raft.core.Invariants.require;

import java.time.Duration;
import java.util.function.Consumer;

/**
 * The settings of the algorithm for this server and its cluster.
 *
 * @param self id of this server, not 0. Never use it again for another server, nor for this one after it has lost its
 *     disk. The other servers rely on the votes and acknowledgements of this id. A server without its former data could
 *     vote twice in a term, or lose committed entries. Remove such a server and add one with a new id
 * @param configuration the cluster's first configuration, the same on every server that forms the cluster;
 *     {@link Configuration#NONE} on a server that will be added to an existing cluster. As soon as the log has entries,
 *     the configuration in the log counts instead
 * @param electionTimeout the shortest time that a follower waits for a silent leader. The actual time is random, between one
 *     and two election timeouts (P 5.2), or up to three with a low {@code priority}. A leader that has not heard from a
 *     majority for one election timeout steps down (D 6.2); after failed elections, it waits longer for the first answers
 * @param heartbeatInterval the longest time between two messages of a leader to a follower; at most half of {@code
 *     electionTimeout}
 * @param windows limits for entries in flight and in memory
 * @param retainedEntries how many entries stay in the log although the state machine has made their effects durable, so
 *     that followers that lag a little need no snapshot (P 7)
 * @param priority from 1 to 100. The lower it is, the longer this server waits before it starts an election, up to one
 *     {@code electionTimeout} more, so that other servers become leader if they can
 * @param readPolicy how a leader makes sure that it still leads before it serves a read (D 6.4)
 * @param elections what this server does when its election timeout elapses
 */
public record RaftConfig(
        long self,
        Configuration configuration,
        Duration electionTimeout,
        Duration heartbeatInterval,
        Windows windows,
        long retainedEntries,
        int priority,
        ReadPolicy readPolicy,
        Elections elections) {

    /** The {@link #priority} of a server that does not wait longer than others. */
    public static final int HIGHEST_PRIORITY = 100;

    /** How a server begins an election. */
    public enum Elections {
        /** It first asks whether it could win (D 9.6), so a server that was partitioned does not depose the leader. */
        WITH_PRE_VOTE,
        /** It starts a new term at once, as in P Figure 2. Just as safe, and the easier one to learn first. */
        WITHOUT_PRE_VOTE
    }

    /**
     * Limits for entries in flight and in memory, in bytes of {@link LogEntry#sizeInBytes()}.
     *
     * @param maxAppendBytes the maximum size of the entries in one AppendEntries; a larger entry is sent alone
     * @param maxInflightMessages the maximum number of unanswered AppendEntries with entries for one follower
     * @param maxInflightBytes the maximum size of the entries in unanswered AppendEntries for one follower
     * @param maxUncommittedBytes the maximum size of the uncommitted entries that a leader accepts
     * @param cacheBytes the size up to which entries stay in memory for followers that lag a little. Uncommitted
     *     entries count, and always stay
     */
    public record Windows(
            long maxAppendBytes,
            int maxInflightMessages,
            long maxInflightBytes,
            long maxUncommittedBytes,
            long cacheBytes) {

        /** 1 MiB in a message, 256 messages and 64 MiB in flight, 64 MiB uncommitted, and 64 MiB of cache. */
        public static final Windows DEFAULTS = new Windows(1 << 20, 256, 64 << 20, 64 << 20, 64 << 20);

        /**
         * Checks all values.
         *
         * @throws IllegalArgumentException if a value is not valid, naming the field, the value and the valid range
         */
        public Windows {
            require(maxAppendBytes > 0, "maxAppendBytes", maxAppendBytes, "positive");
            require(maxInflightMessages > 0, "maxInflightMessages", maxInflightMessages, "positive");
            require(maxInflightBytes > 0, "maxInflightBytes", maxInflightBytes, "positive");
            require(maxUncommittedBytes > 0, "maxUncommittedBytes", maxUncommittedBytes, "positive");
            require(cacheBytes >= 0, "cacheBytes", cacheBytes, "zero or positive");
        }
    }

    /**
     * Checks every value.
     *
     * @throws IllegalArgumentException naming the field, its value and what it must be
     */
    public RaftConfig {
        require(self != 0, "self", self, "a server id, which is never 0");
        require(
                configuration.isVoter(self) || configuration.equals(Configuration.NONE),
                "self",
                self,
                "a voter of " + configuration);
        require(heartbeatInterval.toNanos() > 0, "heartbeatInterval", heartbeatInterval, "positive");
        require(
                electionTimeout.compareTo(heartbeatInterval.plus(heartbeatInterval)) >= 0,
                "electionTimeout",
                electionTimeout,
                "at least twice the heartbeatInterval of " + heartbeatInterval);
        require(retainedEntries >= 0, "retainedEntries", retainedEntries, "zero or positive");
        require(priority >= 1 && priority <= HIGHEST_PRIORITY, "priority", priority, "from 1 to " + HIGHEST_PRIORITY);
    }

    /** Settings with pre-vote. */
    public RaftConfig(
            long self,
            Configuration configuration,
            Duration electionTimeout,
            Duration heartbeatInterval,
            Windows windows,
            long retainedEntries,
            int priority,
            ReadPolicy readPolicy) {
        this(
                self,
                configuration,
                electionTimeout,
                heartbeatInterval,
                windows,
                retainedEntries,
                priority,
                readPolicy,
                Elections.WITH_PRE_VOTE);
    }

    /** Values that suit a local network: 1 s election timeout, 100 ms heartbeats, 5 000 retained entries, ReadIndex. */
    public static RaftConfig of(long self, Configuration configuration) {
        return new RaftConfig(
                self,
                configuration,
                Duration.ofSeconds(1),
                Duration.ofMillis(100),
                Windows.DEFAULTS,
                5_000,
                HIGHEST_PRIORITY,
                new ReadPolicy.ReadIndex());
    }

    /** The same with other timers. */
    public RaftConfig withTimers(Duration newElectionTimeout, Duration newHeartbeatInterval) {
        return with(draft -> {
            draft.electionTimeout = newElectionTimeout;
            draft.heartbeatInterval = newHeartbeatInterval;
        });
    }

    /** The same with other windows. */
    public RaftConfig withWindows(Windows newWindows) {
        return with(draft -> draft.windows = newWindows);
    }

    /** The same with another number of {@code retainedEntries}. */
    public RaftConfig withRetainedEntries(long newRetainedEntries) {
        return with(draft -> draft.retainedEntries = newRetainedEntries);
    }

    /** The same with another priority. */
    public RaftConfig withPriority(int newPriority) {
        return with(draft -> draft.priority = newPriority);
    }

    /** The same with another {@code readPolicy}. */
    public RaftConfig withReadPolicy(ReadPolicy newReadPolicy) {
        return with(draft -> draft.readPolicy = newReadPolicy);
    }

    /** The same with other {@code elections}. */
    public RaftConfig withElections(Elections newElections) {
        return with(draft -> draft.elections = newElections);
    }

    /** The settings that a {@code with} method can change. */
    private final class Draft {
        Duration electionTimeout = electionTimeout();
        Duration heartbeatInterval = heartbeatInterval();
        Windows windows = windows();
        long retainedEntries = retainedEntries();
        int priority = priority();
        ReadPolicy readPolicy = readPolicy();
        Elections elections = elections();
    }

    private RaftConfig with(Consumer<Draft> change) {
        var draft = new Draft();
        change.accept(draft);
        return new RaftConfig(
                self,
                configuration,
                draft.electionTimeout,
                draft.heartbeatInterval,
                draft.windows,
                draft.retainedEntries,
                draft.priority,
                draft.readPolicy,
                draft.elections);
    }
}
