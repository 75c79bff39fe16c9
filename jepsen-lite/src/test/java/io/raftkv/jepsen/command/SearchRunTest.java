package io.raftkv.jepsen.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.nemesis.Schedule;
import io.raftkv.jepsen.run.TestResult;
import io.raftkv.jepsen.run.TestSpec;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SearchRunTest {

    @Test
    void aSearchWithoutAnyVerdictSaysWhy() throws Exception {
        assertThat(searchBriefly(new Verdict.Unknown("the run was given up"), JepsenLite.UNKNOWN))
                .contains("the last one was seed 7", "unknown: test: the run was given up");
    }

    @Test
    void aSearchWithFewRunsIsGoodButSaysHowLittleItTested() throws Exception {
        assertThat(searchBriefly(new Verdict.Valid("fine"), JepsenLite.GOOD))
                .contains("little was tested: only 1 run had a verdict");
    }

    @Test
    void aGoodSearchSaysWhyOtherRunsHadNoVerdict() throws Exception {
        String output;
        do { // on a busy machine, there may be time for only one run
            output = searchBriefly(new Verdict.Valid("fine"), JepsenLite.GOOD);
        } while (!output.contains("showed too little"));

        assertThat(output)
                .contains("was seed 7", "  test: the run was given up")
                .doesNotContain("unknown:");
    }

    /** The output of a search whose first run has this verdict. All further runs have none. */
    private static String searchBriefly(Verdict first, int expectedExitCode) throws Exception {
        var text = new StringWriter();
        var out = new PrintWriter(text);
        var hasRun = new AtomicBoolean();
        LongFunction<TestResult> test = seed -> {
            Verdict verdict = hasRun.getAndSet(true) ? new Verdict.Unknown("the run was given up") : first;
            var findings = List.of(new TestResult.Finding("test", verdict));
            return new TestResult(TestSpec.of("register", "kill", 7), Schedule.NONE, new History(List.of()), findings);
        };
        var run = new SearchRun(new RunReport(out, out, null, "", null, false), 1, Duration.ofMillis(20));

        // On a busy machine, the time can be up before the first run begins.
        while (!hasRun.get()) {
            int exitCode = run.search(test, 2);
            assertThat(exitCode).isEqualTo(hasRun.get() ? expectedExitCode : JepsenLite.UNKNOWN);
        }
        return text.toString();
    }

    @Test
    void outputOfServersBecomesPartOfTheReportOnceItIsConfirmed(@TempDir Path directory) throws IOException {
        var nowhere = new PrintWriter(Writer.nullWriter());
        var report = new RunReport(nowhere, nowhere, null, "", directory, false);
        Files.writeString(Files.createDirectory(report.logsOfSearch()).resolve("n1.log"), "new");
        Files.writeString(Files.createDirectory(report.logs()).resolve("n5.log"), "old");

        report.confirmLogsOfSearch();

        assertThat(report.logs().resolve("n1.log")).hasContent("new");
        assertThat(report.logs().resolve("n5.log")).doesNotExist();
        assertThat(report.logsOfSearch()).doesNotExist();
    }
}
