package io.raftkv.jepsen.node;

import io.raftkv.jepsen.report.MessageRow;
import io.raftkv.jepsen.report.RunTrace;
import io.raftkv.jepsen.run.TestResult;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The result of a run of programs, with what they did. That is kept, because the run may not be repeatable.
 *
 * @param notes what the programs did that is strange, but no violation; one line each
 * @param messages the last messages and faults
 * @param names of the lanes in {@code messages}, from 1
 * @param logs the end of each node's standard error
 */
public record NodeResult(
        TestResult result,
        Timing timing,
        List<String> notes,
        List<MessageRow> messages,
        List<String> names,
        Map<String, String> logs)
        implements RunTrace {

    /** The messages as text, each with the time at which it arrived or was lost. */
    public List<String> messageLines() {
        return messages.stream()
                .filter(MessageRow.Arrow.class::isInstance)
                .map(MessageRow.Arrow.class::cast)
                .map(arrow -> String.format(
                        Locale.ROOT,
                        "%.4f s %s -> %s: %s%s",
                        arrow.time() / 1e9,
                        nameOf(arrow.from()),
                        nameOf(arrow.to()),
                        arrow.text(),
                        arrow.loss().isEmpty() ? "" : " (" + arrow.loss() + ")"))
                .toList();
    }

    @Override
    public List<MessageRow> rows(long from, long to) {
        return messages.stream()
                .filter(row -> row.time() >= from && row.time() <= to)
                .toList();
    }

    @Override
    public String nameOf(long server) {
        return names.get((int) server - 1);
    }
}
