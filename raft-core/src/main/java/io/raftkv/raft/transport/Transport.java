package io.raftkv.raft.transport;

import io.raftkv.raft.core.LogPosition;
import io.raftkv.raft.core.Message;
import io.raftkv.raft.snapshot.SnapshotPart;
import java.util.Map;
import java.util.Optional;

/**
 * Sends messages between servers, as reliably as a network: messages may be lost without notice. There are two
 * implementations, {@link GrpcTransport} and the simulated network.
 *
 * <p>Snapshots have their own lane, so they never delay a heartbeat.
 */
public interface Transport extends AutoCloseable {

    /** Handles received messages. Called by any thread, and must not block; it drops messages that it cannot handle. */
    interface Receiver {

        /** Drops every message. */
        Receiver NONE = new Receiver() {
            @Override
            public void receive(Message message) {}

            @Override
            public void receive(SnapshotPart part) {}
        };

        /** Handles a message. */
        void receive(Message message);

        /** Handles a snapshot message. */
        void receive(SnapshotPart part);

        /**
         * The connection to a peer broke, and a new one was refused, so its process has probably ended. If the peer leads, it is replaced
         * sooner. A transport need not call this, and may be wrong.
         */
        default void suspect(long peer) {}
    }

    /**
     * The handshake: what servers ask and tell each other when they connect, so that none takes part in the cluster
     * again without its data. Called by any thread; nothing blocks. The default methods accept every peer.
     */
    interface Introductions {

        /** Accepts every peer, and remembers none. */
        Introductions NONE = new Introductions() {};

        /** Whether this server has never taken part. Peers that remember it then refuse it. */
        default boolean isNew() {
            return false;
        }

        /** Whether this server's log has never had an entry, because the cluster is just being formed. */
        default boolean hasEmptyLog() {
            return false;
        }

        /** Whether a peer has taken part before, as far as this server knows. */
        default boolean remembers(long peer) {
            return true;
        }

        /**
         * A peer that this server does not remember has taken part: it says so, or has sent its first message.
         *
         * @param then accepts its messages; runs when the peer will be remembered even after a power failure
         */
        default void remember(long peer, Runnable then) {
            then.run();
        }

        /**
         * The random numbers that initial members drew when they bootstrapped the cluster, by their ids, as far as this server
         * knows them; and under 0, a hash of the initial voters. A transport tells them to each peer, and refuses a peer whose
         * nonces {@linkplain #conflict conflict}.
         */
        default Map<Long, Long> nonces() {
            return Map.of();
        }

        /** A peer has told its {@link #nonces}, when it connected or accepted a connection. */
        default void hearNonces(Map<Long, Long> nonces) {}

        /** Whether this server knows a leader. */
        default boolean hasLeader() {
            return false;
        }

        /** A peer that {@linkplain #hasLeader has a leader} was refused, because its {@link #nonces} conflict. */
        default void hearConflict(long peer, Map<Long, Long> nonces) {}

        /** A peer has sent a message with another nonce for this server's id, so an earlier server had that id. */
        default void hearOfPredecessor(long peer) {}

        /** A peer whose nonces conflict has a leader, and {@linkplain #remembers remembers} a server with this one's id. */
        default void hearOfDuplicate(long peer) {}

        /** The end of this server's log, if it is known. */
        default Optional<LogPosition> lastEntry() {
            return Optional.empty();
        }

        /** Whether a member has two different {@link #nonces}, which proves that there were two bootstraps under the same ids. */
        static boolean conflict(Map<Long, Long> some, Map<Long, Long> others) {
            return some.entrySet().stream()
                    .anyMatch(own ->
                            !others.getOrDefault(own.getKey(), own.getValue()).equals(own.getValue()));
        }

        /** A peer accepts messages of this server. */
        default void accepted(long peer, boolean hasEmptyLog) {}

        /** An attempt to reach a peer has failed, and will be repeated; or no address of the peer is known yet. */
        default void unreachable(long peer) {}

        /** A peer refuses this new server, because it remembers it. */
        default void refused(long peer) {}

        /** Whether this server knows for certain that a peer was removed from the cluster. */
        default boolean wasRemoved(long peer) {
            return false;
        }

        /** A peer refuses this server, because it knows that this server was removed. */
        default void refusedAsRemoved(long peer) {}
    }

    /** Starts to receive, and to connect to peers. Must be called once, before {@link #send}. */
    void start(Receiver receiver);

    /** Whether this transport introduces servers to each other, so that {@link #start(Receiver, Introductions)} works. */
    default boolean introduces() {
        return false;
    }

    /**
     * Whether this transport sends the {@linkplain Introductions#nonces nonces} with each message, because it has no handshake. Every
     * server then draws a nonce at its first start, so one that returns without its data has another.
     */
    default boolean sendsNonces() {
        return false;
    }

    /**
     * The most that one message can carry, in bytes: of log entries, as {@link
     * io.raftkv.raft.core.LogEntry#sizeInBytes()} counts them, or of a snapshot. At least 1. A node keeps to it.
     */
    default int maxPayloadBytes() {
        return Integer.MAX_VALUE;
    }

    /** Like {@link #start(Receiver)}, for a transport that introduces servers to each other. */
    default void start(Receiver receiver, Introductions introductions) {
        start(receiver);
    }

    /**
     * Tells the peers that this server is no longer {@linkplain Introductions#isNew new}, so that they remember it even
     * if it never sends them a message, as one follower to another. Any thread may call it; it does not block.
     */
    default void introduceAgain() {}

    /**
     * Sets the members of the cluster's latest configuration. The transport connects to new members and disconnects
     * from removed ones. The initially configured peers are used until this method is called with at least one member.
     * Any thread may call it.
     *
     * @param addresses the servers' addresses, in the form that this transport understands; may include this server
     */
    void setPeers(Map<Long, String> addresses);

    /**
     * Sends a message to its receiver, which must not be this server. Never blocks: if the receiver is unknown,
     * unreachable or too slow, the message is dropped. On one connection, messages to a peer arrive in the order in
     * which they were sent. Any thread may call it.
     */
    void send(Message message);

    /** Sends a snapshot message, with the same guarantees. */
    void send(SnapshotPart part);

    /** Stops sending and receiving. */
    @Override
    void close();
}
