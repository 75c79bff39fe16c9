package io.raftkv.jepsen.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.client.Endpoint;
import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.command.JepsenLite;
import io.raftkv.jepsen.report.RunDirectory;
import io.raftkv.jepsen.report.WrittenReport;
import io.raftkv.jepsen.run.Plan;
import io.raftkv.jepsen.run.SavedRun;
import io.raftkv.jepsen.run.TestResult;
import io.raftkv.jepsen.run.TestSpec;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A report names what a violation has harmed, and what it says is in the history. The reports stay, to be looked at. */
@Tag("slow")
class ReportOfEachCheckTest {

    private static final Path REPORTS = Path.of("target", "reports-of-each-check");

    static Stream<Arguments> checks() {
        return Stream.of(
                check("guarantees of Raft", "register", "disk-lost-writes", () -> Build.CORRECT),
                check("linear", "register", "partition-one", () -> PlantedMistakes.LOCAL_READS),
                check("set", "set", "partition-one+kill", () -> PlantedMistakes.EARLY_ACKNOWLEDGEMENT),
                check("session", "session", "partition-one+kill", () -> PlantedMistakes.NO_SESSIONS),
                check("lock", "lock", "none", () -> PlantedMistakes.LOCK_WITHOUT_TOKEN),
                check("same state", "register", "kill", () -> PlantedMistakes.ENTRIES_APPLIED_AGAIN),
                check("recovery", "register", "pause", () -> PlantedMistakes.memberWithoutDeletions()),
                check(
                        "answers",
                        "register",
                        "none",
                        () -> PlantedMistakes.oneRead(answer -> new CompletableFuture<>())),
                check(
                        "servers",
                        "register",
                        "none",
                        () -> PlantedMistakes.secondStore((store, commands) -> new Endpoint("", 0))));
    }

    /** Some mistakes count what they see, so each run needs its own build. */
    private static Arguments check(String name, String workload, String nemesis, Supplier<Build> build) {
        return Arguments.of(name, workload, nemesis, build);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("checks")
    void pagesAgreeWithTheHistory(String check, String workload, String nemesis, Supplier<Build> build)
            throws IOException {
        TestResult result = LongStream.rangeClosed(1, 40)
                .mapToObj(seed -> SimulatedWorld.run(
                        Plan.of(TestSpec.of(workload, nemesis, seed).time(Duration.ofSeconds(15))), build.get()))
                .filter(run -> run.findings().stream()
                        .anyMatch(finding ->
                                finding.check().contains(check) && finding.verdict() instanceof Verdict.Invalid))
                .findFirst()
                .orElseThrow();
        Plan plan = Plan.of(result.spec());
        Path directory = REPORTS.resolve(check.replace(' ', '-'));

        RunDirectory.write(
                SavedRun.of("sim", plan, result), result, "", SimulatedWorld.runTrace(plan, build.get()), directory);

        WrittenReport.in(directory).assertAgreesWithHistory();
    }

    @Test
    void lostEntryIsToldAsTheWriteOfAClientAndItsFault() throws IOException {
        Path directory = REPORTS.resolve("lost-write");
        var quiet = new PrintStream(OutputStream.nullOutputStream());
        String flags =
                "run --workload set --nemesis disk-lost-writes+partition-half --seed 8 --time 15s --shrink --report ";

        assertThat(JepsenLite.run((flags + directory).split(" "), quiet, quiet)).isOne();

        for (Path each : Stream.of(directory, directory.resolve("shrunk")).toList()) {
            var report = WrittenReport.in(each).assertAgreesWithHistory();
            assertThat(report.blame().getFirst())
                    .matches("Process \\d+'s add \\d+ was acknowledged at .*disk-lie all.*");
            assertThat(report.blame().getLast()).contains("the power loss at", "No store can survive");
            assertThat(report.page()).doesNotContain("⚠ partition-half");
            assertThat(report.recording().stream().map(line -> String.valueOf(line.get("said"))))
                    .anyMatch(said -> said.matches("Client process \\d+ ends with ok: add .*"))
                    .anyMatch(said -> said.contains("power-loss all"));
        }
        assertThat(WrittenReport.in(directory).page()).containsPattern("partition-half \\(S\\d.* cut off from S\\d");
    }
}
