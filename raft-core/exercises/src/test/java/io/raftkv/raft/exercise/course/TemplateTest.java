package io.raftkv.raft.exercise.course;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.raft.exercise.command.ExerciseCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class TemplateTest {

    @Test
    void eachTestOfTheCoreIsHandedOutOrLeftOutOnPurpose() throws IOException {
        // These need other libraries, examine the project's own text, or test what no exercise asks for.
        assertThat(leftOut("../testkit/" + Template.TESTS, Template.TESTS))
                .as("add a new one to Template.RULES, or here")
                .containsExactlyInAnyOrder(
                        "ConfigurationTest.java",
                        "CoreSchedulePropertyTest.java",
                        "Event.java",
                        "InvariantsTest.java",
                        "KnownBugsTest.java",
                        "PaperTablesTest.java",
                        "RaftConfigTest.java",
                        "ReadableStateTest.java",
                        "RulesTest.java",
                        "ScheduledCluster.java",
                        "SilentDiskTest.java",
                        "UnreachableLeaderTest.java");
    }

    @Test
    void wholeCoreAndWholeModelAreHandedOut() throws IOException {
        assertThat(leftOut("../" + Template.CORE, Template.CORE)).isEmpty();
        assertThat(leftOut("../testkit/src/main/java/io/raftkv/raft/world", "src/test/java/io/raftkv/raft/world/"))
                .as("add a new one to Template.WORLD")
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"start elections", "start raft", "grade elections ann"})
    void fileThatTheInstallationLacksIsNamedInOneLine(String arguments, @TempDir Path empty) throws Exception {
        var command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Draftkv.home=" + empty,
                "-cp",
                System.getProperty("java.class.path"),
                ExerciseCommand.class.getName()));
        command.addAll(List.of(arguments.split(" ")));

        Process exercise = new ProcessBuilder(command)
                .directory(empty.toFile())
                .redirectErrorStream(true)
                .start();

        assertThat(exercise.getInputStream())
                .asString(UTF_8)
                .hasLineCount(1)
                .contains("exercise: " + empty, ".java is missing");
        assertThat(exercise.waitFor()).isEqualTo(2);
        assertThat(empty).isEmptyDirectory();
    }

    private static List<String> leftOut(String directory, String inProject) throws IOException {
        try (var files = Files.list(Path.of(directory))) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(".java") && !Template.files().containsKey(inProject + name))
                    .toList();
        }
    }
}
