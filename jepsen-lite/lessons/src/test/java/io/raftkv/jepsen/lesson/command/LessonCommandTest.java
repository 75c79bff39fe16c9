package io.raftkv.jepsen.lesson.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.jepsen.command.JepsenLite;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LessonCommandTest {

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @Test
    void withoutANameAllLessonsAreListedInOrder() {
        assertThat(run()).isZero();
        assertThat(out.toString(UTF_8).lines().filter(line -> line.matches("\\d .*")))
                .hasSize(7)
                .first()
                .asString()
                .matches("1  replication-lag +Reads that go back in time +chapter 5");
    }

    @Test
    void lessonIsPrintedForAReaderWhoHasNoTerminal() {
        assertThat(run("merge-or-agree")).isZero();
        assertThat(out.toString(UTF_8)).contains("? Eve is on the side of S3", "│ It is b: it does not count.");
    }

    @Test
    void lessonCanBeChosenByItsNumberInTheList() {
        assertThat(run("5")).isZero();
        assertThat(out.toString(UTF_8)).contains("Merge afterwards, or agree before");
        assertThat(run("0")).isEqualTo(2);
    }

    @Test
    void unknownLessonListsThoseThatExist() {
        assertThat(run("clock")).isEqualTo(2);
        assertThat(err.toString(UTF_8)).contains("unknown lesson 'clock'", "two-stores, clocks");
    }

    @Test
    void pageThatCannotBeWrittenIsAnErrorThatNamesTheFile(@TempDir Path directory) {
        Path file = directory.resolve("missing/lessons.html");
        assertThat(run("--page", file.toString())).isEqualTo(2);
        assertThat(err.toString(UTF_8)).contains("cannot write " + file).doesNotContain("bug");
    }

    @Test
    void pageHasAllLessonsAndTakesNoName() {
        assertThat(run("clocks", "--page", "lessons.html")).isEqualTo(2);
        assertThat(err.toString(UTF_8)).contains("--page writes all lessons");
    }

    private int run(String... arguments) {
        var all = new String[arguments.length + 1];
        all[0] = "lesson";
        System.arraycopy(arguments, 0, all, 1, arguments.length);
        return JepsenLite.run(all, new PrintStream(out, true, UTF_8), new PrintStream(err, true, UTF_8));
    }
}
