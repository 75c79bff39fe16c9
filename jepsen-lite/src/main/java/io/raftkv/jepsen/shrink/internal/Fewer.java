package io.raftkv.jepsen.shrink.internal;

import io.raftkv.raft.world.DeltaDebugging;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Delta debugging: removes as many items of a list as possible, in pieces that become smaller (ddmin, Zeller 1999), and finally in
 * pairs, because the start and the end of a fault can often be removed only together.
 */
public final class Fewer {

    /** Longer lists have too many pairs to try. */
    private static final int MAX_PAIRED = 40;

    private Fewer() {}

    /**
     * Returns a part of the list that still suffices. No single item can be removed from it and, unless it is long, no
     * pair either.
     *
     * @param suffices whether a part has the same effect as the whole list
     */
    public static <T> List<T> of(List<T> all, Predicate<List<T>> suffices) {
        List<T> kept = DeltaDebugging.minimize(all, suffices);
        return kept.size() <= MAX_PAIRED ? leaveOutPairs(kept, suffices) : kept;
    }

    private static <T> List<T> leaveOutPairs(List<T> all, Predicate<List<T>> suffices) {
        for (int first = 0; first < all.size(); first++) {
            for (int second = first + 1; second < all.size(); second++) {
                List<T> fewer = new ArrayList<>(all);
                fewer.remove(second);
                fewer.remove(first);
                if (suffices.test(fewer)) {
                    return of(fewer, suffices);
                }
            }
        }
        return all;
    }
}
