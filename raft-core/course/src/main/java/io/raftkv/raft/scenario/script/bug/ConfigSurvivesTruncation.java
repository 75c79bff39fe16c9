package io.raftkv.raft.scenario.script.bug;

import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.MembershipChange.Step;
import io.raftkv.raft.scenario.Lesson;
import io.raftkv.raft.scenario.Request;
import io.raftkv.raft.scenario.Scenario;
import io.raftkv.raft.scenario.Server;
import io.raftkv.raft.scenario.Stage;

/** A configuration is removed with its entry when the log is truncated (known bug config-survives-truncation). */
public final class ConfigSurvivesTruncation implements Scenario {

    private static final Configuration ALL_THREE = Configuration.of(1L, 2L, 3L);

    @Override
    public Lesson lesson() {
        return new Lesson(
                "bug-config-survives-truncation", "Known bug: a configuration outlives its entry", "P 6", """
                S1 leads and is asked to remove S3. It uses the new configuration at once, as it must, but is
                disconnected before any other server receives the entry. The others elect S2, whose entries replace
                those of S1.

                Predict: which configuration does S1 use when it is connected again? And after a restart?
                """, """
                There (Camunda 57393, ScyllaDB 30936, canonical/raft 250): the entry was truncated, but its
                configuration stayed valid. Or two configurations were truncated at once, and only the last one was
                reverted. Such a server computes majorities for a cluster that never existed, and two disjoint
                majorities can commit different entries.

                Why: a server uses the latest configuration in its log, committed or not (P 6). Implementations that
                copied it into a variable when they appended its entry had to remember to restore the previous one.

                Here: the configurations are kept in a list beside the log. The list is truncated together with the log,
                by index, in memory and on disk, so any number of them can be removed. The last one in the list is
                valid. The guards are Configurations#truncate and LogSummary.
                """);
    }

    @Override
    public void play(Stage stage) {
        stage.cast(3);
        Server s1 = stage.server(1);
        stage.beginWithLeader("S1 leads.", () -> stage.passHeartbeats(1));
        stage.say("S1 is disconnected, and is asked to remove S3.");
        stage.network().isolate(1L);
        Request change = s1.change(new Step.Remove(3));
        stage.expect(
                "S1 uses the joint configuration", s1.raft().configuration().isJoint());

        stage.say("The others elect S2 and continue. Then S1 is connected again.");
        stage.awaitLeader(2);
        stage.write(2, "x=1");
        stage.expect("the operator was told that the outcome is unknown", change::isUnknown);
        stage.network().heal();
        stage.passHeartbeats(3);
        stage.show();
        stage.expectLog(1, "1/t1 2/t2 3/t2");
        stage.expectEqual("the configuration of S1", ALL_THREE, s1.raft().configuration());

        stage.say("Its disk has the same data.");
        s1.restart();
        stage.expectEqual("the configuration of S1", ALL_THREE, s1.raft().configuration());
    }
}
