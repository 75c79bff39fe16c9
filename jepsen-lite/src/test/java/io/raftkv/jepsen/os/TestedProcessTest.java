package io.raftkv.jepsen.os;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
class TestedProcessTest {

    @Test
    void pausedProcessCanNoticeThatTheTesterIsGone(@TempDir Path directory) throws Exception {
        var tied = TestedProcess.start(List.of("cat"), Map.of(), directory.resolve("log"));
        var resumer = tied.resumeIfTesterDies();
        try {
            tied.pause();

            // The end of the tester closes both.
            tied.process().getOutputStream().close();
            resumer.process().getOutputStream().close();

            assertThat(tied.process().waitFor()).isZero();
        } finally {
            tied.kill();
            resumer.kill();
        }
    }
}
