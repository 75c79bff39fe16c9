package io.raftkv.raft.scenario.script.bug;

import io.raftkv.raft.scenario.Lesson;
import io.raftkv.raft.scenario.Scenario;
import io.raftkv.raft.scenario.Server;
import io.raftkv.raft.scenario.Stage;

/** A snapshot is acknowledged only when it would survive a power loss (known bug snapshot-not-forced). */
public final class SnapshotNotForced implements Scenario {

    @Override
    public Lesson lesson() {
        return new Lesson(
                "bug-snapshot-not-forced", "Known bug: a snapshot that was renamed, but not fsynced", "P 7", """
                S3 receives a snapshot and loses power twice: first before it could acknowledge the snapshot, and then
                as soon as the acknowledgement has arrived. Each time, everything that its disk had not fsynced is lost:
                contents, names and renamings.

                Predict: what may S3 find when it restarts, and what must it find if S1 believes that S3 has entry 10?
                """, """
                There (SOFAJRaft 227 and 481): SOFAJRaft wrote a received snapshot and its metadata to temporary files
                and renamed them, but did not fsync them before. After a power loss, there was a snapshot with the right
                name and no content, and the log before it had been deleted.

                Why: renaming is atomic for running programs. But on the disk, it can become durable before the content
                of the file does.

                Here: first the contents are fsynced, then the names, and then the note that the snapshot is complete.
                Only then does the log begin after the snapshot, and only after all of this is the snapshot
                acknowledged. The guards are InboxReceiver#makeNote, CheckedFile#write and LogReset.
                """);
    }

    @Override
    public void play(Stage stage) {
        stage.castWithShortLogs(3);
        Server s3 = stage.server(3);
        stage.beginWithLeader("S1 leads. S3 was disconnected, and needs a snapshot.", () -> {
            stage.network().isolate(3L);
            stage.countTo(9, 1);
        });
        stage.say("S3 is connected again. Everything arrives, but its disk does not complete the last write.");
        s3.holdDisk();
        stage.network().heal();
        stage.passUntil("the core of S3 has the snapshot", () -> s3.raft().log().firstIndex() == 11);
        stage.settle();
        stage.expect("S3 has not acknowledged it", !believesThatS3HasIt(stage));

        stage.say("S3 loses power, and once more as soon as S1 has its acknowledgement.");
        s3.restart();
        stage.expectLog(3, "1/t1");
        stage.passUntil("S1 believes that S3 has everything", () -> believesThatS3HasIt(stage));
        s3.restart();
        stage.show();
        stage.expectEqual("where the log of S3 begins", 11L, s3.raft().log().firstIndex());
        stage.expectEqual("x on S3", "9", s3.value("x"));

        stage.say("S3 can now replace S2 in a majority.");
        stage.server(2).crash();
        stage.countTo(10, 1);
        stage.expectEqual("where the log of S3 ends", 20L, s3.raft().log().lastIndex());
    }

    private static boolean believesThatS3HasIt(Stage stage) {
        return stage.raft(1).progress().stream().anyMatch(peer -> peer.server() == 3 && peer.matchIndex() == 10);
    }
}
