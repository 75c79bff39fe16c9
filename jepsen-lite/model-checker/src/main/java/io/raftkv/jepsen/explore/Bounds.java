package io.raftkv.jepsen.explore;

import java.util.function.Consumer;

/**
 * How much can happen. Messages may always be lost, delayed, delivered again and in any order.
 *
 * <p>Snapshots, membership changes, transfers and leases need a leader. If the bounds allow any of them, the search
 * begins after the first election, so that its depth is spent on them.
 *
 * @param servers the number of servers, 2 to 5
 * @param terms the highest term
 * @param commands the number of commands that clients propose
 * @param reads the number of linearizable reads that clients request
 * @param crashes the number of crashes
 * @param slowDisks how often a disk delays its writes until they are forced
 * @param heartbeats how often a leader sends heartbeats
 * @param snapshots how often a server compacts its log
 * @param changes the number of membership changes that leaders accept
 * @param spares how many of the servers are not members until a change adds them
 * @param transfers the number of leadership transfers that leaders accept
 * @param leaseTicks how often half the time of a lease passes; reads rely on leases unless this is 0
 * @param finallyWithin what must finally happen is checked from every state within this number of events; 0 for never
 */
public record Bounds(
        int servers,
        int terms,
        int commands,
        int reads,
        int crashes,
        int slowDisks,
        int heartbeats,
        int snapshots,
        int changes,
        int spares,
        int transfers,
        int leaseTicks,
        int finallyWithin) {

    /** The largest number of terms, and of events of one kind. */
    static final int MAX = 15;

    /** Checks the values. */
    public Bounds {
        require(servers, "servers", 2, 5);
        require(terms, "terms", 1, MAX);
        require(commands, "commands", 0, MAX);
        require(reads, "reads", 0, MAX);
        require(crashes, "crashes", 0, MAX);
        require(slowDisks, "slow disks", 0, MAX);
        require(heartbeats, "heartbeats", 0, MAX);
        require(snapshots, "snapshots", 0, MAX);
        require(changes, "changes", 0, MAX);
        require(spares, "spares", 0, servers - 1);
        require(transfers, "transfers", 0, MAX);
        require(leaseTicks, "lease ticks", 0, MAX);
        require(finallyWithin, "events before a fair run", 0, 99);
    }

    /** Bounds for elections and replication only. */
    public Bounds(int servers, int terms, int commands, int reads, int crashes, int slowDisks, int heartbeats) {
        this(servers, terms, commands, reads, crashes, slowDisks, heartbeats, 0, 0, 0, 0, 0, 0);
    }

    /** The same without heartbeats. */
    public Bounds(int servers, int terms, int commands, int reads, int crashes, int slowDisks) {
        this(servers, terms, commands, reads, crashes, slowDisks, 0);
    }

    /** These bounds with another number of {@code snapshots}. */
    public Bounds withSnapshots(int number) {
        return with(draft -> draft.snapshots = number);
    }

    /** These bounds with another number of {@code changes}. */
    public Bounds withChanges(int number) {
        return with(draft -> draft.changes = number);
    }

    /** These bounds with another number of {@code spares}. */
    public Bounds withSpares(int number) {
        return with(draft -> draft.spares = number);
    }

    /** These bounds with another number of {@code transfers}. */
    public Bounds withTransfers(int number) {
        return with(draft -> draft.transfers = number);
    }

    /** These bounds with another number of {@code leaseTicks}. */
    public Bounds withLeaseTicks(int number) {
        return with(draft -> draft.leaseTicks = number);
    }

    /** These bounds with another value of {@code finallyWithin}. */
    public Bounds withFinallyWithin(int events) {
        return with(draft -> draft.finallyWithin = events);
    }

    /** The number of voters in the first configuration. They are the servers with the lowest numbers. */
    public int founders() {
        return servers - spares;
    }

    /** Whether reads rely on leases. */
    public boolean hasLeases() {
        return leaseTicks > 0;
    }

    /** Whether the search begins after the first election. */
    public boolean beginsWithLeader() {
        return snapshots + changes + transfers + leaseTicks > 0;
    }

    /** The values that a {@code with} method can change. */
    private final class Draft {
        int snapshots = snapshots();
        int changes = changes();
        int spares = spares();
        int transfers = transfers();
        int leaseTicks = leaseTicks();
        int finallyWithin = finallyWithin();
    }

    private Bounds with(Consumer<Draft> change) {
        var draft = new Draft();
        change.accept(draft);
        return new Bounds(
                servers,
                terms,
                commands,
                reads,
                crashes,
                slowDisks,
                heartbeats,
                draft.snapshots,
                draft.changes,
                draft.spares,
                draft.transfers,
                draft.leaseTicks,
                draft.finallyWithin);
    }

    private static void require(int value, String name, int min, int max) {
        if (value < min || value > max) {
            throw new IllegalArgumentException(
                    "the number of " + name + " is " + value + ", but must be from " + min + " to " + max);
        }
    }
}
