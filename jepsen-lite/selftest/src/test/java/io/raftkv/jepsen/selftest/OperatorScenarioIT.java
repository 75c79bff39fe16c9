package io.raftkv.jepsen.selftest;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.jepsen.nemesis.Schedule;
import io.raftkv.jepsen.process.ProcessOptions;
import io.raftkv.jepsen.process.ProcessWorld;
import io.raftkv.jepsen.run.TestSpec;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class OperatorScenarioIT {

    @Test
    void storeEndsWithTheScenarioOfAnOperator() {
        var spec = TestSpec.of("store", "none", 1).time(Duration.ofSeconds(3));

        var result = ProcessWorld.run(spec, Schedule.NONE, ProcessOptions.USUAL, System.out::println);

        assertThat(result.isViolated()).as("%s", result.findings()).isFalse();
        assertThat(result.findings()).anyMatch(finding -> finding.check().equals("drills"));
    }
}
