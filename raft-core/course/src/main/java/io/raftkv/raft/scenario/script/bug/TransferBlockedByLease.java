package io.raftkv.raft.scenario.script.bug;

import io.raftkv.raft.core.ReadPolicy;
import io.raftkv.raft.scenario.Lesson;
import io.raftkv.raft.scenario.Request;
import io.raftkv.raft.scenario.Scenario;
import io.raftkv.raft.scenario.Stage;

/**
 * Servers that protect their leader still vote for the successor that it has chosen (known bug
 * transfer-blocked-by-lease).
 */
public final class TransferBlockedByLease implements Scenario {

    @Override
    public Lesson lesson() {
        return new Lesson(
                "bug-transfer-blocked-by-lease",
                "Known bug: the protected leader cannot hand over",
                "D 3.10, 4.2.3",
                """
                S1 leads and serves reads under a lease. All servers hear from it, so they protect it and do not vote
                for others. Now an operator wants S2 to lead.

                Predict: S2 requests votes at once. How does S3 answer, which has just heard from S1?
                """,
                """
                There (etcd 5451): etcd's servers refused the vote, as they do for any server that wants to replace a
                working leader. The transfer timed out, and the cluster did not answer meanwhile.

                Why: a request for a vote looked the same whether its sender had timed out or was told by the leader to
                send it.

                Here: the request contains its reason, and one that the leader has asked for is not refused. By then,
                the lease of S1 had already ended, because S1 gave it up when it told S2 to start the election. The
                guards are RequestVote.Reason#LEADERSHIP_TRANSFER, Raft#isDisruptive and, for the lease, Lease#revoke.
                """);
    }

    @Override
    public void play(Stage stage) {
        stage.cast(3, config -> config.withReadPolicy(new ReadPolicy.Lease(0.05)));
        stage.beginWithLeader("S1 leads, and has a lease.", () -> stage.passHeartbeats(3));
        stage.say("S3 has just heard from S1. An operator wants S2 to lead.");
        Request transfer = stage.server(1).transferTo(2);
        stage.settle();
        stage.passHeartbeats(1);
        stage.show();
        stage.expect("S2 leads, long before any election timeout has elapsed", stage.server(2)::isLeader);
        stage.expect("S3 has voted for S2", stage.raft(3).votedFor() == 2);
        stage.expect("the operator has an answer", transfer::isDone);
    }
}
