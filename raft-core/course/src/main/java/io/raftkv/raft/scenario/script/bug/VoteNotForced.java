package io.raftkv.raft.scenario.script.bug;

import io.raftkv.raft.core.RoleName;
import io.raftkv.raft.scenario.Lesson;
import io.raftkv.raft.scenario.Scenario;
import io.raftkv.raft.scenario.Stage;

/** A vote is sent only when it cannot be forgotten any more (known bug vote-not-forced). */
public final class VoteNotForced implements Scenario {

    @Override
    public Lesson lesson() {
        return new Lesson(
                "bug-vote-not-forced",
                "Known bug: a vote that can be forgotten",
                "P 5.2 and Figure 2, persistent state",
                """
                S1 asks S3 for its vote, while S2 is down. S3 grants it, but its disk is busy, and then the power fails.
                After the restart, S2 is running again, cannot reach S1, and asks S3 for its vote in the same term.

                Predict: S3 does not remember its vote. Can S1 and S2 both win?
                """,
                """
                There (LogCabin's notes): several implementations sent the vote before they wrote it to disk, or wrote
                it without an fsync. A server that lost power forgot its vote and voted again, which led to two
                leaders in one term.

                Why: a vote is a promise, so it must be durable before another server relies on it. The same holds for a
                candidate's vote for itself.

                Here: a vote is sent only when everything that its server wrote before is durable. S3 had decided, but
                no other server had heard of it, so S3 was free to decide again. The guards are
                Message#isSentWhenDurable, which says this for each type of message, and LogWriter, which sends them in
                that order.
                """);
    }

    @Override
    public void play(Stage stage) {
        stage.cast(3);
        stage.server(1).start();
        stage.server(3).start();
        stage.passUntil("S1 starts an election", () -> stage.raft(1).role() == RoleName.CANDIDATE);
        stage.say("From now on, the disk of S3 is busy.");
        stage.server(3).holdDisk();
        stage.settle();
        stage.show();
        stage.expect("S3 has decided to vote for S1", stage.raft(3).votedFor() == 1);
        stage.expect("but S1 has not heard of it", stage.raft(1).role() == RoleName.CANDIDATE);

        stage.say("S3 loses power. After its restart, it can reach S2, and neither of them can reach S1.");
        stage.server(3).crash();
        stage.server(2).start();
        stage.server(3).start();
        stage.network().isolate(1L);
        stage.expect("S3 has forgotten its decision", stage.raft(3).votedFor() == 0);
        stage.awaitLeader(2);
        stage.show();
        stage.expect("S2 leads term 1", stage.raft(2).currentTerm() == 1);
        stage.expect("so S3 voted for it", stage.raft(3).votedFor() == 2);
        stage.expect("S1 never led term 1", !stage.server(1).isLeader());
    }
}
