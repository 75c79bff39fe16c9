package io.raftkv.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.client.Member;
import io.raftkv.client.Put;
import io.raftkv.raft.internal.transport.PeerTlsPolicy;
import io.raftkv.server.config.AuthSettings;
import io.raftkv.server.config.ClientConnections;
import io.raftkv.server.config.ClientSecurity;
import io.raftkv.server.config.ClusterStart;
import io.raftkv.server.config.KeyspaceSettings;
import io.raftkv.server.config.RequestLimits;
import io.raftkv.server.config.RequestLogs;
import io.raftkv.server.config.ServerConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A lower limit for clients does not affect requests that members have already accepted. */
class LoweredRequestLimitTest {

    @TempDir
    Path directory;

    @Test
    void putThatWasTakenUnderALargerLimitStillReachesEveryMember() throws Exception {
        var first = TestServers.place("n1");
        var second = TestServers.place("n2");
        var value = "v".repeat(6 << 20);
        try (var servers = new TestServers(directory);
                var client = TestServers.client(List.of(first))) {
            var defaults = servers.config(first, ClusterStart.NEW, List.of(first));
            try (var generous = KvServer.start(withMaxRequestBytes(defaults, 8 << 20), PatientClock.SHARED)) {
                client.put("large", value);
                assertThat(generous.failure().toCompletableFuture()).isNotDone();
            }

            servers.start(first, ClusterStart.NEW, List.of(first));
            var added = client.memberAdd(List.of(second.peerUrl().toString()), Member.Role.VOTER);
            servers.start(second, ClusterStart.EXISTING, List.of(first));
            TestServers.awaitRole(client, added.member().id(), Member.Role.VOTER);

            try (var there = TestServers.client(List.of(second))) {
                var pair = Objects.requireNonNull(there.get("large").first());
                assertThat(pair.value().size()).isEqualTo(value.length());
            }
            assertThat(client.put(Put.of("small", "v")).header().revision()).isPositive();
        }
    }

    private static ServerConfig withMaxRequestBytes(ServerConfig config, int maxRequestBytes) {
        return new ServerConfig(
                config.name(),
                config.dataDir(),
                config.client(),
                config.peer(),
                config.peerSecurity(),
                new ClientSecurity.Plaintext(),
                ClientConnections.DEFAULTS,
                config.cluster(),
                config.timers(),
                new RequestLimits(
                        config.limits().maxTxnOps(),
                        maxRequestBytes,
                        config.limits().maxLearners()),
                config.logKeeping(),
                config.metricsUrls(),
                config.logLevel(),
                config.faultInjection(),
                ServerConfig.Maintenance.DEFAULTS,
                AuthSettings.DEFAULTS,
                null,
                RequestLogs.DEFAULTS,
                KeyspaceSettings.DEFAULTS,
                PeerTlsPolicy.DEFAULT,
                null);
    }
}
