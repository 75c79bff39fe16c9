package io.raftkv.raft.world;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Removes as many items of a list as possible, in pieces that become smaller (ddmin, Zeller 1999). */
public final class DeltaDebugging {

    private DeltaDebugging() {}

    /**
     * Returns a part of the list that still suffices, and from which no single item can be removed.
     *
     * @param suffices whether a part has the same effect as the whole list
     */
    public static <T> List<T> minimize(List<T> all, Predicate<List<T>> suffices) {
        List<T> kept = all;
        int piece = (all.size() + 1) / 2;
        while (piece >= 1) {
            List<T> fewer = leaveOut(kept, piece, suffices);
            piece = fewer.size() == kept.size() ? piece / 2 : Math.min(piece, (fewer.size() + 1) / 2);
            kept = fewer;
        }
        return kept;
    }

    /** Goes through the list once and removes each run of {@code piece} items that is not needed. */
    private static <T> List<T> leaveOut(List<T> all, int piece, Predicate<List<T>> suffices) {
        List<T> kept = all;
        int from = 0;
        while (from < kept.size()) {
            int to = Math.min(from + piece, kept.size());
            List<T> fewer = new ArrayList<>(kept);
            fewer.subList(from, to).clear();
            if (suffices.test(fewer)) {
                kept = fewer;
            } else {
                from = to;
            }
        }
        return kept;
    }
}
