package io.raftkv.client.ctl.command;

/** The values of {@code --write-out}. */
public enum WriteOut {
    SIMPLE,
    FIELDS,
    JSON,
    TABLE
}
