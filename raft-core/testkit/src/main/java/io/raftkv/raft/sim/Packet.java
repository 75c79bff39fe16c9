package io.raftkv.raft.sim;

import io.raftkv.raft.core.Message;
import io.raftkv.raft.snapshot.SnapshotPart;
import io.raftkv.raft.transport.RoutedMessage;
import io.raftkv.raft.transport.Transport;

/** Anything that is sent over the simulated network. */
public sealed interface Packet {

    /** A message of the algorithm. */
    record OfMessage(Message message) implements Packet {
        @Override
        public long from() {
            return message.from();
        }

        @Override
        public long to() {
            return message.to();
        }

        @Override
        public long bytes() {
            return FIXED_BYTES + message.payloadBytes();
        }

        @Override
        public void deliver(Transport.Receiver receiver) {
            receiver.receive(message);
        }

        @Override
        public String toString() {
            return message.toString();
        }
    }

    /** A snapshot message. */
    record OfSnapshot(SnapshotPart part) implements Packet {
        @Override
        public long from() {
            return part.from();
        }

        @Override
        public long to() {
            return part.to();
        }

        @Override
        public long bytes() {
            return FIXED_BYTES
                    + (part instanceof SnapshotPart.Chunk chunk ? chunk.data().remaining() : 0);
        }

        @Override
        public void deliver(Transport.Receiver receiver) {
            receiver.receive(part);
        }

        @Override
        public String toString() {
            return part.toString();
        }
    }

    /** Anything that the host of other groups sends. */
    record OfRoutedMessage(RoutedMessage routed) implements Packet {
        @Override
        public long from() {
            return routed.from();
        }

        @Override
        public long to() {
            return routed.to();
        }

        @Override
        public long bytes() {
            return switch (routed) {
                case RoutedMessage.OfMessage f -> new OfMessage(f.message()).bytes();
                case RoutedMessage.OfSnapshot f -> new OfSnapshot(f.part()).bytes();
                case RoutedMessage.Heartbeat f -> FIXED_BYTES * (1 + f.idle().size());
            };
        }

        /** Does nothing, because a routed message is for the host, not for the node of the transport's own group. */
        @Override
        public void deliver(Transport.Receiver receiver) {}

        @Override
        public String toString() {
            return switch (routed) {
                case RoutedMessage.OfMessage f -> "group " + Long.toHexString(f.group()) + ": " + f.message();
                case RoutedMessage.OfSnapshot f -> "group " + Long.toHexString(f.group()) + ": " + f.part();
                case RoutedMessage.Heartbeat f ->
                    "heartbeat of the host, " + f.idle().size() + " idle";
            };
        }
    }

    /** The approximate size of a message without its payload. */
    long FIXED_BYTES = 64;

    /** Id of the sender. */
    long from();

    /** Id of the receiver. */
    long to();

    /** The approximate size on the wire, in bytes. */
    long bytes();

    /** Passes the content to the receiver. */
    void deliver(Transport.Receiver receiver);
}
