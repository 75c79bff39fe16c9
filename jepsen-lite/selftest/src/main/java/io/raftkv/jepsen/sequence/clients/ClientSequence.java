package io.raftkv.jepsen.sequence.clients;

import io.raftkv.jepsen.sequence.KvCluster;
import io.raftkv.jepsen.sequence.SequenceRun;
import java.util.HashMap;

/** Uses three servers through the library and {@code kvctl}. Odd seeds work in a named keyspace. */
public final class ClientSequence {
    private ClientSequence() {}

    public static void run(SequenceRun run) throws Exception {
        // Each command makes a new connection, so handshakes would take most of the time.
        var cluster = new KvCluster(run, AccessSteps.serverFlags(run), /* hasTls= */ false);
        var store = new TestedStore(run, cluster);
        for (int server : TestedStore.SERVERS) {
            cluster.flagsOf(server).add("--audit-log-path=" + AccessSteps.auditLog(cluster, server));
        }
        run.step("start", store::start);
        var steps = new HashMap<>(new KeySteps(run, store, store.client).steps());
        steps.putAll(new HistorySteps(run, store, store.client).steps());
        steps.putAll(new LeaseSteps(run, store, store.client).steps());
        steps.putAll(new UserSteps(run, store).steps());
        run.shuffled(1, steps);
    }
}
