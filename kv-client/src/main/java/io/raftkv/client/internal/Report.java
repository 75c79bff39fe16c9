package io.raftkv.client.internal;

import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/**
 * The output of {@code diagnose}.
 *
 * @param subject what has been examined, in a few words
 * @param findings are sorted by their urgency
 */
public record Report(String subject, List<Finding> findings) {

    /** The formats of a report. */
    public enum Output {
        /** One line for each finding, one for its remedy, and one for its runbook unless nothing is to be done. */
        TEXT,
        /** One object, with the fields {@code healthy} and {@code findings}. */
        JSON
    }

    /** Sorts the findings. */
    public Report {
        findings =
                findings.stream().sorted(Comparator.comparing(Finding::problem)).toList();
    }

    /** Prints this report, and returns the exit code: 0 if nothing is wrong, otherwise 1. */
    public int print(Output output, PrintStream out) {
        out.writeBytes((output == Output.JSON ? json() : text()).getBytes(StandardCharsets.UTF_8));
        return isHealthy() ? 0 : 1;
    }

    private boolean isHealthy() {
        return findings.stream().allMatch(finding -> finding.problem().severity() == Problem.Severity.NOTE);
    }

    private String text() {
        var text = new StringBuilder(
                isHealthy() ? "OK: found nothing wrong with " + ControlCharacters.escape(subject) + "\n" : "");
        for (var finding : findings) {
            text.append(finding.problem().severity() + ": " + ControlCharacters.escape(finding.cause()) + "\n");
            if (!finding.remedy().isEmpty()) {
                text.append("  What to do: " + ControlCharacters.escape(finding.remedy()) + "\n");
            }
            if (finding.problem().severity() != Problem.Severity.NOTE
                    || !finding.remedy().isEmpty()) {
                text.append("  Runbook: " + finding.problem().runbook() + "\n");
            }
        }
        return text.toString();
    }

    private String json() {
        var all = EtcdJson.array(
                findings,
                (json, finding) -> json.string(
                                "severity", name(finding.problem().severity()))
                        .string("problem", name(finding.problem()))
                        .string("cause", ControlCharacters.escape(finding.cause()))
                        .literal("remedy", EtcdJson.quote(ControlCharacters.escape(finding.remedy())))
                        .string("runbook", finding.problem().runbook()));
        return EtcdJson.of(json ->
                        json.literal("healthy", Boolean.toString(isHealthy())).literal("findings", all))
                + "\n";
    }

    private static String name(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
