package io.raftkv.jepsen.sim.internal;

import io.raftkv.jepsen.nemesis.Step;
import io.raftkv.jepsen.nemesis.internal.FaultTraits;
import io.raftkv.jepsen.run.Conditions;
import io.raftkv.jepsen.run.Plan;
import io.raftkv.jepsen.run.TestSpec;
import io.raftkv.raft.core.RaftConfig;
import io.raftkv.raft.core.ReadPolicy;
import io.raftkv.raft.node.RaftNodeConfig;
import io.raftkv.raft.sim.Fault;
import io.raftkv.raft.storage.StorageOptions;
import io.raftkv.server.state.StoreLimits;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/**
 * The {@link Conditions} of one run in detail.
 *
 * @param servers changes the usual configuration of a server
 * @param stores the limits of the stores
 * @param timeout how long a client waits for an answer
 * @param loyal this many clients, the first ones, always use the same server
 * @param crowd how many requests extra clients send in a second, all to the same server
 */
public record RunSettings(
        UnaryOperator<RaftNodeConfig> servers, StoreLimits stores, Duration timeout, int loyal, int crowd) {

    /** Clients wait for 2 s and choose another server for each request. */
    static final RunSettings USUAL =
            new RunSettings(UnaryOperator.identity(), StoreLimits.DEFAULTS, Duration.ofSeconds(2), 0, 0);

    /** Separates these random numbers from all others of the seed. */
    private static final long STREAM = 0x5EED_C0DE;

    /** The most that the fault {@code clock-drift} makes a clock deviate. */
    private static final double MAX_CLOCK_DRIFT = 0.2;

    public static RunSettings of(Plan plan) {
        TestSpec spec = plan.spec();
        if (spec.conditions() == Conditions.USUAL) {
            return USUAL;
        }
        var random = new SplittableRandom(spec.seed() ^ STREAM);
        long limits = random.nextLong();
        // A shrunk plan lacks some faults of its seed, and must keep its servers all the same.
        boolean allowsLeases = plan.schedule().and(spec.schedule()).steps().stream()
                .map(Step::fault)
                .allMatch(RunSettings::keepsClocksInBounds);
        return new RunSettings(
                usual -> embedded(
                        configure(usual, new SplittableRandom(limits)), new SplittableRandom(limits + 1), allowsLeases),
                storeLimits(new SplittableRandom(~limits)),
                Duration.ofSeconds(1L << random.nextInt(4)),
                random.nextInt(spec.clients() + 1),
                random.nextInt(3) == 0 ? (int) power(random, 2, 9) : 0);
    }

    private static boolean keepsClocksInBounds(Fault fault) {
        return switch (fault) {
            case Fault.ClockDrift(var target, long parts) -> Math.abs(parts) / 1e6 <= MAX_CLOCK_DRIFT;
            default -> !FaultTraits.of(fault).isOfClock();
        };
    }

    /** Sets what only programs that embed the library can choose, each in some of the runs. */
    private static RaftNodeConfig embedded(RaftNodeConfig config, RandomGenerator random, boolean allowsLeases) {
        RaftConfig raft = config.raft();
        if (random.nextInt(4) == 0 && allowsLeases) {
            raft = raft.withReadPolicy(new ReadPolicy.Lease(MAX_CLOCK_DRIFT));
        }
        if (random.nextInt(4) == 0) {
            var ofServer = new SplittableRandom(random.nextLong() + raft.self());
            raft = raft.withPriority(ofServer.nextInt(1, RaftConfig.HIGHEST_PRIORITY + 1));
        }
        if (random.nextInt(8) == 0) {
            raft = raft.withElections(RaftConfig.Elections.WITHOUT_PRE_VOTE);
        }
        boolean hasOtherLimits = random.nextInt(4) == 0;
        return new RaftNodeConfig(
                config.clusterId(),
                raft,
                config.storage(),
                hasOtherLimits ? (int) power(random, 4, 11) : config.maxPendingRequests(),
                config.maxCommandBytes(),
                hasOtherLimits ? raft.electionTimeout().plusMillis(random.nextLong(6_000)) : config.requestTimeout(),
                config.persistEvery(),
                config.snapshots());
    }

    private static StoreLimits storeLimits(RandomGenerator random) {
        boolean hasCache = random.nextBoolean();
        return new StoreLimits(
                (int) power(random, 0, 11),
                hasCache ? StoreLimits.DEFAULTS.recentVersionsBytes() : 0,
                power(random, 0, 25),
                power(random, 4, 20),
                random.nextInt(4));
    }

    /** All servers of a run have the same limits, also after a restart. */
    private static RaftNodeConfig configure(RaftNodeConfig usual, RandomGenerator random) {
        var electionTimeout = Duration.ofMillis(random.nextLong(300, 2_000));
        var raft = usual.raft()
                .withTimers(electionTimeout, electionTimeout.dividedBy(random.nextLong(3, 12)))
                .withWindows(new RaftConfig.Windows(
                        power(random, 7, 13),
                        1 << random.nextInt(6),
                        power(random, 9, 15),
                        power(random, 13, 18),
                        random.nextBoolean() ? 0 : power(random, 8, 16)))
                .withRetainedEntries(random.nextInt(50));
        int chunk = (int) power(random, 6, 11);
        // Each file of the log costs several forces. With smaller ones, a slow disk would be busy for minutes after an
        // overload.
        var storage = new StorageOptions(power(random, 12, 17), power(random, 0, 14));
        return new RaftNodeConfig(
                usual.clusterId(),
                raft,
                storage,
                usual.maxPendingRequests(),
                usual.maxCommandBytes(),
                usual.requestTimeout(),
                new RaftNodeConfig.PersistEvery(power(random, 1, 9), 1 << 20),
                new RaftNodeConfig.Snapshots(
                        chunk,
                        chunk * power(random, 0, 4),
                        Long.MAX_VALUE,
                        usual.snapshots().giveUpAfter(),
                        power(random, 12, 21)));
    }

    /** A power of two with an exponent from {@code least} to {@code most - 1}. */
    private static long power(RandomGenerator random, int least, int most) {
        return 1L << random.nextInt(least, most);
    }
}
