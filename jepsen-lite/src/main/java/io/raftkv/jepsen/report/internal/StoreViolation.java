package io.raftkv.jepsen.report.internal;

import io.raftkv.jepsen.checker.StoreChecker;
import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.report.RunTrace;
import io.raftkv.jepsen.run.TestResult;
import io.raftkv.jepsen.workload.KeyVersions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Recognizes violations that a store causes by itself. Raft's messages would explain nothing about them. */
public final class StoreViolation {

    /** The checks that compare contents. */
    private static final Set<String> CHECKS = Set.of(new StoreChecker().name(), "watch", "same state");

    /** Their kinds of violation in which a member is only late. */
    private static final Set<String> LATE = Set.of("stale", "behind");

    private StoreViolation() {}

    /** The versions of the key in question when the violation was seen; none if anything points to another cause. */
    public static KeyVersions versions(List<TestResult.Finding> findings, History history, RunTrace runTrace) {
        var violations = new ArrayList<Verdict.Invalid>();
        for (TestResult.Finding finding : findings) {
            if (finding.verdict() instanceof Verdict.Invalid invalid) {
                if (!CHECKS.contains(finding.check())
                        || invalid.kinds().stream().anyMatch(LATE::contains)) {
                    return KeyVersions.NONE;
                }
                violations.add(invalid);
            }
        }
        if (violations.isEmpty()) {
            return KeyVersions.NONE;
        }
        Verdict.Invalid violation = violations.getLast(); // the workload's check comes last, and is the most precise
        long seen = violation.events().isEmpty()
                ? Long.MAX_VALUE
                : history.events().get(Collections.max(violation.events())).timeNanos();
        return runTrace.versions(violation.explanation(), seen);
    }

    /** Draws a row for each revision, marked if the members that can read it differ. */
    static void table(Markup html, KeyVersions key) {
        var columns = Stream.concat(
                Stream.of(Column.number("from revision")),
                key.members().stream().map(Column::text));
        Tables.open(
                html, "Versions of " + ValueText.value(key.key()) + " on each member", columns.toArray(Column[]::new));
        key.versions().forEach((revision, row) -> {
            boolean differs = row.stream()
                            .filter(version -> !version.equals(KeyVersions.UNREADABLE))
                            .distinct()
                            .count()
                    > 1;
            html.open("tr", "class", differs ? "at-fault" : "same");
            html.element("th", revision + (differs ? " ⚠" : ""), "scope", "row");
            row.forEach(version -> html.element("td", ValueText.shortened(version, 200)));
            html.close();
        });
        Tables.close(html);
    }
}
