package io.raftkv.server.observe;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Metrics that also have the name which etcd, or its client for Prometheus, gives them. So dashboards and alerts for an
 * etcd work with this server, as far as they use these names.
 */
final class EtcdNames {

    private static final Map<String, String> ETCDS = Map.ofEntries(
            Map.entry("raft_has_leader", "etcd_server_has_leader"),
            Map.entry("raft_is_leader", "etcd_server_is_leader"),
            Map.entry("raft_leaders_seen_total", "etcd_server_leader_changes_seen_total"),
            Map.entry("raft_commit_index", "etcd_server_proposals_committed_total"),
            Map.entry("raft_applied_index", "etcd_server_proposals_applied_total"),
            Map.entry("raft_force_seconds", "etcd_disk_wal_fsync_duration_seconds"),
            Map.entry("raft_apply_seconds", "etcd_disk_backend_commit_duration_seconds"),
            Map.entry("raft_proposals_failed_total", "etcd_server_proposals_failed_total"),
            Map.entry("raft_proposals_pending", "etcd_server_proposals_pending"),
            Map.entry("raftkv_db_bytes", "etcd_mvcc_db_total_size_in_bytes"),
            Map.entry("raftkv_db_in_use_bytes", "etcd_mvcc_db_total_size_in_use_in_bytes"),
            Map.entry("process_files_open_files", "process_open_fds"),
            Map.entry("process_files_max_files", "process_max_fds"));

    /** A counter of the transport, which etcd has once for each peer, with the peer's id in this label. */
    private record OfPeer(String ours, String etcds, String label) {}

    private static final List<OfPeer> OF_PEERS = List.of(
            new OfPeer("raft_transport_sent_bytes_total", "etcd_network_peer_sent_bytes_total", "To"),
            new OfPeer("raft_transport_received_bytes_total", "etcd_network_peer_received_bytes_total", "From"),
            new OfPeer("raft_transport_dropped_messages_total", "etcd_network_peer_sent_failures_total", "To"));

    private static final Pattern PEER_AND_VALUE = Pattern.compile("[{,]peer=\"(?<peer>\\w+)\".*} (?<value>\\S+)");

    /** The name, without the ending of a histogram's lines, and the rest. */
    private static final Pattern LINE =
            Pattern.compile("(?<comment># (?:HELP|TYPE) )?(?<name>\\w+?)(?<rest>(?:_bucket|_count|_sum)?[ {].*)");

    private EtcdNames() {}

    /** Repeats the lines of these metrics with etcd's names, at the end. */
    static String addTo(String metrics) {
        var all = new StringBuilder(metrics);
        metrics.lines().map(LINE::matcher).forEach(line -> {
            var name = line.matches() ? ETCDS.get(line.group("name")) : null;
            if (name != null) {
                var comment = line.group("comment");
                all.append(comment == null ? "" : comment)
                        .append(name)
                        .append(line.group("rest"))
                        .append('\n');
            }
        });
        OF_PEERS.forEach(counter -> addSums(counter, metrics, all));
        return all.toString();
    }

    private static void addSums(OfPeer counter, String metrics, StringBuilder all) {
        var sums = new TreeMap<String, Double>();
        var begin = counter.ours() + "{";
        metrics.lines()
                .filter(line -> line.startsWith(begin))
                .map(PEER_AND_VALUE::matcher)
                .filter(Matcher::find)
                .forEach(line -> sums.merge(line.group("peer"), Double.valueOf(line.group("value")), Double::sum));
        if (!sums.isEmpty()) {
            all.append("# HELP %s The sum of %s for a peer\n".formatted(counter.etcds(), counter.ours()));
            all.append("# TYPE %s counter\n".formatted(counter.etcds()));
            sums.forEach((peer, sum) ->
                    all.append("%s{%s=\"%s\"} %s\n".formatted(counter.etcds(), counter.label(), peer, sum)));
        }
    }
}
