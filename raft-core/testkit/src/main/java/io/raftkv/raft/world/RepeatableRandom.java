package io.raftkv.raft.world;

import java.util.random.RandomGenerator;

/**
 * Random numbers for election timeouts. A seed gives the same numbers on every machine and in every implementation of
 * Java, which the generators of the class library do not promise.
 */
final class RepeatableRandom implements RandomGenerator {

    private long state;

    RepeatableRandom(long seed) {
        this.state = seed;
        nextLong(); // neighbouring seeds have similar first states
        nextLong();
    }

    /** A linear congruential generator. Its low bits repeat soon, so the high ones are mixed into them. */
    @Override
    public long nextLong() {
        state = state * 6364136223846793005L + 1442695040888963407L;
        return state ^ (state >>> 32);
    }

    @Override
    public long nextLong(long bound) {
        return (nextLong() >>> 1) % bound;
    }
}
