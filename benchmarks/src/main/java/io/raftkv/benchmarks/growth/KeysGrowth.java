package io.raftkv.benchmarks.growth;

import io.raftkv.benchmarks.compare.kv.ComparedServers;
import io.raftkv.benchmarks.compare.kv.ServerKind;
import io.raftkv.benchmarks.load.LoadWorkload;
import java.io.IOException;
import java.util.List;

/**
 * Puts and linearizable gets of random keys, for growing numbers of keys in the same cluster. New servers for each size
 * would have compiled more code the longer they were filled, which would hide the cost of a larger store. Some of this
 * effect remains, so the warm-up is long.
 */
final class KeysGrowth {

    private static final int CLIENTS = 64;

    private KeysGrowth() {}

    static Curve measure(GrowthPlan plan) throws IOException, InterruptedException {
        var workloads = List.of(LoadWorkload.PUT, LoadWorkload.LINEARIZABLE_GET);
        var curve = new Curve(
                Part.KEYS,
                "Keys: the same three servers for all rows, warmed up for "
                        + plan.warmUpForKeys().toSeconds() + " s and still becoming faster from row to row, "
                        + CLIENTS
                        + " clients, values of 256 B, random existing keys. The store keeps every put as a version,"
                        + " including those of the warm-up. Its size is that of the files of one server, without data"
                        + " that is only in memory.",
                new Curve.Axis("keys", Long::toString),
                new Curve.Drawn(
                        "Operations per second by number of keys",
                        workloads.stream().map(Load::perSecond).toList()));
        try (var servers = ComparedServers.start(ServerKind.RAFTKV)) {
            warmUp(plan, servers, curve);
            for (int keys : plan.keys()) {
                try (var clients = servers.load(keys)) {
                    System.err.println("growth: keys: putting " + keys);
                    var load = new Load(servers, clients, plan);
                    load.fill(curve);
                    for (var workload : workloads) {
                        load.measure(workload, CLIENTS, curve, 1, keys);
                    }
                }
                curve.add(1, keys, "store MiB", DataFiles.of(servers, 0).storeMib());
            }
        }
        return curve;
    }

    private static void warmUp(GrowthPlan plan, ComparedServers servers, Curve curve) throws InterruptedException {
        try (var clients = servers.load(plan.keys().getFirst())) {
            var load = new Load(servers, clients, plan);
            load.fill(curve);
            load.warmUp(plan.warmUpForKeys());
        }
    }
}
