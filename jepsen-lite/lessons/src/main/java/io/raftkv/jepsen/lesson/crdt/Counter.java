package io.raftkv.jepsen.lesson.crdt;

/** A counter with mergeable copies. */
public interface Counter<T extends Counter<T>> extends Mergeable<T> {

    /** The counter after one more addition at this replica. */
    T increment(String replica);

    /** How many additions this copy knows of. */
    long value();
}
