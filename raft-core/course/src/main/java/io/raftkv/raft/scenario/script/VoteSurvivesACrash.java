package io.raftkv.raft.scenario.script;

import io.raftkv.raft.core.AppendEntries;
import io.raftkv.raft.scenario.Lesson;
import io.raftkv.raft.scenario.Scenario;
import io.raftkv.raft.scenario.Stage;

/** If votes are not forced to disk, one term can have two leaders (P 5.2). Negative control. */
public final class VoteSurvivesACrash implements Scenario {

    @Override
    public Lesson lesson() {
        return new Lesson("vote-survives-a-crash", "Vote survives a crash", "P 5.2", """
                S1 and S2 cannot reach each other. S3 votes for S1, which leads term 1. Then S3 loses power and
                restarts, S1 is disconnected, and S2 asks S3 for its vote.

                There are two runs. In the second one, the disk of S3 reports writes as complete but loses them, as many
                disks do if they are not told to fsync the data.

                Predict for each run: does S3 remember its vote? In which term can S2 lead?
                """, """
                A server that has granted its vote must remember it permanently. So the term and the vote were on the
                disk of S3 before its response was sent. After the crash, S3 found both there, and informed S2 of term
                1. The next leader led term 2, in which no server had voted yet. Two leaders in two terms do no harm.

                In the second run, the disk had lost the vote although it had reported it as written. S3 was in term 0
                and free to vote in term 1 again. S1 and S2 both led term 1, each with a majority, because the vote of
                S3 counted twice. From then on, none of Raft's guarantees holds: two different entries can have the same
                index and term.

                No program can compensate for a disk that lies. But it can call fsync wherever necessary, and be
                tested for missing fsyncs. That is the purpose of the simulated disk.
                """);
    }

    @Override
    public void play(Stage stage) {
        stage.say("The first run: the disk of S3 keeps everything that it reports as written.");
        stage.cast(3);
        stage.start();
        voteCrashAndStart(stage);
        stage.expect(
                "S3 remembers its vote for S1",
                stage.raft(3).currentTerm() == 1 && stage.raft(3).votedFor() == 1);
        stage.say("S2 times out, and learns of term 1 from S3. Sooner or later, one of the two leads another term.");
        stage.passUntilLeader(2, 3);
        stage.expect("it is term 2", stage.raft(3).currentTerm() == 2);

        Stage other = stage.another();
        other.say("The second run: the disk of S3 loses data that it reports as written.");
        other.letGoWrong("Election Safety");
        other.cast(3);
        other.start();
        other.server(3).disk().lieAboutForce();
        voteCrashAndStart(other);
        other.expect("S3 does not know that it has voted", other.raft(3).currentTerm() == 0);
        other.say("S2 times out.");
        other.passUntilLeader(2);
        other.show();
        other.expect(
                "S1 and S2 both lead term 1",
                other.server(1).leads(1) && other.raft(2).currentTerm() == 1);
    }

    private static void voteCrashAndStart(Stage stage) {
        stage.network().cut(1, 2);
        stage.network().cut(2, 1);
        stage.network().hold(AppendEntries.class);
        stage.offstage("S1 times out, gets the vote of S3, and leads.", () -> stage.passUntilLeader(1));
        stage.network().isolate(1L);
        stage.network().dropAllAndRelease();
        stage.server(3).restart();
        stage.show();
    }
}
