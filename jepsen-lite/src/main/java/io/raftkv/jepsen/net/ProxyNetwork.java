package io.raftkv.jepsen.net;

import io.raftkv.jepsen.os.ServerLocation;
import io.raftkv.jepsen.process.HarnessException;
import io.raftkv.jepsen.process.Program;
import io.raftkv.raft.sim.Fault;
import io.raftkv.raft.sim.Link;
import io.raftkv.raft.sim.LinkConditions;
import io.raftkv.server.faults.Proxy;
import io.raftkv.server.faults.Wire;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;

/**
 * Puts all servers on loopback, with a {@link Proxy} on every link. Servers address each other by name. Each has its
 * own hosts file, in which the name of a peer leads to the loopback address {@code 127.77.FROM.TO}, where the proxy for
 * this pair listens. The proxy thus knows both ends of a link, and the servers need not know about the proxy.
 */
public final class ProxyNetwork implements ProcessNetwork {

    private static final int ALL_IS_LOST = 100;

    private final Proxy proxy = new Proxy();
    private final Path directory;
    private final List<ServerLocation> servers;
    private final boolean hasHostsFiles;
    private final boolean isBetweenServers;
    private final Map<Link, Wire> wires = new ConcurrentHashMap<>();
    private final Map<Link, InetSocketAddress> ofClients = new HashMap<>();

    /** By the server that connects, and the port that it wants. */
    private final Map<List<Long>, InetSocketAddress> ofPeers = new HashMap<>();

    private boolean hasCutConnection;

    /** Creates a network for servers that are told the addresses {@linkplain #between between} them. */
    public ProxyNetwork(List<ServerLocation> servers, Path directory) {
        this.servers = servers;
        this.directory = directory;
        this.hasHostsFiles = false;
        this.isBetweenServers = true;
    }

    /** Creates the network between these servers, with its files in {@code directory}. */
    public ProxyNetwork(Program program, List<ServerLocation> servers, Path directory) {
        this.hasHostsFiles = program instanceof Program.RaftKv; // only a JVM accepts its own hosts file
        this.isBetweenServers = hasHostsFiles;
        this.servers = servers;
        this.directory = directory;
        if (!hasHostsFiles) {
            return;
        }
        requireManyLoopbackAddresses();
        for (ServerLocation from : servers) {
            for (ServerLocation to : servers) {
                if (!from.equals(to)) {
                    var there = new Link(from.id(), to.id());
                    open(
                            new InetSocketAddress(address(hostFor(from, to)), to.peerPort()),
                            new InetSocketAddress(address(ServerLocation.LOOPBACK), to.peerPort()),
                            wire(there),
                            wire(new Link(to.id(), from.id())));
                }
            }
            writeHosts(from);
        }
    }

    /** Linux answers at all of 127.0.0.0/8, but macOS and the BSDs only at addresses that root has added. */
    private void requireManyLoopbackAddresses() {
        String host = hostFor(servers.getFirst(), servers.getLast());
        try {
            if (servers.size() > 1) {
                new ServerSocket(0, 1, address(host)).close();
            }
        } catch (IOException e) {
            proxy.close();
            throw new HarnessException(
                    "--world process needs loopback addresses such as " + host
                            + ", which this system does not have: use --world sim, or run it on Linux, in WSL or in a container",
                    e);
        }
    }

    private InetSocketAddress open(InetSocketAddress listen, InetSocketAddress target, Wire there, Wire back) {
        try {
            return proxy.open(listen, target, there, back);
        } catch (IllegalStateException e) {
            throw new HarnessException(String.valueOf(e.getMessage()), e);
        }
    }

    private static String hostFor(ServerLocation from, ServerLocation to) {
        return "127.77." + from.id() + "." + to.id();
    }

    private static InetAddress address(String text) {
        try {
            return InetAddress.getByName(text);
        } catch (UnknownHostException impossible) {
            throw new IllegalStateException("an address is no name", impossible);
        }
    }

    private void writeHosts(ServerLocation of) {
        var lines = new ArrayList<String>();
        lines.add(ServerLocation.LOOPBACK + " localhost " + of.name());
        servers.stream()
                .filter(other -> !other.equals(of))
                .forEach(other -> lines.add(hostFor(of, other) + " " + other.name()));
        try {
            Files.write(hosts(of), lines);
        } catch (IOException e) {
            throw new HarnessException("cannot write the host names of " + of.name() + ": " + e, e);
        }
    }

    private Path hosts(ServerLocation of) {
        return directory.resolve(of.name() + ".hosts");
    }

    public Wire wire(Link link) {
        return wires.computeIfAbsent(link, absent -> new Wire());
    }

    @Override
    public String host(ServerLocation server) {
        return ServerLocation.LOOPBACK;
    }

    @Override
    public String peerUrl(ServerLocation server) {
        return "http://" + (hasHostsFiles ? server.name() : ServerLocation.LOOPBACK) + ":" + server.peerPort();
    }

    @Override
    public InetSocketAddress clientAddress(int client, ServerLocation server) {
        return ofClients.computeIfAbsent(
                new Link(-1 - client, server.id()),
                link -> open(
                        new InetSocketAddress(address(ServerLocation.LOOPBACK), 0),
                        testerAddress(server),
                        wire(link),
                        wire(new Link(link.to(), link.from()))));
    }

    @Override
    public InetSocketAddress testerAddress(ServerLocation server, int port) {
        return new InetSocketAddress(address(server.host()), port);
    }

    @Override
    public synchronized InetSocketAddress between(ServerLocation from, ServerLocation to, int port) {
        return ofPeers.computeIfAbsent(
                List.of(from.id(), (long) port),
                absent -> open(
                        new InetSocketAddress(address(ServerLocation.LOOPBACK), 0),
                        testerAddress(to, port),
                        wire(new Link(from.id(), to.id())),
                        wire(new Link(to.id(), from.id()))));
    }

    @Override
    public List<String> jvmFlags(ServerLocation server) {
        return List.of("-Djdk.net.hosts.file=" + hosts(server));
    }

    /**
     * In half of the cuts, existing connections break at once. Waiting data and new connections are two different
     * tests.
     */
    @Override
    public void cut(Set<Link> links) {
        boolean isReset = ThreadLocalRandom.current().nextBoolean();
        wires.forEach((link, wire) -> {
            if (link.from() < 0 || link.to() < 0) {
                return;
            }
            // A reset, or the next period of a flapping link, would hide that a connection was cut.
            hasCutConnection |= (links.contains(link) || wire.isCut()) && wire.isUsed();
            if (links.contains(link) && !wire.isCut()) {
                wire.cut();
                if (isReset) {
                    wire.reset();
                }
            } else if (!links.contains(link) && wire.isCut()) {
                wire.mend();
            }
        });
    }

    @Override
    public boolean hasBlocked() {
        boolean hasBlocked =
                hasCutConnection || betweenServers().stream().anyMatch(wire -> wire.isCut() && wire.isUsed());
        hasCutConnection = false;
        return hasBlocked;
    }

    private List<Wire> betweenServers() {
        return wires.keySet().stream()
                .filter(link -> link.from() > 0 && link.to() > 0)
                .map(this::wire)
                .toList();
    }

    @Override
    public boolean hasDegraded() {
        boolean hasDegraded = false;
        for (Wire wire : betweenServers()) { // asks all, so that none reports an earlier connection next time
            hasDegraded |= wire.pollUse() && !wire.conditions().equals(Wire.Conditions.GOOD);
        }
        return hasDegraded;
    }

    @Override
    public void setConditions(Function<Link, LinkConditions> conditions) {
        wires.forEach((link, wire) -> {
            if (link.from() > 0 && link.to() > 0) {
                wire.setConditions(onWire(conditions.apply(link)));
            }
        });
    }

    @Override
    public void setClientFaults(List<Fault.ClientLinks> faults) {
        for (Link link : ofClients.keySet()) {
            var own = faults.stream()
                    .filter(fault -> fault.client() == 0 || link.from() == -fault.client())
                    .toList();
            worsen(wire(link), own, Fault.ClientLinks.Way.REQUESTS);
            worsen(wire(new Link(link.to(), link.from())), own, Fault.ClientLinks.Way.ANSWERS);
        }
    }

    private static void worsen(Wire wire, List<Fault.ClientLinks> faults, Fault.ClientLinks.Way way) {
        LinkConditions conditions = ProcessNetwork.conditionsOf(faults, way);
        if (conditions.lossPercent() == ALL_IS_LOST) {
            wire.cut();
        } else {
            wire.setConditions(onWire(conditions));
            wire.mend();
        }
    }

    @Override
    public String problemWithCuts() {
        return isBetweenServers
                ? ""
                : "the proxy works only between servers of this project: use --network namespaces, on Linux";
    }

    /** Delays that begin at 0 are meant to make messages overtake each other. */
    @Override
    public String problem(LinkConditions conditions) {
        boolean overtakes =
                conditions.minDelay().isZero() && !conditions.maxDelay().isZero();
        if (overtakes || conditions.duplicatePercent() > 0) {
            return "messages on one TCP connection neither overtake each other nor arrive twice: use --world sim";
        }
        return problemWithCuts();
    }

    @Override
    public void close() {
        proxy.close();
    }

    /** A real connection has the delay of a good link by itself. */
    public static Wire.Conditions onWire(LinkConditions link) {
        boolean isDelayed = !link.maxDelay().equals(LinkConditions.GOOD.maxDelay());
        return new Wire.Conditions(
                isDelayed ? link.minDelay() : Duration.ZERO,
                isDelayed ? link.maxDelay() : Duration.ZERO,
                link.lossPercent(),
                link.bytesPerSecond());
    }
}
