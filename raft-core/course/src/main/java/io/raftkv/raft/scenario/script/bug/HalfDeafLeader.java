package io.raftkv.raft.scenario.script.bug;

import io.raftkv.raft.scenario.Lesson;
import io.raftkv.raft.scenario.Request;
import io.raftkv.raft.scenario.Scenario;
import io.raftkv.raft.scenario.Stage;

/** A leader that can send but not receive steps down (known bug half-deaf-leader). */
public final class HalfDeafLeader implements Scenario {

    @Override
    public Lesson lesson() {
        return new Lesson("bug-half-deaf-leader", "Known bug: the half-deaf leader", "D 6.2", """
                S1 leads. Its heartbeats arrive, but S1 no longer receives anything, because the links work in only one
                direction.

                Predict: the followers hear from their leader and do not start an election. What happens to the clients?
                """, """
                There (etcd, TiKV): the leader kept sending, and the followers kept following. No acknowledgement
                reached the leader, so nothing was committed, and no server had a reason to start an election.

                Why: followers judge a leader by the messages that it sends, but whether it works depends on those that
                it receives.

                Here: a leader records when it last heard from each follower. S1 had not heard from a majority for an
                election timeout, so it stepped down. Its heartbeats ended, and S2 was elected. The guard is
                CheckQuorum#holds.
                """);
    }

    @Override
    public void play(Stage stage) {
        stage.beginWithLeader("S1 leads.");

        stage.say("From now on, S1 receives nothing.");
        stage.network().cut(2, 1);
        stage.network().cut(3, 1);
        Request request = stage.server(1).propose("x=1");
        stage.passHeartbeats(1);
        stage.expect("S2 has the entry", stage.log(2).lastIndex() == 2);
        stage.expect("S1 does not know that, and cannot commit it", request::isPending);

        stage.pass(Stage.ELECTION_TIMEOUT.multipliedBy(2));
        stage.expect(
                "S1 has stepped down within two election timeouts",
                !stage.server(1).isLeader());
        stage.passUntilLeader(2);
        stage.passHeartbeats(1);
        stage.show();
        stage.expect("the client of S1 was told that the outcome is unknown", request::isUnknown);
        stage.expectEqual("x on S2", "1", stage.server(2).value("x"));
        Request next = stage.write(2, "x=2");
        stage.expect("S2 can commit", next::isDone);
    }
}
