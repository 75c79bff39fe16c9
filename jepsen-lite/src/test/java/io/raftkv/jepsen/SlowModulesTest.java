package io.raftkv.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Without {@code -Pslow}, Maven does not look for these tests, and with it only for slow ones. Any other would never run. */
class SlowModulesTest {

    @ParameterizedTest
    @CsvSource({
        "., IT.java",
        "selftest, IT.java",
        "interleavings, Test.java",
        "model-checker, Test.java",
        "../raft-core/exercises, Test.java"
    })
    void testsThatOnlyTheSlowProfileLooksForAreAllSlow(String module, String suffix) throws IOException {
        try (var files = Files.walk(Path.of(module, "src/test/java"))) {
            assertThat(files.filter(file -> file.toString().endsWith(suffix)))
                    .as("tag these classes, or remove raftkv.slow.*.phase from the pom of " + module)
                    .isNotEmpty()
                    .allSatisfy(file -> assertThat(file).content().containsPattern("(?m)^@Tag\\(\"slow\"\\)"));
        }
    }
}
