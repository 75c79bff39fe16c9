package io.raftkv.raft.scenario.script;

import io.raftkv.raft.core.AppendEntries;
import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.scenario.Lesson;
import io.raftkv.raft.scenario.Scenario;
import io.raftkv.raft.scenario.Stage;

/** Switching directly to a new configuration allows two disjoint majorities (D 4.1). Negative control. */
public final class AddingAServerTheWrongWay implements Scenario {

    @Override
    public Lesson lesson() {
        return new Lesson("adding-a-server-the-wrong-way", "Adding a server the wrong way", "D 4.1", """
                A cluster should grow from three servers to five. An operator writes the five servers into the
                configuration files and restarts the servers one after the other. S3 already has the new file, while S1
                and S2 have the old one. S4 and S5 are new.

                Predict: how many servers are a majority for S1? For S3? Can both be elected?
                """, """
                For S1, two of S1, S2 and S3 are a majority, so the vote of S2 was enough. For S3, three of five are a
                majority, so the votes of S4 and S5 were enough. The two majorities have no server in common, so no
                server could refuse a second vote. The result was two leaders in one term (P Figure 10).

                Servers cannot all switch at the same moment, so the order in which they switch must not matter. Raft
                puts the configuration into the log and makes majorities overlap during the change. Either only one
                server changes at a time, or there is a joint configuration in which both majorities are needed: see
                joint-consensus.

                That is why the configuration passed to a server at its start is used only for the very first start of a
                cluster.
                """);
    }

    @Override
    public void play(Stage stage) {
        var oldFile = Configuration.of(1L, 2L, 3L);
        var newFile = Configuration.of(1L, 2L, 3L, 4L, 5L);
        stage.letGoWrong("Election Safety");
        stage.castWith(1, oldFile);
        stage.castWith(2, oldFile);
        stage.castWith(3, newFile);
        stage.castWith(4, newFile);
        stage.castWith(5, newFile);
        stage.patience(1, 3, 2, 4, 5);
        stage.start();
        stage.network().hold(AppendEntries.class);
        stage.say("The network is also partitioned: S1 and S2 can reach each other, and so can S3, S4 and S5.");
        stage.network().isolate(1L, 2L);

        stage.passUntilLeader(1);
        stage.expect(
                "S1 leads term 1, with the votes of S1 and S2", stage.raft(1).currentTerm() == 1);
        stage.passUntilLeader(3);
        stage.show();
        stage.expect(
                "S3 leads term 1, with the votes of S3, S4 and S5",
                stage.raft(3).currentTerm() == 1);
        stage.expect("S1 still leads term 1", stage.server(1)::isLeader);
    }
}
