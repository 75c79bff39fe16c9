package io.raftkv.jepsen.nemesis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.jepsen.run.TestSpec;
import io.raftkv.raft.sim.Fault;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ScheduleTest {

    @Test
    void stepWaitsForItsMomentWheneverItComes() {
        var schedule = Schedule.parse("2000ms@election kill start kill leaders");

        assertThat(schedule.laterBy(Duration.ofSeconds(1))).hasToString("3000ms@election kill start kill leaders");
        assertThat(schedule.fasterBy(2)).hasToString("1000ms@election kill start kill leaders");
    }

    @Test
    void partitionIntoGroupsCutsOffEachGroup() {
        assertThat(Schedule.parse("1000ms split start partition S1, S2 S3")).hasToString("""
                1000ms split start partition-group S1 S2
                1000ms split start partition-group S3""");
        assertThatThrownBy(() -> Schedule.parse("1000ms split start partition S1,S2 S2"))
                .hasMessageContaining("twice");
    }

    @Test
    void aBadLinkJoinsTwoServers() {
        var links = TestSpec.of("register", "lossy-link", 1).time(Duration.ofMinutes(30)).schedule().steps().stream()
                .flatMap(step -> step.fault() instanceof Fault.OneLink one ? Stream.of(one.link()) : Stream.empty());

        assertThat(links).isNotEmpty().noneMatch(link -> link.from() == link.to());
    }

    @Test
    void pausesMoveToAnotherServerOnlyIfNoneCouldTakeEffect() {
        String inVain = """
                1000ms kill start kill S3
                2000ms pause start pause S3
                3000ms kill end restart all
                4000ms pause end resume all""";
        String withAnother = inVain + "\n5000ms pause start pause S3";

        assertThat(Schedule.parse(inVain).withEffectivePauses(3)).hasToString(inVain.replace("pause S3", "pause S1"));
        assertThat(Schedule.parse(withAnother).withEffectivePauses(3)).hasToString(withAnother);
    }
}
