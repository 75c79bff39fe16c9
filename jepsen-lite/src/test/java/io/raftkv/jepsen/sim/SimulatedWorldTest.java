package io.raftkv.jepsen.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.nemesis.Nemeses;
import io.raftkv.jepsen.nemesis.Nemesis;
import io.raftkv.jepsen.nemesis.Schedule;
import io.raftkv.jepsen.run.Conditions;
import io.raftkv.jepsen.run.TestResult;
import io.raftkv.jepsen.run.TestSpec;
import io.raftkv.jepsen.workload.Workloads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

@Execution(ExecutionMode.CONCURRENT)
class SimulatedWorldTest {

    /** No store survives these; they are negative controls. */
    private static final List<String> DEADLY = List.of("disk-lost-writes");

    /**
     * The number of seeds with which each workload runs under each fault, for a full minute. With 0, each fault is
     * tested with one seed, one of the workloads, and a shorter time.
     */
    private static final int SEEDS = Integer.getInteger("raftkv.jepsen.seeds", 0);

    private static final Duration SHORT = Duration.ofSeconds(20);

    static Stream<String> nemeses() {
        return Stream.concat(Stream.of("none"), Nemeses.all().stream().map(Nemesis::name))
                .filter(name -> !DEADLY.contains(name));
    }

    /** They cannot survive most faults, but the tester must. */
    @ParameterizedTest
    @CsvSource({"1, 3", "2, 4"})
    @Tag("slow")
    void smallestClustersGetAVerdictUnderEveryFault(int nodes, long seed) {
        for (var nemesis : Nemeses.all()) {
            if (Nemeses.canAffect(nemesis.name(), nodes)) {
                var spec = TestSpec.of("set", nemesis.name(), seed).nodes(nodes).time(Duration.ofSeconds(15));

                assertThat(SimulatedWorld.run(spec).findings())
                        .as(spec.commandLine("sim"))
                        .isNotEmpty();
            }
        }
    }

    @ParameterizedTest
    @MethodSource("nemeses")
    @Tag("slow")
    void correctServersKeepEveryPromiseUnderEveryFault(String nemesis) {
        for (var workload : Workloads.all()) {
            // KeyspacesTest has drawn runs instead, because a fault that a keyspace cannot survive is left out.
            if (workload.name().equals("keyspaces") || (SEEDS == 0 && !hasTurn(workload, nemesis))) {
                continue;
            }
            for (int seed = 1; seed <= Math.max(1, SEEDS); seed++) {
                var usual = TestSpec.of(workload.name(), nemesis, seed);
                // Many changes of members are refused, so a short run may have none.
                var spec = SEEDS == 0 && !nemesis.equals("membership") ? usual.time(SHORT) : usual;
                String commandLine = spec.commandLine("sim");
                TestResult result = SimulatedWorld.run(spec);
                assertThat(result.findings())
                        .as(commandLine)
                        .allMatch(finding -> finding.verdict() instanceof Verdict.Valid);
            }
        }
    }

    private static TestResult runWith(TestSpec spec, String schedule) throws IOException {
        String text = Files.readString(Path.of("src/test/resources/io/raftkv/jepsen/sim", schedule));
        return SimulatedWorld.run(spec, Schedule.parse(text), Build.CORRECT);
    }

    private static boolean hasTurn(Workloads.Entry workload, String nemesis) {
        int turn = Workloads.all().indexOf(workload) + nemeses().toList().indexOf(nemesis);
        return turn % Workloads.all().size() == 0;
    }

    /** In the end, only one of five servers is a member, and the others no longer answer. */
    @Test
    void finalReadsAskMembersOnly() {
        assertThat(SimulatedWorld.run(TestSpec.of("store", "membership", 10)).isGood())
                .isTrue();
    }

    @Test
    void removedServerDoesNotLeaveTheOutcomesOfItsClientsUnknown() {
        var removal = Schedule.parse("3000ms membership start membership remove S3");
        var spec = TestSpec.of("store", "none", 1).time(Duration.ofSeconds(10));

        assertThat(SimulatedWorld.run(spec, removal, Build.CORRECT).history().events())
                .map(event -> String.valueOf(event.error()))
                .anyMatch(error -> error.contains("S3 was removed"))
                .filteredOn(error -> error.contains("server stopped"))
                .hasSizeLessThan(10);
    }

    /** A client has stopped waiting for an addition that is still in transit after the other members have been read. */
    @Test
    void requestAfterTheFinalReadsIsNotReportedAsADifferenceBetweenStores() {
        assertThat(SimulatedWorld.run(TestSpec.of("set", "client-slow-link", 31).time(Duration.ofSeconds(20)))
                        .isGood())
                .isTrue();
    }

    /** A client has asked for progress, and its only watch is cancelled by a compaction before the answer comes. */
    @Test
    void progressAfterTheEndOfAWatchSaysNothingAboutIt() throws IOException {
        var spec = new TestSpec(
                        "watch", "partition-one+majorities-ring+compact", 4, 8, 160, Duration.ofSeconds(28), 6352)
                .conditions(Conditions.DRAWN);
        assertThat(runWith(spec, "late-progress.txt").isGood()).isTrue();
    }

    @Test
    void memberWhoseMigrationWaitsForSpaceMayHaveOtherRecords() throws IOException {
        var spec = new TestSpec("register", "one-way+kill", 3, 3, 40, Duration.ofSeconds(11), 5065)
                .conditions(Conditions.DRAWN);
        assertThat(runWith(spec, "waiting-migration.txt").findings())
                .noneMatch(finding -> finding.verdict() instanceof Verdict.Invalid);
    }

    @Test
    void overtakenProposalMaySucceedInTheNextTerm() throws IOException {
        var spec = new TestSpec("store", "transfer-leader+compact", 3, 8, 5, Duration.ofSeconds(8), 5524)
                .conditions(Conditions.DRAWN);
        assertThat(runWith(spec, "overtaken-proposal.txt").findings())
                .noneMatch(finding -> finding.verdict() instanceof Verdict.Invalid);
    }

    @Test
    void memberThatHasNotBegunToMigrateMayHaveOtherRecords() throws IOException {
        var spec = new TestSpec("store", "one-way+power-loss-all", 3, 7, 10, Duration.ofSeconds(19), 7117)
                .conditions(Conditions.DRAWN);
        assertThat(runWith(spec, "late-migration.txt").findings())
                .noneMatch(finding -> finding.verdict() instanceof Verdict.Invalid);
    }

    /** The removal of another server begins only then, and needs the one that stays away. */
    @Test
    void lateChangeOfMembersMayNeedTheServerThatStaysAway() throws IOException {
        var spec = new TestSpec(
                        "session", "pause+late-messages+membership-many", 3, 10, 20, Duration.ofSeconds(10), 6710)
                .conditions(Conditions.DRAWN);
        assertThat(runWith(spec, "late-removal.txt").findings())
                .noneMatch(finding -> finding.verdict() instanceof Verdict.Invalid);
    }

    /**
     * A running server reads most of its log only when it sends, copies or compacts it. In one run of five it never reads
     * the damaged byte, and which runs these are changes with the timing of the servers.
     */
    @Test
    void serverThatFindsItsDataDamagedAfterTheFaultsIsRebuilt() {
        var corruption = Schedule.parse("9900ms disk-corrupt start disk-corrupt S2 log/0");
        var neverRead = new Verdict.Unknown("these faults never took effect: disk-corrupt");
        int rebuilt = 0;
        for (int seed = 1; seed <= 20 && rebuilt < 4; seed++) {
            var spec = TestSpec.of("store", "none", seed).time(Duration.ofSeconds(10));
            var verdicts = SimulatedWorld.run(spec, corruption, Build.CORRECT).findings().stream()
                    .map(finding -> finding.verdict())
                    .toList();
            assertThat(verdicts).allMatch(verdict -> verdict instanceof Verdict.Valid || verdict.equals(neverRead));
            rebuilt += verdicts.contains(neverRead) ? 0 : 1;
        }
        assertThat(rebuilt).isEqualTo(4);
    }

    @Test
    void noSecondServerIsDamagedWhileTheDiskOfTheFirstPreventsItsRepair() {
        var faults = Schedule.parse("""
            3000ms disk-corrupt start kill S3
            3100ms disk-corrupt start disk-corrupt S3 log/0
            3200ms disk-error start disk-error S3
            3300ms disk-corrupt end restart all
            7000ms disk-corrupt start kill S1
            7100ms disk-corrupt start disk-corrupt S1 vote
            """);
        var spec = TestSpec.of("bank", "none", 2).time(Duration.ofSeconds(8));

        assertThat(SimulatedWorld.run(spec, faults, Build.CORRECT).history().events())
                .map(event -> String.valueOf(event.value()))
                .anyMatch(fault -> fault.contains("disk-corrupt S3"))
                .noneMatch(fault -> fault.contains("disk-corrupt S1"));
    }

    /** The requests are slow, so some are on their way when S2 becomes S1002. */
    @Test
    void requestToAServerThatHasBeenReplacedFails() {
        var faults = Schedule.parse("""
            2000ms client-slow-link start client-links all requests delay 1900ms loss 0
            3000ms disk-corrupt start kill S2
            3100ms disk-corrupt start disk-corrupt S2 identity
            3150ms disk-corrupt start restart S2
            3200ms disk-corrupt end rebuild all
            """);
        var spec = TestSpec.of("bank", "none", 1).clients(30, 100).time(Duration.ofSeconds(5));

        assertThat(SimulatedWorld.run(spec, faults, Build.CORRECT).isGood()).isTrue();
    }

    @Test
    void sameSpecGivesTheSameHistory() {
        var spec = TestSpec.of("store", "partition-half+kill+clock-drift", 7);
        assertThat(SimulatedWorld.run(spec).history())
                .isEqualTo(SimulatedWorld.run(spec).history());
    }

    @Test
    void scheduleIsReadAsItWasWritten() {
        for (Nemesis nemesis : Nemeses.all()) {
            Schedule schedule = TestSpec.of("store", nemesis.name(), 3).schedule();
            assertThat(schedule.steps()).isNotEmpty();
            assertThat(Schedule.parse(schedule.toString())).isEqualTo(schedule);
            schedule.requireToFit(3, 5, Duration.ofSeconds(60));
        }
    }
}
