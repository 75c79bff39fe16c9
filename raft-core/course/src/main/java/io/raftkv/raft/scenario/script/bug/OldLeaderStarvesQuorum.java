package io.raftkv.raft.scenario.script.bug;

import io.raftkv.raft.scenario.Lesson;
import io.raftkv.raft.scenario.Request;
import io.raftkv.raft.scenario.Scenario;
import io.raftkv.raft.scenario.Stage;

/**
 * A leader that reaches only one server steps down, so that a connected majority can elect another one (known bug
 * old-leader-starves-quorum).
 */
public final class OldLeaderStarvesQuorum implements Scenario {

    @Override
    public Lesson lesson() {
        return new Lesson(
                "bug-old-leader-starves-quorum",
                "Known bug: the old leader starves the majority",
                "D 6.2, 4.2.3",
                """
                One of five servers is down. S1 leads, and a switch fails partially: S1 reaches only S2, while S2, S3
                and S4 can reach each other. They are a majority, but S2 still hears from its leader and protects it.

                Predict: S3 and S4 need the vote of S2. Do they ever get it?
                """,
                """
                There (openraft 2080, etcd at Cloudflare in November 2020): the old leader kept sending heartbeats to
                the server that connected both sides, and that server kept refusing to vote. The leader could not commit
                anything, and no other one could be elected. So the cluster was down although a majority was connected.
                Cloudflare's outage also began with a switch that had failed partially.

                Why: protecting the current leader (D 4.2.3) is right only if that leader works. A leader that does not
                hear from a majority does not work. Its followers cannot detect this, but the leader can.

                Here: a leader that has not heard from a majority for an election timeout steps down. Its followers may
                vote for another server after one more election timeout. The guard is CheckQuorum#holds.
                """);
    }

    @Override
    public void play(Stage stage) {
        stage.cast(5);
        stage.beginWithLeader("S1 leads. S5 is down.", () -> {
            stage.server(5).crash();
            stage.patience(3, 4, 2, 1);
            stage.passHeartbeats(2);
        });
        stage.say("S1 can no longer reach S3 and S4. Only S2 can reach all of them.");
        for (long id = 3; id <= 4; id++) {
            stage.network().cut(1, id);
            stage.network().cut(id, 1);
        }
        Request request = stage.server(1).propose("x=1");
        stage.passHeartbeats(1);
        stage.expect("S1 cannot commit", request::isPending);
        stage.pass(Stage.ELECTION_TIMEOUT.multipliedBy(2));
        stage.expect(
                "S1 has stepped down within two election timeouts",
                !stage.server(1).isLeader());
        stage.expect("its client was told that the outcome is unknown", request::isUnknown);

        stage.say("There is no leader to protect any more.");
        stage.passUntilLeader(2, 3, 4);
        stage.settle();
        stage.show();
        Request again = stage.write(4, "x=2");
        stage.passHeartbeats(1);
        stage.expect("the majority works", again::isDone);
    }
}
