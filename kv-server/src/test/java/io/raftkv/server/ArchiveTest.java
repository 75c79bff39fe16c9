package io.raftkv.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** What the build packs into {@code target/raft-kv-VERSION.tar.gz}. */
class ArchiveTest {

    private static final Path PROJECT = Path.of("..");

    private static final Pattern INCLUDE = Pattern.compile("<include>(.*)</include>");

    /** A checkout can contain other projects, whose files are not ours. */
    @Test
    void archiveNamesEachFileOrDirectoryWithinAModuleThatItContains() throws IOException {
        assertThat(includes())
                .isNotEmpty()
                .map(name -> name.replaceFirst("(.+/.+)/\\*\\*$", "$1"))
                .allSatisfy(name -> assertThat(PROJECT.resolve(name).toFile().exists()
                                || PROJECT.resolve("kv-server/distribution")
                                        .resolve(name)
                                        .toFile()
                                        .exists())
                        .as(name)
                        .isTrue());
    }

    @Test
    void archiveContainsAllScriptsThatNeedNoSources() throws IOException {
        for (var module :
                List.of("kv-server/bin", "kv-client/bin", "jepsen-lite/bin", "raft-core/bin", "raft-core/launcher")) {
            try (var scripts = Files.list(PROJECT.resolve(module))) {
                assertThat(scripts.map(script -> PROJECT.relativize(script).toString())
                                .filter(script -> !script.endsWith(".java") && !script.endsWith(".cmd")))
                        .isSubsetOf(includes());
            }
        }
    }

    private static List<String> includes() throws IOException {
        return INCLUDE.matcher(Files.readString(Path.of("distribution/archive.xml")))
                .results()
                .map((MatchResult found) -> found.group(1))
                .toList();
    }
}
