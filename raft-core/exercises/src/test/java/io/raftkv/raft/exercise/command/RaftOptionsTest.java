package io.raftkv.raft.exercise.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class RaftOptionsTest {
    @ParameterizedTest
    @CsvSource({"500ms, 500", "1.5s, 1500", "1m30s, 90000", "2h, 7200000"})
    void withinTakesTheSameDurationsAsInTheTester(String text, long millis) {
        assertThat(RaftOptions.parse(List.of("--within", text), "--within").within())
                .isEqualTo(Duration.ofMillis(millis));
    }
}
