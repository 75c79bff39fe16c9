package io.raftkv.raft.scenario.script.bug;

import io.raftkv.raft.core.AppendEntries;
import io.raftkv.raft.core.RaftConfig;
import io.raftkv.raft.scenario.Lesson;
import io.raftkv.raft.scenario.Network;
import io.raftkv.raft.scenario.Scenario;
import io.raftkv.raft.scenario.Stage;

/** An entry of an earlier term is not committed just because a majority has it (known bug old-term-commit). */
public final class OldTermCommit implements Scenario {

    @Override
    public Lesson lesson() {
        return new Lesson(
                "bug-old-term-commit",
                "Known bug: committing entries of earlier terms",
                "P 5.4.2 and Figure 8",
                """
                S1 leads term 4. An entry that it appended in term 2, before it crashed, is now on three servers of
                five. S5, which is down, has an entry of term 3 at the same index.

                Predict: may S1 tell its client that the entry is committed?
                """,
                """
                There (LogCabin 44): LogCabin, written by the author of Raft himself, committed entries of earlier terms
                as soon as a majority had stored them.

                Why: even if a majority has an entry, a server whose last entry has a later term can still be elected.
                S5 won and replaced the entry, as in this scenario. A client that had been told of success would have
                lost its write.

                Here: a leader counts copies only of entries of its own term. Earlier entries are committed together
                with them. The guard is Leader#advanceCommitIndex.
                """);
    }

    @Override
    public void play(Stage stage) {
        // One entry per message, so that an entry of an earlier term can arrive without one of the current term.
        stage.cast(5, config -> config.withWindows(new RaftConfig.Windows(1, 8, 1 << 20, 1 << 20, 1 << 20)));
        stage.patience(1, 5, 2, 3, 4);
        stage.server(1).haveLog(3, 1, 2);
        stage.server(2).haveLog(3, 1, 2);
        stage.server(3).haveLog(3, 1);
        stage.server(4).haveLog(3, 1);
        stage.server(5).haveLog(4, 1, 3);
        Network network = stage.network();
        network.hold(AppendEntries.class);
        for (long id = 1; id <= 4; id++) {
            stage.server(id).start();
        }
        stage.offstage("S1 wins term 4.", () -> stage.awaitLeader(1));

        stage.say("S3 receives the entry of term 2, and the response to a heartbeat tells S1 that S2 has it, too.");
        stage.deliver(1, 3);
        stage.deliver(1, 3);
        network.drop(1, 2);
        stage.passHeartbeats(1);
        stage.deliver(1, 2);
        stage.show();
        stage.expect(
                "S1 knows that a majority has the entry of term 2, and has committed nothing",
                stage.log(1).commitIndex() == 0);

        stage.say("S1 crashes, and S5 restarts.");
        stage.server(1).crash();
        network.dropAllAndRelease();
        stage.server(5).start();
        stage.awaitLeader(5);
        stage.show();
        stage.expectLog(2, "1/t1 2/t3 3/t5");
        stage.expectEqual("x on S2", "2t3", stage.server(2).value("x"));
    }
}
