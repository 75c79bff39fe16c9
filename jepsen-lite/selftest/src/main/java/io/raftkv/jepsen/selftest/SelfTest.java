package io.raftkv.jepsen.selftest;

import io.raftkv.jepsen.run.Conditions;
import io.raftkv.jepsen.run.NodeProgram;
import io.raftkv.jepsen.run.TestSpec;
import java.util.Locale;

/** The named checks of this project's server and client. A run has those that it selects, and those that are due by its seed. */
public enum SelfTest {
    CRASH_POINTS("crash points", "a server survives a crash between any two disk operations", 100, 2),
    CLIENT_LIBRARY("client library", "writes, watches and leases are right over bad connections", 20, 3),
    ROCKSDB("RocksDB", "the real stores answer like a sorted map, and survive power losses", 100, 4),
    AVAILABILITY("service under faults", "a connected majority serves while disks or links stay slow", 10, 5),
    ISOLATED_FOLLOWER("isolated follower", "a follower that is cut off answers no linearizable request"),
    LEASE_OUTAGE("lease outage", "leases survive an outage and a jump of all clocks"),
    MEMBER_CHANGES("member changes", "a change of members that is reported as made is listed"),
    CATCH_UP("catch-up", "clients that wait at a follower are served after it installs a snapshot"),
    OPERATOR("drills", "a keyspace, snapshots, users and a restore, with real processes");

    private final String check;
    private final String description;
    private final int period;
    private final int offset;

    SelfTest(String check, String description) {
        this(check, description, 0, 0);
    }

    /** A check that takes as long as many runs, so only one in {@code period} seeds with random conditions has it. */
    SelfTest(String check, String description, int period, int offset) {
        this.check = check;
        this.description = description;
        this.period = period;
        this.offset = offset;
    }

    /**
     * The check with a name.
     *
     * @throws IllegalArgumentException if there is none; the message lists all
     */
    public static SelfTest named(String name) {
        return NodeProgram.parse(SelfTest.class, "--checks", name);
    }

    /** The name of its finding. */
    public String check() {
        return check;
    }

    public String description() {
        return description;
    }

    /** Whether a search in the simulation reaches it by its seeds alone, as a finding of its own. */
    public boolean isPeriodic() {
        return period > 0;
    }

    /** Whether it needs real processes, and not the simulation. */
    public boolean needsProcesses() {
        return this == OPERATOR;
    }

    boolean isSelected(TestSpec spec) {
        return spec.checks().contains(toString());
    }

    boolean isDue(TestSpec spec) {
        return isSelected(spec)
                || (isPeriodic()
                        && spec.conditions() == Conditions.DRAWN
                        && Math.floorMod(spec.seed(), period) == offset);
    }

    /** Counts the periods before a seed, so that a check can alternate between variants. */
    long round(long seed) {
        return Math.floorDiv(seed, period);
    }

    /** The name for {@code --checks}. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
