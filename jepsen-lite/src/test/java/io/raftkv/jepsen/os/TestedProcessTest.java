package io.raftkv.jepsen.os;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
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

    @Test
    @EnabledOnOs(OS.LINUX)
    void processInItsOwnSessionIsStillTheTestersChild() throws IOException {
        assumeTrue(Shell.knows("setsid"), "needs setsid");
        var launch = Launch.of(
                List.of("sh", "-c", "read -r a b c d e session rest </proc/$$/stat; echo $session"), Map.of());

        Process process =
                TestedProcess.start(launch.inOwnSession(), builder -> builder).process();

        assertThat(process.inputReader().readLine()).isEqualTo(Long.toString(process.pid()));
    }
}
