package io.raftkv.jepsen.report;

import io.raftkv.jepsen.checker.Conclusion;
import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.run.TestResult;
import java.util.List;
import java.util.Objects;

/**
 * The result of one checker in a report.
 *
 * @param checker name of the checker, such as {@code linearizable}
 * @param conclusion its result in one word
 * @param headline its result in one sentence
 * @param details the explanation, with a line or paragraph in each item; empty if there is nothing to explain
 * @param eventsAtFault places, from 0, of the events that prove the violation; empty if no event does
 */
public record Finding(
        String checker, Conclusion conclusion, String headline, List<String> details, List<Integer> eventsAtFault) {

    /** Copies the lists. */
    public Finding {
        Objects.requireNonNull(checker, "checker");
        Objects.requireNonNull(conclusion, "conclusion");
        Objects.requireNonNull(headline, "headline");
        details = List.copyOf(details);
        eventsAtFault = List.copyOf(eventsAtFault);
    }

    /** Converts the finding of a run. The first line of its explanation becomes the headline. */
    public static Finding of(TestResult.Finding finding) {
        List<String> lines = finding.verdict().explanation().lines().toList();
        return new Finding(
                finding.check(),
                finding.verdict().conclusion(),
                lines.isEmpty() ? "" : lines.getFirst(),
                lines.stream().skip(1).toList(),
                finding.verdict() instanceof Verdict.Invalid invalid ? invalid.events() : List.of());
    }
}
