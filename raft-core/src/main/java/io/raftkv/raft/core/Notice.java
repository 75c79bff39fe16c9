package io.raftkv.raft.core;

import java.util.List;

/**
 * What a server tells another about its own condition. It is not part of the algorithm: the node around the core sends and takes
 * it. Any notice may be lost or ignored.
 *
 * @param refused with {@link Kind#DISK_FULL}, the numbers of forwarded proposals that were not appended and never will be
 */
public record Notice(long from, long to, long term, Kind kind, List<Long> refused) implements Message {

    /** The condition of the sender. */
    public enum Kind {
        /** It refuses writes for lack of disk space. */
        DISK_FULL,
        /** It has stored committed entries that it has not applied for some time. */
        APPLYING_SLOWLY,
        /** Its state differs from that of a majority, and it needs the leader's. */
        STATE_DIFFERS
    }

    /** A notice for the sender of a message, in the term of that message. */
    public static Notice inResponseTo(Message received, Kind kind) {
        return new Notice(received.to(), received.from(), received.term(), kind, List.of());
    }
}
