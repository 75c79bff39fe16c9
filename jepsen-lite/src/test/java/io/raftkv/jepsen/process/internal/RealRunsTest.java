package io.raftkv.jepsen.process.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.nemesis.Schedule;
import io.raftkv.jepsen.nemesis.Step;
import io.raftkv.jepsen.os.Poll;
import io.raftkv.jepsen.process.HarnessException;
import io.raftkv.jepsen.process.ProcessOptions;
import io.raftkv.jepsen.run.TestResult;
import io.raftkv.jepsen.run.TestResult.Finding;
import io.raftkv.jepsen.run.TestSpec;
import io.raftkv.jepsen.run.internal.Recorder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The rules of a search with real processes, with a made-up world and clock. */
class RealRunsTest {

    private static final Duration SEARCH = Duration.ofMinutes(20);
    private static final Duration QUICK = Duration.ofSeconds(1);
    private static final ProcessTestGenerator DRAW = ProcessTestGenerator.besideSimulation(null);
    private static final Finding GOOD = new Finding("recovery", new Verdict.Valid("in time"));
    private static final Finding LATE = new Finding("recovery", new Verdict.Invalid("no leader"));

    private final List<TestSpec> tests = new ArrayList<>();
    private final List<String> lines = new ArrayList<>();
    private Duration now = Duration.ZERO;
    private Duration real = Duration.ZERO;

    @Test
    void everyWorkloadRacesAndThenClustersHaveFaultsInAQuarterOfTheTime() {
        assertThat(search(test -> result(test, QUICK, GOOD))).isEmpty();

        assertThat(lines).hasSameSizeAs(tests);
        real = real.minus(tests.remove(1).time());
        int workloads = DRAW.workloads().size();
        assertThat(tests.subList(0, workloads)).extracting(TestSpec::workload).isEqualTo(DRAW.workloads());
        assertThat(tests.get(workloads).schedule().steps()).isNotEmpty();
        assertThat(real).isBetween(SEARCH.dividedBy(5), SEARCH.dividedBy(4));
        assertThat(lines).first().asString().endsWith(tests.getFirst().commandLine("process"));
    }

    @Test
    void clusterHasPausesAndKillsWithinTheFirstMinute() {
        var ends = new ArrayList<Duration>();
        search(test -> {
            ends.add(now);
            return result(test, QUICK, GOOD);
        });

        assertThat(tests.get(1).nodes()).isEqualTo(3);
        assertThat(tests.get(1).schedule().steps()).extracting(Step::nemesis).contains("pause", "kill");
        assertThat(ends.get(1)).isLessThan(Duration.ofMinutes(1));
    }

    @Test
    void processesThatCannotStartAreSkippedWithOneLine() {
        assertThat(search(test -> {
                    throw new HarnessException("cannot start 'java'");
                }))
                .isEmpty();

        assertThat(lines).singleElement().asString().contains("skipped", "cannot start 'java'");
    }

    @Test
    void missedTimeLimitIsNoViolationOnASlowMachine() {
        assertThat(search(test -> result(test, Poll.LIMIT.dividedBy(2), LATE))).isEmpty();

        assertThat(lines.getFirst()).contains("unknown", "too slow", "no leader");
    }

    @Test
    void missedTimeLimitIsAViolationOnlyIfItRepeats() {
        assertThat(search(test -> result(test, QUICK, tests.size() == 1 ? LATE : GOOD)))
                .isEmpty();

        assertThat(search(test -> result(test, QUICK, LATE))).isNotEmpty();
    }

    @Test
    void wrongAnswerIsAViolationOnAnyMachine() {
        var wrong = new Finding("set", new Verdict.Invalid("lost"));

        assertThat(search(test -> result(test, Poll.LIMIT, wrong))).isNotEmpty();
    }

    @Test
    void badClientsAreDrawnForEveryWorkloadButAuth() {
        var draw = ProcessTestGenerator.of(ProcessOptions.USUAL, null, null);

        assertThat(LongStream.range(0, 2_000).mapToObj(draw::test))
                .filteredOn(test -> test.nemesis().contains("-clients"))
                .extracting(TestSpec::workload)
                .hasSameElementsAs(ProcessTestGenerator.of(ProcessOptions.USUAL, null, "slow-clients")
                        .workloads())
                .contains("store")
                .doesNotContain("auth");
    }

    private List<TestResult> search(Function<TestSpec, TestResult> world) {
        var trial = new ProcessTrial(test -> {
            tests.add(test);
            now = now.plus(test.time());
            real = real.plus(test.time());
            return world.apply(test);
        });
        var runs = new RealRuns(DRAW, trial, 1, SEARCH, () -> now, lines::add);
        var violations = new ArrayList<TestResult>();
        for (now = Duration.ZERO; now.compareTo(SEARCH) < 0; now = now.plusSeconds(1)) {
            runs.runIfDue().ifPresent(violations::add);
        }
        return violations;
    }

    private static TestResult result(TestSpec test, Duration start, Finding finding) {
        var recorder = new Recorder(start::toNanos);
        recorder.healed();
        return new TestResult(test, Schedule.NONE, recorder.history(), List.of(finding));
    }
}
