package io.raftkv.server.training;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.raftkv.server.LoggedLines;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class TrainingRunTest {

    /** The run succeeds only after each kind of request has had its effect; see {@link TrainingLoad}. */
    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void serverAnswersAsAFollowerAndAsTheLeader(@TempDir Path directory) {
        try (var log = new LoggedLines("io.raftkv.raft.node.Leadership", Level.INFO)) {
            assertThat(new TrainingRun(directory, Duration.ofMillis(1)).run()).isTrue();

            // With the same id, because the server that runs alone at the end leads, too.
            assertThat(String.join("\n", log.lines()))
                    .containsPattern("(?s)found the leader server=(\\w+) leader=(?!\\1).*now LEADER server=\\1");
        }
    }
}
