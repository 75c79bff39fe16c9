package io.raftkv.raft.scenario.script;

import io.raftkv.raft.scenario.Lesson;
import io.raftkv.raft.scenario.Request;
import io.raftkv.raft.scenario.Scenario;
import io.raftkv.raft.scenario.Stage;

/** An entry that was acknowledged before it was durable is lost when the power fails (D 10.2.1). Negative control. */
public final class AcknowledgedButNotForced implements Scenario {

    @Override
    public Lesson lesson() {
        return new Lesson(
                "acknowledged-but-not-forced", "Acknowledged but not forced (no fsync)", "D 10.2.1", """
                S3 is disconnected. A client of S1 sets x to 1. S1 and S2 are a majority, so the entry is committed and
                the client gets its answer. Then the power fails, and only S2 and S3 restart.

                In the second run, the disk of S2 reports the write as complete before it is.

                Predict for each run: which of S2 and S3 leads? What is x?
                """, """
                A follower's acknowledgement counts towards the majority, so the leader must be able to rely on it
                whatever happens later. In the first run, the entry was on the disk of S2 before the response was sent.
                S2 still had it after the restart, so only S2 could be elected, and x is 1.

                In the second run, S2 had acknowledged the entry too early. No remaining server of the majority that had
                committed x=1 still had it. S2 and S3 agreed on a log without it, and when S1 restarted, it had to
                delete the entry. But the client had been told that x is 1.

                The same rule applies to the leader's own disk: its copy counts only after its fsync. That is why the
                leader may write to its disk in parallel with its followers, instead of before them.
                """);
    }

    @Override
    public void play(Stage stage) {
        stage.say("The first run: disks keep everything that they report as written.");
        stage.beginWithLeader("S1 leads.");
        writeAndLosePower(stage);
        stage.offstage("S2 and S3 restart.", () -> comeBackWithoutS1(stage));
        stage.show();
        stage.expect("x is 1", stage.server(3).value("x").equals("1"));

        Stage other = stage.another();
        other.say("The second run: the disk of S2 reports writes as complete when they are not.");
        other.beginWithLeader("S1 leads.");
        other.letGoWrong("Leader Completeness");
        other.letGoWrong("State Machine Safety");
        other.server(2).disk().lieAboutForce();
        writeAndLosePower(other);
        other.offstage("S2 and S3 restart.", () -> comeBackWithoutS1(other));
        other.show();
        other.expect("x does not exist", other.server(3).value("x").isEmpty());
        other.offstage("S1 restarts.", () -> {
            other.server(1).start();
            other.passHeartbeats(3);
        });
        other.show();
        other.expect("no server has x=1 any more", other.server(1).value("x").isEmpty());
    }

    private static void writeAndLosePower(Stage stage) {
        stage.network().isolate(3L);
        Request write = stage.write(1, "x=1");
        stage.expect("the client was told that x is 1", write::isDone);
        stage.say("The power fails.");
        stage.server(1).crash();
        stage.server(2).crash();
        stage.server(3).crash();
        stage.network().heal();
    }

    private static void comeBackWithoutS1(Stage stage) {
        stage.server(2).start();
        stage.server(3).start();
        stage.passUntilLeader(2, 3);
        stage.settle();
    }
}
