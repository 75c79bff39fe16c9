package io.raftkv.raft.explorer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;

/** Runs the project's commands, which write or serve the pages. */
final class Launcher {

    private Launcher() {}

    /** Returns the output of a command, which must succeed. The script's path begins at the root of the project. */
    static String run(String script, String... arguments) throws IOException, InterruptedException {
        var builder = new ProcessBuilder("../../" + script).redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.command().addAll(List.of(arguments));
        var process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }
}
