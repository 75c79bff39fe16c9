package io.raftkv.benchmarks.compare.pace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PathCommandTest {

    @Test
    void methodsAndAllocationsAreRead() throws IOException {
        String method = "java.lang.Long.sum(JJ)J";
        String line = "7 1 0 " + method + " [0x00001000, 0x00001100 - 0x00001180]";

        assertThat(JvmCounts.compiledIn(line)).isEqualTo(Map.of(method, 128L));
        assertThat(JvmCounts.packageOf(method)).isEqualTo("java.lang");
        assertThat(JvmCounts.allocatedIn(" allocated=2K  allocated=5B ")).isEqualTo(2053);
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
