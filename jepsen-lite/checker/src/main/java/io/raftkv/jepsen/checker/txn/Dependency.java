package io.raftkv.jepsen.checker.txn;

/**
 * States that one transaction must come before another.
 *
 * @param from number of the earlier transaction
 * @param to number of the later transaction
 * @param kind why the order is necessary
 * @param reason explains it, in words that follow the number of the earlier transaction
 */
public record Dependency(int from, int to, Kind kind, String reason) {

    /** The kinds of dependencies, with Adya's names. */
    public enum Kind {
        /** The later transaction's write directly follows the earlier one's. */
        WW,
        /** The later transaction read a value that the earlier one wrote. */
        WR,
        /** The earlier transaction read a state without the later one's write. */
        RW,
        /** The earlier transaction had ended before the later one began. */
        REALTIME,
        /** One process performed both, in this order. */
        PROCESS
    }
}
