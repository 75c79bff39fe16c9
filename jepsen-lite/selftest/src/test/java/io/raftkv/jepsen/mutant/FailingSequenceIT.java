package io.raftkv.jepsen.mutant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.run.Plan;
import io.raftkv.jepsen.run.internal.Runner;
import io.raftkv.jepsen.sequence.worker.SequenceKind;
import io.raftkv.jepsen.sequence.worker.Worker;
import io.raftkv.raft.mistake.Replacement;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class FailingSequenceIT {
    private static final String CLOSE = "public void close() {";

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            new Thread(() -> "".charAt(1)).start();                        | sequence | expected success, but the thread
            new java.util.concurrent.Semaphore(0).acquireUninterruptibly(); | recovery | has not stopped
            new java.io.File("/proc/exit/7").mkdir();                      | recovery | has ended with status 7
            """)
    void aServerThatThrowsHangsOrExitsIsAViolation(String bug, String check, String text, @TempDir Path classes)
            throws IOException {
        Mutant.of(bug, Trial.DRAWN, 1, Replacement.ofCore("service.RaftServer", CLOSE, CLOSE + bug))
                .program(classes);
        try (var worker = new Worker(List.of(classes))) {
            assumeTrue(worker.prepare().isEmpty(), "needs Linux and gcc");

            var result = Runner.run(worker.open(Plan.of(SequenceKind.LIBRARY_BOOTSTRAP.test(1)), line -> {}));

            assertThat(result.findings())
                    .filteredOn(
                            finding -> finding.check().equals(check) && finding.verdict() instanceof Verdict.Invalid)
                    .singleElement()
                    .asString()
                    .contains("library-bootstrap, step ", text);
        }
    }
}
