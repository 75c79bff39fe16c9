package io.raftkv.benchmarks.compare.kv;

import io.raftkv.benchmarks.compare.Case;
import io.raftkv.benchmarks.compare.ComparisonOptions;
import io.raftkv.benchmarks.compare.ComparisonReport;
import io.raftkv.benchmarks.compare.Samples;
import io.raftkv.benchmarks.compare.Surroundings;
import io.raftkv.benchmarks.load.LoadWorkload;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code benchmarks/bin/compare kv}. */
@Command(
        name = "kv",
        mixinStandardHelpOptions = true,
        description = "Compares this server with etcd, if that is on the PATH: three processes each, on loopback.")
public final class KvCommand implements Callable<Integer> {

    @Mixin
    private final ComparisonOptions options = new ComparisonOptions();

    @Option(names = "--only-go", description = "only the rows with etcd's load generator, in half the time")
    private boolean onlyGo;

    @Option(names = "--http2", description = "compare with this server on grpc-netty, instead of etcd")
    private boolean comparesHttp2;

    @Override
    public Integer call() throws IOException, InterruptedException {
        var goClients = EtcdBenchmark.installed();
        if (onlyGo && goClients.isEmpty()) {
            System.err.println(
                    "compare: --only-go needs benchmark on the PATH; build tools/benchmark of etcd's sources");
            return ExitCode.USAGE;
        }
        var kinds = comparesHttp2 ? ServerKind.bothHttp2() : ServerKind.present();
        if (kinds.size() == 1) {
            System.err.println("compare: etcd is not on the PATH, measuring only raft-kv; to compare,"
                    + " install Debian's etcd-server (and stop its service), or a release of etcd");
        }
        var plan = options.plan(KvPlan.quick(), KvPlan.full(), KvPlan::rounds);
        var rounds = new ServerRounds(kinds, plan.rounds(), "clients");
        var samples = onlyGo ? new Samples() : rounds.run(plan.keys(), turn -> new Measurements(plan, turn).take());
        if (goClients.isPresent()) {
            rounds.run(
                            plan.keys(),
                            turn -> new GoMeasurements(
                                            plan,
                                            turn,
                                            new EtcdBenchmark(
                                                    goClients.get(),
                                                    turn.servers().endpoints()))
                                    .take())
                    .all()
                    .forEach(samples::add);
        } else {
            System.err.println(
                    "compare: etcd's load generator, benchmark, is not on the PATH, so there are no clients in"
                            + " Go; to include them, build tools/benchmark of etcd's sources");
        }
        System.out.print(report(plan, kinds).write(samples, options.directory()));
        System.err.println("compare: written to " + options.directory());
        return 0;
    }

    private static ComparisonReport report(KvPlan plan, Set<ServerKind> kinds) throws IOException {
        String heading = "Servers: " + ServerKind.describe(kinds) + "; medians of " + plan.rounds() + " rounds, "
                + plan.keys() + " keys, values of 256 B. " + Surroundings.describe() + ".";
        return new ComparisonReport("kv", heading, ServerKind.RAFTKV.title(), "clients");
    }

    /** The measurements of one kind of server in one round. */
    private record Measurements(KvPlan plan, ServerRounds.Turn turn) {

        void take() throws InterruptedException {
            Thread.sleep(plan.idle());
            measure(KvPlan.firstPuts(KvPlan.WARM_UP_CLIENTS), LoadWorkload.PUT, Duration.ZERO, plan.first());
            measure(KvPlan.firstPuts(1), LoadWorkload.PUT, Duration.ZERO, plan.duration());
            turn.load().fill(KvPlan.WARM_UP_CLIENTS);
            for (var workload : KvPlan.WORKLOADS) {
                turn.load().run(workload, KvPlan.WARM_UP_CLIENTS, Duration.ZERO, plan.warmUp(workload));
                for (int clients : KvPlan.clients(workload)) {
                    measure(new Case(workload.title(), clients), workload, plan.settle(), plan.duration());
                }
            }
        }

        private void measure(Case of, LoadWorkload workload, Duration settle, Duration duration)
                throws InterruptedException {
            turn.load().run(workload, of.concurrency(), Duration.ZERO, settle);
            turn.measure(of, () -> turn.load().run(workload, of.concurrency(), Duration.ZERO, duration));
        }
    }

    /**
     * The measurements of one kind of server in one round with clients in Go, from the first request on.
     *
     * @param program sends the requests
     */
    private record GoMeasurements(KvPlan plan, ServerRounds.Turn turn, EtcdBenchmark program) {
        private static final int MANY = KvPlan.WARM_UP_CLIENTS;

        void take() throws InterruptedException {
            long requests = plan.requests();
            Thread.sleep(plan.idle());
            long begin = System.nanoTime();
            turn.measure(KvPlan.firstPuts(MANY).withGoClients(), () -> program.put(MANY, requests));
            turn.measure(KvPlan.firstPuts(1).withGoClients(), () -> program.put(1, requests / 10));
            while (System.nanoTime() - begin < plan.load().toNanos()) {
                var _ = program.put(MANY, requests);
            }
            turn.measure(KvPlan.puts(MANY).withGoClients(), () -> program.put(MANY, 2 * requests));
            turn.measure(KvPlan.puts(1).withGoClients(), () -> program.put(1, requests / 10));
            turn.load().fill(MANY);
            for (boolean isSerializable : new boolean[] {false, true}) {
                var _ = program.get(MANY, 2 * requests, isSerializable);
                turn.measure(
                        KvPlan.gets(isSerializable).withGoClients(),
                        () -> program.get(MANY, 5 * requests, isSerializable));
            }
        }
    }
}
