package io.raftkv.raft.mistake;

import static io.raftkv.raft.mistake.Replacement.ofCore;

import java.util.List;

/** Bugs to inject into the algorithm. Each is one that a good engineer might make on a bad day, or has made. */
public final class Mistakes {

    public static final Mistake ACKNOWLEDGES_EARLY = Mistake.of(
                    "acknowledges-early",
                    "a follower acknowledges entries before they are durable",
                    ofCore(
                            "core.Message",
                            "case AppendEntriesResponse.Accepted ignored -> true;",
                            "case AppendEntriesResponse.Accepted accepted -> accepted.from() == accepted.to();"))
            .shownBy("3.w2.t1.d2.d4.d6.d8.d9.d12.x2.s2.t3.d15.d17.d19.d21");

    public static final Mistake COUNTS_OWN_COPY_EARLY = Mistake.of(
                    "counts-own-copy-early",
                    "the leader counts its own copy of an entry before it is durable",
                    ofCore(
                            "core.OwnDisk",
                            "newBytes = 0;\n        }",
                            "newBytes = 0;\n            matchIndex = lastIndex;\n        }"))
            .shownBy("3.t3.d2.d4.d6.d8.d9.d10.w3.d12.p3.d15.d16.x3.s3.t2.d19.d21.d23.d25");

    public static final Mistake VOTE_NOT_WRITTEN = Mistake.of(
                    "vote-not-written",
                    "a server sends its vote without writing it to disk (vote-not-forced)",
                    ofCore(
                            "core.Raft",
                            "votedFor = candidate;\n            effects.write(new Effects.Write.TermAndVote(currentTerm, votedFor));",
                            "votedFor = candidate;"))
            .shownBy("3.t1.t2.d1.d4.d7.d10.d8.x3.s3.d14");

    public static final Mistake READ_JOINS_ROUND = Mistake.of(
                    "read-joins-round",
                    "a read joins a confirmation round that began before the read arrived (stale ReadIndex)",
                    ofCore(
                            "core.ReadRounds",
                            "waiting.add(read);",
                            "(confirming.isEmpty() ? waiting : confirming).add(read);"))
            .shownBy("3.t3.d1.d4.d5.d8.p3.d9.d13.r3.d14.d17.r3.d15.d19");

    public static final Mistake READ_WITHOUT_ROUND = Mistake.of(
                    "read-without-round",
                    "a leader answers reads without confirming its leadership with a majority",
                    ofCore(
                            "core.ReadRounds",
                            "if (lease.isInForce(raft.now()) && leader.hasCommittedInItsTerm(raft)) {",
                            "if (leader.hasCommittedInItsTerm(raft)) {"))
            .shownBy("3.t2.d1.d4.d5.d8.d9.d10.d12.t3.d15.d18.d19.d22.d23.d26.r2");

    public static final Mistake READ_BEFORE_OWN_COMMIT = Mistake.of(
                    "read-before-own-commit",
                    "a new leader answers reads before it has committed an entry of its own term (readindex-before-own-commit)",
                    ofCore(
                            "core.Leader",
                            "return raft.log().termAt(raft.log().commitIndex()) == raft.currentTerm();",
                            "return true;"))
            .shownBy("3.t3.d1.d4.d5.d8.d9.c12.t1.d14.d17.d18.d21.r1.d25.d27");

    public static final Mistake LEASE_TOO_LONG = Mistake.of(
            "lease-too-long",
            "a lease lasts a whole election timeout, without an allowance for clock drift (lease-read-clock)",
            ofCore(
                    "core.Lease",
                    "return (long) (electionTimeoutNanos * (1 - maxClockDrift) / (1 + maxClockDrift));",
                    "return electionTimeoutNanos;"));

    public static final Mistake LEASE_STARTS_LATE = Mistake.of(
            "lease-starts-late",
            "a lease starts when the answers arrive, not when the round was sent (lease-read-clock)",
            ofCore("core.ReadRounds", "lease.confirm(confirmedRound);", "lease.confirm(confirmedRound, raft.now());"),
            ofCore("core.Lease", "void confirm(long round) {", "void confirm(long round, long now) {"),
            ofCore(
                    "core.Lease",
                    "end = unconfirmed.removeFirst().time() + lengthNanos;",
                    "unconfirmed.removeFirst();\n end = now + lengthNanos;"));

    public static final Mistake LEASE_AFTER_TRANSFER = Mistake.of(
            "lease-after-transfer",
            "a lease stays valid after leadership has been transferred",
            ofCore("core.LeadershipTransfer", "leader.lease().revoke();", ""));

    public static final Mistake VOTE_DESPITE_LEASE = Mistake.of(
            "vote-despite-lease",
            "a follower votes for a candidate while it hears from a leader that has a lease",
            ofCore("core.Raft", "return wouldDepose && role.trustsLeader(now);", "return false;"));

    public static final Mistake LEASE_FORGOTTEN = Mistake.of(
            "lease-forgotten",
            "a restarted follower does not respect the lease of its leader",
            ofCore("core.Follower", "mayHavePromised ? endOfTrust(raft) : TRUSTS_NOBODY", "TRUSTS_NOBODY"));

    public static final Mistake SINGLE_SERVER_READS_EARLY = Mistake.of(
            "single-server-reads-early",
            "a single server answers reads before it has committed an entry of its own term (commit-index-lost-at-restart)",
            ofCore(
                    "core.Leader",
                    "return raft.log().termAt(raft.log().commitIndex()) == raft.currentTerm();",
                    "return raft.otherVoters().isEmpty()"
                            + " || raft.log().termAt(raft.log().commitIndex()) == raft.currentTerm();"));

    public static final Mistake PREV_LOG_UNCHECKED = Mistake.of(
                    "prev-log-unchecked",
                    "a follower does not check the term of the previous entry",
                    ofCore(
                            "core.Follower",
                            "if (!raft.log().contains(request.prevLog())) {",
                            "if (request.prevLog().index() > raft.log().lastIndex()) {"))
            .shownBy("3.t3.d1.d4.d5.d8.t1.c12.t3.d15.d16.d19.d20.t2.d25.d27.c29.d31.d33");

    public static final Mistake COMMITS_TOO_MUCH = Mistake.of(
                    "commits-too-much",
                    "a follower commits up to the end of its log, not only up to the last new entry",
                    ofCore(
                            "core.Follower",
                            "followCommitIndex(request.leaderCommit(), lastNewIndex, raft);",
                            "followCommitIndex(request.leaderCommit(), raft.log().lastIndex(), raft);"))
            .shownBy("3.t2.d1.c4.d5.d8.t1.d13.d15.d17.d19.d21.d23.t1.d25");

    public static final Mistake ACKNOWLEDGES_TOO_MUCH = Mistake.of(
                    "acknowledges-too-much",
                    "a follower acknowledges its whole log, not only the entries that it was sent",
                    ofCore(
                            "core.Follower",
                            "raft.send(request.accepted(lastNewIndex));",
                            "raft.send(request.accepted(raft.log().lastIndex()));"))
            .shownBy("3.t3.d1.d4.d5.d8.p3.t1.d13.d16.d17.d20.t1.d25.d26");

    public static final Mistake OLD_REQUEST_TRUNCATES = Mistake.of(
                    "old-request-truncates",
                    "an old AppendEntries truncates the entries after its own (duplicated-append)",
                    ofCore(
                            "core.Log",
                            "if (contains(entry.position())) {\n                continue;",
                            "if (contains(entry.position()) && entry.index() <= commitIndex) {\n continue;"))
            .shownBy(
                    "3.t2.d1.d2.d4.d5.d6.d7.d9.d10.d11.d12.d14.d15.d16.d17.d18.d19.p2.p2.c20.d23.d26.d27.d20.x2.t1.d31.d33.d35.d37");

    public static final Mistake VOTES_FOR_OLD_LOG = Mistake.of(
                    "votes-for-old-log",
                    "a server votes for candidates whose logs are behind its own",
                    ofCore(
                            "core.Raft",
                            "if (!free || !request.lastLog().isAtLeastAsUpToDateAs(log.last())) {",
                            "if (!free) {"),
                    ofCore(
                            "core.Raft",
                            "boolean upToDate = request.lastLog().isAtLeastAsUpToDateAs(log.last());",
                            "boolean upToDate = true;"))
            .shownBy("3.t3.d1.c4.d5.d8.d10.d12.t1.d14.d17.d18.d21");

    public static final Mistake PRE_VOTE_TERM_IGNORED = Mistake.of(
            "pre-vote-term-ignored",
            "servers do not learn a higher term from a pre-vote (prevote-term-stuck)",
            ofCore(
                    "core.Raft",
                    "if (message.term() > currentTerm) {",
                    "if (message.term() > currentTerm && !(message instanceof PreVote)) {"),
            ofCore(
                    "core.Raft",
                    "case PreVote request -> send(request.denied(currentTerm));\n            case ForwardedRead",
                    "case PreVote ignored -> {}\n            case ForwardedRead"));

    public static final Mistake SNAPSHOT_NOT_FORCED = Mistake.of(
            "snapshot-not-forced",
            "a follower acknowledges a snapshot before the log after it is durable (snapshot-not-forced)",
            ofCore(
                    "core.Effects",
                    "(message.isSentWhenDurable() ? messagesWhenDurable : messages).add(message);",
                    "boolean resets = writes.stream().anyMatch(Write.Reset.class::isInstance);\n"
                            + "(message.isSentWhenDurable() && !resets ? messagesWhenDurable : messages).add(message);"));

    public static final Mistake ONE_MAJORITY_OF_TWO = Mistake.of(
            "one-majority-of-two",
            "a joint configuration needs a majority of the new members only (one-sided joint quorum)",
            ofCore(
                    "core.Configuration",
                    "return isJoint() ? Math.min(reached, reachedByMajorityOf(oldVoters, value)) : reached;",
                    "return reached;"));

    public static final Mistake NO_JOINT_CONFIGURATION = Mistake.of(
            "no-joint-configuration",
            "two members are removed at once without a joint configuration",
            ofCore("core.MembershipChanges", "if (target.voters().equals(current.voters())) {", "if (true) {"));

    public static final Mistake OLD_MEMBERS_AFTER_SNAPSHOT = Mistake.of(
            "old-members-after-snapshot",
            "the old configuration stays in force after a snapshot has replaced the log (config-after-remote-snapshot)",
            ofCore(
                    "core.Log",
                    "configurations = new Configurations(new ConfigurationEntry(index, newSnapshot.configuration()), List.of());",
                    ""));

    public static final Mistake JOINT_CONFIGURATION_STAYS = Mistake.of(
            "joint-configuration-stays",
            "a new leader does not complete a joint configuration (stuck-joint)",
            ofCore(
                    "core.MembershipChanges",
                    "void watch(Configuration configuration, Raft raft) {",
                    "void watch(Configuration configuration, Raft raft) {\n"
                            + "phase = phase == Phase.ELECTED && configuration.isJoint() ? Phase.STABLE : phase;"));

    public static final Mistake APPLIED_TWICE = Mistake.of(
                    "applied-twice",
                    "a forwarded proposal that arrives twice is applied twice",
                    ofCore("core.Leader", "if (forwardedOnce.isNew(request, proposal.number())) {", "if (true) {"))
            .shownBy("3.t2.d1.d4.d5.d8.d9.d12.p1.c14.d14.d15.d17.d19.d20");

    public static final Mistake OLD_TERM_COMMIT = Mistake.of(
                    "old-term-commit",
                    "a leader commits entries of earlier terms by counting copies (old-term-commit)",
                    ofCore(
                            "core.Leader",
                            "if (raft.log().termAt(majorityIndex) == raft.currentTerm()) {",
                            "if (true) {"))
            .shownBy(
                    "3.t2.d1.d2.d4.d5.d6.d7.d9.d10.p2.l11.l12.x2.t3.d15.d18.d19.d22.l23.x3.s2.t2.d26.d29.t2.d30.d33.d34.d37.d38.d41.d42.d43.x2.s3.t3.d47.d50.t3.d51.d54.d55.d58");

    public static final Mistake VOTE_NOT_FORCED = Mistake.of(
                    "vote-not-forced",
                    "a server writes its vote but sends it before it is durable (vote-not-forced)",
                    ofCore(
                            "core.Message",
                            "case RequestVoteResponse response -> response.voteGranted();",
                            "case RequestVoteResponse response -> response.voteGranted() && response.from() == response.to();"))
            .shownBy("3.t3.d1.w2.d4.d6.x2.s2.t1.d9.d12.d13");

    public static final Mistake MEMBERS_SURVIVE_TRUNCATION = Mistake.of(
            "members-survive-truncation",
            "a configuration stays in force after its entry has been truncated (config-survives-truncation)",
            ofCore(
                    "core.Configurations",
                    "while (entries.size() > 1 && entries.getLast().index() >= fromIndex) {",
                    "while (entries.isEmpty()) {"));

    public static final Mistake UNCOMMITTED_MEMBERS_IN_SNAPSHOT = Mistake.of(
            "uncommitted-members-in-snapshot",
            "a snapshot contains the latest configuration even if it is not committed (uncommitted-config-in-snapshot)",
            ofCore(
                    "core.Log",
                    "return new SnapshotMetadata(positionAt(index), configurations.asOf(index));",
                    "return new SnapshotMetadata(positionAt(index), configurations.latest().configuration());"));

    /** All of them. */
    public static final List<Mistake> ALL = List.of(
            ACKNOWLEDGES_EARLY,
            COUNTS_OWN_COPY_EARLY,
            VOTE_NOT_WRITTEN,
            READ_JOINS_ROUND,
            READ_WITHOUT_ROUND,
            READ_BEFORE_OWN_COMMIT,
            LEASE_TOO_LONG,
            LEASE_STARTS_LATE,
            LEASE_AFTER_TRANSFER,
            VOTE_DESPITE_LEASE,
            LEASE_FORGOTTEN,
            SINGLE_SERVER_READS_EARLY,
            PREV_LOG_UNCHECKED,
            COMMITS_TOO_MUCH,
            ACKNOWLEDGES_TOO_MUCH,
            OLD_REQUEST_TRUNCATES,
            VOTES_FOR_OLD_LOG,
            PRE_VOTE_TERM_IGNORED,
            SNAPSHOT_NOT_FORCED,
            ONE_MAJORITY_OF_TWO,
            NO_JOINT_CONFIGURATION,
            OLD_MEMBERS_AFTER_SNAPSHOT,
            JOINT_CONFIGURATION_STAYS,
            APPLIED_TWICE,
            OLD_TERM_COMMIT,
            VOTE_NOT_FORCED,
            MEMBERS_SURVIVE_TRUNCATION,
            UNCOMMITTED_MEMBERS_IN_SNAPSHOT);

    private Mistakes() {}
}
