package io.raftkv.raft.exercise.stage;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** What the judge knows about one server, all of it from its messages and its durable state. */
final class Server {

    final String name;

    // As saved last.
    @Nullable
    Map<?, ?> state;

    int savedTerm;
    String votedFor = "";
    Log log = Log.EMPTY;
    int snapshotIndex;

    /** The highest term that it has saved, sent or had to adopt, and the step in which that happened. */
    int term;

    int termStep;

    /** Whom it has told that it votes for them, by term. */
    final Map<Integer, String> votesCast = new HashMap<>();

    /** The term of its last election since it started, and the servers whose votes for that term it has received. */
    int electionTerm;

    final Set<String> voters = new TreeSet<>();

    /** The last term in which it has sent a leader's request since it started. */
    int ledTerm;

    /** For that term, the most that it can know about the log of each follower. */
    final Map<String, Integer> confirmed = new HashMap<>();

    /** The highest index that it has shown to be committed, or has been told to commit. */
    int commitIndex;

    /** The last leaderCommit that it has sent. */
    int announced;

    /** Whether it may believe that a leader exists, and therefore disregard candidates (P 6). */
    boolean trustsLeader;

    /** When it last had to restart its election timer, in which step, and why. */
    long timerResetAt;

    int timerResetStep;
    String timerResetCause = "";

    /** The types of the messages that it has received and the judge does not know. */
    final Set<String> unreadTypes = new TreeSet<>();

    boolean isUp;
    int starts;

    /** Whether it has saved nothing since a restart, and so has not shown that it loaded its state. */
    boolean hasJustRestarted;

    /** Servers of the same side reach each other. */
    int side;

    /** When its next timer is due; -1 without one. */
    long nextTimer = -1;

    /** When a timer last sent something, and in how many milliseconds directly before that. */
    long lastTimerAt;

    int hastyTimers;

    int lastStep;

    Server(String name) {
        this.name = name;
    }

    void start() {
        isUp = true;
        starts++;
        hasJustRestarted = state != null;
        term = savedTerm;
        electionTerm = 0;
        ledTerm = 0;
        commitIndex = snapshotIndex;
        trustsLeader = true;
        timerResetCause = "";
    }

    void learnTerm(int other) {
        if (other > term) {
            term = other;
            termStep = lastStep;
        }
    }

    /** For a violation that a misnamed reply would explain. */
    String unreadNote() {
        return unreadTypes.isEmpty() ? "" : " (the judge does not read " + String.join(" or ", unreadTypes) + ")";
    }

    boolean leads() {
        return isUp && term > 0 && ledTerm == term;
    }

    boolean reaches(Server other) {
        return other.isUp && side == other.side;
    }

    @Override
    public String toString() {
        return name;
    }
}
