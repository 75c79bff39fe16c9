package io.raftkv.jepsen.explore;

/**
 * How much can happen. Messages may always be lost, delayed, delivered again and in any order.
 *
 * @param servers the number of servers, 2 to 4
 * @param terms the highest term
 * @param commands the number of commands that clients propose
 * @param reads the number of linearizable reads that clients request
 * @param crashes the number of crashes
 * @param slowDisks how often a disk delays its writes until they are forced
 * @param heartbeats how often a leader sends heartbeats
 */
public record Bounds(int servers, int terms, int commands, int reads, int crashes, int slowDisks, int heartbeats) {

    /** The largest value of all others than {@code servers}. */
    static final int MAX = 15;

    /** Checks the values. */
    public Bounds {
        require(servers, "servers", 2, 4);
        require(terms, "terms", 1, MAX);
        require(commands, "commands", 0, MAX);
        require(reads, "reads", 0, MAX);
        require(crashes, "crashes", 0, MAX);
        require(slowDisks, "slow disks", 0, MAX);
        require(heartbeats, "heartbeats", 0, MAX);
    }

    /** Bounds without heartbeats. */
    public Bounds(int servers, int terms, int commands, int reads, int crashes, int slowDisks) {
        this(servers, terms, commands, reads, crashes, slowDisks, 0);
    }

    private static void require(int value, String name, int min, int max) {
        if (value < min || value > max) {
            throw new IllegalArgumentException(
                    "the number of " + name + " is " + value + ", but must be from " + min + " to " + max);
        }
    }
}
