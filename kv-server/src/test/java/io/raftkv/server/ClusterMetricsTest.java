package io.raftkv.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterMetricsTest {

    @TempDir
    Path directory;

    private final List<TestServers.Place> places =
            Stream.of("a", "b", "c").map(TestServers::place).toList();

    /** etcd's alert fires at four, so counting the loss of a leader and each new term would make it fire at two. */
    @Test
    void aChangeOfLeaderCountsOnce() {
        try (var servers = new TestServers(directory)) {
            servers.form(places);
            try (var client = TestServers.client(places)) {
                var leader = TestServers.awaitLeader(client, places);
                var others =
                        places.stream().filter(place -> !place.equals(leader)).toList();
                var before = others.stream().map(Scrape::of).toList();

                servers.stop(leader);

                await().until(() -> others.stream()
                        .map(Scrape::of)
                        .allMatch(
                                now -> now.sum("raft_term") > before.getFirst().sum("raft_term")
                                        && now.sum("raft_has_leader") == 1));
                for (int i = 0; i < others.size(); i++) {
                    var now = Scrape.of(others.get(i));
                    var name = "etcd_server_leader_changes_seen_total";
                    // A busy machine may cause further elections, but each has its own term.
                    assertThat(now.sum(name) - before.get(i).sum(name))
                            .isBetween(1.0, now.sum("raft_term") - before.get(i).sum("raft_term"));
                }
            }
        }
    }

    @Test
    void eachPeerHasItsTrafficItsRoundTripAndItsClock() {
        try (var servers = new TestServers(directory)) {
            servers.form(places);
            var id = Long.toHexString(servers.server(places.get(1)).identity().memberId());

            await().untilAsserted(() -> {
                var metrics = Scrape.of(places.getFirst());
                var to = "To=\"" + id + "\"";
                assertThat(metrics.sum("etcd_network_peer_round_trip_time_seconds_count", to))
                        .isPositive();
                assertThat(metrics.values("etcd_network_peer_sent_failures_total", to))
                        .hasSize(1);
                assertThat(metrics.sum("etcd_network_peer_sent_bytes_total"))
                        .isPositive()
                        .isEqualTo(metrics.sum("raft_transport_sent_bytes_total"));
                assertThat(metrics.values("etcd_network_peer_received_bytes_total", "From="))
                        .hasSize(2);
                assertThat(metrics.values("raftkv_peer_clock_offset_seconds", id))
                        .containsExactly(0.0);
            });
        }
    }
}
