package io.raftkv.jepsen.mutant;

import static io.raftkv.jepsen.mutant.Mutants.ofServer;

import java.util.List;

/** Mistakes that only real processes show, because the simulation has one thread and no RocksDB. */
final class ProcessMistakes {

    static final List<Mutant> ALL = List.of(
            // Reads of intervals fail while other clients read intervals, too.
            Mutant.of(
                    "the table of counted keys has no lock",
                    Trial.DRAWN,
                    1,
                    ofServer("mvcc.PageCounts", "synchronized void rememberRest(", "void rememberRest("),
                    ofServer("mvcc.PageCounts", "synchronized @Nullable Known nearest(", "@Nullable Known nearest(")),
            // Leases that have ended still exist, and keys stay attached to their former leases.
            Mutant.of(
                    "a transaction of RocksDB that has read something deletes in the wrong column family",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "store.rocksdb.RocksTransaction",
                            "searchable().delete(database.family(space), key);",
                            "searchable().delete(database.family(Space.REVISIONS), key);")));

    private ProcessMistakes() {}
}
