package io.raftkv.common.command;

/** The output format. */
public enum Style {
    /** Values separated by commas, or one value a line. */
    SIMPLE,
    /** One field a line, with its name. */
    FIELDS,
    /** JSON. */
    JSON,
    /** A table with headings. */
    TABLE
}
