package io.raftkv.raft.exercise.stage;

import io.raftkv.raft.exercise.course.Template;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** What the judge demands of a Raft that a student has written from an empty file, and where the paper says so. */
public enum PaperRule {
    HIGHER_TERM(
            "Figure 2, all servers",
            "a server adopts any higher term that it sees, as a follower, and its term never falls"),
    STALE_TERM("Figure 2, line 1 of each receiver", "a request of an earlier term is refused"),
    ONE_VOTE("Figure 2, RequestVote 2", "a server has one vote in a term, and a candidate gives it to itself"),
    UP_TO_DATE(
            "5.4.1",
            "a vote needs a log that is not behind the voter's: compare the last terms, and only then the lengths"),
    GRANT_VOTE(
            "Figure 2, RequestVote 2",
            "a candidate whose log is not behind gets the vote, unless another has it in this term"),
    MAJORITY_OF_VOTES(
            "5.2", "only a candidate with the votes of a majority, all from its current term, acts as the leader"),
    ELECTION_TIMER(
            "Figure 2, followers and candidates",
            "the election timer runs on followers and candidates; AppendEntries of the current term and a granted vote"
                    + " restart it, a refused vote and an old leader do not"),
    LEADER_IS_ELECTED("5.2", "a connected majority elects a leader, thanks to random timeouts"),
    HEARTBEATS("5.2", "a leader keeps sending heartbeats, and remains the leader while nothing fails"),
    ARGUMENTS("Figure 2, arguments", "a request describes its sender and the log that the sender has saved"),
    CONSISTENCY_CHECK(
            "Figure 2, AppendEntries 2",
            "a request of the current term succeeds exactly if the log has prevLogTerm at prevLogIndex"),
    ONLY_CONFLICTS("Figure 2, AppendEntries 3", "only a conflict with the current leader's log removes entries"),
    APPEND(
            "Figure 2, AppendEntries 3 and 4",
            "a follower stores the leader's entries at their indexes, removes all from the first conflict on,"
                    + " and saves that before it replies"),
    LEADER_APPENDS(
            "Figure 3, Leader Append-Only", "a leader changes its log only by appending entries of its own term"),
    COMMIT("Figure 2, leaders", "an entry is committed when a majority has confirmed it to the leader in this term"),
    FIGURE_8(
            "5.4.2, Figure 8",
            "an entry of an earlier term is committed only together with one of the leader's own term"),
    FOLLOWER_COMMIT(
            "Figure 2, AppendEntries 5",
            "a follower commits no further than leaderCommit, and than the request proves its log to match"),
    REPLICATION("5.3", "a leader retries until each follower has its entries, commits them, and answers its clients"),
    SAVE_FIRST("Figure 2, persistent state", "currentTerm, votedFor and the log are saved before the server replies"),
    RESTART("Figure 2, persistent state", "a server restarts as a follower, with all that it has saved"),
    ANSWER("Figure 2, leaders", "a client gets its result only when its own entry is committed and applied"),
    APPLY("Figure 3, State Machine Safety", "a state machine reflects exactly the committed entries, in their order"),
    EXACTLY_ONCE("8", "a repeated request is answered with its first result, and is not executed again"),
    FRESH_READ("8", "a read sees all that was answered before it began"),
    SNAPSHOT("7", "a server replaces committed entries by a snapshot, which names the last of them"),
    INSTALL_SNAPSHOT(
            "Figure 13",
            "a follower saves a newer snapshot, ignores an older one, and keeps the later entries exactly if its log matches"),
    FIGURE_3("Figure 3", "the five guarantees hold after each step"),
    MILLISECONDS("", "the delay of a timer is in milliseconds, such as 150 to 300 for an election"),
    FORMAT("", "messages and the durable state have the fields that README.md lists"),
    RUNS("", "a server finishes each step, whatever message arrives");

    private final String source;
    private final String text;

    PaperRule(String source, String text) {
        this.source = source;
        this.text = text;
    }

    /** The rule as a sentence, with its place in the paper. */
    public String sentence() {
        String place = source.isEmpty() ? "" : " (" + (source.startsWith("Figure") ? "" : "section ") + source + ")";
        return "Rule" + place + ": " + text + ".";
    }

    /** Where to look in one's code. */
    public String hint() {
        return Template.resource("raft/hints.txt")
                .lines()
                .filter(line -> line.startsWith(name() + " "))
                .map(line -> line.substring(name().length() + 1))
                .findFirst()
                .orElseThrow();
    }

    /** Whether breaking it can lead to a wrong answer later. The other rules are about progress, or about the answer itself. */
    boolean protectsLaterAnswers() {
        return switch (this) {
            case GRANT_VOTE,
                    ELECTION_TIMER,
                    LEADER_IS_ELECTED,
                    HEARTBEATS,
                    REPLICATION,
                    APPLY,
                    EXACTLY_ONCE,
                    FRESH_READ,
                    MILLISECONDS,
                    FORMAT,
                    RUNS -> false;
            default -> true;
        };
    }

    /** {@code what} is a format for the words that follow the server's name. */
    @SuppressWarnings("AnnotateFormatMethod")
    Violation brokenBy(Server server, String what, @Nullable Object... values) {
        return new Violation(
                this, server.name, server.lastStep, server.name + " " + String.format(Locale.ROOT, what, values));
    }
}
