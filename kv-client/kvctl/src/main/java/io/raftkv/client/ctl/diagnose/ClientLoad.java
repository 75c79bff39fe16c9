package io.raftkv.client.ctl.diagnose;

import io.raftkv.client.internal.Finding;
import io.raftkv.client.internal.Problem;
import io.raftkv.common.PrometheusText.Series;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Finds out what the clients ask of the cluster, and whether it is too much.
 *
 * @param maxClientRate see {@link Diagnosis#findings}
 */
record ClientLoad(ClusterFacts facts, long maxClientRate, Consumer<Finding> findings) {
    /** The remedy for a member that is near its limit on connections, or has reached it. */
    static final String FEWER_CONNECTIONS =
            "look for a program that does not close its clients ('ss -tnp' on its machine lists the"
                    + " connections), or raise --max-client-connections and the limit on open files";

    private static final String FEWER_WATCHES =
            "look for a client that does not cancel its watches, or raise --max-watches and the memory";

    /** The remedies by the label of the metric. */
    private static final Map<String, String> LIMITS = Map.of(
            "connections", FEWER_CONNECTIONS,
            "streams",
                    "look for a client that does not close its streams, and for locks with many waiters, or raise --max-open-streams",
            "watches", FEWER_WATCHES);

    private static final String USAGE = "raftkv_limit_usage_ratio";
    private static final double HIGH_USAGE = 0.8;
    private static final int NOTABLE_RATE = 10;
    private static final int NOTABLE_COUNT = 1_000;

    /** For servers that do not report their limit: two thirds of what a member accepts by default. */
    private static final int MANY_WATCHES = 20_000;

    /** The cluster accepts 250 000. */
    private static final int MANY_LEASES = 200_000;

    void check() {
        checkBusiestClient();
        for (var server : facts.servers()) {
            checkRefusals(server);
            checkLimits(server);
            var metrics = server.metrics();
            double watches = metrics.value("raftkv_watches");
            count(
                    Double.isNaN(watches) ? metrics.value("etcd_debugging_mvcc_watcher_total") : watches,
                    metrics.all(USAGE).isEmpty() ? MANY_WATCHES : Integer.MAX_VALUE,
                    facts.name(server) + " has",
                    "watches",
                    FEWER_WATCHES);
        }
        count(
                facts.servers().stream()
                        .flatMap(server -> server.metrics().all("raftkv_leases").stream())
                        .mapToDouble(Series::value)
                        .max()
                        .orElse(0),
                MANY_LEASES,
                "the cluster has",
                "leases",
                "look for a client that grants a lease for each key; keys can share one");
    }

    private void checkLimits(ServerFacts server) {
        for (var usage : server.metrics().all(USAGE)) {
            if (usage.value() > HIGH_USAGE) {
                findings.accept(new Finding(
                        Problem.NEAR_LIMIT,
                        facts.name(server) + " has " + Math.round(100 * usage.value()) + " % of the "
                                + usage.label("limit") + " that it accepts",
                        LIMITS.getOrDefault(usage.label("limit"), "see kv-server/docs/limits.md")));
            }
        }
    }

    private void checkBusiestClient() {
        var rates = new TreeMap<String, Double>();
        double total = 0;
        for (var server : facts.servers()) {
            for (var client : server.metrics().all("raftkv_client_requests_per_second")) {
                rates.merge(nameOf(client), client.value(), Double::sum);
            }
            for (var all : server.metrics().all("raftkv_requests_per_second")) {
                total += all.value();
            }
        }
        var busiest =
                rates.entrySet().stream().max(Map.Entry.comparingByValue()).orElse(Map.entry("", 0.0));
        double rate = busiest.getValue();
        double share = rate / Math.max(rate, total);
        var cause = busiest.getKey() + " makes " + Math.round(rate) + " requests a second, " + Math.round(100 * share)
                + " % of all";
        if (rate > maxClientRate && share > 0.5) {
            findings.accept(new Finding(
                    Problem.RUNAWAY_CLIENT,
                    cause,
                    "look for a loop without a pause in that program, or let it watch instead of polling. If this rate"
                            + " is intended, run this command with a higher --max-client-rate"));
        } else if (rate >= NOTABLE_RATE) {
            findings.accept(new Finding(Problem.LOAD, cause + ", more than any other", ""));
        }
    }

    /** A user's label begins with the keyspace. */
    private static String nameOf(Series client) {
        var keyspace = client.label("keyspace");
        var user = client.label("user");
        if (!keyspace.isEmpty() && user.startsWith(keyspace + "/")) {
            user = user.substring(keyspace.length() + 1);
        }
        return (user.isEmpty() ? "the client" : "user " + user) + " at " + client.label("address")
                + (keyspace.isEmpty() ? "" : " in keyspace " + keyspace);
    }

    /** A full disk and the alarm NOSPACE lead to the same code, and have findings of their own. */
    private void checkRefusals(ServerFacts server) {
        double refused = server.recent().where("grpc_code", "ResourceExhausted").value("grpc_server_handled_total");
        if (refused > 0 && server.status().errors().stream().noneMatch(error -> error.contains("NOSPACE"))) {
            findings.accept(new Finding(
                    Problem.OVERLOAD,
                    facts.name(server) + " has just refused " + (long) refused + " requests because of its limits",
                    "slow down the busiest clients, or raise the limit that its log names"));
        }
        long closed = (long) server.metrics().value("raftkv_client_evictions_total");
        if (closed > 0) {
            long lately = (long) server.recent().value("raftkv_client_evictions_total");
            long count = lately > 0 ? lately : closed;
            findings.accept(new Finding(
                    lately > 0 ? Problem.OVERLOAD : Problem.LOAD,
                    facts.name(server) + (lately > 0 ? " has just closed " : " has, since it started, closed ")
                            + (count == 1 ? "the connection of a client" : count + " connections of clients")
                            + " that did not read",
                    "look for 'closed the connection of a client' in its log, which names them; if they are healthy, give"
                            + " the member a larger heap"));
        }
    }

    private void count(double count, int many, String owner, String things, String remedy) {
        var cause = owner + " " + (long) count + " " + things;
        if (count >= many) {
            findings.accept(new Finding(Problem.NEAR_LIMIT, cause, remedy));
        } else if (count >= NOTABLE_COUNT) {
            findings.accept(new Finding(Problem.LOAD, cause, ""));
        }
    }
}
