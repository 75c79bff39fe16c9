package io.raftkv.raft.scenario.script.bug;

import io.raftkv.raft.scenario.Lesson;
import io.raftkv.raft.scenario.Request;
import io.raftkv.raft.scenario.Scenario;
import io.raftkv.raft.scenario.Stage;
import java.time.Duration;

/**
 * A read that a leader cannot serve is answered or forwarded, never dropped silently (known bug
 * readindex-dropped-silently).
 */
public final class ReadIndexDroppedSilently implements Scenario {

    @Override
    public Lesson lesson() {
        return new Lesson(
                "bug-readindex-dropped-silently",
                "Known bug: a leader that is not ready drops reads",
                "D 6.4",
                """
                S2 has just been elected and has not committed anything yet, so it cannot serve reads. A client reads at
                S2. Then the links fail, and S2 loses its leadership before it can commit anything. Later, S2 is alone,
                and a client reads there again.

                Predict: what happens to the two reads?
                """,
                """
                There (etcd 11483, restate 2950): while etcd's leader was not ready, it dropped reads without an answer.
                The servers that had forwarded them waited until their clients timed out, seconds later.

                Why: giving no answer looked safe, while a stale answer would not have been. But a client was waiting.

                Here: a leader keeps such reads and serves them when it is ready. If it steps down, it refuses them
                explicitly. The server that accepted the read then asks the next leader, and gives up if there is none
                within the request timeout. The guards are ReadRounds#refuseAll and PendingReads#expire.
                """);
    }

    @Override
    public void play(Stage stage) {
        stage.cast(3);
        stage.patience(2, 1, 3);
        stage.start();
        stage.say("S2 is elected. Its first entry reaches S3, but no acknowledgement comes back.");
        stage.passUntilLeader(2);
        stage.network().cut(2, 1);
        stage.network().cut(1, 2);
        stage.network().cut(3, 2);
        stage.passHeartbeats(1);
        Request read = stage.server(2).read("x");
        stage.passHeartbeats(1);
        stage.expect("the read waits for S2 to be ready", read::isPending);

        stage.say("S2 steps down, and the links are repaired, so another server can lead.");
        stage.passUntil("S2 has stepped down", () -> !stage.server(2).isLeader());
        stage.network().heal();
        stage.passUntil("the read is answered", read::isDone);
        stage.show();

        stage.say("Now S2 is alone, and there is no leader that it could ask.");
        stage.network().isolate(2L);
        Request hopeless = stage.server(2).read("x");
        stage.pass(Duration.ofSeconds(10));
        stage.expect("the client was told that the read failed", hopeless::hasFailed);
    }
}
