package io.raftkv.raft.scenario;

import java.util.random.RandomGenerator;

/**
 * Bounded numbers are random, but the script chooses the part of their range. So it determines which
 * server times out first (P 5.2). Accidents, such as data that is kept or destroyed by a power failure, never
 * happen.
 */
final class ScriptedRandom implements RandomGenerator {

    /** The fraction of each part that is used. The rest is a gap between the parts of two servers. */
    private static final double USED = 0.6;

    private final RandomGenerator random;
    private double from;
    private double width = 1;

    ScriptedRandom(RandomGenerator random) {
        this.random = random;
    }

    /**
     * From now on, bounded numbers come from part number {@code part} of {@code parts} equal parts of their range; 0 is
     * the lowest.
     */
    void keepTo(int part, int parts) {
        width = USED / parts;
        from = (double) part / parts;
    }

    @Override
    public boolean nextBoolean() {
        return false;
    }

    /** The first of several possibilities, which is never an accident. */
    @Override
    public int nextInt(int bound) {
        return 0;
    }

    @Override
    public long nextLong() {
        return random.nextLong();
    }

    @Override
    public long nextLong(long bound) {
        return (long) (bound * (from + width * random.nextDouble()));
    }
}
