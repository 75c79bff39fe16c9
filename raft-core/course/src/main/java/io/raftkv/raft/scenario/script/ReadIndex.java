package io.raftkv.raft.scenario.script;

import io.raftkv.raft.core.AppendEntries;
import io.raftkv.raft.scenario.Lesson;
import io.raftkv.raft.scenario.Request;
import io.raftkv.raft.scenario.Scenario;
import io.raftkv.raft.scenario.Stage;
import java.util.List;

/**
 * Reads without log entries: the leader first commits an entry of its term, then many reads share one round (D 6.4).
 */
public final class ReadIndex implements Scenario {

    @Override
    public Lesson lesson() {
        return new Lesson("readindex", "ReadIndex", "D 6.4", """
                S1 has just been elected, and a client requests a read. Later, three clients read at the same time, and
                finally one reads at a follower.

                Predict: what must a new leader wait for before it may answer? How many rounds of heartbeats do three
                reads need? Does a read write anything to the log?
                """, """
                A new leader has all committed entries, but does not know which entries are committed until it has
                committed one of its own term: the entry that started the term. Only then may it treat its commit index
                as the latest one.

                For a read, the leader notes its commit index and asks a majority to confirm that it still leads, with
                heartbeats that contain the number of a round. When it has applied the noted index, it answers from its
                state machine. Nothing is written to the log.

                The first of three reads started a round at once. The others arrived when that round was in progress. A
                confirmation counts only for reads that arrived before its round began, so they shared the next one.
                However many clients read, there is never more than one round in progress and one waiting.

                A follower asks its leader for the index, waits until it has applied that index, and answers the client
                itself. Here the leader needed no round for that. The request showed that S3 was still in the leader's
                term, and among three servers those two are a majority.
                """);
    }

    @Override
    public void play(Stage stage) {
        stage.cast(3);
        stage.start();
        stage.network().hold(AppendEntries.class);
        stage.offstage("S1 is elected. Its first entry is delayed.", () -> stage.passUntilLeader(1));
        Request first = stage.server(1).read("x");
        stage.expect("the read has to wait", first::isPending);
        stage.say("The entry arrives. When it is committed, the round for the read can start.");
        stage.network().release();
        stage.passUntil("the client has its answer", first::isDone);
        stage.settle();

        stage.say("Three clients read at the same time.");
        long lastIndex = stage.log(1).lastIndex();
        var reads = List.of(
                stage.server(1).read("x"),
                stage.server(1).read("y"),
                stage.server(1).read("z"));
        stage.passUntil("the first client has its answer", reads.get(0)::isDone);
        stage.expect(
                "the others wait for the next round",
                reads.get(1).isPending() && reads.get(2).isPending());
        stage.settle();
        stage.expect("all clients have their answers", reads.stream().allMatch(Request::isDone));
        stage.expect("nothing was appended", stage.log(1).lastIndex() == lastIndex);

        stage.say("A client reads at S3, which is a follower.");
        Request atFollower = stage.server(3).read("x");
        stage.settle();
        stage.expect("the client has its answer", atFollower::isDone);
    }
}
