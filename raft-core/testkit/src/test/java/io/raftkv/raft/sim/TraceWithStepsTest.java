package io.raftkv.raft.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.raft.core.RoleName;
import io.raftkv.raft.node.Recording;
import io.raftkv.raft.sim.internal.TraceRecording;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What is recorded of a part of a simulation, for the explorer. */
class TraceWithStepsTest {

    private static final long FROM = Duration.ofSeconds(5).toNanos();
    private static final Recording.Heading HEADING = new Recording.Heading("title", "", "", "");

    /** Runs a cluster for six seconds, and crashes a server in the last one. */
    private static Trace traced(Trace trace) {
        var simulation = new Simulation(7);
        var cluster = new SimulatedCluster<Long>(simulation, 3, trace, (id, disk) -> new Journal());
        simulation.runFor(Duration.ofMillis(5500));
        cluster.crash(1);
        simulation.runFor(Duration.ofMillis(500));
        return trace;
    }

    @Test
    void beginsWithTheStatesOfTheServersThatRun() {
        List<Trace.Event> events = traced(Trace.withSteps(FROM, Long.MAX_VALUE)).events();
        assertThat(events)
                .filteredOn(Trace.Event.Started.class::isInstance)
                .hasSize(3)
                .anyMatch(event -> ((Trace.Event.Started) event).start().state().role() == RoleName.LEADER);
        assertThat(events).anyMatch(Trace.Event.Stepped.class::isInstance);
        assertThat(events)
                .anyMatch(event -> event instanceof Trace.Event.Ended(long time, long server, String how)
                        && server == 1
                        && how.equals("loses power"));
    }

    @Test
    void changesNothingOfWhatHappens() {
        assertThat(delivered(Trace.withSteps(FROM, Long.MAX_VALUE)))
                .isNotEmpty()
                .isEqualTo(delivered(Trace.between(FROM, Long.MAX_VALUE)));
    }

    private static List<Trace.Event> delivered(Trace trace) {
        return traced(trace).events().stream()
                .filter(Trace.Event.Delivered.class::isInstance)
                .toList();
    }

    @Test
    void recordingHasALineForEachStartStepAndEnd() {
        String recording = TraceRecording.of(
                HEADING, traced(Trace.withSteps(FROM, Long.MAX_VALUE)).events());
        assertThat(recording)
                .startsWith("{\"recording\":1,\"title\":\"title\"")
                .contains("\"stopped\":\"loses power\"");
    }
}
