package io.raftkv.client.ctl.diagnose;

import io.raftkv.client.internal.Finding;
import io.raftkv.client.internal.Problem;
import io.raftkv.common.PrometheusText.Series;
import java.util.Comparator;
import java.util.HashSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Finds trouble in the keyspaces besides the first. It uses the metrics, which need neither a login nor a majority. */
record KeyspaceHealth(ClusterFacts facts, Consumer<Finding> findings) {
    private static final String LABEL = "keyspace";
    private static final double NEARLY_FULL = 0.8;

    void check() {
        facts.servers().stream()
                .max(Comparator.comparingLong(server -> server.status().raftAppliedIndex()))
                .ifPresent(latest -> latest.metrics()
                        .all("raftkv_keyspace_condition")
                        .forEach(series -> checkCondition(series.label(LABEL), series.label("condition"))));
        facts.servers().forEach(this::checkReplicas);
        facts.servers().forEach(this::checkProgress);
    }

    private void checkCondition(String name, String condition) {
        String status = "'kvctl keyspace status " + name + "'";
        switch (condition) {
            case "no_majority" ->
                report(
                        Problem.NO_MAJORITY,
                        name,
                        "has lost its majority and serves no client",
                        "start the machines that " + status
                                + " names. If its replicas there are lost for good, run 'kvctl keyspace recover " + name
                                + "', or if none is left, 'kvctl keyspace restore " + name + " FILE --replace " + name
                                + "'");
            case "degraded" -> {
                report(
                        Problem.KEYSPACE_DEGRADED,
                        name,
                        "has fewer working replicas than it should",
                        status + " says what it waits for; stop no machine until 'kvctl member ok-to-stop' agrees");
                checkLeader(name);
            }
            case "starting" ->
                report(
                        Problem.KEYSPACE_DEGRADED,
                        name,
                        "is not known to have had a leader yet",
                        status + " says what it waits for");
            default -> checkLeader(name);
        }
    }

    /** A replica that is just joining has no leader either, so this counts only if all that answer have none. */
    private void checkLeader(String name) {
        var known = facts.servers().stream()
                .flatMap(server -> Stream.of(server.earlierMetrics(), server.metrics()))
                .flatMap(metrics -> of(name, metrics, "raftkv_keyspace_has_leader"))
                .toList();
        if (known.isEmpty() && facts.servers().stream().noneMatch(ServerFacts::servesClients)) {
            // Its condition cannot show this, because recording one needs a majority of the members.
            report(
                    Problem.NO_LEADER,
                    name,
                    "has no replica on any machine that answers",
                    "start the machines that are down");
        } else if (!known.isEmpty() && known.stream().allMatch(series -> series.value() == 0)) {
            report(
                    Problem.NO_LEADER,
                    name,
                    "has no leader",
                    "check that its machines run and reach each other; their logs name the keyspace, and 'kvctl keyspace status "
                            + name + "' says what it waits for");
        }
    }

    private void checkReplicas(ServerFacts server) {
        var full = new HashSet<String>();
        for (var alarm : server.metrics().all("raftkv_keyspace_alarms")) {
            String name = alarm.label(LABEL);
            String kvctl = "'kvctl --keyspace " + name;
            if (alarm.value() > 0 && alarm.label("alarm").equals("NOSPACE")) {
                full.add(name);
                report(
                        Problem.ALARM,
                        name,
                        "refuses puts because of the alarm NOSPACE",
                        "raise its quota with 'kvctl keyspace set " + name + " --quota', or delete keys and run "
                                + kvctl + " compaction --physical REVISION'. Then run " + kvctl
                                + " alarm disarm'");
            } else if (alarm.value() > 0) {
                report(
                        Problem.DATA_DIFFERS,
                        name,
                        "refuses writes because of the alarm " + alarm.label("alarm"),
                        kvctl
                                + " alarm list' names the replica that differs; replace it with 'kvctl keyspace move' or, if all machines have a replica,"
                                + " start its server with --rebuild-from-peers. Then run "
                                + kvctl + " alarm disarm'");
            }
        }
        for (var quota : server.metrics().all("raftkv_keyspace_quota_bytes")) {
            String name = quota.label(LABEL);
            if (quota.value() > 0
                    && !full.contains(name)
                    && of(name, server.metrics(), "raftkv_keyspace_db_bytes")
                            .anyMatch(size -> size.value() > NEARLY_FULL * quota.value())) {
                report(
                        Problem.LITTLE_SPACE,
                        name,
                        "uses most of its quota",
                        "compact it, delete keys, or run 'kvctl keyspace set " + name + " --quota'");
            }
        }
    }

    /** The condition does not show this, because the replica's machine is up. */
    private void checkProgress(ServerFacts server) {
        for (var behind : server.metrics().all("raftkv_keyspace_behind_entries")) {
            if (behind.value() > 0) {
                report(
                        Problem.MEMBER_BEHIND,
                        behind.label(LABEL),
                        "has a replica on " + facts.name(server) + " that is " + (long) behind.value()
                                + Resources.BEHIND,
                        Availability.CATCH_UP);
            }
        }
    }

    private static Stream<Series> of(String name, Metrics metrics, String metric) {
        return metrics.all(metric).stream().filter(series -> series.label(LABEL).equals(name));
    }

    private void report(Problem problem, String name, String cause, String remedy) {
        findings.accept(new Finding(problem, "the keyspace " + name + " " + cause, remedy));
    }
}
