package io.raftkv.jepsen.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.jepsen.history.Event;
import io.raftkv.jepsen.nemesis.Moment;
import io.raftkv.jepsen.nemesis.Schedule;
import io.raftkv.jepsen.nemesis.Step;
import io.raftkv.jepsen.process.ProcessOptions;
import io.raftkv.jepsen.run.TestResult;
import io.raftkv.jepsen.run.TestSpec;
import io.raftkv.raft.sim.Fault;
import io.raftkv.raft.sim.Target;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Faults wait for events of real servers, as they do in the simulation. */
@Tag("slow")
class MomentsOfProcessesIT {

    private static final TestSpec USUAL = TestSpec.of("set", "none", 1).time(Duration.ofSeconds(6));
    private static final Fault PAUSE = new Fault.Pause(Target.Group.LEADERS);
    private static final Fault RESUME = new Fault.Resume(Target.Group.ALL);
    private static final Fault NEXT_LEADER = new Fault.TransferLeadership(0);

    @Test
    void faultsComeWhenALeaderHasBeenElected() {
        var schedule = new Schedule(List.of(
                at(2_000, Moment.ELECTION, "pause", PAUSE),
                at(2_100, Moment.AT_ONCE, "transfer-leader", NEXT_LEADER),
                at(4_500, Moment.AT_ONCE, "resume", RESUME)));

        var result = Conclusive.run(
                USUAL, schedule, ProcessOptions.USUAL, run -> injection(run).contains(" 0 of 1 "));

        assertThat(result.isGood()).as(() -> result.findings().toString()).isTrue();
        assertThat(injection(result)).endsWith("; 0 of 1 faults that waited for a moment started without it");
        assertThat(order(result)).containsSubsequence("transfer-leader", "pause", "resume");
    }

    private static Step at(long millis, Moment moment, String nemesis, Fault fault) {
        return new Step(Duration.ofMillis(millis), moment, nemesis, Step.Phase.START, fault);
    }

    /** The order of the faults. */
    private static List<String> order(TestResult result) {
        return result.history().events().stream()
                .filter(Event::isNemesis)
                .map(Event::function)
                .toList();
    }

    private static String injection(TestResult result) {
        return result.findings().stream()
                .filter(finding -> finding.check().equals("injection"))
                .findFirst()
                .orElseThrow()
                .verdict()
                .explanation();
    }
}
