package io.raftkv.raft.host;

import io.raftkv.raft.core.AppendEntries;
import io.raftkv.raft.core.AppendEntriesResponse;
import io.raftkv.raft.core.Message;
import io.raftkv.raft.internal.storage.Participants;
import io.raftkv.raft.storage.Replica;
import io.raftkv.raft.transport.Transport.Introductions;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps apart the replicas that have the same ids but not the same history, because a disk was lost or an id was reused. It chooses the
 * {@linkplain Introductions#nonces nonces} that one replica sends, and checks those that it receives. Any thread may call it.
 */
final class ReplicaNonces {
    /** The most nonces in one message. */
    static final int MAX_SENT = 16;

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaNonces.class);

    private record Selection(Map<Long, Long> known, Set<Long> peers, Map<Long, Long> sent) {}

    private final Replica replica;
    private final Introductions node;
    private final Set<Long> reported = ConcurrentHashMap.newKeySet();
    private volatile Selection selection = new Selection(Map.of(), Set.of(), Map.of());

    ReplicaNonces(Replica replica, Introductions node) {
        this.replica = replica;
        this.node = node;
    }

    /** The nonces of the initial voters as a whole, of this replica, and of these peers. */
    Map<Long, Long> toSend(Set<Long> peers) {
        Map<Long, Long> known = node.nonces();
        Selection last = selection;
        if (!last.known().equals(known) || !last.peers().equals(peers)) {
            Map<Long, Long> sent = Stream.concat(
                            Stream.of(Participants.INITIAL_VOTERS, replica.server()), peers.stream())
                    .filter(known::containsKey)
                    .limit(MAX_SENT)
                    .collect(Collectors.toUnmodifiableMap(id -> id, known::get));
            last = new Selection(known, peers, sent);
            selection = last;
        }
        return last.sent();
    }

    /** Whether the node may receive this message. If so, the node learns its nonces. */
    boolean admits(Message message, Map<Long, Long> theirs) {
        long peer = message.from();
        if (!admits(peer, theirs)) {
            if (message instanceof AppendEntries) {
                node.hearConflict(peer, theirs);
            }
            return false;
        }
        if (message instanceof AppendEntries || message instanceof AppendEntriesResponse) {
            node.hearNonces(theirs);
        } else if (!node.nonces().keySet().containsAll(theirs.keySet())) {
            // A replica that has lost its data campaigns, too. Its new nonce would separate this one from the other
            // members.
            var ofOthers = new HashMap<>(theirs);
            ofOthers.remove(peer);
            node.hearNonces(ofOthers);
        }
        return true;
    }

    /** Whether the node may receive anything from a peer with these nonces. */
    boolean admits(long peer, Map<Long, Long> theirs) {
        Map<Long, Long> own = node.nonces();
        if (!Introductions.conflict(own, theirs)) {
            return true;
        }
        if (reported.add(peer)) {
            LOG.error(
                    "ignoring a peer with another history: a replica was created again after its data was lost, or an id was reused."
                            + " Replace the replica that lacks the group's data by one with an unused id replica={} peer={}",
                    replica,
                    Long.toHexString(peer));
        }
        Long ofThisId = theirs.get(replica.server());
        if (ofThisId != null && !ofThisId.equals(own.getOrDefault(replica.server(), ofThisId))) {
            node.hearOfPredecessor(peer);
        }
        return false;
    }
}
