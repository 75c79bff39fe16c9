package io.raftkv.benchmarks.compare.pace;

import io.raftkv.benchmarks.compare.Case;
import io.raftkv.benchmarks.compare.ComparisonOptions;
import io.raftkv.benchmarks.compare.ComparisonReport;
import io.raftkv.benchmarks.compare.Surroundings;
import io.raftkv.benchmarks.compare.kv.ComparedServers;
import io.raftkv.benchmarks.compare.kv.ServerKind;
import io.raftkv.benchmarks.compare.kv.ServerRounds;
import io.raftkv.benchmarks.compare.watch.CountedWatches;
import io.raftkv.benchmarks.load.ClosedLoop;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code benchmarks/bin/compare pace}. */
@Command(
        name = "pace",
        mixinStandardHelpOptions = true,
        description =
                "Compares this server with etcd, if that is on the PATH, at 100 and 1,000 writes a second, from the"
                        + " first second on.")
public final class PaceCommand implements Callable<Integer> {

    private static final String CONCURRENCY = "clients";

    @Mixin
    private final ComparisonOptions options = new ComparisonOptions();

    @Option(names = "--http2", description = "compare with this server on grpc-netty, instead of etcd")
    private boolean comparesHttp2;

    @Override
    public Integer call() throws IOException, InterruptedException {
        var kinds = comparesHttp2 ? ServerKind.bothHttp2() : ServerKind.present();
        var plan = options.plan(PacePlan.quick(), PacePlan.full(), PacePlan::rounds);
        warmUpTheGenerator();
        var rounds = new ServerRounds(kinds, plan.rounds(), CONCURRENCY);
        var samples = rounds.run(1, turn -> measurePuts(plan, turn));
        rounds.run(1, turn -> measureMix(plan, turn)).all().forEach(samples::add);
        String heading = "At the pace of real use: " + ServerKind.describe(kinds) + "; medians of " + plan.rounds()
                + " rounds. " + Surroundings.describe() + ".";
        var report = new ComparisonReport("pace", heading, ServerKind.RAFTKV.title(), CONCURRENCY);
        System.out.print(report.write(samples, options.directory()));
        System.err.println("compare: written to " + options.directory());
        return 0;
    }

    /** Warms up the load generator, so that the first servers measured do not share the cores with this JVM's JIT compilers. */
    private static void warmUpTheGenerator() throws IOException, InterruptedException {
        ComparedServers.prepare(ServerKind.RAFTKV);
        System.err.println("compare: warming up the load generator");
        try (var servers = ComparedServers.start(ServerKind.RAFTKV);
                var requests = new Requests(servers.endpoints());
                var watches = watchAllKeys(servers)) {
            watches.awaitEvents(0);
            Pace.keep(1_000, Duration.ofSeconds(12), requests::likeAnApiServer);
            Pace.keep(1_000, Duration.ofSeconds(6), requests::put);
        }
    }

    private static void measurePuts(PacePlan plan, ServerRounds.Turn turn) throws InterruptedException {
        try (var requests = new Requests(turn.servers().endpoints())) {
            measureTwice(plan, turn, PacePlan.FIRST_PUTS, PacePlan.LATER_PUTS, 100, requests::put);
            turn.measure(PacePlan.MANY_PUTS, () -> Pace.keep(1_000, plan.duration(), requests::put));
        }
    }

    private static void measureMix(PacePlan plan, ServerRounds.Turn turn) throws InterruptedException {
        try (var requests = new Requests(turn.servers().endpoints());
                var watches = watchAllKeys(turn.servers())) {
            watches.awaitEvents(0);
            measureTwice(plan, turn, PacePlan.FIRST_MIX, PacePlan.LATER_MIX, 200, requests::likeAnApiServer);
        }
    }

    /** One watch on each server, as three API servers have. */
    private static CountedWatches watchAllKeys(ComparedServers servers) throws InterruptedException {
        return new CountedWatches(
                servers.endpoints(), servers.endpoints().size(), ClosedLoop.key(0), Requests.AFTER_ALL_KEYS);
    }

    private static void measureTwice(
            PacePlan plan,
            ServerRounds.Turn turn,
            Case first,
            Case later,
            int perSecond,
            Supplier<CompletableFuture<?>> request)
            throws InterruptedException {
        turn.measure(first, () -> Pace.keep(perSecond, plan.duration(), request));
        Pace.keep(perSecond, plan.between(), request);
        turn.measure(later, () -> Pace.keep(perSecond, plan.duration(), request));
    }

    /**
     * The measurements at the pace of real use. In every round, each load begins on new servers with empty directories.
     *
     * @param rounds the number of rounds
     * @param duration the duration of each measurement. The first begins as soon as the servers accept a write
     * @param between how long the load continues between the first measurement and the later one
     */
    record PacePlan(int rounds, Duration duration, Duration between) {

        static final Case FIRST_PUTS = new Case("100 puts/s, at first", 0);
        static final Case LATER_PUTS = new Case("100 puts/s, later", 0);
        static final Case MANY_PUTS = new Case("1,000 puts/s, later", 0);
        static final Case FIRST_MIX = new Case("API server, 200 requests/s, at first", 0);
        static final Case LATER_MIX = new Case("API server, 200 requests/s, later", 0);

        /** Three rounds, which take twenty minutes. The later measurements begin after a minute. */
        static PacePlan full() {
            return new PacePlan(3, Duration.ofSeconds(20), Duration.ofSeconds(40));
        }

        /** One round, which takes three minutes. */
        static PacePlan quick() {
            return new PacePlan(1, Duration.ofSeconds(10), Duration.ofSeconds(10));
        }

        /** The same plan with another number of rounds. */
        PacePlan rounds(int other) {
            return new PacePlan(other, duration, between);
        }
    }
}
