package io.raftkv.jepsen.model;

import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** An operation that changes nothing, and can have returned its answer in the states that {@code fits} accepts. */
record Read<S>(Predicate<S> fits) implements Action<S> {

    @Override
    public @Nullable S apply(S state) {
        return fits.test(state) ? state : null;
    }

    @Override
    public boolean isReadOnly() {
        return true;
    }
}
