package io.raftkv.benchmarks.compare.pace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PathCommandTest {

    @Test
    void thisJvmCanBeCounted() throws IOException, InterruptedException {
        assumeTrue(Files.isDirectory(Path.of("/proc/self/task")), "needs Linux");
        var counts = JvmCounts.of(ProcessHandle.current().pid());

        assertThat(counts.compiled().keySet()).map(JvmCounts::packageOf).contains("java.lang");
        assertThat(counts.compiled().values()).allMatch(bytes -> bytes > 0 && bytes < 1 << 20);
        assertThat(counts.allocatedBytes()).isGreaterThan(1 << 20);
        assertThat(counts.contextSwitches()).isPositive();
        assertThat(counts.since(counts).compiled()).isEmpty();
    }

    @Test
    void outputInAnotherFormatIsNoCountOfZero() {
        assertThatThrownBy(() -> JvmCounts.compiledIn("Unknown diagnostic command"))
                .isInstanceOf(IOException.class);
        assertThatThrownBy(() -> JvmCounts.allocatedIn("Unknown diagnostic command"))
                .isInstanceOf(IOException.class);
        assertThat(JvmCounts.systemCallsIn("strace: attach: Operation not permitted"))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "100.00    4.102    512      8011       902 total",
                "100.00    4.102    512      8011           total"
            })
    void systemCallsAreReadWithAndWithoutErrors(String line) {
        assertThat(JvmCounts.systemCallsIn("------\n" + line)).hasValue(8011);
    }

    @Test
    void countThatCouldNotBeMadeExceedsItsBound() {
        var bounds = new Properties();
        List.of("within", "above", "unknown", "missing").forEach(name -> bounds.setProperty(name, "10"));

        assertThat(PathCommand.exceeded(bounds, Map.of("within", 10.0, "above", 10.5, "unknown", Double.NaN), false))
                .map(line -> line.substring(0, line.indexOf(' ')))
                .containsExactly("above", "missing", "unknown");
    }
}
