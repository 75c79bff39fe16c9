package io.raftkv.jepsen.node.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.jepsen.run.Conditions;
import io.raftkv.jepsen.run.NodeProgram;
import io.raftkv.jepsen.run.TestSpec;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class NodeTestGeneratorTest {

    @Test
    void aSearchOwesAFaultThatNeedsMessagesOnlyIfTheUserNamesIt() {
        var usual = new TestSpec(
                "echo",
                "flapping-primaries",
                3,
                3,
                10,
                Duration.ofSeconds(1),
                1,
                Conditions.USUAL,
                NodeProgram.of(List.of("node")));

        assertThat(new NodeTestGenerator(usual, Set.of(NodeTestGenerator.Part.FAULTS)).kinds())
                .contains("kill", "bridge")
                .doesNotContain("flapping-primaries", "majorities-ring");
        assertThat(new NodeTestGenerator(usual, Set.of()).kinds()).containsExactly("flapping-primaries");
    }
}
