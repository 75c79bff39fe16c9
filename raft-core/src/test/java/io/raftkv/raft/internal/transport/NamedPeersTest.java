package io.raftkv.raft.internal.transport;

import static io.raftkv.raft.transport.TestServers.awaitConnected;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftkv.raft.transport.GrpcTransportConfig;
import io.raftkv.raft.transport.LogRecorder;
import io.raftkv.raft.transport.TestServers;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Peers that are configured by name. Names are looked up in a map, and 127.0.0.2 is an address at which nobody listens. */
@Timeout(600)
class NamedPeersTest {

    private final TestServers servers = new TestServers(2);
    private final Map<String, List<String>> names = new ConcurrentHashMap<>();

    @AfterEach
    void close() {
        servers.close();
    }

    @Test
    void aNameMayHaveAnUnderscore() {
        names.put("kv_2", List.of("127.0.0.1"));

        awaitConnected(startOneWithPeer("kv_2", this::lookUp), servers.start(2));
    }

    @Test
    void everyAddressOfANameIsTried() {
        names.put("kv2", List.of("127.0.0.2", "127.0.0.1"));

        awaitConnected(startOneWithPeer("kv2", this::lookUp), servers.start(2));
    }

    @Test
    void aNameThatAppearsAndThenMovesIsFound() {
        try (var log = new LogRecorder()) {
            var one = startOneWithPeer("kv2", this::lookUp);
            await().until(() -> !log.lines("unknown host kv2").isEmpty());
            names.put("kv2", List.of("127.0.0.2"));
            var two = servers.start(2);
            names.put("kv2", List.of("127.0.0.1"));

            awaitConnected(one, two);
        }
    }

    @Test
    void anExceptionThatNobodyForesawIsLoggedOnceAndFollowedByAnotherAttempt() {
        names.put("kv2", List.of("127.0.0.1"));
        var failures = new AtomicInteger();
        var faulty = new HostLookup() {
            @Override
            public InetAddress[] addresses(String host) throws UnknownHostException {
                return lookUp(host);
            }

            @Override
            public CompletableFuture<List<InetSocketAddress>> find(InetSocketAddress server) {
                if (failures.incrementAndGet() <= 6) {
                    throw new IllegalStateException("out of order");
                }
                return HostLookup.super.find(server);
            }
        };
        try (var log = new LogRecorder()) {
            var two = servers.start(2);

            awaitConnected(startOneWithPeer("kv2", faulty), two);

            assertThat(log.lines("out of order")).hasSize(1);
        }
    }

    private TestServers.Server startOneWithPeer(String name, HostLookup hosts) {
        var peer = InetSocketAddress.createUnresolved(name, servers.address(2).getPort());
        var config = servers.config(1);
        return servers.startWithHosts(
                GrpcTransportConfig.of(
                        config.clusterId(),
                        config.groupId(),
                        config.self(),
                        config.listenAddresses(),
                        Map.of(2L, List.of(peer))),
                hosts);
    }

    private InetAddress[] lookUp(String host) throws UnknownHostException {
        var addresses = names.get(host);
        if (addresses == null) {
            throw new UnknownHostException(host);
        }
        var found = new InetAddress[addresses.size()];
        for (int i = 0; i < found.length; i++) {
            found[i] = InetAddress.getByAddress(
                    host, InetAddress.getByName(addresses.get(i)).getAddress());
        }
        return found;
    }
}
