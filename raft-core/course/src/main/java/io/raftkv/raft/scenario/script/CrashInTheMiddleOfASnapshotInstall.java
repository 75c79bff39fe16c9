package io.raftkv.raft.scenario.script;

import io.raftkv.raft.scenario.Lesson;
import io.raftkv.raft.scenario.Network;
import io.raftkv.raft.scenario.Scenario;
import io.raftkv.raft.scenario.Server;
import io.raftkv.raft.scenario.Stage;

/** After a crash, a server has either its old state or the new one, never a mixture (P 7). */
public final class CrashInTheMiddleOfASnapshotInstall implements Scenario {

    @Override
    public Lesson lesson() {
        return new Lesson(
                "crash-in-the-middle-of-a-snapshot-install",
                "Crash in the middle of a snapshot install",
                "P 7",
                """
                S3 needs a snapshot, and loses power twice: first when half of the chunks have arrived, and then when
                all of them have, but before its log on disk begins after the snapshot.

                Predict: what does S3 find when it restarts? Must everything be sent again?
                """,
                """
                The chunks were stored separately from the state of S3. After the first crash, S3 still had its old log
                and its old state. After the second one, too, because a single write makes a snapshot valid: the one
                that makes the log begin after it. Before that write, the snapshot is a file that is not used. After it,
                the state must be replaced by the snapshot. If the power fails before that has happened, it is done at
                the next start.

                So at no moment could a crash leave a log without its beginning, or a state that does not match the log.
                A server that restarted with such a mixture would apply entries to the wrong state without noticing.

                Chunks are fsynced when all of them have arrived. So after the first crash they had to be sent
                again, but not after the second.
                """);
    }

    @Override
    public void play(Stage stage) {
        stage.castWithShortLogs(3);
        stage.beginWithLeader(
                "S1 leads. S3 is disconnected while x, y and z are set, so it will need a snapshot.", () -> {
                    stage.network().isolate(3L);
                    for (int i = 1; i <= 3; i++) {
                        for (String key : new String[] {"x", "y", "z"}) {
                            stage.write(1, key + "=" + i);
                        }
                    }
                });
        stage.show();
        Network network = stage.network();
        Server follower = stage.server(3);
        stage.say("S3 is connected again. Messages from S1 arrive one by one.");
        network.hold(1, 3);
        network.heal();
        stage.passHeartbeats(1);
        for (int i = 0; i < 3; i++) {
            stage.deliver(1, 3);
        }
        stage.say("The offer and a chunk have arrived. S3 crashes.");
        crashAndStart(stage);
        stage.expectLog(3, "1/t1");

        stage.say(
                "S1 continues. This time all chunks arrive, but the disk of S3 does not complete the write after them.");
        stage.passUntil("S1 sends something", () -> !network.held().isEmpty());
        follower.holdDisk();
        network.release();
        stage.passUntil(
                "the core of S3 has the snapshot", () -> follower.raft().log().firstIndex() == 11);
        stage.say("In memory, the log of S3 begins after the snapshot, but on disk it does not. S3 crashes.");
        network.hold(1, 3);
        crashAndStart(stage);
        stage.expectLog(3, "1/t1");

        stage.say("S1 continues, and nothing else goes wrong.");
        network.release();
        stage.passUntil("S3 has everything", () -> follower.value("z").equals("3"));
        stage.passHeartbeats(2);
        stage.say("S3 crashes once more, now that the snapshot is installed.");
        follower.restart();
        stage.show();
        stage.expect(
                "the log of S3 begins after the snapshot", follower.raft().log().firstIndex() == 11);
        stage.expect("its state is that of the snapshot", follower.value("z").equals("3"));
    }

    private static void crashAndStart(Stage stage) {
        stage.server(3).crash();
        stage.network().dropAll();
        stage.server(3).start();
        stage.expect(
                "S3 has its old state, in which x does not exist",
                stage.server(3).value("x").isEmpty());
    }
}
