package io.raftkv.raft.sim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CrashScenarioTest {

    @Test
    void serverSurvivesACrashAfterEveryDiskOperationOfEveryProcedure() {
        var result = CrashScenario.run(1, false);

        assertThat(result.failure()).isNull();
        assertThat(result.operations())
                .contains("delete log/truncation", "rename to log/snapshot", "rename to state/state")
                .anyMatch(operation -> operation.startsWith("write state/inbox/files/"));
    }

    @Test
    void hostedServerAlsoSurvivesThoseOfTheJournal() {
        var result = CrashScenario.run(1, true);

        assertThat(result.failure()).isNull();
        assertThat(result.operations())
                .anyMatch(operation -> operation.startsWith("delete journal/") && !operation.endsWith(".tmp"))
                .anyMatch(operation -> operation.endsWith("/log/truncation"))
                .anyMatch(operation -> operation.contains("/state/inbox/files/"));
    }
}
