package io.raftkv.raft.scenario.script;

import io.raftkv.raft.core.AppendEntries;
import io.raftkv.raft.scenario.Lesson;
import io.raftkv.raft.scenario.Request;
import io.raftkv.raft.scenario.Scenario;
import io.raftkv.raft.scenario.Stage;

/** The same request in three runs: whether it takes effect, and what the client can know (P 5.4, 8). */
public final class LeaderCrashesBeforeDuringAfterCommit implements Scenario {

    @Override
    public Lesson lesson() {
        return new Lesson(
                "leader-crashes-before-during-after-commit",
                "Leader crashes before, during, after commit",
                "P 5.4, 8",
                """
                There are three runs. In each of them, S1 leads, a client of S1 adds 1 to n, and S1 crashes: before any
                other server has the entry; when a majority has it, but S1 does not know that yet; and after S1 has
                committed it and answered.

                Predict for each run: what is n in the end? What does the client know? May it simply try again?
                """,
                """
                Before: only S1 had the entry on its disk. The new leader did not have it, and S1 had to delete it after
                its restart. n is 0.

                During: S2 had the entry as well. Neither the client nor S2 had been told that it was committed. But S2
                could only be elected because it had the entry, and it committed the entry together with the first one
                of its own term. n is 1.

                After: the client had its answer, which remains true. n is 1.

                In the first two runs, the client received no answer, but n is different. The client cannot know the
                outcome, and no server can tell it. If it tries again, it may add 1 twice; if it does not, it may not
                have added anything. Raft alone does not solve this, but sessions do: see
                duplicate-request-after-a-time-out.
                """);
    }

    @Override
    public void play(Stage stage) {
        stage.say("The first run: S1 crashes before any other server has the entry.");
        stage.beginWithLeader("S1 leads.");
        stage.network().hold(AppendEntries.class);
        Request before = stage.server(1).propose("n+=1");
        stage.expect("the entry is in the log of S1", stage.log(1).lastIndex() == 2);
        crashAndElectS2(stage);
        stage.expect("the client has no answer", before::isPending);
        stage.say("S1 restarts.");
        stage.server(1).start();
        stage.pass(Stage.ELECTION_TIMEOUT);
        stage.show();
        stage.expect("n does not exist", stage.server(1).value("n").isEmpty());

        Stage second = stage.another();
        second.say("The second run: S1 crashes when S2 has the entry, before S2's response arrives.");
        second.beginWithLeader("S1 leads.");
        second.network().hold(2, 1);
        second.network().hold(1, 3);
        Request during = second.write(1, "n+=1");
        crashAndElectS2(second);
        second.expect("the client has no answer", during::isPending);
        second.expect("n is 1", second.server(2).value("n").equals("1"));

        Stage third = stage.another();
        third.say("The third run: S1 crashes just after it has answered.");
        third.beginWithLeader("S1 leads.");
        third.network().hold(1, 3);
        Request after = third.server(1).propose("n+=1");
        third.passUntil("the client has its answer", after::isDone);
        third.expect(
                "S2 does not know that the entry is committed", third.log(2).commitIndex() == 1);
        crashAndElectS2(third);
        third.expect("the client knows that n is 1", after.told().equals("n=1"));
        third.expect("n is 1", third.server(3).value("n").equals("1"));
    }

    private static void crashAndElectS2(Stage stage) {
        stage.server(1).crash();
        stage.network().dropAllAndRelease();
        stage.offstage("S2 is elected.", () -> stage.passUntilLeader(2));
        stage.settle();
        stage.show();
    }
}
