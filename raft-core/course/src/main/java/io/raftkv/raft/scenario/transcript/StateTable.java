package io.raftkv.raft.scenario.transcript;

import io.raftkv.raft.core.LogPosition;
import io.raftkv.raft.scenario.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The state of the servers, one line per server, with their logs below each other as in the paper's figures. */
final class StateTable {

    /** The number of characters for each log. */
    private static final int LOG_WIDTH = 78;

    /** The number of digits of the highest term, so that all entries with the same index have the same width. */
    private final int termDigits;

    private final long first;

    private StateTable(List<View> views) {
        long highestTerm = 0;
        long lowest = Long.MAX_VALUE;
        long last = 0;
        for (View view : views) {
            highestTerm = Math.max(highestTerm, view.state().last().term());
            lowest = Math.min(lowest, view.state().firstIndex());
            last = Math.max(last, view.state().last().index());
        }
        termDigits = Long.toString(highestTerm).length();
        first = firstShown(lowest, last);
    }

    /** The lines of the table. Only the end of a log is shown if the line would be too long for a terminal. */
    static List<String> of(List<View> views) {
        var table = new StateTable(views);
        var lines = new ArrayList<String>();
        lines.add("      role           term  voted  commit  log as index/term, [committed]");
        for (View view : views) {
            lines.add(table.line(view));
        }
        return lines;
    }

    private String line(View view) {
        return String.format(
                        Locale.ROOT,
                        "  %-3s %-14s %4d  %-5s  %6d  %s",
                        "S" + view.server(),
                        Words.of(view.state().role()),
                        view.state().currentTerm(),
                        Words.server(view.state().votedFor()),
                        view.state().commitIndex(),
                        log(view))
                .stripTrailing();
    }

    private String log(View view) {
        var text = new StringBuilder();
        for (long index = first; index < view.state().firstIndex(); index++) {
            text.append(" ".repeat(width(index)));
        }
        for (LogPosition entry : view.log()) {
            if (entry.index() >= first) {
                boolean committed = entry.index() <= view.state().commitIndex();
                String cell = String.format(Locale.ROOT, "%-" + (width(entry.index()) - 2) + "s", View.cell(entry));
                text.append(committed ? "[" + cell + "]" : " " + cell + " ");
            }
        }
        return text.toString();
    }

    private long firstShown(long lowest, long last) {
        long index = last + 1;
        int freeColumns = LOG_WIDTH;
        while (index > lowest && freeColumns >= width(index - 1)) {
            index--;
            freeColumns -= width(index);
        }
        return index;
    }

    /** The width of the column for this index, with a character on each side. */
    private int width(long index) {
        return View.cell(new LogPosition(index, 0)).length() - 1 + termDigits + 2;
    }
}
