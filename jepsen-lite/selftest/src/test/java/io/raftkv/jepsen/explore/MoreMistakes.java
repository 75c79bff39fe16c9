package io.raftkv.jepsen.explore;

import static io.raftkv.raft.mistake.Replacement.ofCore;
import static java.util.Map.entry;

import io.raftkv.jepsen.mutant.PlantedChanges;
import io.raftkv.raft.mistake.Mistake;
import io.raftkv.raft.mistake.Mistakes;
import io.raftkv.raft.mistake.Replacement;
import java.util.List;
import java.util.Map;

/** Mistakes of the core that were written to test the search, and a way to find all others by name. */
final class MoreMistakes {

    private static final Map<String, Replacement> OWN = Map.ofEntries(
            entry(
                    "lease-allows-for-one-clock",
                    ofCore("core.Lease", "(1 - maxClockDrift) / (1 + maxClockDrift)", "(1 - maxClockDrift)")),
            entry(
                    "lease-without-majority",
                    ofCore("core.ReadRounds", "lease.confirm(confirmedRound);", "lease.confirm(round);")),
            entry("lease-renewed-after-transfer", ofCore("core.Lease", "isRevoked = true;", "end = NONE;")),
            entry(
                    "trust-too-short",
                    ofCore(
                            "core.Follower",
                            "return raft.now() + raft.electionTimeoutNanos();",
                            "return raft.now() + raft.config().heartbeatInterval().toNanos();")),
            entry(
                    "transfer-blocked-by-lease",
                    ofCore("core.Raft", "request.reason() == RequestVote.Reason.ELECTION_TIMEOUT", "true")),
            entry("reads-dropped-silently", ofCore("core.Leader", "reads.refuseAll(raft);", "")),
            entry(
                    "lost-snapshot-never-resent",
                    ofCore("core.Peer", "replication = new Replication.Probing(lastIncludedIndex + 1);", "")),
            entry(
                    "removed-leader-stays",
                    ofCore(
                            "core.MembershipChanges",
                            "configuration.isVoter(raft.self()) ? leader : leaveCluster(leader, raft)",
                            "leader")),
            entry(
                    "joining-server-never-promoted",
                    ofCore("core.Leader", "members.promoteIfCaughtUp(peer, this, raft);", "")));

    private MoreMistakes() {}

    /** The changes of the mistake with this id, or of the tester's mistake whose name begins like this. */
    static List<Replacement> named(String name) {
        Replacement own = OWN.get(name);
        if (own != null) {
            return List.of(own);
        }
        return Mistakes.ALL.stream()
                .filter(known -> known.id().equals(name))
                .findFirst()
                .map(Mistake::changes)
                .orElseGet(() -> PlantedChanges.ofConsensusMistake(name));
    }
}
