package io.raftkv.server.diagnose;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.client.internal.Problem;
import io.raftkv.server.CheckedTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Findings and alerts name headings that exist, and the manual lists them all. */
class RunbookLinksTest {
    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final Path DIAGNOSE = ROOT.resolve("kv-client/docs/diagnose.md");
    private static final Path MONITORING = ROOT.resolve("kv-server/docs/monitoring.md");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)");

    @Test
    void everyFindingLinksToAHeadingOfTheManual() throws IOException {
        var rows = new ArrayList<String>();
        for (var problem : Problem.values()) {
            rows.add(row(lower(problem.name()), lower(problem.severity().name()), link(DIAGNOSE, problem.runbook())));
        }
        new CheckedTable(DIAGNOSE, getClass()).assertIs("| problem | severity | runbook |", rows.stream());
    }

    @Test
    void everyAlertLinksToAHeadingOfTheManual() throws IOException {
        String rules = Files.readString(Path.of("distribution/helm/raft-kv/monitoring/rules.yaml"));
        var parts = List.of(rules.split("(?=\\balert: )", -1));
        var rows = new ArrayList<String>();
        for (String alert : parts.subList(1, parts.size())) {
            rows.add(row(field(alert, "alert"), field(alert, "severity"), link(MONITORING, field(alert, "runbook"))));
        }
        new CheckedTable(MONITORING, getClass()).assertIs("| alert | severity | runbook |", rows.stream());
    }

    @ParameterizedTest
    @ValueSource(strings = {"README.md", "README.md#no-such-heading", "no-such-page.md#limitations"})
    void linkWithoutAnExistingPageAndHeadingIsNoticed(String runbook) {
        assertThatThrownBy(() -> link(DIAGNOSE, runbook)).isInstanceOf(AssertionError.class);
    }

    private static String field(String alert, String name) {
        var value = Pattern.compile(name + ": (\\S+)").matcher(alert);
        assertThat(value.find()).as("%s in %s", name, alert).isTrue();
        return value.group(1);
    }

    private static String link(Path from, String runbook) throws IOException {
        String[] parts = runbook.split("#", -1);
        assertThat(parts).as("page and heading").hasSize(2);
        Path page = ROOT.resolve(parts[0]);
        assertThat(page).isRegularFile();
        String heading = HEADING.matcher(Files.readString(page))
                .results()
                .map(match -> match.group(1))
                .filter(text -> anchorOf(text).equals(parts[1]))
                .findFirst()
                .orElseThrow(() -> new AssertionError("there is no heading " + runbook));
        String path = from.resolve("..").normalize().relativize(page).toString().replace('\\', '/');
        return "[%s](%s#%s)".formatted(heading.replaceFirst("^\\d+\\. ", ""), path, parts[1]);
    }

    private static String anchorOf(String heading) {
        return lower(heading).replaceAll("[^\\w -]", "").replace(' ', '-');
    }

    private static String row(String name, String severity, String link) {
        return "| `%s` | %s | %s |".formatted(name, severity, link);
    }

    private static String lower(String text) {
        return text.toLowerCase(Locale.ROOT);
    }
}
