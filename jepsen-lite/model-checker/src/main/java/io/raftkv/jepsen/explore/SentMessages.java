package io.raftkv.jepsen.explore;

import java.util.Arrays;

/**
 * The messages that were sent. Each of them may arrive at any time and any number of times, or never. So it makes no
 * other state if one has arrived or was lost.
 */
final class SentMessages {

    private final int[][] byReceiver;
    private final long[] hashes;

    private SentMessages(int[][] byReceiver, long[] hashes) {
        this.byReceiver = byReceiver;
        this.hashes = hashes;
    }

    /** A network without messages. */
    static SentMessages empty(int servers, int symmetry) {
        return new SentMessages(new int[servers][0], new long[symmetry]);
    }

    /** The numbers of the messages for the server at this position, ascending. */
    int[] to(int position) {
        return byReceiver[position];
    }

    /** One for each of the {@link Symmetry}. */
    long[] hashes() {
        return hashes;
    }

    boolean contains(int receiver, int message) {
        return Arrays.binarySearch(byReceiver[receiver], message) >= 0;
    }

    /** This network with one more message, or without one. */
    SentMessages changed(int receiver, int message, long[] itsHashes) {
        int[] old = byReceiver[receiver];
        int found = Arrays.binarySearch(old, message);
        boolean isAdded = found < 0;
        int[] own = Arrays.copyOf(old, old.length + (isAdded ? 1 : -1));
        if (isAdded) {
            own[old.length] = message;
            Arrays.sort(own);
        } else {
            System.arraycopy(old, found + 1, own, found, own.length - found);
        }
        int[][] changed = byReceiver.clone();
        changed[receiver] = own;
        var sums = hashes.clone();
        for (int renaming = 0; renaming < sums.length; renaming++) {
            long hash = Fingerprints.mix(itsHashes[renaming]);
            sums[renaming] += isAdded ? hash : -hash;
        }
        return new SentMessages(changed, sums);
    }
}
