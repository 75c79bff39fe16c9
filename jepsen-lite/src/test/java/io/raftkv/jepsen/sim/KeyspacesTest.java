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
import io.raftkv.jepsen.run.TestResult;
import io.raftkv.jepsen.run.TestSpec;
import io.raftkv.jepsen.run.internal.KeyspaceTally;
import io.raftkv.jepsen.run.internal.TestGenerator;
import io.raftkv.jepsen.sim.internal.SimulatedRun;
import io.raftkv.jepsen.sim.internal.SimulatedServers;
import io.raftkv.jepsen.workload.Store;
import io.raftkv.jepsen.workload.internal.NotDoneException;
import io.raftkv.raft.node.LoopBody;
import io.raftkv.raft.sim.Simulation;
import io.raftkv.server.state.MvccStore;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

class KeyspacesTest {
    /** That of every simulated cluster. */
    private static final long FIRST_CLUSTER_ID = 0xC1;

    private static final String RUNS = "raftkv.keyspaces.runs";
    private static final TestGenerator DRAW = new TestGenerator("keyspaces", null);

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
        var spec = new TestSpec("keyspaces", "none", 4, 3, 20, Duration.ofSeconds(16), 2);

        TestResult result = SimulatedWorld.run(spec, FAULTS, Build.CORRECT);

        assertThat(result.findings()).allMatch(finding -> finding.verdict() instanceof Verdict.Valid);
        assertThat(result.history().operations())
                .filteredOn(operation -> operation.outcome() == EventType.OK)
                .extracting(operation ->
                        KeyspacesChecker.keyspaceOf(operation.invocation().key()))
                .contains("default", "events", "events.2", "team-a", "scratch");
        KeyspaceTally completed = KeyspaceTally.of(result).orElseThrow();
        assertThat(completed.movesOnRequest()).isEqualTo(1);
        assertThat(completed.lostReplicas()).isEqualTo(1);
        assertThat(completed.lostMachines()).isEqualTo(1);
        assertThat(completed.drains()).isEqualTo(1);
        assertThat(SimulatedWorld.run(spec, FAULTS, Build.CORRECT).history()).isEqualTo(result.history());
    }

    /** No keyspace exists yet when the fault is due. */
    @Test
    void lossWaitsUntilTheKeyspaceCanSurviveIt() {
        TestResult result = run(3, 10, "100ms lose-replica start lose-replica events S1", Build.CORRECT);

        assertThat(result.conclusion()).isEqualTo(Conclusion.GOOD);
        assertThat(KeyspaceTally.of(result)).contains(new KeyspaceTally(0, 0, 0, 0, 0, 1));
    }

    @Test
    void lossThatIsStillImpossibleAtItsEndIsLeftOut() {
        TestResult result = run(3, 4, """
                100ms lose-replica start lose-replica events S1
                300ms lose-replica end restart all
                """, Build.CORRECT);

        assertThat(verdictOf(result, "test"))
                .isEqualTo(new Verdict.Unknown("these faults never took effect: lose-replica"));
        assertThat(KeyspaceTally.of(result)).contains(KeyspaceTally.NONE);
    }

    @Test
    void runInWhichOnlyTheFirstKeyspaceServesIsNotGood() {
        var refusing = (Store) Proxy.newProxyInstance(
                Store.class.getClassLoader(),
                new Class<?>[] {Store.class},
                (proxy, method, arguments) -> CompletableFuture.failedFuture(new NotDoneException("refused")));

        TestResult result = run(3, 4, "", inFurtherKeyspaces(usual -> refusing));

        assertThat(verdictOf(result, "test"))
                .isEqualTo(new Verdict.Unknown("no keyspace but default served before the faults ended"));
    }

    @Test
    void serverThatSendsRequestsToTheWrongKeyspaceIsFound() {
        var first = new AtomicReference<Store>();

        TestResult result =
                run(3, 5, "", inFurtherKeyspaces(usual -> first.updateAndGet(old -> old == null ? usual : old)));

        assertThat(verdictOf(result, new KeyspacesChecker().name()))
                .isInstanceOfSatisfying(
                        Verdict.Invalid.class,
                        violation -> assertThat(violation.kinds()).containsExactly("value of another keyspace"));
    }

    /** The second {@code events} begins on S3 and S4. S4 is lost after creating its replica, while S3 is paused. */
    @Test
    void keyspaceThatLosesOneOfTwoFoundersBeforeItsFirstElectionRecovers() {
        TestResult result = run(5, 12, """
                1900ms disk-corrupt start disk-corrupt S4 identity
                2000ms kill start kill S5
                9000ms drain start drain S1 on
                9000ms drain start drain S2 on
                9000ms renew-keyspace start remove-keyspace events
                10000ms pause start pause S3
                10100ms renew-keyspace start add-keyspace events
                10600ms kill start kill S4
                10700ms pause end resume S3
                """, Build.CORRECT);

        assertThat(verdictOf(result, "recovery")).isInstanceOf(Verdict.Valid.class);
    }

    /** S2 is damaged, but runs until it is killed. By then it has the only replica of {@code scratch}. */
    @Test
    void keyspaceThatMovesToADoomedMachineGetsNoVerdict() {
        TestResult result = run(3, 6, """
                3000ms drain start drain S2 on
                3500ms drain end drain all off
                3500ms disk-corrupt start disk-corrupt S2 identity
                4000ms move-replica start move-replica scratch S2
                5500ms kill start kill S2
                """, Build.CORRECT);

        assertThat(verdictOf(result, "recovery"))
                .isEqualTo(new Verdict.Unknown(
                        "keyspace scratch needs a replica that began on a machine that was about to be lost"));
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

    /** Otherwise a replica would apply and flush entries whose force the power failure has interrupted. */
    @Test
    void noLoopRunsAfterTheJournalWhenThePowerFails() {
        var cluster = new SimulatedServers(new Simulation(1), 1, Build.CORRECT, SimulatedRun.usualTrace()).cluster();
        var turns = new ArrayList<String>();

        for (int i = 0; i < 20 && turns.isEmpty(); i++) { // only some power failures let the loops run once more
            for (String name : List.of("raft-journal", "raft-consensus")) {
                cluster.environment(1).newLoop(name, now -> {
                    turns.add(name);
                    return LoopBody.WHEN_WOKEN;
                });
            }
            cluster.crash(1);
            cluster.restart(1);
        }

        assertThat(turns).containsExactly("raft-consensus", "raft-journal");
    }

    @Test
    void faultsOfKeyspacesAreDrawnAndReadAsTheyWereWritten() {
        var tests = LongStream.range(0, 500)
                .mapToObj(new TestGenerator(null, null)::test)
                .toList();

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
        assertThat(new TestGenerator(null, "kill+drain").test(1).workload()).isEqualTo("keyspaces");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new TestGenerator("bank", "kill+drain"))
                .withMessage("workload is bank, but must be keyspaces for the faults kill+drain");
    }

    @Test
    @EnabledIfSystemProperty(named = RUNS, matches = "\\d+")
    void noDrawnRunBreaksAPromise() {
        long first = Long.getLong("raftkv.keyspaces.seed", 1);
        long runs = Long.getLong(RUNS);

        record Run(Conclusion conclusion, String command, KeyspaceTally completed) {}
        List<Run> all = LongStream.range(first, first + runs)
                .parallel()
                .mapToObj(seed -> SimulatedWorld.run(DRAW.test(seed)))
                .map(result -> new Run(
                        result.conclusion(),
                        result.spec().commandLine("sim"),
                        KeyspaceTally.of(result).orElseThrow()))
                .toList();
        long unknown = all.stream()
                .filter(run -> run.conclusion() == Conclusion.UNKNOWN)
                .count();
        KeyspaceTally completed = all.stream().map(Run::completed).reduce(KeyspaceTally.NONE, KeyspaceTally::plus);
        System.out.printf("%d runs, %d unknown; %s%n", runs, unknown, completed);

        assertThat(all)
                .filteredOn(run -> run.conclusion() == Conclusion.VIOLATION)
                .isEmpty();
        // The limits leave room for chance in a thousand runs or more.
        assertThat(unknown).as("runs without a verdict").isLessThanOrEqualTo(runs / 10);
        assertThat(completed.movesOnRequest()).isGreaterThanOrEqualTo(runs);
        assertThat(completed.movesDuringFaults()).isGreaterThanOrEqualTo(2 * runs);
        assertThat(completed.drains()).isGreaterThanOrEqualTo(runs / 6);
        assertThat(completed.lostMachines()).isGreaterThanOrEqualTo(runs / 2);
        assertThat(completed.lostReplicas()).isGreaterThanOrEqualTo(runs / 2);
    }

    private static TestResult run(int nodes, int seconds, String faults, Build build) {
        var spec = new TestSpec("keyspaces", "none", nodes, 3, 20, Duration.ofSeconds(seconds), 2);
        return SimulatedWorld.run(spec, Schedule.parse(faults), build);
    }

    /** A build with another front end in all keyspaces but the first. */
    private static Build inFurtherKeyspaces(UnaryOperator<Store> frontEnd) {
        return new Build() {
            @Override
            public Store frontEnd(Store usual, MvccStore store) {
                boolean isFirst = store.header().getClusterId() == FIRST_CLUSTER_ID;
                return !isFirst ? frontEnd.apply(usual) : usual;
            }
        };
    }

    private static Verdict verdictOf(TestResult result, String check) {
        return result.findings().stream()
                .filter(finding -> finding.check().equals(check))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no check " + check + " among " + result.findings()))
                .verdict();
    }
}
