package io.raftkv.raft.scenario.script;

import io.raftkv.raft.scenario.Lesson;
import io.raftkv.raft.scenario.Request;
import io.raftkv.raft.scenario.Scenario;
import io.raftkv.raft.scenario.Server;
import io.raftkv.raft.scenario.Stage;
import io.raftkv.raft.sim.SimulatedDisk;

/** What recovery may discard, and what it must never discard. */
public final class TornLogTailAgainstADamagedMiddle implements Scenario {

    /** Longer than a sector, so that only a part of it can be written. */
    private static final String LARGE_VALUE = "A".repeat(1500);

    private static final int BYTE_OF_THE_SECOND_ENTRY = 4096 + 136;

    @Override
    public Lesson lesson() {
        return new Lesson(
                "torn-log-tail-against-a-damaged-middle", "Torn log tail against a damaged middle", "-", """
                S3 loses power while it writes an entry, so only the first part of the entry is on the disk. Later, one
                bit in the middle of its log is flipped, which happens on real disks.

                Both times, S3 finds bytes with a wrong checksum when it starts. Predict: may it delete them and
                continue?
                """, """
                The entry at the end had not been fsynced, so S3 had not acknowledged it, and no server relied on it.
                Recovery discarded the incomplete entry, and S3 received it again. That can happen at every power
                failure, and no operator has to act.

                The damaged entry was followed by intact ones. So it had been fsynced and acknowledged, and the leader
                had counted it. If S3 had truncated its log there, it would have voted without knowing what it had
                acknowledged. With one more such server, a committed entry could be lost. So S3 did not start. Its
                message named the file, the position and the solution: rebuild this member from its peers.

                The cluster continued with S1 and S2. A majority can tolerate one damaged disk of three.
                """);
    }

    @Override
    public void play(Stage stage) {
        stage.beginWithLeader("S1 leads, and x was set to 1 and 2.", () -> {
            stage.server(1).propose("x=1");
            stage.write(1, "x=2");
        });
        Server torn = stage.server(3);
        stage.say("Now x is set to a large value. S3 loses power while it writes the entry.");
        torn.disk().tearNextWrite();
        stage.write(1, "x=" + LARGE_VALUE);
        stage.expect("S3 is down, and has not answered", !torn.isRunning());
        stage.say("S3 restarts.");
        torn.start();
        stage.expectLog(3, "1/t1 2/t1 3/t1");
        stage.passHeartbeats(3);
        stage.show();
        stage.expectLog(3, "1/t1 2/t1 3/t1 4/t1");

        stage.say("S3 is stopped, and one bit of its second entry is flipped.");
        torn.crash();
        damageSecondEntry(torn.disk());
        torn.start();
        stage.expect("S3 does not start", !torn.isRunning());
        Request write = stage.write(1, "x=3");
        stage.expect("the others continue", write::isDone);
    }

    private static void damageSecondEntry(SimulatedDisk disk) {
        String log = disk.paths().stream()
                .filter(path -> path.startsWith("log/"))
                .findFirst()
                .orElseThrow();
        disk.corrupt(log, BYTE_OF_THE_SECOND_ENTRY);
    }
}
