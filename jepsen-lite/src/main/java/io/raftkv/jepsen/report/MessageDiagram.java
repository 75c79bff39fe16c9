package io.raftkv.jepsen.report;

import io.raftkv.common.Internal;
import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.report.internal.ValueText;
import io.raftkv.jepsen.report.internal.ViolationTime;
import io.raftkv.jepsen.run.TestResult;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The messages between servers around a violation, in a readable number of rows.
 *
 * @param rows in the order in which they happened
 * @param caption the part of the run that they cover
 * @param names gives the name of a server
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden
public record MessageDiagram(List<MessageRow> rows, String caption, LongFunction<String> names) {

    /** A diagram without rows. */
    public static final MessageDiagram NONE = new MessageDiagram(List.of(), "");

    /** The most gaps between the rows. */
    private static final int MAX_ROWS = 64;

    /** Copies the list. */
    public MessageDiagram {
        rows = List.copyOf(rows);
    }

    /** A diagram of this project's servers. */
    public MessageDiagram(List<MessageRow> rows, String caption) {
        this(rows, caption, RunTrace.NONE::nameOf);
    }

    /**
     * The diagram of a run that broke a promise. For any other run it is {@link #NONE}, and the messages are not
     * requested.
     */
    public static MessageDiagram of(List<TestResult.Finding> findings, History history, RunTrace runTrace) {
        if (findings.stream().noneMatch(finding -> finding.verdict() instanceof Verdict.Invalid)) {
            return NONE;
        }
        var violation = ViolationTime.of(findings, history);
        List<MessageRow> rows = runTrace.rows(violation.from(), violation.to());
        return rows.isEmpty()
                ? NONE
                : new MessageDiagram(selected(rows, violation), violation.text(), runTrace::nameOf);
    }

    /** Chooses notable rows before ordinary ones, and near ones before distant ones. */
    private static List<MessageRow> selected(List<MessageRow> rows, ViolationTime violation) {
        Set<Integer> chosen = IntStream.range(0, rows.size())
                .boxed()
                .filter(at -> rows.get(at).weight() != MessageRow.Weight.ROUTINE)
                .sorted(Comparator.<Integer, MessageRow.Weight>comparing(
                                at -> rows.get(at).weight())
                        .thenComparingLong(at -> violation.distance(rows.get(at).time())))
                .limit(MAX_ROWS)
                .collect(Collectors.toSet());
        var selected = new ArrayList<MessageRow>();
        var skipped = new ArrayList<MessageRow>();
        for (int at = 0; at < rows.size(); at++) {
            if (chosen.contains(at)) {
                addGap(skipped, selected);
                selected.add(rows.get(at));
            } else {
                skipped.add(rows.get(at));
            }
        }
        addGap(skipped, selected);
        return selected;
    }

    private static void addGap(List<MessageRow> skipped, List<MessageRow> selected) {
        if (skipped.isEmpty()) {
            return;
        }
        long routine = skipped.stream()
                .filter(row -> row.weight() == MessageRow.Weight.ROUTINE)
                .count();
        long others = skipped.size() - routine;
        var texts = new ArrayList<String>();
        if (routine > 0) {
            texts.add(ValueText.count(routine, "heartbeat or answer", "heartbeats and answers") + " without news");
        }
        if (others > 0) {
            texts.add(ValueText.count(others, "other message", "other messages"));
        }
        selected.add(new MessageRow.LeftOut(skipped.getFirst().time(), "⋮ not shown: " + String.join(", ", texts)));
        skipped.clear();
    }

    /** Whether there is nothing to draw. */
    public boolean isEmpty() {
        return rows.isEmpty();
    }

    /**
     * The ids of the servers in the diagram, in ascending order.
     *
     * @hidden
     */
    @Internal
    public List<Long> servers() {
        return rows.stream()
                .flatMap(row -> switch (row) {
                    case MessageRow.Arrow arrow -> List.of(arrow.from(), arrow.to()).stream();
                    case MessageRow.Note note -> List.of(note.server()).stream();
                    case MessageRow.LeftOut leftOut -> List.<Long>of().stream();
                })
                .filter(server -> server != 0)
                .distinct()
                .sorted()
                .toList();
    }

    /**
     * The same content as text, with a line for each row.
     *
     * @hidden
     */
    @Internal
    public List<String> lines() {
        return rows.stream().map(row -> time(row) + "  " + text(row)).toList();
    }

    /**
     * The time of a row, for people.
     *
     * @hidden
     */
    @Internal
    public static String time(MessageRow row) {
        return String.format(Locale.ROOT, "%.6f s", row.time() / 1e9);
    }

    /**
     * What happens in a row, for people.
     *
     * @hidden
     */
    @Internal
    public String text(MessageRow row) {
        return row instanceof MessageRow.Arrow arrow
                ? names.apply(arrow.from()) + (arrow.isLost() ? " ✗ " : " → ") + names.apply(arrow.to()) + "  "
                        + arrow.text() + (arrow.isLost() ? " (" + arrow.loss() + ")" : "")
                : row.text();
    }
}
