package io.raftkv.benchmarks.compare.kv;

import io.raftkv.benchmarks.compare.Case;
import io.raftkv.benchmarks.compare.Measurement;
import io.raftkv.benchmarks.compare.ProcessUse;
import io.raftkv.benchmarks.compare.Sample;
import io.raftkv.benchmarks.compare.Samples;
import io.raftkv.benchmarks.load.ClosedLoop;
import java.io.IOException;
import java.util.Set;

/**
 * The rounds of a comparison of servers. In every round each kind of server has a turn, with new servers and empty
 * directories.
 *
 * @param kinds the servers to compare
 * @param rounds the number of rounds
 * @param concurrencyTitle the name of the concurrency in messages, such as clients
 */
public record ServerRounds(Set<ServerKind> kinds, int rounds, String concurrencyTitle) {

    /** Measures one kind of server in one round. */
    @FunctionalInterface
    public interface Measurements {
        void take(Turn turn) throws InterruptedException;
    }

    /** One measurement. */
    @FunctionalInterface
    public interface Load {
        Measurement run() throws InterruptedException;
    }

    /**
     * Lets all kinds of servers have their turns.
     *
     * @param keys the number of keys that the load uses
     * @return the samples of all rounds
     */
    public Samples run(int keys, Measurements measurements) throws IOException, InterruptedException {
        for (var kind : kinds) {
            ComparedServers.prepare(kind);
        }
        var samples = new Samples();
        for (int round = 1; round <= rounds; round++) {
            for (var kind : kinds) {
                try (var servers = ComparedServers.start(kind);
                        var load = servers.load(keys)) {
                    measurements.take(new Turn(this, kind, round, servers, load, samples));
                }
            }
        }
        return samples;
    }

    /**
     * The servers of one kind in one round, which are running.
     *
     * @param load clients that put and get keys
     */
    public record Turn(
            ServerRounds all, ServerKind kind, int round, ComparedServers servers, ClosedLoop load, Samples samples) {

        /** Measures a load and what the servers use meanwhile, adds the sample, and prints it. */
        public void measure(Case of, Load measured) throws InterruptedException {
            ProcessUse before = servers.use();
            Measurement measurement = measured.run();
            var sample = new Sample(
                    kind.title(), of, round, measurement, servers.use().since(before));
            samples.add(sample);
            System.err.println(sample.progress(all.rounds, all.concurrencyTitle));
        }
    }
}
