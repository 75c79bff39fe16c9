package io.raftkv.jepsen.selftest;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.run.Plan;
import io.raftkv.jepsen.run.SavedRun;
import io.raftkv.jepsen.run.TestResult;
import io.raftkv.jepsen.run.TestSpec;
import io.raftkv.jepsen.run.internal.RunFile;
import io.raftkv.jepsen.sim.Build;
import io.raftkv.jepsen.sim.SimulatedWorld;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The scenarios that bring servers or stores of their own. The injected bugs of the group {@code rare} show that they can fail. */
class SelfTestsTest {

    /** On links that reorder messages, a client of this seed could not open its session, and was accused. */
    @Test
    void theClientLibraryIsRightOverBadConnections() {
        assertThat(ClientScenario.run(2443, Build.CORRECT)).isInstanceOf(Verdict.Valid.class);
    }

    @Test
    void clientsMeetElectionsAndServersWithoutALeaderAndFindTheMajority() {
        assertThat(FailoverScenario.run(3, Build.CORRECT).explanation())
                .matches("[1-9]\\d* clients began at a server without a leader, and [1-9]\\d* during an election");
    }

    @Test
    void theStoresOnRocksDbSurvivePowerLosses() {
        assertThat(RocksScenario.run(4)).isInstanceOf(Verdict.Valid.class);
    }

    @Test
    void aConnectedMajorityServesWhileDisksOrLinksStaySlow() {
        assertThat(LongStream.rangeClosed(1, Long.getLong("raftkv.availability.seeds", 20))
                        .mapToObj(seed -> Map.entry(seed, AvailabilityScenario.run(seed, Build.CORRECT))))
                .filteredOn(run -> !(run.getValue() instanceof Verdict.Valid))
                .isEmpty();
    }

    @Test
    void selectedChecksRunWithAnySeedAndAreSavedWithTheRun(@TempDir Path directory) throws IOException {
        var plan = Plan.of(TestSpec.of("register", "none", 1)
                .checks(List.of("isolated-follower", "lease-outage", "member-changes"))
                .nodes(1)
                .time(Duration.ofSeconds(3)));

        TestResult result = SimulatedWorld.run(plan, Build.CORRECT);
        RunFile.write(SavedRun.of("sim", plan, result), directory.resolve("run.json"));

        assertThat(result.isGood()).as(result.findings().toString()).isTrue();
        assertThat(result.findings())
                .extracting(TestResult.Finding::check)
                .contains("isolated follower", "lease outage", "member changes");
        assertThat(RunFile.read(directory.resolve("run.json")).plan()).isEqualTo(plan);
    }
}
