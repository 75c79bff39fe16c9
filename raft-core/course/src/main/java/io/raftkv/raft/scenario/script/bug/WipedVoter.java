package io.raftkv.raft.scenario.script.bug;

import io.raftkv.raft.core.MembershipChange.Step;
import io.raftkv.raft.scenario.Lesson;
import io.raftkv.raft.scenario.Request;
import io.raftkv.raft.scenario.Scenario;
import io.raftkv.raft.scenario.Server;
import io.raftkv.raft.scenario.Stage;

/** A server that has lost its data does not restart as if it had never voted (known bug wiped-voter). */
public final class WipedVoter implements Scenario {

    @Override
    public Lesson lesson() {
        return new Lesson(
                "bug-wiped-voter",
                "Known bug: a voter that has forgotten everything",
                "P Figure 2, persistent state",
                """
                S1 and S2 commit x=1 while S3 is down. Then the log of S2 is deleted by mistake, and S2 is restarted. S3
                is running again as well, and S1 cannot be reached.

                Predict: S2 and S3 are a majority, and neither has the entry. What should S2 do?
                """,
                """
                There (NuRaft 185): a server that had lost its log or its snapshot restarted under its old identity with
                the remaining data, and voted. Together with a server that had never had the entry, it elected a leader
                without it, and a committed entry was lost.

                Why: Raft relies on the fact that two majorities share a server that remembers. A server that forgets
                has not merely failed; it breaks its promises.

                Here: a directory that has ever been used is marked, and a server whose vote or log is missing does not
                start. Its message says what is missing and what to do: remove the member and add a new one, which gets
                no vote before it has caught up. The guards are DataDirectory#prepare and LogFiles#deleteForgotten. If
                the whole directory is missing, the server cannot know it, but the others can: they remember who has
                taken part, and refuse a server that returns without data (WipedServerGuard).
                """);
    }

    @Override
    public void play(Stage stage) {
        stage.cast(3);
        Server s2 = stage.server(2);
        stage.beginWithLeader("S1 leads. S3 is down.", () -> stage.server(3).crash());
        Request write = stage.server(1).propose("x=1");
        stage.passUntil("x=1 is done", write::isDone);

        stage.say("S2 loses its log, and S1 cannot be reached.");
        s2.crash();
        s2.disk().list("log").forEach(name -> s2.disk().delete("log/" + name));
        s2.start();
        stage.expect("S2 does not start", !s2.isRunning());
        stage.server(3).start();
        stage.network().isolate(1L);
        stage.pass(Stage.ELECTION_TIMEOUT.multipliedBy(5));
        stage.expect(
                "S3 is not elected, because no other server votes for it",
                !stage.server(3).isLeader());

        stage.say("S1 can be reached again. S4 replaces S2.");
        stage.network().heal();
        stage.passUntilLeader(1);
        stage.passHeartbeats(2);
        stage.castNew(4).start();
        Request replace = stage.server(1).change(new Step.Remove(2), new Step.AddVoter(4, "s4"));
        stage.passUntil("S4 has replaced S2", replace::isDone);
        stage.passHeartbeats(2);
        stage.show();
        stage.expectEqual("x on S4", "1", stage.server(4).value("x"));
    }
}
