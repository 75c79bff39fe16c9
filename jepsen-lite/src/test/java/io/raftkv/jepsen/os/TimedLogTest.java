package io.raftkv.jepsen.os;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class TimedLogTest {

    @Test
    void longLogSaysHowManyOfItsFirstLinesAreMissing() {
        var log = new TimedLog(UnaryOperator.identity());
        for (int i = 0; i < 3_000; i++) {
            log.add("x".repeat(3_000));
        }

        List<String> lines = log.text(0).lines().toList();

        assertThat(lines.getFirst()).endsWith("left out " + (3_001 - lines.size()) + " earlier lines]");
    }
}
