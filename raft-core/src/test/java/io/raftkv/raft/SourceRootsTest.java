package io.raftkv.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The library, its test kit and its course are compiled together, so the compiler does not keep them apart. This test reads
 * the sources, which also show unused imports and inlined constants.
 */
class SourceRootsTest {

    @ParameterizedTest
    @CsvSource({"., sim|world|scenario|mistake|playback", "testkit, scenario|mistake|playback"})
    void sourceRootNeitherHasNorUsesThePackagesOfThoseAboveIt(String root, String above) throws IOException {
        for (Path source : sources(root)) {
            assertThat(Files.readString(source))
                    .as(source.toString())
                    .doesNotContainPattern("(?m)^[^*\\n]*io\\.raftkv\\.raft\\.(" + above + ")\\b");
        }
    }

    @ParameterizedTest
    @CsvSource({"testkit, sim|world", "course, scenario|mistake|playback", "common, common|tls"})
    void furtherSourceRootHasOnlyItsOwnPackages(String root, String own) throws IOException {
        for (Path source : sources(root)) {
            assertThat(Files.readString(source))
                    .as(source.toString())
                    .containsPattern("(?m)^package io\\.raftkv\\.(raft\\.)?(" + own + ")\\b");
        }
    }

    private static List<Path> sources(String root) throws IOException {
        try (var files = Files.walk(Path.of(root, "src/main/java"))) {
            var sources =
                    files.filter(file -> file.toString().endsWith(".java")).toList();
            assertThat(sources).isNotEmpty();
            return sources;
        }
    }
}
