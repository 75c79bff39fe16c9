package io.raftkv.raft.sim;

import io.raftkv.raft.core.Message;
import io.raftkv.raft.snapshot.SnapshotPart;
import io.raftkv.raft.transport.Transport;

/** Anything that is sent over the simulated network. */
public sealed interface Parcel {

    /** A message of the algorithm. */
    record OfMessage(Message message) implements Parcel {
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
    record OfSnapshot(SnapshotPart part) implements Parcel {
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
