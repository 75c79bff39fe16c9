package io.raftkv.raft.scenario.script.bug;

import io.raftkv.raft.scenario.Lesson;
import io.raftkv.raft.scenario.Network;
import io.raftkv.raft.scenario.Request;
import io.raftkv.raft.scenario.Scenario;
import io.raftkv.raft.scenario.Stage;

/** An old AppendEntries never deletes entries that were acknowledged later (known bug duplicated-append). */
public final class DuplicatedAppend implements Scenario {

    @Override
    public Lesson lesson() {
        return new Lesson(
                "bug-duplicated-append",
                "Known bug: a duplicated AppendEntries truncates the log",
                "P Figure 2, AppendEntries 3.",
                """
                S3 is down, so every entry needs S2. S1 sends x=1 and then y=1. Both arrive at S2 and are committed.
                Then the network delivers the first message a second time.

                Predict: the message says that x=1 follows entry 1, and contains nothing else. What does S2 do with y=1?
                """,
                """
                There (LogCabin's notes): several implementations made the follower's log equal to the content of the
                message, and deleted all later entries. An old message that was delayed or duplicated then deleted
                entries that the follower had acknowledged, and that the leader had committed because of that.

                Why: "delete what conflicts" had been read as "delete the rest". An entry after those in the message
                does not conflict with them; the message is only older.

                Here: existing entries stay, and so do all entries after them. Only an entry with another term at the
                same index is deleted, together with all later ones. The guard is Log#reconcile, and a second check in
                Log#truncate.
                """);
    }

    @Override
    public void play(Stage stage) {
        stage.beginWithLeader("S1 leads. S3 is down.", () -> {
            stage.server(3).crash();
            stage.passHeartbeats(1);
        });
        stage.say("S1 sends two commands, one after the other. The network keeps a copy of the first message.");
        Network network = stage.network();
        network.hold(1, 2);
        stage.server(1).propose("x=1");
        Request second = stage.server(1).propose("y=1");
        network.deliverCopy(1, 2);
        network.deliverLatest(1, 2);
        stage.settle();
        stage.expect("the second command is committed, and its client has the answer", second::isDone);
        stage.expectLog(2, "1/t1 2/t1 3/t1");

        stage.say("The first message arrives again.");
        network.deliver(1, 2);
        stage.show();
        stage.expectLog(2, "1/t1 2/t1 3/t1");

        stage.say("If S1 is lost now, S2 still has everything that was acknowledged to clients.");
        stage.server(1).crash();
        network.release();
        stage.server(3).start();
        stage.awaitLeader(2);
        stage.expectEqual("y on S2", "1", stage.server(2).value("y"));
    }
}
