package io.raftkv.raft.service;

import io.raftkv.common.FreePorts;
import io.raftkv.raft.session.Sum;
import io.raftkv.raft.transport.PeerSecurity;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/** The base of tests with real servers and clients on loopback. Closes them after each test. */
abstract class LoopbackServers {
    static final long CLUSTER = 7;
    static final Duration TIMEOUT = Duration.ofMinutes(2);

    final Map<Long, String> addresses = new HashMap<>();
    final Map<Long, RaftServer> servers = new HashMap<>();
    final List<RaftClient> clients = new ArrayList<>();
    PeerSecurity security = new PeerSecurity.Plaintext();

    @TempDir
    Path directory;

    @AfterEach
    void stop() {
        clients.forEach(RaftClient::close);
        servers.values().forEach(RaftServer::close);
    }

    void startAlone() {
        servers.put(1L, builder(CLUSTER, 1).bootstrap(address(1)).start(new Sum()));
    }

    void startThree() {
        for (long id = 1; id <= 3; id++) {
            servers.put(
                    id,
                    builder(CLUSTER, id)
                            .bootstrap(address(1), address(2), address(3))
                            .start(new Sum()));
        }
    }

    RaftServer.Builder builder(long cluster, long id) {
        return RaftServer.builder(cluster, id, address(id), directory.resolve(cluster + "-" + id))
                .configureRaft(raft -> raft.withTimers(Duration.ofMillis(500), Duration.ofMillis(50)))
                .configureTransport(network -> network.withBackoff(network.minBackoff(), Duration.ofMillis(200)))
                .security(security)
                .serveClients();
    }

    RaftClient client(long cluster, long server) {
        clients.add(new RaftClient(cluster, List.of(address(server)), security, TIMEOUT, TIMEOUT));
        return clients.getLast();
    }

    String address(long id) {
        return addresses.computeIfAbsent(id, unused -> "127.0.0.1:" + FreePorts.pick());
    }
}
