package io.raftkv.raft.service;

import static org.awaitility.Awaitility.await;

import io.raftkv.common.FreePorts;
import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.RaftConfig;
import io.raftkv.raft.internal.storage.RaftStorage;
import io.raftkv.raft.node.InMemoryStateMachine.State;
import io.raftkv.raft.session.Sum;
import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.storage.Identity;
import io.raftkv.raft.storage.NioDisk;
import io.raftkv.raft.storage.StorageOptions;
import io.raftkv.raft.transport.PeerSecurity;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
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
        servers.put(1L, initialMember(1, 1).start(new Sum()));
    }

    void startThree() {
        for (long id = 1; id <= 3; id++) {
            servers.put(id, initialMember(id, 3).start(new Sum()));
        }
    }

    /** Server {@code id} of a cluster that begins with the servers 1 to {@code size}, which is faster than to add them one by one. */
    RaftServer.Builder initialMember(long id, int size) {
        var members = new TreeMap<Long, String>();
        LongStream.rangeClosed(1, size).forEach(member -> members.put(member, address(member)));
        Disk disk = NioDisk.open(directory.resolve(CLUSTER + "-" + id));
        if (Identity.of(disk).isEmpty()) { // a server with data does not ask to be added
            RaftStorage.open(disk, new Identity(CLUSTER, id), StorageOptions.DEFAULTS)
                    .close();
        }
        return builder(CLUSTER, id)
                .join(members.values().toArray(String[]::new))
                .configureRaft(raft -> RaftConfig.of(id, Configuration.of(members))
                        .withTimers(raft.electionTimeout(), raft.heartbeatInterval()));
    }

    /** Starts a server of a cluster that server 1 has created, or restarts it. */
    RaftServer restart(long id, State<ByteBuffer> state) {
        return restart(id, state, builder -> builder);
    }

    RaftServer restart(long id, State<ByteBuffer> state, UnaryOperator<RaftServer.Builder> settings) {
        Optional.ofNullable(servers.remove(id)).ifPresent(RaftServer::close);
        servers.put(
                id,
                settings.apply(builder(CLUSTER, id))
                        .join(address(1), address(2), address(3))
                        .start(state));
        return servers.get(id);
    }

    void create(int size, Supplier<? extends State<ByteBuffer>> states) {
        builder(CLUSTER, 1).init(states.get());
        LongStream.rangeClosed(1, size).forEach(id -> restart(id, states.get()));
        await().until(() -> servers.values().stream()
                .allMatch(each -> each.node().status().configuration().voters().size() == size));
    }

    /** The answer to the empty question, as soon as the server gives one. */
    static long valueAt(RaftServer server) {
        return await().ignoreExceptions()
                .until(() -> server.query(ByteBuffer.allocate(0)).join().getLong(), any -> true);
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
        return addresses.computeIfAbsent(id, _ -> "127.0.0.1:" + FreePorts.pick());
    }
}
