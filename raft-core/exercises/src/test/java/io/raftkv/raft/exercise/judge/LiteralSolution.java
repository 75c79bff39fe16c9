package io.raftkv.raft.exercise.judge;

import io.raftkv.raft.exercise.course.Core;
import io.raftkv.raft.exercise.course.Course;
import java.util.List;
import java.util.Map;

/**
 * A model-written solution that follows the paper more literally than the project's code, and is correct.
 *
 * @param exercise the name of the exercise
 * @param style what it does in its own way
 * @param bodies the bodies of its methods, by {@code Class.method}
 * @param costs a part of each cost that the judge must name; it may name no other
 */
record LiteralSolution(String exercise, String style, Map<String, String> bodies, List<String> costs) {

    static final LiteralSolution ONE_STEP_BACK = new LiteralSolution(
            "log-matching",
            "decrements nextIndex by one, and sends no hints",
            Map.of("Peer.reject", """
                    replication = replication.rejected(Math.max(1, nextIndex() - 1));
                    return true;
                    """, "Follower.onAppendEntries", """
                    hearFrom(request.from(), raft);
                    if (!raft.log().contains(request.prevLog())) {
                        raft.send(request.rejected(request.prevLog()));
                        return this;
                    }
                    raft.log().reconcile(request.entries(), raft.effects());
                    long lastNew = request.prevLog().index() + request.entries().size();
                    followCommitIndex(request.leaderCommit(), lastNew, raft);
                    raft.send(request.accepted(lastNew));
                    return this;
                    """),
            List.of("rejects 7 requests instead of 1", "does not name the last entry", "late or repeated rejection"));

    static final List<LiteralSolution> ALL = List.of(
            ONE_STEP_BACK,
            new LiteralSolution(
                    "log-matching",
                    "starts again from the first entry after each rejection",
                    Map.of("Peer.reject", "replication = replication.rejected(matchIndex + 1); return true;"),
                    List.of("moves nextIndex back to 1", "late or repeated rejection")),
            new LiteralSolution(
                    "persistence",
                    "lets every message wait for the disk, and writes each vote",
                    Map.of("Message.isSentWhenDurable", "return true;", "Raft.vote", """
                            votedFor = candidate;
                            effects.write(new Effects.Write.TermAndVote(currentTerm, votedFor));
                            """),
                    List.of("two fsyncs in a row", "promise nothing", "written again")),
            new LiteralSolution(
                    "elections",
                    "counts its own vote without a message, unless it is alone",
                    Map.of("Candidate.start", """
                            raft.startTerm(raft.currentTerm() + 1, raft.self());
                            var candidate = new Candidate(raft.newElectionDeadline());
                            candidate.votesGranted.add(raft.self());
                            for (long other : raft.otherVoters()) {
                                raft.send(new RequestVote(raft.self(), other, raft.currentTerm(), raft.log().last(), reason));
                            }
                            return raft.configuration().isMajority(candidate.votesGranted::contains)
                                    ? Leader.start(raft)
                                    : candidate;
                            """),
                    List.of()),
            new LiteralSolution(
                    "elections",
                    "starts the next term at once when an election times out",
                    Map.of(
                            "Candidate.onTick",
                            "return raft.now() < electionDeadline ? this : start(RequestVote.Reason.ELECTION_TIMEOUT, raft);"),
                    List.of("without a pre-vote")),
            new LiteralSolution(
                    "commit-rule",
                    "looks for an N from the end of the log",
                    Map.of("Leader.advanceCommitIndex", """
                            for (long n = raft.log().lastIndex(); n > raft.log().commitIndex(); n--) {
                                long index = n;
                                if (raft.log().termAt(n) == raft.currentTerm()
                                        && raft.configuration().isMajority(server -> matchIndex(server) >= index)) {
                                    raft.log().commitUpTo(n, raft.effects());
                                }
                            }
                            """),
                    List.of()),
            new LiteralSolution(
                    "snapshots",
                    "follows Figure 13, and acknowledges only the snapshot",
                    Map.of("Follower.onInstallSnapshot", """
                            hearFrom(request.from(), raft);
                            LogPosition last = request.snapshot().lastIncluded();
                            if (raft.log().contains(last)) {
                                raft.log().commitUpTo(last.index(), raft.effects());
                            } else {
                                raft.log().reset(request.snapshot(), raft.effects());
                            }
                            raft.send(request.accepted(last.index()));
                            return this;
                            """),
                    List.of()));

    /** {@code base} with the methods of this solution. */
    Core in(Core base) {
        Core core = base;
        for (Core.Method method : Course.named(exercise).solution()) {
            if (bodies.containsKey(method.fullName())) {
                core = core.withBody(core.versionOf(method).orElseThrow(), "{\n" + bodies.get(method.fullName()) + "}");
            }
        }
        return core;
    }

    @Override
    public String toString() {
        return exercise + ": " + style;
    }
}
