package io.raftkv.server.watch;

import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.SequencedSet;

/**
 * The watches that need older events and whose clients accept them, and the order in which they are served. Two policies take turns:
 *
 * <ul>
 *   <li><b>Round robin</b> serves the watch that has waited longest, so one that is only a little behind soon catches up.
 *   <li><b>A circular scan</b> goes up through the history and takes along the watches that it reaches, so they share its reads. A
 *       watch that arrives below it waits for the next round, and sends nobody back.
 * </ul>
 *
 * <p>Used only by the loop of {@link Watches}.
 */
final class UnsyncedWatches {
    /** The number of watches that read the history together. */
    private static final int MAX_TOGETHER = 512;

    /** The one that has waited longest comes first. */
    private final SequencedSet<OpenWatch> watches = new LinkedHashSet<>();

    private boolean isTurnOfScan;

    /** The revision at which the scan has last served watches. */
    private long scanned;

    /** Lets a watch wait behind all others, even if it was already waiting. */
    void add(OpenWatch watch) {
        watches.addLast(watch);
    }

    void remove(OpenWatch watch) {
        watches.remove(watch);
    }

    boolean isEmpty() {
        return watches.isEmpty();
    }

    /** The watches to serve next, which are at most so many revisions apart, oldest position first. They keep their places. */
    List<OpenWatch> nextGroup(int revisions) {
        isTurnOfScan = !isTurnOfScan;
        if (isTurnOfScan) {
            scanned = lowestAfter(scanned)
                    .orElseGet(() -> lowestAfter(Long.MIN_VALUE).orElseThrow());
        }
        long from = isTurnOfScan ? scanned : watches.getFirst().next();
        return watches.stream()
                .filter(watch -> watch.next() >= from && watch.next() - from < revisions)
                .sorted(Comparator.comparingLong(OpenWatch::next))
                .limit(MAX_TOGETHER)
                .toList();
    }

    private OptionalLong lowestAfter(long revision) {
        return watches.stream()
                .mapToLong(OpenWatch::next)
                .filter(next -> next > revision)
                .min();
    }
}
