package io.raftkv.jepsen.report.internal;

/**
 * A column of a table.
 *
 * @param name its heading
 * @param style of its heading and cells
 */
record Column(String name, String style) {

    /** A column of text, aligned left. */
    static Column text(String name) {
        return new Column(name, "text");
    }

    /** A column of figures, aligned right for comparison. */
    static Column number(String name) {
        return new Column(name, "number");
    }
}
