package io.raftkv.common.command;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** Draws a table with centred headings and right-aligned cells. */
public final class AsciiTable {

    private AsciiTable() {}

    /**
     * Writes a table without holding its rows.
     *
     * @param rows passes each row to its argument. It is called twice, first for the widths of the columns
     * @param out receives the text in pieces
     */
    public static void write(List<String> headings, Consumer<Consumer<List<String>>> rows, Consumer<String> out) {
        var widths = new ArrayList<>(headings.stream().map(AsciiTable::length).toList());
        var hasRows = new AtomicBoolean();
        rows.accept(row -> {
            hasRows.set(true);
            for (int column = 0; column < widths.size(); column++) {
                widths.set(column, Math.max(widths.get(column), length(row.get(column))));
            }
        });
        String rule = "+"
                + String.join(
                        "+", widths.stream().map(width -> "-".repeat(width + 2)).toList()) + "+\n";
        out.accept(rule + line(headings, widths, AsciiTable::centered) + rule);
        if (hasRows.get()) {
            rows.accept(row -> out.accept(line(row, widths, AsciiTable::right)));
            out.accept(rule);
        }
    }

    private interface Alignment {
        String place(String cell, int width);
    }

    private static String line(List<String> cells, List<Integer> widths, Alignment alignment) {
        var line = new StringBuilder("|");
        for (int column = 0; column < cells.size(); column++) {
            line.append(' ')
                    .append(alignment.place(cells.get(column), widths.get(column)))
                    .append(" |");
        }
        return line.append('\n').toString();
    }

    private static String centered(String cell, int width) {
        int gap = width - length(cell);
        return " ".repeat(gap / 2) + cell + " ".repeat(gap - gap / 2);
    }

    private static String right(String cell, int width) {
        return " ".repeat(width - length(cell)) + cell;
    }

    private static int length(String cell) {
        return cell.codePointCount(0, cell.length());
    }

    /** The whole table as text. */
    public static String of(List<String> headings, List<List<String>> rows) {
        var text = new StringBuilder();
        write(headings, rows::forEach, text::append);
        return text.toString();
    }
}
