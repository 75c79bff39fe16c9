package io.raftkv.raft.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.raftkv.raft.core.ReadPolicy;
import io.raftkv.raft.node.RaftNodeConfig;
import io.raftkv.raft.sim.RandomFaults.Subject;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Whole servers under random faults, seed by seed: P Figure 3, and what clients are promised. For a longer search: {@code
 * -Draftkv.sim.seeds=2000 -Draftkv.sim.seed=N}.
 */
@ExtendWith(SilentNodes.class)
class RandomFaultsTest {

    private static final int SEEDS = Integer.getInteger("raftkv.sim.seeds", 60);
    private static final long FIRST_SEED = Long.getLong("raftkv.sim.seed", 1);
    private static final int LAST_EVENTS = 60;
    private static final Set<Subject> EVERYTHING = Set.of(Subject.values());

    @Test
    void threeServersKeepTheFiveGuaranteesAndTheirPromises() {
        runSeeds(3, FIRST_SEED);
    }

    @Test
    void fiveServersKeepTheFiveGuaranteesAndTheirPromises() {
        runSeeds(5, FIRST_SEED + 1_000_000);
    }

    @Test
    void recoveryKeepsEveryAcknowledgedWriteThatASurvivorHad() {
        long writes = 0;
        for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
            int servers = seed % 2 == 0 ? 3 : 5;
            try {
                writes += new FaultyRun(seed, servers, FaultyRun.randomFaults(seed, servers, EVERYTHING), 0)
                        .runAndLoseTheMajority();
            } catch (RuntimeException | Error e) {
                throw new AssertionError("recovery fails with -Draftkv.sim.seed=" + seed + " -Draftkv.sim.seeds=1", e);
            }
        }
        System.out.printf("recovery: %d seeds, %d acknowledged writes on surviving disks%n", SEEDS, writes);
        assertThat(writes).as("acknowledged writes").isGreaterThan(SEEDS * 20L);
    }

    /** Lease reads rely on the clocks, so those stay right. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void falseHintsThatTheLeaderIsDeadBreakNoPromise(boolean hasLeaseReads) {
        var subjects = EnumSet.complementOf(EnumSet.of(Subject.CLOCKS));
        long reads = 0;
        for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
            int servers = seed % 4 == 0 ? 5 : 3;
            var run = new FaultyRun(
                    seed,
                    servers,
                    FaultyRun.randomFaults(seed, servers, subjects),
                    0,
                    config -> hasLeaseReads ? withLeaseReads(config) : config);
            run.scheduleFalseHints();
            assertThatCode(run::run)
                    .as("-Draftkv.sim.seed=%d -Draftkv.sim.seeds=1", seed)
                    .doesNotThrowAnyException();
            reads += run.readsServed();
        }
        assertThat(reads).as("reads served").isGreaterThan(SEEDS * 40L);
    }

    @Test
    void sameSeedGivesTheSameTraceByteForByte() {
        for (long seed = 1; seed <= 3; seed++) {
            assertThat(traceOf(seed)).isEqualTo(traceOf(seed)).contains("S1", "AppendEntries");
        }
        assertThat(traceOf(1)).isNotEqualTo(traceOf(2));
    }

    private static RaftNodeConfig withLeaseReads(RaftNodeConfig usual) {
        return new RaftNodeConfig(
                usual.clusterId(),
                usual.raft().withReadPolicy(new ReadPolicy.Lease(0.01)),
                usual.storage(),
                usual.maxPendingRequests(),
                usual.maxCommandBytes(),
                usual.requestTimeout(),
                usual.persistEvery(),
                usual.snapshots());
    }

    private static String traceOf(long seed) {
        var run = new FaultyRun(seed, 3, FaultyRun.randomFaults(seed, 3, EVERYTHING), Integer.MAX_VALUE);
        run.run();
        return String.join("\n", run.trace().lines());
    }

    private static void runSeeds(int servers, long firstSeed) {
        long events = 0;
        long writes = 0;
        long reads = 0;
        for (long seed = firstSeed; seed < firstSeed + SEEDS; seed++) {
            FaultSchedule faults = FaultyRun.randomFaults(seed, servers, EVERYTHING);
            var run = new FaultyRun(seed, servers, faults, 0);
            try {
                run.run();
            } catch (RuntimeException | Error e) {
                throw new AssertionError(explain(seed, servers, faults), e);
            }
            events += run.events();
            writes += run.acknowledgedWrites();
            reads += run.readsServed();
        }
        System.out.printf(
                "%d servers: %d seeds, %d events, %d acknowledged writes, %d reads%n",
                servers, SEEDS, events, writes, reads);
        assertThat(writes).as("acknowledged writes").isGreaterThan(SEEDS * 100L);
        assertThat(reads).as("reads served").isGreaterThan(SEEDS * 40L);
    }

    /** Looks for the fewest faults that make it fail, and says how to see that again. */
    private static String explain(long seed, int servers, FaultSchedule faults) {
        FaultSchedule fewest = faults.shrink(fewer -> fails(new FaultyRun(seed, servers, fewer, 0)));
        var last = new FaultyRun(seed, servers, fewest, LAST_EVENTS);
        String how = fails(last) ? "" : " (but not any more)";
        return "new FaultyRun(" + seed + ", " + servers + ", FaultSchedule.parse(\"\"\"\n" + fewest + "\n\"\"\"), "
                + LAST_EVENTS + ").run() fails" + how + ". The last events:\n"
                + String.join("\n", last.trace().lines());
    }

    private static boolean fails(FaultyRun run) {
        try {
            run.run();
            return false;
        } catch (RuntimeException | Error e) {
            return true;
        }
    }
}
