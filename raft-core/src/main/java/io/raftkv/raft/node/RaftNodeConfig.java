package io.raftkv.raft.node;

import static io.raftkv.raft.core.Invariants.require;

import io.raftkv.raft.core.RaftConfig;
import io.raftkv.raft.storage.StorageOptions;
import io.raftkv.raft.transport.Transport;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The configuration of a node.
 *
 * @param clusterId id of the cluster, the same on every server; servers and data of other clusters are refused
 * @param raft the configuration of the algorithm: members, timers, windows, reads, priority
 * @param storage how the log is stored on disk
 * @param maxPendingRequests how many requests of this server's clients may wait; more are refused at once. Proposals
 *     are also refused if the waiting ones have twice {@code maxUncommittedBytes}
 * @param maxCommandBytes largest command in bytes. Unless the server is the only member, a command must also fit into
 *     one message of the transport
 * @param requestTimeout how long a request may wait before it fails. A command that is committed waits for this
 *     server's state machine without a limit
 * @param persistEvery how often the state machine makes its state durable, so that the log can be compacted
 * @param snapshots how snapshots are transferred, and how much log is kept for followers that are receiving one
 * @param addresses the members' addresses as this server was given them at its start; by default those in {@code raft}.
 *     The addresses in the cluster's configuration take precedence. These are tried, too, so that servers find each
 *     other after they have moved
 */
public record RaftNodeConfig(
        long clusterId,
        RaftConfig raft,
        StorageOptions storage,
        int maxPendingRequests,
        int maxCommandBytes,
        Duration requestTimeout,
        PersistEvery persistEvery,
        Snapshots snapshots,
        Map<Long, String> addresses) {

    /** The largest entry that the log can store. */
    private static final int LARGEST_COMMAND_BYTES = 64 << 20;

    /**
     * The state machine makes its state durable after this many entries or bytes, whichever comes first.
     *
     * @param entries number of log entries, at least 1
     * @param bytes size of log entries, at least 1
     */
    public record PersistEvery(long entries, long bytes) {

        /** 100 000 entries or 256 MiB. */
        public static final PersistEvery DEFAULTS = new PersistEvery(100_000, 256L << 20);

        /**
         * Checks both values.
         *
         * @throws IllegalArgumentException with the field, its value and the valid range
         */
        public PersistEvery {
            require(entries >= 1, "persistEvery.entries", entries, "at least 1");
            require(bytes >= 1, "persistEvery.bytes", bytes, "at least 1");
        }
    }

    /**
     * How snapshots are transferred.
     *
     * @param chunkBytes largest number of bytes in one message
     * @param windowBytes how many unacknowledged bytes may be on their way to one server
     * @param bytesPerSecond rate limit for each snapshot, {@link Long#MAX_VALUE} for none
     * @param giveUpAfter how long a server may make no progress before the transfer stops; it resumes when the server
     *     answers again
     * @param maxHeldLogBytes how large the log may grow on disk while it keeps entries for a follower that is receiving
     *     a snapshot or catching up after one. Beyond this size the entries are discarded with a warning, and the
     *     follower needs another snapshot. Checked whenever the state is made durable
     */
    public record Snapshots(
            int chunkBytes, long windowBytes, long bytesPerSecond, Duration giveUpAfter, long maxHeldLogBytes) {

        /** Chunks of 256 KiB, a window of 8 MiB, no rate limit, giving up after 10 s, and up to 1 GiB of log. */
        public static final Snapshots DEFAULTS =
                new Snapshots(256 << 10, 8 << 20, Long.MAX_VALUE, Duration.ofSeconds(10), 1 << 30);

        private static final int LARGEST_CHUNK_BYTES = 8 << 20;

        /**
         * Checks all values.
         *
         * @throws IllegalArgumentException with the field, its value and the valid range
         */
        public Snapshots {
            require(
                    chunkBytes >= 1 && chunkBytes <= LARGEST_CHUNK_BYTES,
                    "snapshots.chunkBytes",
                    chunkBytes,
                    "between 1 and " + LARGEST_CHUNK_BYTES);
            require(
                    windowBytes >= chunkBytes,
                    "snapshots.windowBytes",
                    windowBytes,
                    "at least chunkBytes, " + chunkBytes);
            require(bytesPerSecond >= 1, "snapshots.bytesPerSecond", bytesPerSecond, "at least 1");
            require(giveUpAfter.toNanos() > 0, "snapshots.giveUpAfter", giveUpAfter, "positive");
            require(maxHeldLogBytes >= 0, "snapshots.maxHeldLogBytes", maxHeldLogBytes, "zero or positive");
        }
    }

    /**
     * Checks all values.
     *
     * @throws IllegalArgumentException with the field, its value and the valid range
     */
    public RaftNodeConfig {
        require(maxPendingRequests >= 1, "maxPendingRequests", maxPendingRequests, "at least 1");
        require(
                maxCommandBytes >= 1 && maxCommandBytes <= LARGEST_COMMAND_BYTES,
                "maxCommandBytes",
                maxCommandBytes,
                "between 1 and " + LARGEST_COMMAND_BYTES);
        require(
                requestTimeout.compareTo(raft.electionTimeout()) >= 0,
                "requestTimeout",
                requestTimeout,
                "at least the electionTimeout of " + raft.electionTimeout());
        addresses = Map.copyOf(addresses);
    }

    /** The configuration of a server that knows no other addresses than those in {@code raft}. */
    public RaftNodeConfig(
            long clusterId,
            RaftConfig raft,
            StorageOptions storage,
            int maxPendingRequests,
            int maxCommandBytes,
            Duration requestTimeout,
            PersistEvery persistEvery,
            Snapshots snapshots) {
        this(
                clusterId,
                raft,
                storage,
                maxPendingRequests,
                maxCommandBytes,
                requestTimeout,
                persistEvery,
                snapshots,
                raft.configuration().addresses());
    }

    /**
     * 16 384 pending requests, commands of up to 8 MiB, and a request timeout of two election timeouts plus 5 s, as in
     * etcd.
     */
    public static RaftNodeConfig of(long clusterId, RaftConfig raft) {
        return new RaftNodeConfig(
                clusterId,
                raft,
                StorageOptions.DEFAULTS,
                16 * 1024,
                8 << 20,
                Duration.ofMillis(2 * raft.electionTimeout().toMillis() + 5_000),
                PersistEvery.DEFAULTS,
                Snapshots.DEFAULTS);
    }

    /** This configuration with another limit for the size of a command. */
    public RaftNodeConfig withMaxCommandBytes(int newMaxCommandBytes) {
        return with(draft -> draft.maxCommandBytes = newMaxCommandBytes);
    }

    /** This configuration with other storage options. */
    public RaftNodeConfig withStorage(StorageOptions newStorage) {
        return with(draft -> draft.storage = newStorage);
    }

    /** This configuration with another limit and timeout for pending requests. */
    public RaftNodeConfig withRequests(int newMaxPendingRequests, Duration newRequestTimeout) {
        return with(draft -> {
            draft.maxPendingRequests = newMaxPendingRequests;
            draft.requestTimeout = newRequestTimeout;
        });
    }

    /** This configuration with another interval for making the state durable. */
    public RaftNodeConfig withPersistEvery(PersistEvery newPersistEvery) {
        return with(draft -> draft.persistEvery = newPersistEvery);
    }

    /** This configuration with other settings for snapshots. */
    public RaftNodeConfig withSnapshots(Snapshots newSnapshots) {
        return with(draft -> draft.snapshots = newSnapshots);
    }

    /** This configuration with other addresses. */
    public RaftNodeConfig withAddresses(Map<Long, String> newAddresses) {
        return with(draft -> draft.addresses = newAddresses);
    }

    /**
     * This configuration with batches and snapshot chunks that fit into a message. A message above the transport's limit would
     * never arrive.
     */
    RaftNodeConfig fittedTo(Transport transport) {
        int most = transport.maxPayloadBytes();
        var windows = raft.windows();
        return with(draft -> {
            draft.raft = raft.withWindows(new RaftConfig.Windows(
                    Math.min(windows.maxAppendBytes(), most),
                    windows.maxInflightMessages(),
                    windows.maxInflightBytes(),
                    windows.maxUncommittedBytes(),
                    windows.cacheBytes()));
            draft.snapshots = new Snapshots(
                    Math.min(snapshots.chunkBytes(), most),
                    snapshots.windowBytes(),
                    snapshots.bytesPerSecond(),
                    snapshots.giveUpAfter(),
                    snapshots.maxHeldLogBytes());
        });
    }

    /** The settings that a {@code with} method can change. */
    private final class Draft {
        RaftConfig raft = raft();
        StorageOptions storage = storage();
        int maxPendingRequests = maxPendingRequests();
        int maxCommandBytes = maxCommandBytes();
        Duration requestTimeout = requestTimeout();
        PersistEvery persistEvery = persistEvery();
        Snapshots snapshots = snapshots();
        Map<Long, String> addresses = addresses();
    }

    private RaftNodeConfig with(Consumer<Draft> change) {
        var draft = new Draft();
        change.accept(draft);
        return new RaftNodeConfig(
                clusterId,
                draft.raft,
                draft.storage,
                draft.maxPendingRequests,
                draft.maxCommandBytes,
                draft.requestTimeout,
                draft.persistEvery,
                draft.snapshots,
                draft.addresses);
    }
}
