package io.raftkv.jepsen.sequence;

import io.raftkv.common.FreePorts;
import io.raftkv.jepsen.net.ProxyNetwork;
import io.raftkv.raft.sim.LinkConditions;
import io.raftkv.server.faults.Proxy;
import io.raftkv.server.faults.Wire;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The addresses of a sequence's servers, which are numbered from 1, and the links between them. {@code virtual-time.c} leads the
 * connections of the Raft transport through a {@link Proxy}. Other connections are direct, unless {@link #proxyCalls} was called.
 */
public final class PeerNetwork implements AutoCloseable {

    /** The highest number of a server. */
    public static final int MAX_SERVERS = 9;

    /** The servers have host names like the pods of a StatefulSet with this name and domain. */
    public static final String STATEFUL_SET = "kv";

    public static final String DOMAIN = "peers.test";

    /** Stands for the sender of a forwarded call. */
    private static final int ANY_SERVER = MAX_SERVERS + 1;

    private final Proxy proxy = new Proxy();
    private final List<Runnable> reservations = new ArrayList<>();
    private final List<Integer> ports = FreePorts.pick(3, reservations::add);
    private final Map<List<Integer>, Wire> wires = new ConcurrentHashMap<>();
    private final Map<Integer, Wire> calls = new ConcurrentHashMap<>();

    PeerNetwork() {
        for (int from = 1; from <= ANY_SERVER; from++) {
            for (int to = 1; to <= MAX_SERVERS; to++) {
                proxy.open(
                        new InetSocketAddress("127.78." + from + "." + to, peerPort()),
                        new InetSocketAddress(host(to), peerPort()),
                        from == ANY_SERVER ? callsTo(to) : wire(from, to),
                        from == ANY_SERVER ? callsTo(to) : wire(to, from));
            }
        }
    }

    public static String host(int server) {
        return "127.78.0." + server;
    }

    public static String hostName(int server) {
        return STATEFUL_SET + "-" + (server - 1) + "." + DOMAIN;
    }

    /** The only names that a sequence can resolve, in the format of {@code /etc/hosts}. */
    public static String hostsFile() {
        return IntStream.rangeClosed(1, MAX_SERVERS)
                .mapToObj(server -> host(server) + " " + hostName(server))
                .collect(Collectors.joining("\n", "127.0.0.1 localhost\n", "\n"));
    }

    public int peerPort() {
        return ports.get(0);
    }

    public int clientPort() {
        return ports.get(1);
    }

    /** A further port that is free on each host. */
    public int sparePort() {
        return ports.get(2);
    }

    /** What one server sends to another. */
    public Wire wire(int from, int to) {
        return wires.computeIfAbsent(List.of(from, to), absent -> new Wire());
    }

    /** Leads forwarded calls through {@link #callsTo}. Must be called before the servers start. */
    public void proxyCalls() {
        VirtualTime.proxyCalls(true);
    }

    /** Both directions of the calls that others forward to a server. Isolating the server does not cut them. */
    public Wire callsTo(int server) {
        return calls.computeIfAbsent(server, absent -> new Wire());
    }

    /** Sets the conditions of all links between servers. */
    public void setConditions(LinkConditions conditions) {
        all().forEach(wire -> wire.setConditions(ProxyNetwork.onWire(conditions)));
    }

    private Stream<Wire> all() {
        return Stream.concat(wires.values().stream(), calls.values().stream());
    }

    /** Returns another port on a server's host, at which a client reaches {@code port} through these wires. */
    public int proxyFor(int server, int port, Wire requests, Wire answers) {
        return proxy.open(
                        new InetSocketAddress(host(server), 0),
                        new InetSocketAddress(host(server), port),
                        requests,
                        answers)
                .getPort();
    }

    /** Holds everything between this server and the others. */
    public void isolate(int server) {
        isolate(List.of(server));
    }

    /** Holds everything between these servers and the others. */
    public void isolate(Collection<Integer> side) {
        crossing(side).forEach(Wire::cut);
    }

    /** Breaks the connections of a server, drops what they hold, and lets new ones work. */
    public void reconnect(int server) {
        crossing(List.of(server)).forEach(Wire::reset);
        VirtualTime.pauseOthers(1); // until the proxy has done that
        crossing(List.of(server)).forEach(Wire::mend);
    }

    /** Ends all cuts and delays between servers. What was held arrives now. */
    public void heal() {
        setConditions(LinkConditions.GOOD);
        all().forEach(Wire::mend);
    }

    private Stream<Wire> crossing(Collection<Integer> side) {
        return wires.entrySet().stream()
                .filter(link -> side.contains(link.getKey().getFirst())
                        != side.contains(link.getKey().getLast()))
                .map(Map.Entry::getValue);
    }

    @Override
    public void close() {
        VirtualTime.proxyCalls(false);
        proxy.close();
        reservations.forEach(Runnable::run);
    }
}
