package io.raftkv.jepsen.mutant;

import static io.raftkv.raft.mistake.Replacement.ofCore;

import io.raftkv.raft.mistake.Mistakes;
import io.raftkv.raft.mistake.Replacement;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The planted mistakes, each with the test that finds it. Those of the algorithm are listed in {@link Mistakes}, which others use,
 * too. Each is what a good engineer might write on a bad day, or has written.
 */
final class Mutants {

    /** Reads rely on leases, for clocks that drift by a fifth at most. */
    private static final List<Replacement> LEASES = List.of(ofCore(
            "sim.SimulatedCluster",
            ".withRetainedEntries(20)",
            ".withRetainedEntries(20).withReadPolicy(new io.raftkv.raft.core.ReadPolicy.Lease(0.2))"));

    /** No workload compacts: every store does it by itself, after every tenth revision. */
    private static final List<Replacement> COMPACTION = List.of(
            ofServer(
                    "state.ApplyBatch",
                    "new StoreState(revision, compactedRevision, appliedIndex, written)",
                    "new StoreState(revision, Math.max(compactedRevision, revision / 10 * 10), appliedIndex, written)"),
            ofServer(
                    "state.MvccStore",
                    "compaction.committed(before, next);",
                    "compaction.committed(before, next); while (compaction.step()) {}"));

    private static final String LOSES_LEADER =
            "fail(lost, new RaftException.OutcomeUnknown(\"the leader was lost before it answered the proposal\"));";

    static final List<Mutant> FOUND = List.of(
            // Durability.
            Mutant.of(Mistakes.ACKNOWLEDGES_EARLY, Trial.of("set", "followers-lose-power.txt"), 3),
            Mutant.of(
                            Mistakes.COUNTS_OWN_COPY_EARLY,
                            Trial.of("set", "leader-loses-power.txt").seconds(60),
                            5)
                    .foundBy(2),
            Mutant.of(Mistakes.VOTE_NOT_WRITTEN, Trial.of("register", "forgetful-voter.txt"), 30)
                    .foundBy(5),
            Mutant.of(Mistakes.VOTE_NOT_FORCED, Trial.of("register", "primaries+kill"), 10)
                    .foundBy(2),
            Mutant.of(
                    "a crash takes a member back to older permissions",
                    Trial.of("auth", "kill"),
                    3,
                    ofServer("state.MvccStore", "if (changesPermissions(nextAuth)) {", "if (false) {")),
            // Reads.
            Mutant.of(Mistakes.READ_JOINS_ROUND, Trial.of("register", "slow-farewell.txt"), 10),
            Mutant.of(Mistakes.READ_WITHOUT_ROUND, Trial.of("register", "clock-freeze+partition-one"), 10)
                    .foundBy(2),
            Mutant.of(Mistakes.READ_BEFORE_OWN_COMMIT, Trial.of("register", "kill-all+slow-link"), 10),
            Mutant.of(
                    "a read does not wait until its read index is applied",
                    Trial.of("register", "partition-half+kill"),
                    5,
                    ofCore(
                            "internal.node.pipeline.Applier",
                            "!holdsReaders && next.readIndex() <= appliedIndex",
                            "!holdsReaders")),
            Mutant.of(Mistakes.LEASE_TOO_LONG, Trial.of("register", "slow-leader.txt"), 10)
                    .in(LEASES),
            Mutant.of(Mistakes.LEASE_STARTS_LATE, Trial.of("register", "late-answers.txt"), 3)
                    .foundBy(2)
                    .in(LEASES),
            Mutant.of(Mistakes.LEASE_AFTER_TRANSFER, Trial.of("register", "slow-farewell.txt"), 3)
                    .in(LEASES),
            Mutant.of(Mistakes.VOTE_DESPITE_LEASE, Trial.of("register", "unheard-leader.txt"), 3)
                    .in(LEASES),
            Mutant.of(Mistakes.LEASE_FORGOTTEN, Trial.of("register", "forgotten-promise.txt"), 3)
                    .foundBy(11)
                    .in(LEASES),
            Mutant.of(
                    Mistakes.SINGLE_SERVER_READS_EARLY,
                    Trial.of("register", "kill+disk-slow").nodes(1),
                    3),
            // Replication and elections.
            Mutant.of(
                    Mistakes.PREV_LOG_UNCHECKED,
                    Trial.of("register", "primaries+partition-half").seconds(60),
                    10),
            Mutant.of(Mistakes.COMMITS_TOO_MUCH, Trial.of("register", "primaries+partition-half"), 5),
            Mutant.of(Mistakes.ACKNOWLEDGES_TOO_MUCH, Trial.of("register", "primaries+partition-half"), 30)
                    .foundBy(11),
            Mutant.of(Mistakes.OLD_REQUEST_TRUNCATES, Trial.of("register", "duplicate+slow-link"), 10),
            Mutant.of(
                            Mistakes.VOTES_FOR_OLD_LOG,
                            Trial.of("register", "primaries+partition-half").seconds(60),
                            5)
                    .foundBy(2),
            Mutant.of(
                            Mistakes.PRE_VOTE_TERM_IGNORED,
                            Trial.of("register", "two-terms.txt").nodes(2),
                            5)
                    .foundBy(2),
            Mutant.of(
                    Mistakes.SNAPSHOT_NOT_FORCED,
                    Trial.of("register", "lost-snapshot.txt").seconds(60),
                    3),
            // Members.
            Mutant.of(
                    Mistakes.ONE_MAJORITY_OF_TWO,
                    Trial.of("register", "one-sided-joint.txt").nodes(5),
                    3),
            Mutant.of(
                    Mistakes.NO_JOINT_CONFIGURATION,
                    Trial.of("register", "one-sided-joint.txt").nodes(5),
                    3),
            Mutant.of(Mistakes.OLD_MEMBERS_AFTER_SNAPSHOT, Trial.of("register", "former-members.txt"), 3),
            Mutant.of(Mistakes.JOINT_CONFIGURATION_STAYS, Trial.of("register", "stuck-joint.txt"), 10),
            Mutant.of(Mistakes.MEMBERS_SURVIVE_TRUNCATION, Trial.of("register", "truncated-members.txt"), 3),
            // Requests of clients.
            Mutant.of(Mistakes.APPLIED_TWICE, Trial.of("store", "duplicate"), 3),
            Mutant.of(
                            "proposals sent to a lost leader are proposed again (retried-write-twice)",
                            Trial.of("append", "primaries+slow-link"),
                            10,
                            ofCore(
                                    "internal.node.request.ClientRequests",
                                    "if (loss == LeaderTracker.Loss.STEPPED_DOWN) {",
                                    "{"),
                            ofCore("internal.node.request.PendingProposals", LOSES_LEADER, "held.add(lost);"))
                    .foundBy(3),
            Mutant.of(
                            "proposals sent to a lost leader are reported as failed",
                            Trial.of("append", "primaries+slow-link"),
                            10,
                            ofCore(
                                    "internal.node.request.PendingProposals",
                                    LOSES_LEADER,
                                    "fail(lost, new RaftException.NoLeader(\"lost\"));"))
                    .foundBy(2),
            // The store.
            Mutant.of(
                    "a crash after installing a snapshot leaves old keys in the store (snapshot swap not" + " atomic)",
                    Trial.of("set", "killed-after-snapshot.txt"),
                    10,
                    ofServer(
                            "store.memory.MemoryStore",
                            "check.accept(new MemoryView(contents));\n        flushed = contents;",
                            "check.accept(new MemoryView(contents)); flushed = contents.with(Space.KEYS,"
                                    + " flushed.keys());")),
            Mutant.of(
                    "a delete that finds no key creates a revision (revision gap)",
                    Trial.of("store", "none"),
                    1,
                    ofServer(
                            "mvcc.RevisionWriter", "return written == 0 ? before : before + 1;", "return before + 1;")),
            Mutant.of(
                    "compaction removes a tombstone but not the version before it (delete resurrected)",
                    Trial.of("store", "none"),
                    1,
                    ofServer(
                            "mvcc.Compaction",
                            "transaction.delete(Space.KEYS, older);",
                            "if (!VersionKey.isTombstone(versionKey)) { transaction.delete(Space.KEYS, older); }")),
            Mutant.of(
                    "a key with newer versions is missing at old revisions",
                    Trial.of("store", "none"),
                    1,
                    ofServer(
                            "mvcc.KeyScan",
                            "found = leaveNewer(candidate, steps);",
                            "found = cursor.seek(VersionKey.afterAllVersions(candidate), end);")),
            Mutant.of(
                            "a transaction compares only the first key of an interval",
                            Trial.of("store", "none"),
                            3,
                            ofServer("mvcc.TxnCompare", "} while (scan.next());", "} while (false);"))
                    .foundBy(2),
            Mutant.of(
                    "the compacted revision itself can no longer be read",
                    Trial.of("store", "none"),
                    5,
                    ofServer("mvcc.RangeReader", "asked < compactedRevision", "asked <= compactedRevision")),
            Mutant.of(
                    "a key that has changed its lease is still deleted with the former one",
                    Trial.of("store", "none"),
                    1,
                    ofServer(
                            "mvcc.RevisionWriter",
                            "leases.move(key, previous.lease(), next.lease());",
                            "if (next.lease() != 0) { leases.move(key, previous.lease(), next.lease()); }")),
            Mutant.of(
                    "the count of the second page includes the first",
                    Trial.of("store", "none"),
                    1,
                    ofServer(
                            "mvcc.KeyCounter",
                            "counts.rememberRest(rest, revision, count - inPage);",
                            "counts.rememberRest(rest, revision, count);")),
            Mutant.of(
                    "a put that keeps the value stores none on members without a waiting client",
                    Trial.of("store", "none"),
                    1,
                    ofServer(
                            "mvcc.RevisionWriter",
                            "previous.isAlive() && (request.getIgnoreValue()",
                            "previous.isAlive() && answer.isWanted() && (request.getIgnoreValue()")),
            // Watches.
            Mutant.of(
                            "a watch continues after a snapshot that lacks its next events (gap around a snapshot"
                                    + " install)",
                            Trial.of("watch", "snapshots-in-turn.txt").seconds(60),
                            5,
                            ofServer(
                                    "watch.Deliveries",
                                    "open.cancelCompacted(watch, news.compactedRevision())",
                                    "watch.moveTo(news.compactedRevision())"))
                    .foundBy(18)
                    .in(COMPACTION),
            Mutant.of(
                    "a member that lags shows a watch older events than it asked for (duplicate after a reconnect)",
                    Trial.of("watch", "partition-one").seconds(20),
                    3,
                    ofServer(
                            "watch.OpenWatches",
                            "start == 0 ? now.revision() + 1 : start,",
                            "start == 0 ? now.revision() + 1 : Math.min(start, now.revision() + 1),")),
            Mutant.of(
                            "a watch that still reads history is told the progress of the others (progress ahead of"
                                    + " events)",
                            Trial.of("watch", "none"),
                            3,
                            ofServer("watch.OpenWatch", "isUpToDate && startRevision", "startRevision"))
                    .foundBy(3),
            Mutant.of(
                            "a slow watch continues after a compaction as if it had missed nothing",
                            Trial.of("watch", "compact"),
                            10,
                            ofServer(
                                    "watch.Deliveries",
                                    "open.cancelCompacted(watch, compactedRevision);",
                                    "watch.moveTo(compactedRevision); behind.add(watch);"))
                    .foundBy(5),
            // Leases.
            Mutant.of(
                    "followers do not count the time of a lease anew when it is renewed (lease ends early after a"
                            + " change of leader)",
                    Trial.of("lease", "transfer-leader").seconds(30),
                    3,
                    ofServer(
                            "lease.Lessor",
                            "forget(lease.id());",
                            "var former = leases.get(lease.id()); forget(lease.id());"),
                    ofServer(
                            "lease.Lessor",
                            "new Counted(lease, clock.now() + lease.secondsLeft() * NANOS_PER_SECOND);",
                            "new Counted(lease, former != null && status.get().role() != RoleName.LEADER ? former.end()"
                                    + " : clock.now() + lease.secondsLeft() * NANOS_PER_SECOND);")),
            Mutant.of(
                            "a leader whose proposal to end leases was lost proposes no other (lease never ends)",
                            Trial.of("lease", "primaries+transfer-leader").seconds(40),
                            5,
                            ofServer("lease.Lessor", "isProposing = false;", "isProposing = failure != null;"))
                    .foundBy(2),
            Mutant.of(
                    "a lease that expires leaves its keys behind",
                    Trial.of("lease", "none").seconds(10),
                    1,
                    ofServer("state.ApplyBatch", "revoke(lease.id());", "leases.end(lease.id());")),
            // Locks.
            Mutant.of(
                    "a client gets the lock when the client ahead of it gives up waiting",
                    Trial.of("lock", "none").seconds(20),
                    3,
                    ofServer(
                            "lock.WaitQueue",
                            "if (refused == null) {\n                        awaitTurn(name, claim, turn);",
                            "if (refused == null) { turn.complete(answer.getHeader().getRevision());")));

    /** No single trial finds these reliably. {@link SearchForMistakesTest} looks for them with changing ones. */
    static final List<Mutant> NOT_FOUND = List.of(
            Mutant.of(
                    Mistakes.OLD_TERM_COMMIT,
                    Trial.of("register", "slow-link+partition-half+kill").nodes(5),
                    0),
            Mutant.of(
                    Mistakes.UNCOMMITTED_MEMBERS_IN_SNAPSHOT,
                    Trial.of("register", "membership+snapshot-now+partition-half"),
                    0));

    private Mutants() {}

    /** These mistakes and those of the other lists. */
    static SortedMap<String, List<Mutant>> byGroup() {
        return new TreeMap<>(Map.ofEntries(
                Map.entry("api", ApiMistakes.ALL),
                Map.entry("blind", BlindMistakes.ALL),
                Map.entry("consensus", ConsensusMistakes.ALL),
                Map.entry("keyspaces", KeyspaceMistakes.ALL),
                Map.entry(
                        "known",
                        Stream.concat(FOUND.stream(), NOT_FOUND.stream()).toList()),
                Map.entry("drilled", DrilledMistakes.ALL),
                Map.entry("modules", ModuleMistakes.ALL),
                Map.entry("process", ProcessMistakes.ALL),
                Map.entry("random", RandomFileBugs.ALL),
                Map.entry("rare", RareMistakes.ALL),
                Map.entry("route", RouteMistakes.ALL),
                Map.entry("service", ServiceMistakes.ALL),
                Map.entry("store", StoreMistakes.ALL)));
    }

    static Replacement ofServer(String type, String oldText, String newText) {
        return new Replacement("kv-server", "io.raftkv.server." + type, oldText, newText);
    }
}
