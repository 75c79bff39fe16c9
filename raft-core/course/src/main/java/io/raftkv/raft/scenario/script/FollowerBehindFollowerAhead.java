package io.raftkv.raft.scenario.script;

import io.raftkv.raft.scenario.Lesson;
import io.raftkv.raft.scenario.Scenario;
import io.raftkv.raft.scenario.Stage;

/** A new leader makes six different logs identical to its own (P Figure 7). */
public final class FollowerBehindFollowerAhead implements Scenario {

    private static final String LOG_OF_THE_LEADER = "1/t1 2/t1 3/t1 4/t4 5/t4 6/t5 7/t5 8/t6 9/t6 10/t6 11/t8";

    @Override
    public Lesson lesson() {
        return new Lesson(
                "follower-behind-follower-ahead",
                "Follower behind, follower ahead (Figure 7, a to f)",
                "P 5.3",
                """
                S1 becomes the leader of term 8. Its six followers, S2 to S7, are the cases (a) to (f) of the paper's
                Figure 7. Two lack entries, two have extra entries, and two have both problems.

                Predict: which servers vote for S1? What happens to the entries of terms 2, 3 and 7? How many messages
                does S7 need, whose log differs in eight entries?
                """,
                """
                S4 and S5 did not vote for S1, because their logs are more up-to-date. Their extra entries are on too
                few servers to be committed; otherwise S1 could not have won.

                The leader first assumes that all followers have the same log, and sends prevLogIndex=10, prevLogTerm=6.
                A follower without this entry rejects the message, and the leader moves back. In the paper, it moves
                back by one entry at a time. Here, the response contains a hint, the highest position that may still
                match. S7 answered with entry 11 of term 3. The leader has no entries of terms 2 and 3, so it moved back
                to entry 3 at once, and one rejection was enough.

                When a follower accepts a message, the logs match up to that point, and conflicting entries after it are
                deleted: terms 2 and 3 on S7, the second half of term 4 on S6, and term 7 on S5. The leader itself never
                deletes or changes an entry.
                """);
    }

    @Override
    public void play(Stage stage) {
        stage.cast(7);
        stage.server(1).haveLog(7, 1, 1, 1, 4, 4, 5, 5, 6, 6, 6);
        stage.server(2).haveLog(6, 1, 1, 1, 4, 4, 5, 5, 6, 6);
        stage.server(3).haveLog(4, 1, 1, 1, 4);
        stage.server(4).haveLog(6, 1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 6);
        stage.server(5).haveLog(7, 1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 7, 7);
        stage.server(6).haveLog(4, 1, 1, 1, 4, 4, 4, 4);
        stage.server(7).haveLog(3, 1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 3);
        stage.start();
        stage.show();
        stage.offstage("S1 times out first and requests votes in term 8.", () -> stage.passUntilLeader(1));
        stage.show();
        stage.expect("S1 leads term 8", stage.raft(1).currentTerm() == 8);

        stage.say("S1 has appended its first entry of term 8, and sends it to all servers.");
        stage.settle();
        stage.show();
        for (long id = 1; id <= 7; id++) {
            stage.expectLog(id, LOG_OF_THE_LEADER);
        }
        stage.expect(
                "S4 and S5 have not voted for S1",
                stage.raft(4).votedFor() != 1 && stage.raft(5).votedFor() != 1);
    }
}
