package io.raftkv.raft.explorer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** {@code explorer.cmd} in Wine's cmd.exe. A stand-in replaces the build, so it needs no Java for Windows. */
@Tag("slow")
@EnabledIfSystemProperty(named = "raftkv.wine", matches = "true")
class WindowsLauncherTest {

    private static final Path PREFIX = Path.of(System.getProperty("user.home"), ".cache/raft-kv/wine");

    @TempDir
    static Path temporary;

    private static Path root;

    private record Result(int status, String output) {}

    @BeforeAll
    static void install() throws IOException {
        Files.createDirectories(PREFIX);
        root = temporary.resolve("a student's clone");
        Path core = root.resolve("raft-core");
        Files.copy(
                Path.of("../bin/explorer.cmd"),
                Files.createDirectories(core.resolve("bin")).resolve("explorer.cmd"));
        Files.writeString(
                Files.createDirectories(core.resolve("launcher")).resolve("start.cmd"),
                "@for %%D in (\"%~dp0..\\..\") do @set \"root=%%~fD\"\r\n@exit /b 0\r\n");
        Path lessons = Files.createDirectories(core.resolve("explorer/target/page/lessons"));
        Files.createFile(lessons.resolveSibling("explorer.html"));
        Files.createFile(lessons.resolve("figure-8.html"));
    }

    private static Result explorer(String... arguments) throws IOException, InterruptedException {
        Path output = temporary.resolve("output");
        var builder = new ProcessBuilder("wine", "cmd", "/c", "raft-core\\bin\\explorer");
        builder.command().addAll(List.of(arguments));
        // Wine's server outlives the command, and keeps its directory busy. That has a link to the root directory,
        // which an upload of the checkout's reports would follow.
        builder.environment().put("WINEPREFIX", PREFIX.toString());
        builder.environment().put("WINEDEBUG", "-all");
        builder.environment().put("WINEDLLOVERRIDES", "mscoree=;mshtml=");
        builder.directory(root.toFile()).redirectErrorStream(true).redirectOutput(output.toFile());
        return new Result(builder.start().waitFor(), new String(Files.readAllBytes(output), UTF_8).strip());
    }

    @Test
    void lessonSelectsItsPageBeforeOrAfterAFlag() throws Exception {
        assertThat(List.of(explorer("--print", "figure-8"), explorer("figure-8", "--print")))
                .allSatisfy(result -> {
                    assertThat(result.status()).isZero();
                    assertThat(result.output()).endsWith("\\page\\lessons\\figure-8.html");
                });
        assertThat(explorer("--print").output()).endsWith("\\page\\explorer.html");
    }

    @Test
    void unknownLessonOrFlagIsNamed() throws Exception {
        var lesson = explorer("figure-9");
        var flag = explorer("--pint");

        assertThat(List.of(lesson.status(), flag.status())).containsOnly(2);
        assertThat(lesson.output()).contains("there is no lesson \"figure-9\"");
        assertThat(flag.output()).contains("unknown argument \"--pint\"");
    }
}
