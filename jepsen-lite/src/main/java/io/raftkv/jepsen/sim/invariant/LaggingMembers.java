package io.raftkv.jepsen.sim.invariant;

import io.raftkv.raft.core.PeerProgress;
import io.raftkv.raft.node.RaftStatus;
import io.raftkv.raft.sim.SimulatedCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Says which members lack entries that their leader has committed, and what each of them waits for. */
public final class LaggingMembers {

    private LaggingMembers() {}

    /** One sentence for each member that is behind. */
    public static List<String> of(SimulatedCluster<?> cluster, long leaderId) {
        RaftStatus leader = cluster.node(leaderId).status();
        var sentences = new ArrayList<String>();
        for (long member : leader.configuration().members()) {
            if (!cluster.isRunning(member)) {
                sentences.add("S" + member + " does not run");
                continue;
            }
            RaftStatus status = cluster.node(member).status();
            if (status.appliedIndex() < leader.commitIndex()) {
                sentences.add("S" + member + " is stuck at entry " + status.appliedIndex() + " of "
                        + leader.commitIndex() + ": " + awaited(status, leader));
            }
        }
        return sentences;
    }

    private static String awaited(RaftStatus member, RaftStatus leader) {
        if (member.appliedIndex() < member.firstLogIndex() - 1) {
            return "it has received the snapshot up to entry " + (member.firstLogIndex() - 1)
                    + ", and waits for its store to install it";
        }
        if (member.appliedIndex() < member.commitIndex()) {
            return "it knows that entry " + member.commitIndex() + " is committed, and waits for its own disk or store";
        }
        if (member.leader() != leader.self()) {
            return "it waits for a leader, as a " + member.role().name().toLowerCase(Locale.ROOT) + " in term "
                    + member.term() + ", while S" + leader.self() + " leads term " + leader.term();
        }
        return leader.progress().stream()
                .filter(peer -> peer.server() == member.self())
                .map(peer -> awaited(member, peer, leader))
                .findFirst()
                .orElse("S" + leader.self() + " leads, but sends it nothing");
    }

    private static String awaited(RaftStatus member, PeerProgress peer, RaftStatus leader) {
        if (peer.state() == PeerProgress.State.SNAPSHOT) {
            return "it waits for a snapshot up to entry " + (peer.nextIndex() - 1) + " from S" + leader.self()
                    + ", whose log begins at " + leader.firstLogIndex();
        }
        boolean hasAll = peer.matchIndex() >= leader.commitIndex() && member.lastLogIndex() >= peer.matchIndex();
        return (hasAll ? "it waits for the commit index" : "it waits for entries") + " from S" + leader.self()
                + "; its log ends at " + member.lastLogIndex() + ", and the leader has matchIndex " + peer.matchIndex()
                + " and nextIndex " + peer.nextIndex() + " in state " + peer.state();
    }
}
