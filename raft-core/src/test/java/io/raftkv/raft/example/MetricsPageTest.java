package io.raftkv.raft.example;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Compares the manual with the sources, because a running server registers some meters only when it first needs them. */
class MetricsPageTest {

    /** The page leaves the transport's meters to the description of that package. */
    private static final Pattern METER = Pattern.compile("[\"`](raft\\.(?!transport\\.)[a-z.]+)[\"`]");

    @Test
    void tablesListEachMeterOnceAndNoOther() throws IOException {
        var inCode = new TreeSet<String>();
        try (var files = Files.walk(Path.of("src/main/java"))) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".java")).toList()) {
                inCode.addAll(metersIn(Files.readString(file)));
            }
        }

        assertThat(metersIn(Files.readString(Path.of("docs/metrics.md"))))
                .isNotEmpty()
                .containsExactlyInAnyOrderElementsOf(inCode);
    }

    private static List<String> metersIn(String text) {
        return METER.matcher(text).results().map(name -> name.group(1)).toList();
    }
}
