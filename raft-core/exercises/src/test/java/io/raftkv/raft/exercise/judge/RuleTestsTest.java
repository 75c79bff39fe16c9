package io.raftkv.raft.exercise.judge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.raft.exercise.course.Unusable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class RuleTestsTest {

    private static final String SOURCE = "class VoteTest { int votes = Quorum.SIZE; }";

    @TempDir
    private Path directory;

    private Path cache;

    @BeforeEach
    void provideAClassToCompileAgainst() throws IOException {
        cache = directory.resolve("rule-tests.zip");
        setQuorum(2);
    }

    @Test
    void unchangedTestsAreCompiledOnce() throws IOException {
        byte[] first = compiled(SOURCE);
        Files.setLastModifiedTime(cache, FileTime.fromMillis(0));

        assertThat(compiled(SOURCE)).isEqualTo(first);
        assertThat(Files.getLastModifiedTime(cache).toMillis()).isZero();
    }

    @Test
    void changedTestIsCompiledAgain() throws IOException {
        assertThat(compiled(SOURCE)).isNotEqualTo(compiled(SOURCE.replace("votes", "acks")));
    }

    @Test
    void testsAreCompiledAgainForChangedClasses() throws IOException {
        byte[] first = compiled(SOURCE);
        setQuorum(3);

        assertThat(compiled(SOURCE)).isNotEqualTo(first);
    }

    @Test
    void cacheThatWasCutShortIsWrittenAgain() throws IOException {
        byte[] first = compiled(SOURCE);
        byte[] whole = Files.readAllBytes(cache);
        Files.write(cache, Arrays.copyOf(whole, whole.length / 2));

        assertThat(compiled(SOURCE)).isEqualTo(first);
        assertThat(cache).hasSize(whole.length);
    }

    @Test
    void cacheThatCannotBeWrittenIsNoObstacle() throws IOException {
        cache = directory.resolve("missing/rule-tests.zip");

        assertThat(compiled(SOURCE)).isNotEmpty();
    }

    @Test
    void testThatDoesNotCompileIsNamedInOneLine() {
        assertThatThrownBy(() -> compiled(SOURCE.replace("SIZE", "GONE")))
                .isInstanceOf(Unusable.class)
                .hasMessageContaining("VoteTest.java:1: cannot find symbol")
                .hasMessageNotContaining("\n");
    }

    @Test
    void eachTrialHasItsClassWithoutJUnitOnTheClassPath() {
        assertThat(RuleTests.required())
                .extracting(test -> "io.raftkv.raft.core." + test.type())
                .contains("io.raftkv.raft.core.SessionsTest")
                .isSubsetOf(RuleTests.classes().keySet());
    }

    private void setQuorum(int size) throws IOException {
        var source = new TreeMap<>(Map.of("Quorum", "class Quorum { static final int SIZE = " + size + "; }"));
        var classes = RuleTests.compiled(source, List.of(directory.resolve("none")), Optional.empty());
        Files.write(
                Files.createDirectories(directory.resolve("classes")).resolve("Quorum.class"),
                Objects.requireNonNull(classes.get("Quorum")));
    }

    private byte[] compiled(String source) throws IOException {
        var tests = new TreeMap<>(Map.of("VoteTest", source));
        var classes = RuleTests.compiled(tests, List.of(directory.resolve("classes")), Optional.of(cache));
        return Objects.requireNonNull(classes.get("VoteTest"));
    }
}
