package io.raftkv.jepsen.mutant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.process.ProcessDraw;
import io.raftkv.jepsen.process.ProcessOptions;
import io.raftkv.jepsen.process.ProcessOptions.ClockKind;
import io.raftkv.jepsen.process.ProcessOptions.NetworkKind;
import io.raftkv.jepsen.process.ProcessTrial;
import io.raftkv.jepsen.process.RealRuns;
import io.raftkv.jepsen.run.TestResult;
import io.raftkv.jepsen.run.TestResult.Finding;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Looks for each planted mistake as somebody would who does not know it: with {@code jepsen-lite run} and no flag. It writes
 * a table with the processor time that each one took to {@code target/mistakes.md}. A run with real processes counts
 * with its whole duration.
 */
@EnabledIfSystemProperty(named = "raftkv.jepsen.search-seconds", matches = "\\d+")
@Execution(ExecutionMode.CONCURRENT)
class SearchForMistakesTest {

    private static final Duration LONGEST = Duration.ofSeconds(Long.getLong("raftkv.jepsen.search-seconds", 0));

    /** Only mistakes with a match in {@code group: name} are searched for; {@code ^api:} selects a group. */
    private static final Pattern SELECTED = Pattern.compile(System.getProperty("raftkv.jepsen.mistakes", ""));

    /** The real runs are planned as in a search of the default length, whenever this test gives up. */
    private static final Duration USUAL_SEARCH = Duration.ofMinutes(10);

    private static final MutatedBuild CORRECT = new MutatedBuild(List.of());

    static Stream<Mutant> bugs() {
        return Mutants.byGroup().entrySet().stream()
                .flatMap(group -> group.getValue().stream()
                        .filter(mutant -> SELECTED.matcher(group.getKey() + ": " + mutant.name())
                                .find()))
                .map(mutant -> mutant.in(List.of())); // the search draws such settings itself
    }

    /** The rows of the table, by mistake. */
    private static final Map<String, String> ROWS = new ConcurrentSkipListMap<>();

    @ParameterizedTest
    @MethodSource("bugs")
    void mistakeIsFoundWithoutAnyFlag(Mutant mutant, @TempDir Path classes) throws IOException {
        var build = mutant.build();
        var servers =
                ProcessTrial.of(new ProcessOptions(mutant.program(classes), NetworkKind.PROXY, ClockKind.SERVER, null));
        var time = new SearchTime();
        var real = new RealRuns(
                ProcessDraw.besideSimulation(null),
                new ProcessTrial(test -> time.ofProcesses(() -> servers.world().apply(test))),
                1,
                USUAL_SEARCH,
                time::elapsed,
                line -> System.out.println(mutant + ": " + line));
        for (long seed = 1; ; seed++) {
            var violation = real.runIfDue();
            if (violation.isPresent()) {
                confirm(mutant, violation.get(), time.elapsed());
                return;
            }
            var broken = build.run(Trial.DRAWN, seed);
            var elapsed = time.elapsed();
            if (!broken.isEmpty()) {
                note(mutant, "%d | %.1f | %s".formatted(seed, elapsed.toMillis() / 1e3, String.join(", ", broken)));
                assertThat(CORRECT.run(Trial.DRAWN, seed))
                        .as("what the correct servers break with seed %d", seed)
                        .isEmpty();
                return;
            }
            if (elapsed.compareTo(LONGEST) >= 0) {
                note(mutant, "to %d | not found in %d | ".formatted(seed, LONGEST.toSeconds()));
                fail("no violation up to seed %d", seed);
            }
        }
    }

    private static void confirm(Mutant mutant, TestResult violation, Duration elapsed) {
        var broken = violation.findings().stream()
                .filter(finding -> finding.verdict() instanceof Verdict.Invalid)
                .toList();
        broken.forEach(
                finding -> System.out.println(mutant + ": " + finding.verdict().explanation()));
        String checks = broken.stream().map(Finding::check).collect(Collectors.joining(", "));
        note(
                mutant,
                "processes, %s | %.1f | %s".formatted(violation.spec().workload(), elapsed.toMillis() / 1e3, checks));
        assertThat(ProcessTrial.of(ProcessOptions.USUAL).run(violation.spec()).findings())
                .as("what the correct servers break with %s", violation.spec().commandLine("process"))
                .noneMatch(finding -> finding.verdict() instanceof Verdict.Invalid);
    }

    private static void note(Mutant mutant, String result) {
        String row = "| " + mutant.name() + " | " + result + " |";
        ROWS.put(mutant.name(), row);
        System.out.println(row);
    }

    @AfterAll
    static void writeTable() throws IOException {
        var lines = new ArrayList<>(List.of("| mistake | seed | seconds | violated |", "|---|---|---|---|"));
        lines.addAll(ROWS.values());
        Files.write(Path.of("target", "mistakes.md"), lines);
    }

    /** The time of one search, which one thread performs. */
    private static final class SearchTime {
        private final Duration begin = processorTime();
        private Duration waited = Duration.ZERO;

        Duration elapsed() {
            return processorTime().minus(begin).plus(waited);
        }

        /** Performs a real run, one at a time, because those of several searches would slow each other down. */
        TestResult ofProcesses(Supplier<TestResult> run) {
            synchronized (SearchTime.class) {
                long start = System.nanoTime();
                Duration before = processorTime();
                TestResult result = run.get();
                waited = waited.plusNanos(System.nanoTime() - start)
                        .minus(processorTime().minus(before));
                return result;
            }
        }

        /** Of this thread, so that other programs, and other tests beside this one, do not count. */
        private static Duration processorTime() {
            return Duration.ofNanos(ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime());
        }
    }
}
