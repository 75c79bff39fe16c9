package io.raftkv.jepsen.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.raftkv.jepsen.checker.Conclusion;
import io.raftkv.jepsen.checker.KeyspacesChecker;
import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.nemesis.Nemeses;
import io.raftkv.jepsen.nemesis.Nemesis;
import io.raftkv.jepsen.nemesis.Schedule;
import io.raftkv.jepsen.run.Draw;
import io.raftkv.jepsen.run.TestResult;
import io.raftkv.jepsen.run.TestSpec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

class KeyspacesTest {

    private static final String RUNS = "raftkv.keyspaces.runs";
    private static final Draw DRAW = new Draw("keyspaces", null);

    /** Each fault of keyspaces, one after the other. */
    private static final Schedule FAULTS = Schedule.parse("""
            4000ms move-replica start move-replica events S4
            5000ms lose-replica start lose-replica team-a S1
            5500ms lose-replica end restart all
            6000ms renew-keyspace start remove-keyspace events
            6100ms renew-keyspace start add-keyspace events
            13000ms lose-machine start lose-machine S2
            14000ms lose-machine end restart all
            14000ms lose-machine end rebuild all
            15000ms drain start drain S3 on
            """);

    @Test
    void keyspacesSurviveEachOfTheirFaultsInTheSameWayEveryTime() {
        var spec = new TestSpec("keyspaces", "none", 4, 3, 20, Duration.ofSeconds(16), 1);

        TestResult result = SimulatedWorld.run(spec, FAULTS, Build.CORRECT);

        assertThat(result.findings()).allMatch(finding -> finding.verdict() instanceof Verdict.Valid);
        assertThat(result.history().operations())
                .filteredOn(operation -> operation.outcome() == EventType.OK)
                .extracting(operation ->
                        KeyspacesChecker.keyspaceOf(operation.invocation().key()))
                .contains("default", "events", "events.2", "team-a", "scratch");
        assertThat(SimulatedWorld.run(spec, FAULTS, Build.CORRECT).history()).isEqualTo(result.history());
    }

    /** S5 is known to be silent, and S4 is not yet, so the second {@code events} begins on S3 and S4. */
    @Test
    void keyspaceThatBeginsOnADeadMachineServesBeforeThatMachineReturns() {
        var faults = Schedule.parse("""
                2000ms kill start kill S5
                9000ms drain start drain S1 on
                9000ms drain start drain S2 on
                9000ms renew-keyspace start remove-keyspace events
                10000ms kill start kill S4
                10100ms renew-keyspace start add-keyspace events
                12000ms drain end drain all off
                """);
        var spec = new TestSpec("keyspaces", "none", 5, 3, 20, Duration.ofSeconds(24), 1);

        TestResult result = SimulatedWorld.run(spec, faults, Build.CORRECT);

        assertThat(result.findings()).allMatch(finding -> finding.verdict() instanceof Verdict.Valid);
        assertThat(result.history().operations())
                .anyMatch(operation -> operation.outcome() == EventType.OK
                        && operation.invocation().key().startsWith("events.2/")
                        && operation.completion().timeNanos() < spec.time().toNanos());
    }

    @Test
    void faultsOfKeyspacesAreDrawnAndReadAsTheyWereWritten() {
        var tests =
                LongStream.range(0, 500).mapToObj(new Draw(null, null)::test).toList();

        assertThat(tests.stream().flatMap(test -> Nemeses.parse(test.nemesis()).stream()))
                .containsAll(Nemeses.ofKeyspaces());
        for (Nemesis nemesis : Nemeses.ofKeyspaces()) {
            Schedule schedule = TestSpec.of("keyspaces", nemesis.name(), 1).schedule();
            assertThat(schedule.steps()).isNotEmpty();
            assertThat(Schedule.parse(schedule.toString())).isEqualTo(schedule);
        }
    }

    @Test
    void faultOfKeyspacesNeedsTheirWorkload() {
        assertThat(new Draw(null, "kill+drain").test(1).workload()).isEqualTo("keyspaces");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new Draw("bank", "kill+drain"))
                .withMessage("workload is bank, but must be keyspaces for the faults kill+drain");
    }

    @Test
    @EnabledIfSystemProperty(named = RUNS, matches = "\\d+")
    void noDrawnRunBreaksAPromise() {
        long first = Long.getLong("raftkv.keyspaces.seed", 1);
        long runs = Long.getLong(RUNS);

        Map<Conclusion, List<String>> commands = LongStream.range(first, first + runs)
                .parallel()
                .mapToObj(seed -> SimulatedWorld.run(DRAW.test(seed)))
                .collect(Collectors.groupingBy(
                        TestResult::conclusion,
                        Collectors.mapping(result -> result.spec().commandLine("sim"), Collectors.toList())));

        assertThat(commands.getOrDefault(Conclusion.VIOLATION, List.of())).isEmpty();
        assertThat(commands.get(Conclusion.GOOD)).hasSizeGreaterThan((int) runs / 2);
    }
}
