package io.raftkv.benchmarks.growth;

import io.raftkv.benchmarks.compare.Measurement;
import io.raftkv.benchmarks.compare.ProcessUse;
import io.raftkv.benchmarks.compare.kv.ComparedServers;
import io.raftkv.benchmarks.load.ClosedLoop;
import io.raftkv.benchmarks.load.LoadWorkload;
import java.time.Duration;
import java.util.Locale;

/**
 * Runs and measures clients. For use by one thread.
 *
 * @param servers the servers
 * @param clients the clients
 * @param plan the durations
 */
record Load(ComparedServers servers, ClosedLoop clients, GrowthPlan plan) {

    /** The number of clients for filling the store and for warming up. */
    private static final int WARM_UP_CLIENTS = 256;

    private static final double NANOS_PER_SECOND = 1e9;
    private static final double NANOS_PER_MILLI = 1e6;
    private static final double NANOS_PER_MICRO = 1e3;

    /** The name of the column with operations per second. */
    static String perSecond(LoadWorkload workload) {
        return workload.title() + "/s";
    }

    /** Puts every key once. Failed puts count as errors of the curve. */
    void fill(Curve curve) throws InterruptedException {
        curve.addErrors(clients.fill(WARM_UP_CLIENTS).errors());
    }

    /** Runs puts and gets that are not measured. */
    void warmUp(Duration duration) throws InterruptedException {
        clients.run(LoadWorkload.MIXED, WARM_UP_CLIENTS, Duration.ZERO, duration);
    }

    /** Measures the throughput and latency of a workload, and the servers' processor time. */
    Measurement measure(LoadWorkload workload, int count, Curve curve, int round, long at) throws InterruptedException {
        clients.run(workload, count, Duration.ZERO, plan.settle());
        ProcessUse before = servers.use();
        var measured = clients.run(workload, count, Duration.ZERO, plan.duration());
        ProcessUse used = servers.use().since(before);

        double perSecond = measured.operations() * NANOS_PER_SECOND / measured.nanos();
        curve.add(round, at, perSecond(workload), perSecond);
        curve.add(round, at, "p50 ms of " + workload.title(), measured.p50() / NANOS_PER_MILLI);
        curve.add(round, at, "p99 ms of " + workload.title(), measured.p99() / NANOS_PER_MILLI);
        curve.add(
                round, at, "CPU µs of " + workload.title(), used.cpuNanos() / NANOS_PER_MICRO / measured.operations());
        curve.addErrors(measured.errors());
        System.err.println(String.format(
                Locale.ROOT,
                "growth: %s, round %d: %s: %.0f %s, p99 %.2f ms",
                curve.part(),
                round,
                curve.label(at),
                perSecond,
                perSecond(workload),
                measured.p99() / NANOS_PER_MILLI));
        return measured;
    }
}
