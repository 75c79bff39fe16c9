package io.raftkv.jepsen.junit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class OwnServicesTest {
    private static Told run(String method) {
        return Told.of(ServiceExamples.class, method, Map.of());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            falselyDurable    | violation: durability      | as durable, came back with 0
            unflushed         | violation: same state      | the checkpoint lacks something
            unflushedAtACrash | violation: linearizable    | not linearizable
            linked            | violation: same state      | after making a hard link
            stale             | violation: same state      | open keeps a part of the former state
            sleepingJob       | job waits in real time     | leader.sleep
            throwingJob       | job threw                  | IndexOutOfBoundsException
            neverWorkingJob   | job never did its work     | no such report
            throwingListener  | a listener threw           | not me
            ruleChangedEarly  | violation: linearizable    | not linearizable
            hastyUpgrade      | unknown: upgrade           | version 2 was not tested
            """)
    void bugIsFoundAndNamed(String method, String finding, String cause) {
        assertThat(run(method).message()).contains(finding, cause);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            otherLayout   | only the saved bytes differ | .comparing
            expiring      | apply reads the real clock  | Instant.now in Expiring
            clockInAField | apply reads the real clock  | System.currentTimeMillis in ClockInAField.visit
            """)
    void whatNoAnswerShowsIsNamedAndIsNoViolation(String method, String finding, String detail) {
        assertThat(run(method).message())
                .contains("unknown: same state", finding, detail)
                .doesNotContain("violation");
    }

    @ParameterizedTest
    @ValueSource(strings = {"allowedClock", "onDisk", "versionedUpgrade"})
    void correctServicePasses(String method) {
        assertThat(run(method).last().getThrowable()).isEmpty();
    }

    @Test
    void jobsAreFencedAndASeedRepeatsThem() {
        ServiceExamples.HISTORIES.clear();
        assertThat(run("fencedJobs").last().getThrowable()).isEmpty();
        assertThat(run("fencedJobs").last().getThrowable()).isEmpty();

        assertThat(ServiceExamples.HISTORIES).hasSize(8).allMatch(history -> history.contains("job"));
        assertThat(Set.copyOf(ServiceExamples.HISTORIES).size()).isEqualTo(4);
    }
}
