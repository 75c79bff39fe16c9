package io.raftkv.raft.transport;

import io.raftkv.raft.core.Message;
import io.raftkv.raft.snapshot.SnapshotPart;
import java.util.List;

/** What the hosts of many groups send to each other over a {@link SharedTransport}. */
public sealed interface RoutedMessage {

    /** Id of the host that sent it. */
    long from();

    /** Id of the host that it is for. */
    long to();

    /** A message between two servers of a group. */
    record OfMessage(long from, long to, long group, Message message) implements RoutedMessage {}

    /** A snapshot message between two servers of a group. */
    record OfSnapshot(long from, long to, long group, SnapshotPart part) implements RoutedMessage {}

    /**
     * The sender is alive.
     *
     * @param idle all its idle servers that have a peer on the receiver
     */
    record Heartbeat(long from, long to, List<Idle> idle) implements RoutedMessage {}

    /**
     * A server has no work to do. Its log is durable and committed up to its end.
     *
     * @param leader the leader of {@code term}; may be the server itself
     * @param lastIndex index of its last entry
     */
    record Idle(long group, long server, long term, long leader, long lastIndex) {

        /** What another server of the group says if it is in the same state. */
        public Idle of(long otherServer) {
            return new Idle(group, otherServer, term, leader, lastIndex);
        }
    }
}
