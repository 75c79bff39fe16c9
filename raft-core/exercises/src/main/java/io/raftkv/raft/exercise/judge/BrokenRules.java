package io.raftkv.raft.exercise.judge;

import io.raftkv.raft.core.Rule;
import io.raftkv.raft.exercise.course.Course;
import io.raftkv.raft.exercise.course.Task;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Names the rule that a wrong method has broken. Most methods have one rule, which their task states. A method with several
 * may obey all but one, so its rule is chosen by what the server did differently.
 */
final class BrokenRules {

    /** A method has broken {@code rule} if its divergence is like this. */
    private record Case(String method, Predicate<Divergence> isLike, String rule) {}

    /** Applies to every method. */
    private static final String ANY = "";

    /** The first case that fits counts. */
    private static final List<Case> CASES = List.of(
            new Case(
                    ANY,
                    extra("^stops: asked to delete"),
                    "a server commits only entries that match its leader's, and never deletes a committed one (P 5.3)"),
            new Case(ANY, extra("^stops: "), "no message, however late or unexpected, may make a server stop"),
            new Case(
                    ANY,
                    extra(Divergence.RESETS_TIMER),
                    "only a message from the leader, a granted vote or a new election resets a follower's election timer"
                            + " (P Figure 2)"),
            new Case(
                    ANY,
                    missing("its election time"),
                    "a server draws a new random election timeout whenever it hears from its leader, grants a vote,"
                            + " stands for election or steps down (P 5.2)"),

            // Terms.
            new Case("Raft.receive", extra("enters term").and(applied(Rule.PROTECT_LEADER)), of(Rule.PROTECT_LEADER)),
            new Case(
                    "Raft.receive",
                    applied(Rule.STALE_TERM).and(found -> found.extra().isEmpty()),
                    "a server answers a request of an earlier term with its own term (P 5.1)"),
            new Case("Raft.receive", applied(Rule.STALE_TERM), of(Rule.STALE_TERM)),
            new Case("Raft.receive", missing("enters term|becomes follower"), of(Rule.HIGHER_TERM)),
            new Case("Raft.receive", extra("votes for"), "a server's vote is free again in a new term (P 5.2)"),
            new Case(
                    "Raft.receive",
                    missing("."),
                    "a server handles every message of its term, also the one that has brought that term (P Figure 2)"),

            // Elections.
            new Case(
                    "Candidate.start",
                    missing("enters term|votes for"),
                    "a candidate starts the next term, and votes for itself (P 5.2)"),
            new Case(
                    "Candidate.start",
                    missing("RequestVote "),
                    "a candidate asks every other voter, with its new term, the end of its log and its reason (P 5.2)"),
            new Case("Candidate.start", missing("sends itself"), "a candidate counts its own vote, too (P 5.2)"),
            new Case("Raft.onRequestVote", grants().and(applied(Rule.DENY_OLD_LOG)), of(Rule.DENY_OLD_LOG)),
            new Case("Raft.onRequestVote", grants().and(applied(Rule.DENY_SECOND_VOTE)), of(Rule.DENY_SECOND_VOTE)),
            new Case(
                    "Raft.onRequestVote",
                    extra("voteGranted=false").and(missing("voteGranted=true")),
                    "a server grants its vote if it has not voted for another candidate in this term, and the candidate's"
                            + " log is at least as up-to-date as its own (P Figure 2, RequestVote 2.)"),
            new Case(
                    "Raft.onRequestVote",
                    missing("^votes for|^writes"),
                    "a server records the vote that it grants (P 5.2)"),
            new Case("Raft.onRequestVote", missing("sends"), "a server answers each candidate, with its term (P 5.2)"),
            new Case("Raft.onRequestVote", extra("becomes"), "a server that denies its vote keeps its role (P 5.2)"),
            new Case("Raft.onPreVote", extra("^votes for|^enters term|^writes"), "a pre-vote changes nothing (D 9.6)"),
            new Case("Raft.onPreVote", grants(), of(Rule.REFUSE_PROMISE)),
            new Case("Raft.onPreVote", missing("voteGranted=true"), of(Rule.PROMISE_VOTE)),
            new Case("Raft.onPreVote", missing("sends"), "a server answers each pre-candidate, with its term (D 9.6)"),

            // Replication.
            new Case(
                    "Follower.onAppendEntries",
                    extra("success=true|appends|deletes|commits").and(applied(Rule.APPEND_ENTRIES_2)),
                    of(Rule.APPEND_ENTRIES_2)),
            new Case(
                    "Follower.onAppendEntries",
                    missing("as the leader"),
                    "every request of the current term, accepted or not, shows who leads (P 5.2)"),
            new Case(
                    "Follower.onAppendEntries",
                    extra("success=false").and(missing("success=true")),
                    "a follower accepts a request if its log contains the previous entry (P 5.3)"),
            new Case(
                    "Follower.onAppendEntries",
                    differs("appends|deletes"),
                    "a follower deletes only what conflicts with the new entries, and appends those that it lacks (P 5.3)"),
            new Case("Follower.onAppendEntries", differs("commits"), of(Rule.APPEND_ENTRIES_5)),
            new Case(
                    "Follower.onAppendEntries",
                    extra("success=true"),
                    "a follower acknowledges only what the request covers, and all of that (P 5.3)"),
            new Case(
                    "Follower.onAppendEntries",
                    differs("sends"),
                    "a follower answers each request, so that the leader knows where to go on (P 5.3)"),
            new Case(
                    "Log.reconcile",
                    extra("deletes"),
                    "a follower deletes an entry only if it conflicts with a new one, or follows one that does"
                            + " (P Figure 2, AppendEntries 3.)"),
            new Case("Log.reconcile", missing("deletes"), of(Rule.APPEND_ENTRIES_3)),
            new Case("Log.reconcile", differs("appends"), of(Rule.APPEND_ENTRIES_4)),
            new Case(
                    "Leader.advanceCommitIndex",
                    extra("commits").and(applied(Rule.EARLIER_TERM_WAITS)),
                    of(Rule.EARLIER_TERM_WAITS)),
            new Case(
                    "Leader.advanceCommitIndex",
                    differs("commits"),
                    "a leader commits exactly up to the last entry of its term that a majority has (P Figure 2, leaders)"),

            // Snapshots.
            new Case(
                    "Follower.onInstallSnapshot",
                    extra("replaces").and(applied(Rule.SNAPSHOT_IN_LOG)),
                    of(Rule.SNAPSHOT_IN_LOG)),
            new Case("Follower.onInstallSnapshot", extra("replaces"), of(Rule.SNAPSHOT_IS_OLD)),
            new Case("Follower.onInstallSnapshot", missing("replaces"), of(Rule.INSTALL_SNAPSHOT)),
            new Case("Follower.onInstallSnapshot", missing("as the leader"), "a snapshot shows who leads (P 7)"),
            new Case("Follower.onInstallSnapshot", differs("commits"), "all that a snapshot holds is committed (P 7)"),
            new Case(
                    "Follower.onInstallSnapshot",
                    differs("sends"),
                    "a follower answers each snapshot, and acknowledges only what is committed (P Figure 13)"),

            // Reads, members and transfers.
            new Case(
                    "ReadRounds.confirm",
                    missing("serves").and(applied(Rule.LEASE_READ)),
                    "each round that a majority confirms renews the lease (D 6.4.1)"),
            new Case(
                    "ReadRounds.confirm",
                    differs("serves|ForwardedRead"),
                    "a leader serves a read once, at the noted index, exactly when a majority has confirmed a round that"
                            + " began after the read arrived (D 6.4)"),
            new Case(
                    "MembershipChanges.advance",
                    extra("appends|becomes"),
                    "a leader takes the next step of a change only when the latest configuration and an entry of its own term are committed (P 6)"),
            new Case("MembershipChanges.advance", missing("appends"), of(Rule.LEAVE_JOINT)),
            new Case("MembershipChanges.advance", missing("becomes"), of(Rule.LEAVE_CLUSTER)),
            new Case(
                    "LeadershipTransfer.advance",
                    extra("serves"),
                    "a leader that has told another server to take over has no lease any more (D 6.4.1)"),
            new Case(
                    "LeadershipTransfer.advance",
                    differs("TimeoutNow"),
                    "a leader sends TimeoutNow once, exactly when the target has the whole log (D 3.10)"));

    private BrokenRules() {}

    /**
     * The rule with its source; nothing if the judge cannot tell which one it is.
     *
     * @param method the wrong method, as {@code Class.method}; empty if it is not known
     * @param divergence its first effect, if a step shows one
     */
    static Optional<String> brokenBy(String method, Optional<Divergence> divergence) {
        Optional<String> byEffect = divergence.flatMap(found -> CASES.stream()
                .filter(each -> each.method().equals(ANY) || each.method().equals(method))
                .filter(each -> each.isLike().test(found))
                .map(Case::rule)
                .findFirst());
        boolean hasSeveralRules = CASES.stream().anyMatch(each -> each.method().equals(method));
        return byEffect.isPresent() || hasSeveralRules
                ? byEffect
                : Course.tasks().stream()
                        .filter(task -> task.name().equals(method))
                        .map(Task::rule)
                        .findFirst();
    }

    /** The methods that have several rules. */
    static List<String> methods() {
        return CASES.stream()
                .map(Case::method)
                .filter(method -> !method.equals(ANY))
                .toList();
    }

    private static Predicate<Divergence> extra(String action) {
        return found -> found.extra().stream().anyMatch(Pattern.compile(action).asPredicate());
    }

    private static Predicate<Divergence> missing(String action) {
        return found ->
                found.missing().stream().anyMatch(Pattern.compile(action).asPredicate());
    }

    private static Predicate<Divergence> differs(String action) {
        return extra(action).or(missing(action));
    }

    private static Predicate<Divergence> grants() {
        return extra("votes for|voteGranted=true");
    }

    /** The correct core has applied this rule in the step. */
    private static Predicate<Divergence> applied(Rule rule) {
        return found -> found.rules().contains(rule.name());
    }

    private static String of(Rule rule) {
        return rule.text() + " (" + rule.source() + ")";
    }
}
