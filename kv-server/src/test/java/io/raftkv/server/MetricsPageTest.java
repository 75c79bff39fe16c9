package io.raftkv.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Compares the names in {@code docs/metrics.md} with those in the sources, because a running server registers many metrics
 * only with certain flags or events. The suffixes that the registry appends are not compared.
 */
class MetricsPageTest {
    private static final Pattern DOCUMENTED = Pattern.compile("`raftkv_(\\w+)");
    private static final Pattern REGISTERED =
            Pattern.compile("(?:builder|gauge|counter|timer)\\(\\s*(?:registry,\\s*)?\"raftkv\\.([a-z.]*[a-z])\"");
    private static final Pattern OF_KEYSPACE = Pattern.compile("(?:gauge\\(|count\\(\\s*keyspace,)\\s*\"([a-z.]+)\"");

    @Test
    void pageListsExactlyTheMetricsThatTheServerRegisters() throws IOException {
        var registered = new TreeSet<String>();
        try (var files = Files.walk(Path.of("src/main/java"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String source = Files.readString(file);
                names(REGISTERED, source).forEach(registered::add);
                if (file.endsWith("KeyspaceMeters.java")) {
                    names(OF_KEYSPACE, source).forEach(name -> registered.add("keyspace_" + name));
                }
            }
        }
        String table = new CheckedTable(Path.of("docs/metrics.md"), getClass()).text();

        assertThat(names(DOCUMENTED, table).distinct()).isNotEmpty().containsExactlyInAnyOrderElementsOf(registered);
    }

    private static Stream<String> names(Pattern pattern, String text) {
        return pattern.matcher(text)
                .results()
                .map(match -> match.group(1).replace('.', '_').replaceFirst("_(bytes|seconds|total)$", ""));
    }
}
