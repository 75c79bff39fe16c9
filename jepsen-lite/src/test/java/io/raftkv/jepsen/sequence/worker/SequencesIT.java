package io.raftkv.jepsen.sequence.worker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftkv.jepsen.run.Plan;
import io.raftkv.jepsen.run.Runner;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
@EnabledOnOs(OS.LINUX)
@Execution(ExecutionMode.SAME_THREAD)
class SequencesIT {
    private static Worker worker;

    @BeforeAll
    static void prepare() {
        worker = new Worker(List.of());
        assumeTrue(worker.prepare().isEmpty() || "true".equals(System.getenv("CI")), "needs gcc");
    }

    @AfterAll
    static void close() {
        worker.close();
    }

    @ParameterizedTest
    @CsvSource({
        "LIBRARY, 2",
        "CLIENTS, 2",
        "OPERATOR, 2",
        "CONNECTIONS, 2",
        "STATEFULSET, 2",
        "BOOTSTRAP, 25",
        "LIBRARY_BOOTSTRAP, 25"
    })
    void theProductPassesEachKindOfSequence(SequenceKind kind, int seeds) {
        for (long seed = 1; seed <= seeds; seed++) {
            var world = new SequenceWorld(Plan.of(kind.test(seed)), worker, line -> {});
            var result = Runner.run(world);

            assertThat(result.isGood())
                    .as("seed %d: %s", seed, result.findings())
                    .isTrue();
            assertThat(result.history().operations()).hasSizeGreaterThan(5);
            if (kind.toString().endsWith("bootstrap")) {
                assertThat(world.logs().get("servers")).contains("new history by");
            }
        }
    }
}
