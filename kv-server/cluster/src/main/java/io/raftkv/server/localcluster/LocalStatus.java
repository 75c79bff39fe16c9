package io.raftkv.server.localcluster;

import io.raftkv.common.PrometheusText;
import java.util.HashMap;
import java.util.Optional;

/**
 * The state that a server reports in its metrics.
 *
 * @param isLeader whether it leads
 * @param hasLeader whether it knows a leader
 * @param term its Raft term
 * @param appliedIndex the highest log index that its store has applied
 * @param dbBytes the size of its store
 * @param lastIndex the index of the last entry in its log
 * @param commitIndex the highest index that it knows to be committed
 */
record LocalStatus(
        boolean isLeader,
        boolean hasLeader,
        long term,
        long appliedIndex,
        long dbBytes,
        long lastIndex,
        long commitIndex) {

    /** Reads the state from the page {@code /metrics}; empty if it is not that of a server. */
    static Optional<LocalStatus> parse(String metrics) {
        var values = new HashMap<String, Double>();
        PrometheusText.parse(metrics)
                .forEach((name, all) -> all.stream()
                        .filter(series -> series.labels().isEmpty())
                        .forEach(series -> values.putIfAbsent(name, series.value())));
        if (!values.containsKey("raft_term")) {
            return Optional.empty();
        }
        return Optional.of(new LocalStatus(
                values.getOrDefault("raft_is_leader", 0.0) > 0,
                values.getOrDefault("raft_has_leader", 0.0) > 0,
                values.getOrDefault("raft_term", 0.0).longValue(),
                values.getOrDefault("raft_applied_index", 0.0).longValue(),
                values.getOrDefault("raftkv_db_bytes", 0.0).longValue(),
                values.getOrDefault("raft_last_log_index", 0.0).longValue(),
                values.getOrDefault("raft_commit_index", 0.0).longValue()));
    }
}
