package io.raftkv.jepsen.sequence.operator;

import static io.raftkv.jepsen.sequence.ScenarioFailure.requireEqual;
import static io.raftkv.jepsen.sequence.ScenarioFailure.requireThrows;
import static io.raftkv.jepsen.sequence.operator.Operator.DEFAULT;

import io.raftkv.client.KvClient;
import io.raftkv.client.KvException;
import io.raftkv.jepsen.sequence.KvCluster;
import io.raftkv.jepsen.sequence.SequenceRun;
import io.raftkv.jepsen.sequence.SequenceRun.Step;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Follows the runbooks in a random order. After each, the cluster must equal its model and accept more writes. After
 * a recovery, and at the end, all servers are killed and compared again. Two successive seeds share the runbooks.
 */
public final class OperatorSequence {

    static final int SNAPSHOT_COUNT = 20;
    private static final List<String> FLAGS =
            List.of("--snapshot-count=" + SNAPSHOT_COUNT, "--snapshot-catchup-entries=5", "--corrupt-check-time=7s");

    private OperatorSequence() {}

    /** Runs the sequence of one seed. */
    public static void run(SequenceRun run) throws Exception {
        var cluster = KvCluster.start(run, 1, FLAGS);
        var operator = new Operator(run, cluster, takesTurn(run, 2));
        var reports = new Reports(operator, cluster);
        var members = new MemberSteps(operator, run, cluster, reports);
        var keyspaces = new KeyspaceSteps(operator, run, cluster, reports);
        var maintenance = new MaintenanceSteps(operator, run, cluster, reports);
        var recovery = new RecoverySteps(operator, run, cluster, reports);
        // This comes first, because waiting costs least with one server.
        run.step("compact automatically", () -> {
            run.step("retain history", takesTurn(run, 4) ? maintenance::retainPeriod : maintenance::retainRevisions);
            operator.checkContents();
            operator.restart(1);
        });
        run.step("add members and keyspaces", () -> {
            keyspaces.fill(DEFAULT);
            keyspaces.advanceRevision(DEFAULT);
            if (operator.hasAuth) {
                cluster.enableAuth();
            }
            operator.grow();
            reports.awaitReady();
            List.of("events", "orders").forEach(keyspaces::add);
            operator.work(15);
            reports.awaitReady();
        });
        Map<String, Step> some = Map.of(
                "exchange a member",
                members::exchange,
                "partition the cluster",
                members::partition,
                "rebuild a member",
                members::rebuild,
                "recover a keyspace",
                keyspaces::recover,
                "remove a keyspace",
                keyspaces::remove,
                "exceed a quota",
                maintenance::exceedQuota,
                "restore a backup",
                recovery::restore,
                "recover from survivors",
                recovery::recover);
        Map<String, Step> others = Map.of(
                "replace a machine",
                members::replace,
                "catch up by snapshots",
                members::catchUp,
                "drain a machine",
                keyspaces::drain,
                "restore a keyspace",
                keyspaces::restore,
                "repair a corrupt member",
                maintenance::corrupt,
                "repair a split brain",
                recovery::splitBrain,
                "force a new cluster",
                recovery::forceNewCluster);
        var steps = new TreeMap<>(takesTurn(run, 4) ? some : others);
        steps.replaceAll((name, step) -> () -> {
            step.run();
            reports.awaitReady();
            operator.checkContents();
            operator.work(4);
            if (name.matches("(recover|restore|force) .*")) {
                checkAfterCrash(operator, reports);
            }
        });
        run.shuffled(1, steps);
        run.step("kill all servers", () -> checkAfterCrash(operator, reports));
        run.step("move the leader", members::moveLeader);
        run.step("read the reports", reports::checkStatus);
    }

    /** True for seed 1 and false for seed 2. The order reverses after each period, so all combinations occur. */
    private static boolean takesTurn(SequenceRun run, int period) {
        return (run.seed() + (run.seed() - 1) / period) % 2 != 0;
    }

    private static void checkAfterCrash(Operator operator, Reports reports) throws Exception {
        var cluster = operator.cluster;
        cluster.start(operator.killAll());
        reports.awaitReady();
        operator.checkContents();
        for (String name : operator.hasAuth ? operator.models.keySet() : Set.<String>of()) {
            try (var user = new KvClient(cluster.config().withKeyspace(name).credentials("user0", "user0"))) {
                var refusal = requireThrows("a forbidden read in " + name, KvException.class, () -> user.get("key/0"));
                requireEqual("the answer to a forbidden read in " + name, refusal.code(), "PERMISSION_DENIED");
            }
        }
    }
}
