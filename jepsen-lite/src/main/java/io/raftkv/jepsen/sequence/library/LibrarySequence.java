package io.raftkv.jepsen.sequence.library;

import io.raftkv.jepsen.sequence.VirtualTime;
import io.raftkv.jepsen.sequence.SequenceRun;
import io.raftkv.jepsen.sequence.ScenarioFailure;
import java.util.Map;
import java.util.List;
import io.raftkv.jepsen.sequence.KvCluster;
import io.raftkv.jepsen.sequence.*;
import java.util.*;
public final class LibrarySequence {
    public static void run(SequenceRun run) throws Exception {
        var cluster = KvCluster.start(run, 3, List.of());
        var client = cluster.client(cluster.config());
        run.step("users", cluster::enableAuth);
        run.shuffled(2, Map.of("put", () -> cluster.kvctl("put", "a", "b"), "kill", () -> { int n = cluster.leader(); cluster.kill(n); cluster.start(n); cluster.awaitService(); },
          "cut", () -> { int n = cluster.leader(); run.network().isolate(n); ScenarioFailure.until("another leader", () -> cluster.leader() != n); run.network().heal(); cluster.awaitService(); },
          "idle", () -> VirtualTime.sleep(java.time.Duration.ofSeconds(30))));
    }
}
