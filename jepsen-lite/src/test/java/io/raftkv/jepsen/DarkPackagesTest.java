package io.raftkv.jepsen;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftkv.jepsen.os.Shell;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The rule of {@code .ci/coverage/check.py}, with a made-up report. */
class DarkPackagesTest {

    @Test
    void aPackageBelowHalfOrWithoutDataFailsUnlessThePageNamesItsTests(@TempDir Path directory) throws Exception {
        assumeTrue(Shell.knows("python3"), "needs Python");
        Path report = Files.writeString(directory.resolve("jacoco.csv"), """
                PACKAGE,LINE_MISSED,LINE_COVERED
                io.raftkv.raft.core,500,500
                io.raftkv.raft.session,501,500
                """);

        Process check = new ProcessBuilder("python3", "../.ci/coverage/check.py", report.toString())
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();

        assertThat(check.getErrorStream())
                .asString(StandardCharsets.UTF_8)
                .contains("only 49 % of io.raftkv.raft.session:", "only 0 % of io.raftkv.raft.internal.http2:")
                .doesNotContain("io.raftkv.raft.core", "io.raftkv.server.training", "correct the row");
        assertThat(check.waitFor()).isOne();
    }
}
