package io.raftkv.benchmarks.micro;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CoreStepBenchmarkTest {

    @Test
    void eachOperationCommitsItsBatch() {
        var benchmark = new CoreStepBenchmark();
        benchmark.batch = 64;
        benchmark.elect();

        // The leader's first entry is a no-op.
        assertThat(benchmark.commitOneBatch()).isEqualTo(1 + 64);
        assertThat(benchmark.commitOneBatch()).isEqualTo(1 + 2 * 64);
    }
}
