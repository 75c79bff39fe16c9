package io.raftkv.client.ctl.diagnose;

import io.raftkv.client.internal.Finding;
import io.raftkv.client.internal.Problem;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Finds backups that have failed or are missing. The servers count only since their start, so these are notes. */
record SentBackups(ClusterFacts facts, Consumer<Finding> findings) {
    /** A daily backup is due, as for the alert NoBackup. */
    private static final Duration DUE = Duration.ofHours(26);

    private static final int MAX_NAMED = 5;

    void check() {
        var sent = new TreeMap<String, Double>();
        for (var server : facts.servers()) {
            byKeyspace(server, "sent").forEach((keyspace, count) -> sent.merge(keyspace, count, Double::sum));
            var failed = byKeyspace(server, "failed");
            failed.values().removeIf(count -> count == 0);
            if (!failed.isEmpty()) {
                findings.accept(new Finding(
                        Problem.BACKUP,
                        facts.name(server) + " has, since it started, failed to send a current backup of "
                                + some(failed.keySet()),
                        "see its log, and check the last backup with kvutl snapshot status"));
            }
        }
        sent.values().removeIf(count -> count > 0);
        if (!sent.isEmpty() && haveAllCountedLongEnough()) {
            findings.accept(new Finding(
                    Problem.BACKUP,
                    "no replica has, since it started, sent a backup of " + some(sent.keySet()),
                    "run kvctl snapshot save --all-keyspaces every day"));
        }
    }

    /** A member that is down, has restarted or does not count may have sent the backups. */
    private boolean haveAllCountedLongEnough() {
        long latestStart = facts.now().minus(DUE).getEpochSecond();
        return facts.servers().size() == facts.members().size()
                && facts.servers().stream()
                        .allMatch(server -> server.metrics().value("process_start_time_seconds") < latestStart
                                && !byKeyspace(server, "sent").isEmpty());
    }

    private static Map<String, Double> byKeyspace(ServerFacts server, String outcome) {
        var counts = new TreeMap<String, Double>();
        var metrics = server.metrics();
        metrics.all("raftkv_backups_" + outcome + "_total").forEach(each -> counts.put("default", each.value()));
        metrics.all("raftkv_keyspace_backups_" + outcome + "_total")
                .forEach(each -> counts.merge(each.label("keyspace"), each.value(), Double::sum));
        return counts;
    }

    private static String some(Collection<String> keyspaces) {
        int others = keyspaces.size() - MAX_NAMED;
        return (keyspaces.size() == 1 ? "the keyspace " : "the keyspaces ")
                + String.join(", ", keyspaces.stream().limit(MAX_NAMED).toList())
                + (others > 0 ? " and " + others + " more" : "");
    }
}
