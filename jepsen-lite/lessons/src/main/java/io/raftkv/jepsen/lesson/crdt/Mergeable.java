package io.raftkv.jepsen.lesson.crdt;

/**
 * A value whose copies can change independently and be merged afterwards. Copies that have seen the same changes are
 * equal, in whichever order and however often they were merged. For this, {@link #merge} must be commutative,
 * associative and idempotent.
 */
public interface Mergeable<T extends Mergeable<T>> {

    /** The value with the changes of both. */
    T merge(T other);
}
