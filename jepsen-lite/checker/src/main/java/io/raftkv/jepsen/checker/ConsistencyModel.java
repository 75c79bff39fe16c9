package io.raftkv.jepsen.checker;

/** What transactions promise, as the anomalies that must not occur (Adya 1999). */
public enum ConsistencyModel {
    /** Writes are not interleaved: no {@code G0}. */
    READ_UNCOMMITTED("read uncommitted"),
    /** Also, only the final values of committed transactions are read: no {@code G1a}, {@code G1b} or {@code G1c}. */
    READ_COMMITTED("read committed"),
    /** Also, a transaction reads from one state, and no update is lost: no {@code G-single} or {@code G-nonadjacent}. */
    SNAPSHOT_ISOLATION("snapshot isolation"),
    /** Also, no write skew on single items: no {@code G2-item}. Without reads of predicates, that is the same as serializability. */
    REPEATABLE_READ("repeatable read"),
    /** Transactions seem to run one after the other: no {@code G2}. */
    SERIALIZABLE("serializability"),
    /** That order also agrees with the order of each process. Only for single operations: see {@link SequentialChecker}. */
    SEQUENTIAL("sequential consistency"),
    /** That order also agrees with real time. */
    STRICT_SERIALIZABLE("strict serializability");

    private final String title;

    ConsistencyModel(String title) {
        this.title = title;
    }

    String title() {
        return title;
    }

    boolean forbids(String anomaly) {
        ConsistencyModel weakest = switch (anomaly) {
            case "G0", "own-write", "unwritten", "duplicate" -> READ_UNCOMMITTED;
            case "G1a", "G1b", "G1c", "incompatible-order", "future-read" -> READ_COMMITTED;
            case "G-single", "G-nonadjacent", "internal", "lost-update", "cyclic-versions" -> SNAPSHOT_ISOLATION;
            case "G2" -> REPEATABLE_READ;
            default -> STRICT_SERIALIZABLE;
        };
        return compareTo(weakest) >= 0;
    }
}
