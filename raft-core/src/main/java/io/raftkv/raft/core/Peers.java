package io.raftkv.raft.core;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * All servers that a leader replicates to: the members of the latest configuration, and those that are being removed (P
 * 6).
 */
final class Peers {

    private final long self;
    private final SortedMap<Long, Peer> peers = new TreeMap<>();

    Peers(long self) {
        this.self = self;
    }

    boolean contains(long server) {
        return peers.containsKey(server);
    }

    Peer get(long server) {
        Peer peer = peers.get(server);
        if (peer == null) {
            throw new IllegalArgumentException("server " + server + " is not one of " + peers.keySet());
        }
        return peer;
    }

    Collection<Peer> all() {
        return peers.values();
    }

    List<PeerProgress> progress() {
        var progress = new ArrayList<PeerProgress>(peers.size());
        for (Peer peer : peers.values()) {
            progress.add(peer.progress());
        }
        return List.copyOf(progress);
    }

    /** Starts to replicate to new members. The latest configuration is in force as soon as it is in the log (P 6). */
    void adopt(Raft raft) {
        for (long server : raft.configuration().members()) {
            if (server != self) {
                peers.computeIfAbsent(
                        server, added -> new Peer(added, raft.log().lastIndex(), raft.now()));
            }
        }
    }

    /** {@code C_new} is committed. Servers that are not in it are told so by a last message, and are then dropped. */
    void dropFormerMembers(Leader leader, Raft raft) {
        for (Peer peer : List.copyOf(peers.values())) {
            if (!raft.configuration().contains(peer.id())) {
                peer.sendHeartbeat(leader, raft);
                peers.remove(peer.id());
            }
        }
    }

    /** Whether this leader has heard from a server within an election timeout. */
    boolean isAlive(long server, Raft raft) {
        return server == self || (contains(server) && get(server).isAlive(raft));
    }

    /** Whether a server has had an election timeout to answer this leader, and has not. */
    boolean isSilent(long server, Raft raft) {
        return server != self && (!contains(server) || get(server).isSilent(raft));
    }

    /** The living voter, other than this leader, whose log is most complete; 0 if there is none. */
    long furthestVoter(Raft raft) {
        long furthest = 0;
        for (Peer peer : peers.values()) {
            boolean candidate = raft.configuration().voters().contains(peer.id()) && isAlive(peer.id(), raft);
            if (candidate && (furthest == 0 || peer.matchIndex() > get(furthest).matchIndex())) {
                furthest = peer.id();
            }
        }
        return furthest;
    }

    /** The lowest index that the log must keep for followers that are catching up after a snapshot. */
    long neededFrom(Raft raft) {
        long needed = Long.MAX_VALUE;
        for (Peer peer : peers.values()) {
            needed = Math.min(needed, peer.neededFrom(raft));
        }
        return needed;
    }

    @Override
    public String toString() {
        var named = new LinkedHashMap<String, Peer>();
        peers.forEach((id, peer) -> named.put(DebugText.server(id), peer));
        return named.toString();
    }
}
