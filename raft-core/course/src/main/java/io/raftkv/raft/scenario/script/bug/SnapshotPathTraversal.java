package io.raftkv.raft.scenario.script.bug;

import io.raftkv.raft.scenario.Lesson;
import io.raftkv.raft.scenario.Scenario;
import io.raftkv.raft.scenario.Server;
import io.raftkv.raft.scenario.Stage;
import io.raftkv.raft.snapshot.SnapshotFile;
import java.util.List;

/** No file of a snapshot can be written outside its directory (known bug snapshot-path-traversal). */
public final class SnapshotPathTraversal implements Scenario {

    private static final List<String> FORGED = List.of(
            "../../vote",
            "/etc/passwd",
            "..",
            ".",
            "",
            "state/../../log/snapshot",
            "..\\vote",
            ".hidden",
            "vote\0",
            "ｖote");

    @Override
    public Lesson lesson() {
        return new Lesson(
                "bug-snapshot-path-traversal",
                "Known bug: a snapshot that writes outside of its directory",
                "P 7",
                """
                A snapshot is a set of named files, and the names come from another server. That server may have a bug,
                or the message may come from an attacker who can reach the port.

                Predict: what would happen if S1 sent a file with the name ../../vote?
                """,
                """
                There (SOFAJRaft 490): the receiver appended the received name to the name of its directory, and opened
                the result. Anyone who could send a snapshot could write any file that the server's process could write.

                Why: a name is input, like a length or an index, but it does not look dangerous.

                Here: a snapshot file cannot have such a name. The type refuses it, so the message that contains it
                cannot even be decoded. The type has a list of allowed characters instead of one of dangerous names. The
                guards are SnapshotFile and, as a second check, NioDisk, which opens no file outside its directory.
                """);
    }

    @Override
    public void play(Stage stage) {
        for (String name : FORGED) {
            stage.expect("no snapshot file can be named '" + name.replace('\0', '0') + "'", () -> isRefused(name));
        }
        stage.castWithShortLogs(3);
        Server s3 = stage.server(3);
        stage.beginWithLeader("S1 leads. S3 was disconnected, and is connected again.", () -> {
            stage.network().isolate(3L);
            stage.countTo(9, 1);
            stage.network().heal();
        });
        List<String> before = s3.disk().paths();
        stage.say("S3 receives a snapshot, chunk by chunk.");
        stage.passUntil("a part of it has arrived", () -> s3.disk().paths().size() > before.size());
        stage.passHeartbeats(1);
        stage.expect(
                "all new files are in the directory of the state machine or of the log",
                s3.disk().paths().stream()
                        .filter(path -> !before.contains(path))
                        .allMatch(path -> path.startsWith("state/") || path.startsWith("log/")));
        stage.expectEqual("x on S3", "9", s3.value("x"));
    }

    private static boolean isRefused(String name) {
        try {
            new SnapshotFile(name, 1);
            return false;
        } catch (IllegalArgumentException e) {
            return true;
        }
    }
}
