package io.raftkv.raft.scenario.script.bug;

import io.raftkv.raft.scenario.Lesson;
import io.raftkv.raft.scenario.Request;
import io.raftkv.raft.scenario.Scenario;
import io.raftkv.raft.scenario.Server;
import io.raftkv.raft.scenario.Stage;

/** After a failed force, a server trusts only the data that is really on the disk (known bug force-error-ignored). */
public final class ForceErrorIgnored implements Scenario {

    @Override
    public Lesson lesson() {
        return new Lesson(
                "bug-force-error-ignored",
                "Known bug: the fsync that succeeds after one that failed",
                "P Figure 2, persistent state",
                """
                S3 is down, so every entry needs S2. S2 receives one, writes it and calls fsync. The disk reports an
                error, but only once.

                Predict: should S2 try again? What would a second fsync report, and what would that prove?
                """,
                """
                There (PostgreSQL 2018 and many others): PostgreSQL, like other systems that then found the same bug,
                called fsync again, and it succeeded. But the operating system had marked the pages that it could not
                write as clean, so the second call had nothing to do. After the next power loss the data was gone,
                although it had been acknowledged.

                Why: a failed fsync says that data is lost, but not which data. What the program reads afterwards comes
                from memory and proves nothing.

                Here: the first error is final. S2 stopped without acknowledging the entry. After its restart, it read
                the data that was really on its disk, and received the entry again. The guard is RaftStorage#sync, after
                which the storage refuses all calls. If only the process had been restarted, S2 would still have read
                the entry from memory. So recovery writes such entries to a new file before S2 relies on them.
                """);
    }

    @Override
    public void play(Stage stage) {
        stage.beginWithLeader("S1 leads. S3 is down.", () -> {
            stage.server(3).crash();
            stage.passHeartbeats(1);
        });
        Server s2 = stage.server(2);
        stage.say("The next fsync of S2's disk will fail. The one after it would succeed.");
        s2.disk().failNextForce();
        stage.letGoWrong("S2 stops");
        Request write = stage.write(1, "x=1");
        stage.passHeartbeats(1);
        stage.expect("S2 has stopped", !s2.isRunning());
        stage.expect("no client was told that x is 1", write::isPending);

        stage.say("The machine is restarted. Data that did not reach its disk is lost.");
        s2.disk().losePower();
        s2.start();
        stage.expectLog(2, "1/t1");
        stage.passUntil("x=1 is done", write::isDone);
        stage.show();
        stage.expectLog(2, "1/t1 2/t1");
    }
}
