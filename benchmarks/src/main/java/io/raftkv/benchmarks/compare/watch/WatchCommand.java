package io.raftkv.benchmarks.compare.watch;

import com.google.protobuf.ByteString;
import io.raftkv.benchmarks.compare.ComparisonOptions;
import io.raftkv.benchmarks.compare.ComparisonReport;
import io.raftkv.benchmarks.compare.Measurement;
import io.raftkv.benchmarks.compare.Surroundings;
import io.raftkv.benchmarks.compare.kv.ServerKind;
import io.raftkv.benchmarks.compare.kv.ServerRounds;
import io.raftkv.benchmarks.load.ClosedLoop;
import io.raftkv.benchmarks.load.LoadWorkload;
import io.raftkv.client.KvClient;
import io.raftkv.client.KvClientConfig;
import io.raftkv.client.Put;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.ConcurrentHistogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code benchmarks/bin/compare watch}. */
@Command(
        name = "watch",
        mixinStandardHelpOptions = true,
        description =
                "Compares watches and leases with etcd's, if that is on the PATH: three processes each, on loopback.")
public final class WatchCommand implements Callable<Integer> {
    private static final long MAX_DELAY_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final String CONCURRENCY = "clients or watches";
    private static final int KEYS = 1_000;
    private static final ByteString WATCHED = ByteString.copyFromUtf8("watched");
    private static final ByteString VALUE = ByteString.copyFrom(new byte[256]);

    @Mixin
    private final ComparisonOptions options = new ComparisonOptions();

    @Override
    public Integer call() throws IOException, InterruptedException {
        var kinds = ServerKind.present();
        var plan = options.plan(WatchPlan.quick(), WatchPlan.full(), WatchPlan::rounds);
        var samples = new ServerRounds(kinds, plan.rounds(), CONCURRENCY)
                .run(KEYS, turn -> new Measurements(plan, turn).take());
        var report = new ComparisonReport(
                "watch",
                "Watches and leases: " + ServerKind.describe(kinds) + "; medians of " + plan.rounds()
                        + " rounds, values of 256 B, " + plan.leases() + " leases. " + Surroundings.describe() + ".",
                ServerKind.RAFTKV.title(),
                CONCURRENCY);
        System.out.print(report.write(samples, options.directory()));
        System.err.println("compare: written to " + options.directory());
        return 0;
    }

    /** The measurements of one kind of server in one round. */
    private record Measurements(WatchPlan plan, ServerRounds.Turn turn) {

        void take() throws InterruptedException {
            turn.load().run(LoadWorkload.PUT, WatchPlan.CLIENTS, Duration.ZERO, plan.warmUp());
            for (int watches : plan.watches()) {
                try (var opened = new CountedWatches(endpoints(), watches, WATCHED, ByteString.EMPTY)) {
                    long before =
                            events(opened, plan.duration().dividedBy(3), 0).puts();
                    turn.measure(
                            WatchPlan.events(watches),
                            () -> events(opened, plan.duration(), before).measured());
                }
            }
            int watches = plan.watches().getLast();
            try (var opened =
                    new CountedWatches(endpoints(), watches, ClosedLoop.key(0), ByteString.copyFromUtf8("key."))) {
                opened.awaitEvents(0);
                turn.measure(
                        WatchPlan.watchedPuts(watches),
                        () -> turn.load().run(LoadWorkload.PUT, WatchPlan.CLIENTS, Duration.ZERO, plan.duration()));
            }
            try (var leases = new LeaseLoad(endpoints())) {
                turn.measure(WatchPlan.grants(), () -> leases.grant(plan.leases(), WatchPlan.CLIENTS));
                turn.measure(WatchPlan.keepAlives(), () -> leases.keepAlive(WatchPlan.CLIENTS));
            }
        }

        private List<String> endpoints() {
            return turn.servers().endpoints();
        }

        /** Puts the watched key again and again, each time after all watches have received the event. */
        private Events events(CountedWatches watches, Duration duration, long before) throws InterruptedException {
            var delays = new ConcurrentHistogram(MAX_DELAY_NANOS, 3);
            long begin = System.nanoTime();
            long puts = before;
            try (var client = new KvClient(KvClientConfig.of(endpoints().toArray(String[]::new)))) {
                while (System.nanoTime() - begin < duration.toNanos()) {
                    long sentAt = System.nanoTime();
                    watches.onEvent(now -> delays.recordValue(Math.min(now - sentAt, MAX_DELAY_NANOS)));
                    client.put(Put.of(WATCHED, VALUE));
                    watches.awaitEvents(++puts);
                }
            }
            return new Events(puts, Measurement.of(delays, 0, System.nanoTime() - begin));
        }
    }

    /**
     * The events of one number of watches.
     *
     * @param puts the number of puts since the watches were opened
     */
    private record Events(long puts, Measurement measured) {}
}
