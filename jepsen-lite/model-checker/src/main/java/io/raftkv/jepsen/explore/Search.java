package io.raftkv.jepsen.explore;

import java.util.List;

/**
 * One of several searches that together reach further than a single one could: the number of states multiplies with
 * every bound, but most bugs need only one or two kinds of events.
 *
 * @param subject what this search is deep in, in words for the user
 * @param bounds how much can happen
 * @param events the search ends when it has visited all states within this number of events
 */
public record Search(String subject, Bounds bounds, int events) {

    /** No limit on the number of events. */
    public static final int TO_THE_END = Integer.MAX_VALUE;

    /**
     * With {@link StateSpace#lookingAhead}, these find the injected bugs that {@code StateSpaceTest} lists. The quick ones
     * come first.
     */
    public static final List<Search> DEFAULTS = List.of(
            new Search("1 term, a slow disk and a crash", new Bounds(3, 1, 0, 0, 1, 1), 12),
            new Search("2 terms and a heartbeat", new Bounds(3, 2, 0, 0, 0, 0, 1), 12),
            new Search("1 term and 2 commands", new Bounds(3, 1, 2, 0, 0, 0), 13),
            new Search("2 terms and a read", new Bounds(3, 2, 0, 1, 0, 0), 12),
            new Search(
                    "leases and a transfer",
                    new Bounds(3, 2, 0, 0, 0, 0, 1).withLeaseTicks(4).withTransfers(1),
                    14),
            new Search("leases and a crash", new Bounds(3, 2, 0, 0, 1, 0, 1).withLeaseTicks(4), TO_THE_END),
            new Search("a command, a read and a crash, then progress", fairly(new Bounds(3, 2, 1, 1, 1, 0)), 9),
            new Search(
                    "a transfer and a command, then progress",
                    fairly(new Bounds(3, 2, 1, 0, 0, 0).withTransfers(1)),
                    8),
            new Search(
                    "a snapshot, a slow disk and a crash, then progress",
                    fairly(new Bounds(3, 1, 0, 0, 1, 1, 1).withSnapshots(1)),
                    10),
            new Search("a change of members, then progress", fairly(new Bounds(3, 2, 0, 0, 0, 0).withChanges(1)), 9),
            new Search(
                    "a spare server, 2 changes and a snapshot, then progress",
                    fairly(new Bounds(3, 2, 0, 0, 0, 0)
                            .withSpares(1)
                            .withChanges(2)
                            .withSnapshots(1)),
                    8),
            new Search("3 terms", new Bounds(3, 3, 0, 0, 0, 0), 15),
            new Search("2 terms and a crash", new Bounds(3, 2, 0, 0, 1, 0), TO_THE_END));

    private static Bounds fairly(Bounds bounds) {
        return bounds.withFinallyWithin(Bounds.MAX);
    }
}
