package io.raftkv.jepsen.node.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.jepsen.run.Conditions;
import io.raftkv.jepsen.run.NodeProgram;
import io.raftkv.jepsen.run.TestSpec;
import io.raftkv.jepsen.workload.Invocation;
import io.raftkv.jepsen.workload.Workloads;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** A register shows only its last value, so nothing may replace or resemble a write that a power loss has hit. */
class PowerLossWorkloadTest {

    private final SplittableRandom random = new SplittableRandom(1);

    @Test
    void registersOfASystemKeepTheirLastWrites() {
        var program = NodeProgram.of(List.of("node"));
        var workload = NodeWorkloads.create(
                new TestSpec("lin-kv", "none", 1, 1, 1, Duration.ofSeconds(1), 1, Conditions.USUAL, program), program);
        workload.expectPowerLoss();

        assertKeepsLastWrites(turn -> workload.next(new NodeWorkload.Turn(0, turn, random)), workload::afterPowerLoss);
    }

    @Test
    void registersOfEtcdKeepTheirLastWrites() {
        var workload = Workloads.create("register");
        workload.expectPowerLoss();

        assertKeepsLastWrites(turn -> workload.next(random, 0), workload::afterPowerLoss);
    }

    private static void assertKeepsLastWrites(LongFunction<Invocation> next, Runnable powerLoss) {
        var before = writes(next, 0);
        powerLoss.run();
        var after = writes(next, 150);

        assertThat(before)
                .extracting(write -> write.value() instanceof List<?> cas ? cas.getLast() : write.value())
                .doesNotHaveDuplicates();
        assertThat(after)
                .extracting(Invocation::key)
                .doesNotContainAnyElementsOf(
                        before.stream().map(Invocation::key).toList());
    }

    private static List<Invocation> writes(LongFunction<Invocation> next, long firstTurn) {
        return LongStream.range(firstTurn, firstTurn + 150)
                .mapToObj(next)
                .filter(operation -> !operation.function().equals("read"))
                .toList();
    }
}
