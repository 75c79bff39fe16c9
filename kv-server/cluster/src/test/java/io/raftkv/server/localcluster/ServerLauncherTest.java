package io.raftkv.server.localcluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftkv.server.config.StartRefusedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs({OS.LINUX, OS.MAC})
class ServerLauncherTest {
    private static final Duration LONG = Duration.ofMinutes(10);

    private final List<LocalMember> members = LocalLayout.likeEtcd(1);
    private final LocalMember member = members.getFirst();

    /** Its server only prints the flags into the log. */
    private final ServerLauncher launcher = new ServerLauncher(Path.of("echo"), any -> Map.of());

    @TempDir
    Path directory;

    @Test
    void serverGetsItsFlags() {
        assertThat(launcher.start(member, members, directory).awaitEnd(LONG)).isTrue();

        assertThat(member.logFile(directory)).content().contains("n1");
    }

    @Test
    void serverThatNobodyWouldCleanUpNeverRuns() {
        var children = new ArrayList<ProcessHandle>();
        var failing = launcher.withListener(() -> {
            children.addAll(await().atMost(LONG).until(this::children, found -> !found.isEmpty()));
            throw new IOException("the cleaner has ended");
        });

        assertThatThrownBy(() -> failing.start(member, members, directory)).isInstanceOf(StartRefusedException.class);

        children.forEach(child -> child.onExit().join());
        assertThat(member.logFile(directory)).isEmptyFile();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void serverThatSomebodyCleansUpLeadsItsOwnSession() throws Exception {
        assumeTrue(new ProcessBuilder("sh", "-c", "command -v setsid").start().waitFor() == 0, "needs setsid");
        Path script = Files.writeString(
                directory.resolve("server"),
                "#!/bin/sh\nread -r a b c d e session rest </proc/$$/stat\necho $session\n");
        assertThat(script.toFile().setExecutable(true)).isTrue();

        var server = new ServerLauncher(script, any -> Map.of())
                .withListener(() -> {})
                .start(member, members, directory);

        assertThat(server.awaitEnd(LONG)).isTrue();
        assertThat(member.logFile(directory)).hasContent(Long.toString(server.pid()));
    }

    private List<ProcessHandle> children() {
        return ProcessHandle.current()
                .children()
                .filter(child -> child.info().commandLine().orElse("").contains(directory.toString()))
                .toList();
    }
}
