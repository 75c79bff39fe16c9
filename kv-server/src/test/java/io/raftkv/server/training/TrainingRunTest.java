package io.raftkv.server.training;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class TrainingRunTest {

    /** A rehearsal of failures would make the JVM prepare the wrong methods. */
    @Test
    void serverAnswersDuringTheLoad(@TempDir Path directory) {
        assertThat(new TrainingRun(directory, Duration.ofMillis(1)).run()).isTrue();
    }
}
