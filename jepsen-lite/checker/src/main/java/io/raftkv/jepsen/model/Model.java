package io.raftkv.jepsen.model;

import io.raftkv.jepsen.history.Operation;
import java.util.List;

/**
 * A sequential specification: the effect and the possible answers of each operation if operations run one after the
 * other.
 *
 * <p>Stateless, so threads may share it.
 *
 * @param <S> a state: immutable, with {@code equals}, {@code hashCode} and a readable {@code toString}
 */
public interface Model<S> {

    /** The name on the command line. */
    String name();

    /** The state before the first operation. */
    S initialState();

    /**
     * The effect of an operation. The checker asks for operations that took effect, whose completion has the answer,
     * and for unknown ones, whose answer can be anything. It never asks for a failed one.
     *
     * <p>Operations with the same effect and answer should have equal actions, as records are. Of equal unknown
     * operations the search then tries only one.
     *
     * @throws UnsuitableEventException if the operation does not belong to this model
     */
    Action<S> action(Operation operation) throws UnsuitableEventException;

    /**
     * The same model for one history, whose answers it may use. Its actions may refuse a state as soon as the answers
     * of later operations exclude it, which saves the search from finding that out late.
     *
     * @param operations all operations on one object
     */
    default Model<S> forHistory(List<Operation> operations) {
        return this;
    }

    /**
     * Whether each key is a separate object that begins in the initial state, so that the checker can judge it
     * separately.
     */
    default boolean isPartitionedByKey() {
        return true;
    }

    /** The approximate size of a state in bytes, for the memory limit. */
    default long bytesOf(S state) {
        return 64;
    }
}
