package io.raftkv.client.ctl;

import io.raftkv.client.ctl.format.AsciiTable;
import java.util.List;

/**
 * An ASCII table with centred headings and right-aligned cells.
 *
 * @param headings one heading for each column
 * @param rows the cells; each row has as many as there are headings
 */
public record Table(List<String> headings, List<List<String>> rows) {

    @Override
    public String toString() {
        return AsciiTable.of(headings, rows);
    }
}
