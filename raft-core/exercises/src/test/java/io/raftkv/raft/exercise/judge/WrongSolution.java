package io.raftkv.raft.exercise.judge;

import io.raftkv.raft.exercise.course.Core;
import io.raftkv.raft.mistake.Mistake;
import io.raftkv.raft.mistake.Mistakes;
import io.raftkv.raft.mistake.Replacement;
import java.util.List;

/**
 * A model-written solution with a typical misunderstanding.
 *
 * @param exercise the name of the exercise
 * @param misunderstanding what the student does
 * @param method the method with the mistake, which the judge must show
 * @param rule a part of the rule that the judge must name
 * @param changes what makes the project's core this solution
 */
record WrongSolution(String exercise, String misunderstanding, String method, String rule, List<Replacement> changes) {

    static final WrongSolution VOTES_WITHOUT_LOGS = of(
            "elections",
            "votes without comparing the logs",
            "Raft.onRequestVote",
            "the candidate's log is behind",
            "!free || !request.lastLog().isAtLeastAsUpToDateAs(log.last())",
            "!free");
    static final WrongSolution COMPARES_INDEX_ONLY = of(
            "log-matching",
            "compares the previous entry by its index only",
            "Follower.onAppendEntries",
            "no entry at prevLogIndex with prevLogTerm",
            Mistakes.PREV_LOG_UNCHECKED);
    static final WrongSolution COUNTS_OLD_COPIES = of(
            "commit-rule",
            "commits entries of earlier terms by counting their copies",
            "Leader.advanceCommitIndex",
            "an entry of an earlier term: do not commit it",
            Mistakes.OLD_TERM_COMMIT);
    static final WrongSolution ACKNOWLEDGES_EARLY = of(
            "persistence",
            "acknowledges entries before they are durable",
            "Message.isSentWhenDurable",
            "A message waits for the disk",
            Mistakes.ACKNOWLEDGES_EARLY);

    static final WrongSolution FORGETS_VOTE = of(
            "restart", "forgets the vote", "Raft.recover", "the term and the vote", "votedFor = state.votedFor();", "");
    static final WrongSolution RESETS_TIMER_ON_DENIAL = of(
            "elections",
            "resets the election timer when it denies a vote",
            "Raft.onRequestVote",
            "resets a follower's election timer",
            "            return role;\n",
            "return role instanceof Follower ? role.becomeFollower(this) : role;");
    static final WrongSolution CONFLICT_AT_FIRST_ENTRY_ONLY = of(
            "log-matching",
            "looks for a conflict only at the request's first entry",
            "Log.reconcile",
            "an entry conflicts: delete it",
            "if (contains(entry.position())) {",
            "if (contains(entry.position()) || (entry != entries.getFirst() && entry.index() <= lastIndex)) {");
    static final WrongSolution COMMITS_BEFORE_IT_RECONCILES = new WrongSolution(
            "log-matching",
            "commits before it has stored the request's entries",
            "Follower.onAppendEntries",
            "commits only entries that match",
            List.of(
                    Replacement.ofCore(
                            "core.Follower", "followCommitIndex(request.leaderCommit(), lastNewIndex, raft);", ""),
                    Replacement.ofCore("core.Follower", "raft.log().reconcile(", """
                            long covered = request.prevLog().index() + request.entries().size();
                            followCommitIndex(request.leaderCommit(), Math.min(covered, raft.log().lastIndex()), raft);
                            raft.log().reconcile(""")));

    static final List<WrongSolution> ALL = List.of(
            RESETS_TIMER_ON_DENIAL,
            of(
                    "elections",
                    "does not answer when it denies a vote",
                    "Raft.onRequestVote",
                    "answers each candidate",
                    "Rule.DENY_SECOND_VOTE);\n            send(request.denied(currentTerm));",
                    "Rule.DENY_SECOND_VOTE);"),
            of(
                    "higher-term",
                    "adopts a higher term but keeps its role",
                    "Raft.receive",
                    "adopt it and become a follower",
                    "role = role.onHigherTerm(this);",
                    ""),
            of(
                    "higher-term",
                    "drops the message that has brought a higher term",
                    "Raft.receive",
                    "also the one that has brought that term",
                    "role = role.onHigherTerm(this);",
                    "role = role.onHigherTerm(this); return;"),
            of(
                    "higher-term",
                    "handles messages of an earlier term",
                    "Raft.receive",
                    "an earlier term: reject",
                    "if (message.term() < currentTerm) {",
                    "if (false) {"),
            of(
                    "higher-term",
                    "resets the election timer in every new term",
                    "Follower.onHigherTerm",
                    "resets a follower's election timer",
                    "next.electionDeadline = electionDeadline;",
                    ""),
            CONFLICT_AT_FIRST_ENTRY_ONLY,
            of(
                    "log-matching",
                    "deletes from the request's first entry on if any entry conflicts",
                    "Log.reconcile",
                    "only if it conflicts",
                    "truncate(entry.index(), effects);",
                    "truncate(entries.getFirst().index(), effects); reconcile(entries, effects); if (true) return;"),
            COMMITS_BEFORE_IT_RECONCILES,
            of(
                    "log-matching",
                    "sets matchIndex from a rejection",
                    "Peer.reject",
                    "matchIndex",
                    "replication = replication.rejected(Math.max(lastCommon, matchIndex) + 1);",
                    "matchIndex = Math.max(lastCommon, matchIndex); replication = replication.rejected(matchIndex + 1);"),
            of(
                    "log-matching",
                    "resets the election timer only for requests that it accepts",
                    "Follower.onAppendEntries",
                    "whenever it hears from its leader",
                    "hearFrom(request.from(), raft);\n\n",
                    "if (raft.log().contains(request.prevLog())) hearFrom(request.from(), raft);"),
            ofSessions(
                    "runs a retry again",
                    "applyOnce",
                    "higher than every earlier one",
                    "last.sequence() >= sequence",
                    "last.sequence() > sequence"),
            ofSessions(
                    "recognizes only the latest request",
                    "applyOnce",
                    "higher than every earlier one",
                    "last.sequence() >= sequence",
                    "last.sequence() == sequence"),
            ofSessions(
                    "loses the sessions with a snapshot",
                    "restore",
                    "exactly the sessions of that snapshot",
                    "lastAnswers.putAll(snapshot);",
                    ""),
            of(
                    "retries",
                    "appends a forwarded proposal that arrives twice",
                    "ForwardedOnce.isNew",
                    "the highest so far",
                    "highest.put(run, number);",
                    ""),
            VOTES_WITHOUT_LOGS,
            of(
                    "elections",
                    "votes twice in a term",
                    "Raft.onRequestVote",
                    "already voted in this term",
                    "votedFor == 0 || votedFor == request.from();",
                    "true;"),
            of(
                    "elections",
                    "counts a denied vote",
                    "Candidate.onRequestVoteResponse",
                    "the votes of a majority",
                    "if (response.voteGranted()) {",
                    "if (true) {"),
            of(
                    "elections",
                    "takes the longer log for the more up-to-date one",
                    "LogPosition.isAtLeastAsUpToDateAs",
                    "the later term is more up-to-date",
                    "term > other.term || (term == other.term && index >= other.index)",
                    "index >= other.index"),
            of(
                    "elections",
                    "packs term and index into one number",
                    "LogPosition.isAtLeastAsUpToDateAs",
                    "the later term is more up-to-date",
                    "term > other.term || (term == other.term && index >= other.index)",
                    "term * 1000 + index >= other.term * 1000 + other.index"),
            COMPARES_INDEX_ONLY,
            of(
                    "log-matching",
                    "keeps a conflicting entry of a later term",
                    "Log.reconcile",
                    "an entry conflicts: delete it",
                    "if (contains(entry.position())) {",
                    "if (entry.index() < firstIndex() || (entry.index() <= lastIndex && termAt(entry.index()) >= entry.term())) {"),
            of(
                    "log-matching",
                    "answers a heartbeat with the end of its whole log",
                    "Follower.onAppendEntries",
                    "acknowledges only what the request covers",
                    "request.accepted(lastNewIndex)",
                    "request.accepted(request.entries().isEmpty() ? raft.log().lastIndex() : lastNewIndex)"),
            of(
                    "log-matching",
                    "deletes everything after the previous entry, even without a conflict",
                    "Log.reconcile",
                    "only if it conflicts",
                    Mistakes.OLD_REQUEST_TRUNCATES),
            of(
                    "log-matching",
                    "acknowledges the whole log instead of what the request covers",
                    "Follower.onAppendEntries",
                    "acknowledges only what the request covers",
                    Mistakes.ACKNOWLEDGES_TOO_MUCH),
            COUNTS_OLD_COPIES,
            of(
                    "commit-rule",
                    "takes half of the servers for a majority",
                    "Configuration.reachedByMajorityOf",
                    "more than half",
                    "values[(values.length - 1) / 2]",
                    "values[values.length / 2]"),
            of(
                    "commit-rule",
                    "lets a follower commit beyond what the request covers",
                    "Follower.followCommitIndex",
                    "only as far as this request has shown",
                    "Math.min(leaderCommit, lastNewIndex)",
                    "Math.min(leaderCommit, raft.log().lastIndex())"),
            ACKNOWLEDGES_EARLY,
            of(
                    "persistence",
                    "does not write a vote to disk",
                    "Raft.vote",
                    "writes its vote to its disk",
                    Mistakes.VOTE_NOT_WRITTEN),
            of(
                    "persistence",
                    "sends a vote before it is durable",
                    "Message.isSentWhenDurable",
                    "A message waits for the disk",
                    Mistakes.VOTE_NOT_FORCED),
            FORGETS_VOTE,
            of(
                    "restart",
                    "takes every entry on disk for committed",
                    "Log.knownCommitted",
                    "known to be committed",
                    "Math.max(state.committedIndex(), state.snapshot().lastIncluded().index())",
                    "state.lastLogIndex()"),
            of(
                    "restart",
                    "lets a new leader wait for a client before it appends anything",
                    "Leader.start",
                    "appends an entry of its own term at once",
                    "leader.append(openingEntry(raft), raft);",
                    ""),
            of(
                    "pre-vote",
                    "uses up the vote for a pre-vote",
                    "Raft.onPreVote",
                    "a pre-vote changes nothing",
                    "fired(upToDate ? Rule.PROMISE_VOTE : Rule.REFUSE_PROMISE);",
                    "if (upToDate && votedFor == 0) { vote(request.from()); }"),
            of(
                    "pre-vote",
                    "says yes without comparing the logs",
                    "Raft.onPreVote",
                    "it would not get the vote",
                    "boolean upToDate = request.lastLog().isAtLeastAsUpToDateAs(log.last());",
                    "boolean upToDate = true;"),
            of(
                    "pre-vote",
                    "counts the promised votes without regard to a joint configuration",
                    "PreCandidate.onPreVoteResponse",
                    "exactly when a majority would vote for it",
                    "raft.configuration().isMajority(votesPromised::contains)",
                    "votesPromised.size() > raft.configuration().voters().size() / 2"),
            of(
                    "pre-vote",
                    "says yes while it hears from a leader",
                    "Raft.isDisruptive",
                    "hears from a working leader",
                    "case PreVote ignored -> true;",
                    "case PreVote ignored -> false;"),
            of(
                    "snapshots",
                    "discards a log that contains the snapshot's last entry",
                    "Follower.onInstallSnapshot",
                    "keep the entries after it",
                    "raft.log().contains(lastIncluded)",
                    "false"),
            of(
                    "snapshots",
                    "keeps the old members after a snapshot",
                    "Log.reset",
                    "replaces everything",
                    Mistakes.OLD_MEMBERS_AFTER_SNAPSHOT),
            of(
                    "snapshots",
                    "puts the latest configuration into a snapshot, committed or not",
                    "Log.snapshotAt",
                    "in force at that entry",
                    Mistakes.UNCOMMITTED_MEMBERS_IN_SNAPSHOT),
            of(
                    "reads",
                    "serves reads before an entry of the leader's term is committed",
                    "Leader.hasCommittedInItsTerm",
                    "an entry of its own term",
                    Mistakes.READ_BEFORE_OWN_COMMIT),
            of(
                    "reads",
                    "serves reads without waiting for a majority",
                    "ReadRounds.confirm",
                    "a majority has confirmed",
                    "confirmedRound >= confirmingRound && !confirming.isEmpty()",
                    "!confirming.isEmpty()"),
            of(
                    "reads",
                    "counts learners in a round",
                    "ReadRounds.confirm",
                    "a majority has confirmed",
                    "long confirmedRound = raft.configuration()",
                    "long confirmedRound = Configuration.of(raft.configuration().members())"),
            of(
                    "reads",
                    "leaves reads unanswered when the leader steps down",
                    "ReadRounds.refuseAll",
                    "refuses all reads",
                    "confirming.forEach(read -> Forwarding.refuse(read, raft));",
                    ""),
            of(
                    "members",
                    "counts only the new voters in a joint configuration",
                    "Configuration.reachedByMajority",
                    "separate majorities",
                    Mistakes.ONE_MAJORITY_OF_TWO),
            of(
                    "members",
                    "changes the voters without a joint configuration",
                    "MembershipChanges.begin",
                    "begins with the joint configuration",
                    Mistakes.NO_JOINT_CONFIGURATION),
            of(
                    "members",
                    "lets a new leader change the members before it has committed an entry of its term",
                    "MembershipChanges.advance",
                    "takes the next step of a change only when",
                    "case ELECTED -> leader.hasCommittedInItsTerm(raft);",
                    "case ELECTED -> raft.log().commitIndex() >= raft.log().configuration().index();"),
            of(
                    "members",
                    "keeps a configuration whose entry was deleted",
                    "Configurations.truncate",
                    "no longer in force",
                    Mistakes.MEMBERS_SURVIVE_TRUNCATION),
            of(
                    "leadership-transfer",
                    "tells the target to start before it has the whole log",
                    "LeadershipTransfer.advance",
                    "has the whole log",
                    " && leader.matchIndex(target) == raft.log().lastIndex()",
                    ""),
            of(
                    "leadership-transfer",
                    "never gives a transfer up",
                    "LeadershipTransfer.tick",
                    "ends exactly at its deadline",
                    "if (raft.now() >= deadline) {",
                    "if (false) {"),
            of(
                    "leadership-transfer",
                    "campaigns as after an ordinary timeout",
                    "Raft.takeOver",
                    "without a pre-vote",
                    "Candidate.start(RequestVote.Reason.LEADERSHIP_TRANSFER, this)",
                    "campaign()"));

    private static WrongSolution of(
            String exercise, String misunderstanding, String method, String rule, String correct, String wrong) {
        var change = Replacement.ofCore("core." + method.substring(0, method.indexOf('.')), correct, wrong);
        return new WrongSolution(exercise, misunderstanding, method, rule, List.of(change));
    }

    private static WrongSolution of(String exercise, String misunderstanding, String method, String rule, Mistake bug) {
        return new WrongSolution(exercise, misunderstanding, method, rule, bug.changes());
    }

    private static WrongSolution ofSessions(
            String misunderstanding, String method, String rule, String correct, String wrong) {
        var change = Replacement.ofCore("scenario.session.Sessions", correct, wrong);
        return new WrongSolution("retries", misunderstanding, "Sessions." + method, rule, List.of(change));
    }

    Core core() {
        return Core.ofProject().with(changes);
    }

    @Override
    public String toString() {
        return exercise + ": " + misunderstanding;
    }
}
