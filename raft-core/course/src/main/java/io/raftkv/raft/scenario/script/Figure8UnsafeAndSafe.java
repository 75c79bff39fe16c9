package io.raftkv.raft.scenario.script;

import io.raftkv.raft.core.AppendEntries;
import io.raftkv.raft.core.LogPosition;
import io.raftkv.raft.core.RaftConfig;
import io.raftkv.raft.core.RoleName;
import io.raftkv.raft.scenario.Lesson;
import io.raftkv.raft.scenario.Network;
import io.raftkv.raft.scenario.Scenario;
import io.raftkv.raft.scenario.Stage;
import java.util.stream.LongStream;

/** An entry of an earlier term on a majority is not committed until one of the current term is (P Figure 8). */
public final class Figure8UnsafeAndSafe implements Scenario {

    /** The entry that the figure is about: index 2, term 2. */
    private static final LogPosition ENTRY = new LogPosition(2, 2);

    @Override
    public Lesson lesson() {
        return new Lesson("figure-8-unsafe-and-safe", "Figure 8, unsafe and safe", "P 5.4.2", """
                The paper's Figure 8, from (a) to (e). Leaders crash one after the other, until an entry of term 2 is on
                three servers of five, while S1 leads term 4.

                Predict: three of five are a majority. Is the entry committed? Then S1 crashes. Can S5 win, although it
                has never had the entry?
                """, """
                In the first run, S1 crashed just after the entry of term 2 had reached a majority, and S5 won
                nevertheless: its last entry has term 3, which is later than term 2. It made the others delete the
                entry. A leader that had counted three copies and considered the entry committed would have lost a
                committed entry. So a leader counts copies only of entries of its own term (P Figure 2, rules for
                leaders: log[N].term == currentTerm).

                In the second run, S1 had also replicated an entry of its own term 4 to a majority. This also committed
                the entry of term 2, by the Log Matching Property. The entry was now safe: the logs of S2 and S3 end
                with term 4, so they refuse to vote for S5.

                This is one reason why a leader starts its term with an entry of its own: it need not wait for a
                client's command to learn which entries are committed.
                """);
    }

    @Override
    public void play(Stage stage) {
        stage.say("The first run.");
        untilC(stage);
        stage.say("(d) S1 crashes, and S5 restarts. Its last entry has term 3. Which servers vote for it?");
        crashS1AndBringBackS5(stage);
        stage.offstage("S5 learns the current term, and requests votes in the next one.", () -> letWin(stage, 5));
        stage.show();
        stage.settle();
        stage.show();
        stage.expect("the entry of term 2 is lost, although a majority had it", copies(stage) == 0);

        Stage other = stage.another();
        other.offstage("The second run. (a) to (c) are the same as before.", () -> untilC(other));
        other.say("(e) Before S1 crashes, its entry of term 4 arrives as well.");
        other.network().release();
        other.settle();
        other.show();
        other.expect("S1 has committed both", other.log(1).commitIndex() == 3);
        other.say("S1 crashes, and S5 restarts. It learns the current term, and asks whether it would be elected.");
        crashS1AndBringBackS5(other);
        other.offstage("S2, S3 and S4 refuse.", () -> {
            letOnlyS1AndS5Win(other);
            other.passUntil(
                    "S5 asks in term 4",
                    () -> other.raft(5).role() == RoleName.PRE_CANDIDATE
                            && other.raft(5).currentTerm() == 4);
            other.passHeartbeats(1);
            other.network().heal();
        });
        other.expect("S5 is not elected", !other.server(5).isLeader());
        other.offstage("Another server is.", () -> other.passUntilLeader(2, 3, 4));
        other.settle();
        other.show();
        other.expect("all running servers have the entry of term 2", copies(other) == 4);
    }

    /** Plays (a) to (c): the entry is on S1, S2 and S3, and S1 leads term 4. */
    private static void untilC(Stage stage) {
        // One entry per message, so that an entry of an earlier term can arrive without one of the current term.
        stage.cast(5, config -> config.withWindows(new RaftConfig.Windows(1, 8, 1 << 20, 1 << 20, 1 << 20)));
        stage.patience(5, 1, 2, 3, 4);
        stage.start();
        Network network = stage.network();
        stage.offstage("S5 leads term 1 and transfers the leadership to S1, which leads term 2.", () -> {
            stage.awaitLeader(5);
            network.hold(AppendEntries.class);
            stage.server(5).transferTo(1);
            stage.awaitLeader(1);
        });
        stage.say("(a) The first entry of S1 reaches S2. Messages from S1 to the others are lost.");
        stage.deliver(1, 2);
        network.dropAll();

        stage.say("(b) S1 crashes.");
        stage.server(1).crash();
        stage.offstage(
                "S5 wins term 3 with the votes of S3 and S4, and appends an entry of its own.",
                () -> stage.passUntilLeader(5));
        stage.show();
        stage.say("S5 crashes before it can send its entry.");
        stage.server(5).crash();
        network.dropAll();

        stage.say("(c) S1 restarts.");
        stage.server(1).start();
        stage.offstage("It learns the current term, and wins term 4.", () -> letWin(stage, 1));
        stage.say("It continues to replicate, and S3 gets the entry of term 2, too.");
        stage.deliver(1, 3);
        stage.deliver(1, 3);
        stage.say("The response to a heartbeat tells S1 that S2 has the entry as well.");
        network.drop(1, 2);
        stage.passHeartbeats(1);
        stage.deliver(1, 2);
        stage.show();
        stage.expect("three of five have the entry of term 2", copies(stage) == 3);
        stage.expect("S1 has not committed it", stage.log(1).commitIndex() < 2);
    }

    private static void crashS1AndBringBackS5(Stage stage) {
        stage.server(1).crash();
        stage.network().dropAllAndRelease();
        stage.server(5).start();
    }

    private static void letWin(Stage stage, long id) {
        letOnlyS1AndS5Win(stage);
        stage.passUntil("S" + id + " leads", stage.server(id)::isLeader);
        stage.network().heal();
    }

    /** Cuts the links between S2, S3 and S4. */
    private static void letOnlyS1AndS5Win(Stage stage) {
        for (long from = 2; from <= 4; from++) {
            for (long to = 2; to <= 4; to++) {
                stage.network().cut(from, to);
            }
        }
    }

    private static long copies(Stage stage) {
        return LongStream.rangeClosed(1, 5)
                .filter(id -> stage.server(id).isRunning())
                .filter(id -> stage.log(id).contains(ENTRY))
                .count();
    }
}
