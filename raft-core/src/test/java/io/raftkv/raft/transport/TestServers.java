package io.raftkv.raft.transport;

import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftkv.common.FreePorts;
import io.raftkv.raft.core.AppendEntries;
import io.raftkv.raft.core.EntryType;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.core.LogPosition;
import io.raftkv.raft.core.Message;
import io.raftkv.raft.internal.transport.HostLookup;
import io.raftkv.raft.internal.transport.Lane;
import io.raftkv.raft.internal.transport.MessageArbitraries;
import io.raftkv.raft.snapshot.SnapshotPart;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** Servers with ids 1, 2, ... on free loopback ports, each a transport and what it has received. Closes them all. */
public final class TestServers implements AutoCloseable {

    public static final long CLUSTER = 0x88ab;
    public static final long GROUP = 1;

    /** A running transport, what it received, and its meters. Of these, those of consensus unless another lane is named. */
    public record Server(
            long id,
            GrpcTransport transport,
            Queue<Message> received,
            Queue<SnapshotPart> parts,
            MeterRegistry registry) {

        double gauge(String name, long peer) {
            return gauge(Lane.CONSENSUS, name, peer);
        }

        public double gauge(Lane lane, String name, long peer) {
            return registry.get("raft.transport." + name)
                    .tag("peer", Long.toHexString(peer))
                    .tag("lane", lane.toString())
                    .gauge()
                    .value();
        }

        public double count(String name, long peer, String... tags) {
            return count(Lane.CONSENSUS, name, peer, tags);
        }

        public double count(Lane lane, String name, long peer, String... tags) {
            return registry.get("raft.transport." + name)
                    .tag("peer", Long.toHexString(peer))
                    .tag("lane", lane.toString())
                    .tags(tags)
                    .counter()
                    .count();
        }

        public double refusedStreams(String reason) {
            var counter = registry.find("raft.transport.refused.streams")
                    .tag("reason", reason)
                    .counter();
            return counter == null ? 0 : counter.count();
        }

        public boolean isConnectedTo(long peer) {
            return isConnectedTo(Lane.CONSENSUS, peer);
        }

        boolean isConnectedTo(Lane lane, long peer) {
            var gauge = registry.find("raft.transport.connected")
                    .tag("peer", Long.toHexString(peer))
                    .tag("lane", lane.toString())
                    .gauge();
            return gauge != null && gauge.value() == 1;
        }
    }

    private final Map<Long, List<InetSocketAddress>> addresses = new HashMap<>();
    private final List<Server> running = new ArrayList<>();

    public TestServers(int count) {
        for (long id = 1; id <= count; id++) {
            addresses.put(id, List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.pick())));
        }
    }

    public InetSocketAddress address(long id) {
        return addresses.get(id).getFirst();
    }

    public GrpcTransportConfig config(long id) {
        var peers = new HashMap<>(addresses);
        peers.remove(id);
        return GrpcTransportConfig.of(CLUSTER, GROUP, id, addresses.get(id), peers);
    }

    public Server start(long id) {
        return start(id, config -> config);
    }

    public Server start(long id, UnaryOperator<GrpcTransportConfig> change) {
        return start(change.apply(config(id)), message -> {});
    }

    /** Starts a server that finds its peers in its own way. */
    public Server startWithHosts(GrpcTransportConfig config, HostLookup hosts) {
        return start(config, hosts, message -> {});
    }

    /** Starts a server that hands over each message before it counts as received. */
    Server start(GrpcTransportConfig config, Consumer<Message> onMessage) {
        return start(config, HostLookup.SYSTEM, onMessage);
    }

    private Server start(GrpcTransportConfig config, HostLookup hosts, Consumer<Message> onMessage) {
        var registry = new SimpleMeterRegistry();
        var transport = new GrpcTransport(config, registry, hosts);
        var server = new Server(
                config.self(), transport, new ConcurrentLinkedQueue<>(), new ConcurrentLinkedQueue<>(), registry);
        running.add(server);
        transport.start(receiver(
                message -> {
                    onMessage.accept(message);
                    server.received().add(message);
                },
                server.parts()::add));
        return server;
    }

    public static Transport.Receiver receiver(Consumer<Message> messages, Consumer<SnapshotPart> parts) {
        return new Transport.Receiver() {
            @Override
            public void receive(Message message) {
                messages.accept(message);
            }

            @Override
            public void receive(SnapshotPart part) {
                parts.accept(part);
            }
        };
    }

    public void stop(Server server) {
        server.transport().close();
        running.remove(server);
    }

    /** Waits until each of the servers has reached all the others, on both lanes. */
    public static void awaitConnected(Server... servers) {
        await().untilAsserted(() -> {
            for (var from : servers) {
                for (var to : servers) {
                    for (var lane : Lane.values()) {
                        if (from != to && !from.isConnectedTo(lane, to.id())) {
                            throw new AssertionError(from.id() + " has not reached " + to.id() + " on lane " + lane);
                        }
                    }
                }
            }
        });
    }

    /** A heartbeat that is told from others by its round. */
    public static AppendEntries heartbeat(long from, long to, long round) {
        return new AppendEntries(from, to, 1, LogPosition.ORIGIN, List.of(), 0, round);
    }

    /** Bytes of a snapshot, which are told from others by their offset. */
    public static SnapshotPart.Chunk chunk(long from, long to, long offset, int bytes) {
        var data = ByteBuffer.allocate(bytes).putInt(0, (int) offset);
        return new SnapshotPart.Chunk(from, to, 7, offset, MessageArbitraries.checksum(data), data);
    }

    /** AppendEntries with one entry of this size. */
    static AppendEntries append(long from, long to, int payloadBytes) {
        var entry = new LogEntry(1, 1, EntryType.COMMAND, from, 1, ByteBuffer.allocate(payloadBytes));
        return new AppendEntries(from, to, 1, LogPosition.ORIGIN, List.of(entry), 0, 0);
    }

    @Override
    public void close() {
        running.forEach(server -> server.transport().close());
    }
}
