package io.raftkv.jepsen.sequence.clients;

import io.raftkv.jepsen.sequence.KvCluster;
import io.raftkv.jepsen.sequence.SequenceRun;
import java.util.HashMap;
import java.util.List;

/** Uses three servers through the library and {@code kvctl}. Odd seeds work in a named keyspace. */
public final class ClientSequence {
    private ClientSequence() {}

    public static void run(SequenceRun run) throws Exception {
        // Each command makes a new connection, so handshakes would take most of the time.
        var cluster = new KvCluster(run, List.of(), /* hasTls= */ false);
        var store = new TestedStore(run, cluster);
        run.step("start", store::start);
        var steps = new HashMap<>(new KeySteps(run, store, store.client).steps());
        steps.putAll(new HistorySteps(run, store, store.client).steps());
        steps.putAll(new LeaseSteps(run, store, store.client).steps());
        run.shuffled(1, steps);
    }
}
