package io.raftkv.raft.scenario.script;

import io.raftkv.raft.scenario.Lesson;
import io.raftkv.raft.scenario.Request;
import io.raftkv.raft.scenario.Scenario;
import io.raftkv.raft.scenario.Stage;

/** Sessions turn at-least-once into exactly-once (D 6.3). */
public final class DuplicateRequestAfterATimeOut implements Scenario {

    @Override
    public Lesson lesson() {
        return new Lesson(
                "duplicate-request-after-a-time-out", "Duplicate request after a time-out", "D 6.3", """
                A client adds 1 to n. The leader replicates the command, but crashes before it can answer. The client
                gets no answer and tries again at another server.

                In the second run, the client has a session: it numbers its requests, and uses the same number when it
                tries again.

                Predict: what is n in each run?
                """, """
                The entry of the first attempt was on a majority, and the new leader committed it. The client could not
                know that, and its second attempt was a separate command. So n was 2, although 1 should have been added
                once.

                With a session, the second attempt was also in the log, as a second entry that was committed and
                applied. But the state machine remembered its last answer to session c7 and the number of that request.
                So it did not add 1 again, but returned the earlier answer. Sessions are part of the replicated state,
                so every server decides in the same way, and snapshots contain them, too.

                Raft guarantees that a committed command is applied on every server. It is up to the state machine that
                a repeated command takes effect only once.
                """);
    }

    @Override
    public void play(Stage stage) {
        stage.say("The first run: a client without a session.");
        tryTwice(stage, "n+=1");
        stage.expect("n is 2", stage.server(2).value("n").equals("2"));

        Stage other = stage.another();
        other.say("The second run: the client has session c7, and this is its request number 1.");
        tryTwice(other, "c7#1 n+=1");
        other.expectEqual("n", "1", other.server(2).value("n"));
        Request next = other.write(2, "c7#2 n+=1");
        other.expect("its next request takes effect", next.told().equals("n=2"));
    }

    private static void tryTwice(Stage stage, String command) {
        stage.beginWithLeader("S1 leads.");
        stage.network().hold(2, 1);
        stage.network().hold(3, 1);
        Request first = stage.write(1, command);
        stage.say("The others have the entry. S1 crashes before their responses arrive.");
        stage.server(1).crash();
        stage.network().dropAllAndRelease();
        stage.expect("the client has no answer", first::isPending);
        stage.offstage("S2 is elected.", () -> stage.awaitLeader(2));
        stage.say("The client tries again.");
        Request second = stage.server(2).propose(command);
        stage.passUntil("the client has its answer", second::isDone);
        stage.settle();
        stage.show();
    }
}
