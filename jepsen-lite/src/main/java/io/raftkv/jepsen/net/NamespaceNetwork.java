package io.raftkv.jepsen.net;

import io.raftkv.jepsen.nemesis.Schedule;
import io.raftkv.jepsen.nemesis.Step;
import io.raftkv.jepsen.os.Launch;
import io.raftkv.jepsen.os.ServerLocation;
import io.raftkv.jepsen.os.Shell;
import io.raftkv.jepsen.os.TempDirectory;
import io.raftkv.jepsen.process.HarnessException;
import io.raftkv.raft.sim.Fault;
import io.raftkv.raft.sim.Link;
import io.raftkv.raft.sim.LinkConditions;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Gives each server its own Linux network namespace, all connected to one bridge. A packet filter cuts a link at its
 * end, so everything sent over it is lost, including TCP acknowledgements. This works with any program. Slow and lossy links
 * lead through a {@link PacketRelay}. Clients have the address of the bridge, or a namespace of their own if their links get faults or their traffic is counted.
 */
public final class NamespaceNetwork implements ProcessNetwork {
    /** These addresses exist only within the namespaces, so all runs can have the same. */
    private static final String PREFIX = "10.213.0.";

    /** The number of the host of all clients, if they have one. */
    static final long CLIENTS = 253;

    private static final String BRIDGE = PREFIX + 254;

    private static final String FILTER = """
            table inet jepsen {
                counter dropped {}
                counter clients {}
                chain count { type filter hook input priority -1; ip saddr %s counter name clients; }
                chain input { type filter hook input priority 0; policy accept; }
            }
            """.formatted(PREFIX + CLIENTS);
    private static final Pattern PACKETS = Pattern.compile("packets (\\d+)");

    private final List<ServerLocation> servers;
    private final TempDirectory temp;
    private final Namespaces namespaces;
    private final String ip = Namespaces.tool("ip");
    private final String nft = Namespaces.tool("nft");
    private final Map<ServerLocation, List<String>> unheard = new HashMap<>();
    private final Map<Link, LinkConditions> badLinks = new ConcurrentHashMap<>();
    private final Map<String, Tunnel> tunnels = new ConcurrentHashMap<>();
    private final @Nullable ServerLocation clients;
    private final @Nullable PacketRelay relay;
    private long dropped;

    /**
     * Creates the namespaces for the faults of a schedule. The temporary directory removes them at its end.
     *
     * @param countsClients whether {@link #unreachedByClients} will be asked
     * @throws HarnessException if that is impossible; the message says what is missing
     */
    public NamespaceNetwork(
            List<ServerLocation> servers, Schedule schedule, boolean countsClients, TempDirectory temp) {
        List<Fault> faults = schedule.steps().stream().map(Step::fault).toList();
        boolean hasClientFaults = faults.stream().anyMatch(Fault.ClientLinks.class::isInstance);
        this.clients = hasClientFaults || countsClients
                ? new ServerLocation(CLIENTS, ServerLocation.LOOPBACK, 0, 0, temp.path())
                : null;
        this.servers = servers;
        this.temp = temp;
        this.namespaces = Namespaces.open(temp);
        configure(
                null,
                "link add bridge0 type bridge",
                "address add " + BRIDGE + "/24 dev bridge0",
                "link set bridge0 up");
        try {
            for (ServerLocation server : servers) {
                add(server);
            }
            if (clients != null) {
                add(clients);
            }
            nameHosts();
        } catch (IOException e) {
            throw new HarnessException("cannot write to " + temp.path() + ": " + e, e);
        }
        boolean hasBadLinks = hasClientFaults
                || faults.stream().anyMatch(fault -> fault instanceof Fault.Links || fault instanceof Fault.OneLink);
        this.relay = hasBadLinks && PacketRelay.whyUnavailable().isEmpty()
                ? new PacketRelay(namespaces, badLinks, temp)
                : null;
    }

    private void add(ServerLocation server) throws IOException {
        Path file = Files.createFile(namespace(server));
        String outside = "to-" + server.name();
        namespaces.administer(null, "", "unshare", "--net=" + file, "true");
        namespaces.administer(
                null, "", ip, "link", "add", outside, "type", "veth", "peer", "name", "eth0", "netns", file.toString());
        configure(null, "link set " + outside + " master bridge0 up");
        configure(file, "address add " + host(server) + "/24 dev eth0", "link set eth0 up");
        namespaces.administer(file, FILTER, nft, "-f", "-");
    }

    private void configure(@Nullable Path namespace, String... commands) {
        namespaces.administer(namespace, "link set lo up\n" + String.join("\n", commands) + "\n", ip, "-batch", "-");
    }

    /** No name server can be reached, and many servers look up the name of their machine. */
    private void nameHosts() throws IOException {
        var lines = new ArrayList<>(List.of(ServerLocation.LOOPBACK + " localhost "
                + Shell.run("uname", "-n").strip()));
        servers.forEach(server -> lines.add(host(server) + " " + server.name()));
        Path hosts = Files.write(temp.path().resolve("hosts"), lines);
        if (Files.exists(Path.of("/etc/hosts"))) {
            namespaces.administer(null, "", "mount", "--bind", hosts.toString(), "/etc/hosts");
        }
    }

    private Path namespace(ServerLocation server) {
        return temp.path().resolve(server.name() + ".net");
    }

    @Override
    public String host(ServerLocation server) {
        return PREFIX + server.id();
    }

    @Override
    public String peerUrl(ServerLocation server) {
        return "http://" + host(server) + ":" + server.peerPort();
    }

    @Override
    public InetSocketAddress between(ServerLocation from, ServerLocation to, int port) {
        return new InetSocketAddress(host(to), port);
    }

    /** All clients use the same address. */
    @Override
    public InetSocketAddress clientAddress(int client, ServerLocation server) {
        return addressForClients(server, server.clientPort());
    }

    @Override
    public InetSocketAddress addressForClients(ServerLocation server, int port) {
        return throughTunnel(clients, server, port);
    }

    @Override
    public InetSocketAddress testerAddress(ServerLocation server, int port) {
        return throughTunnel(null, server, port);
    }

    private InetSocketAddress throughTunnel(@Nullable ServerLocation from, ServerLocation to, int port) {
        return tunnels.computeIfAbsent(
                        from == null ? "tunnel" : from.name(),
                        name -> new Tunnel(name, launch -> at(from, launch), temp))
                .to(new InetSocketAddress(host(to), port));
    }

    @Override
    public Launch atClients(Launch launch) {
        return at(clients, launch);
    }

    @Override
    public Launch at(@Nullable ServerLocation server, Launch launch) {
        return namespaces.inside(server == null ? null : namespace(server), launch);
    }

    @Override
    public void cut(Set<Link> links) {
        for (ServerLocation server : servers) {
            var senders = links.stream()
                    .filter(link -> link.to() == server.id())
                    .map(link -> PREFIX + link.from())
                    .sorted()
                    .toList();
            if (!senders.equals(unheard.getOrDefault(server, List.of()))) {
                String rule = senders.isEmpty()
                        ? ""
                        : "add rule inet jepsen input ip saddr { " + String.join(", ", senders)
                                + " } counter name dropped drop\n";
                namespaces.administer(namespace(server), "flush chain inet jepsen input\n" + rule, nft, "-f", "-");
                unheard.put(server, senders);
            }
        }
    }

    @Override
    public boolean hasBlocked() {
        long before = dropped;
        dropped = 0;
        for (ServerLocation server : unheard.keySet()) {
            dropped += packets(server, "dropped");
        }
        return dropped > before;
    }

    @Override
    public Optional<List<ServerLocation>> unreachedByClients() {
        var unreached = servers.stream()
                .filter(server -> packets(server, "clients") == 0)
                .toList();
        // Clients that have sent nothing at all use another way, such as a socket in the file system.
        return unreached.size() == servers.size() ? Optional.empty() : Optional.of(unreached);
    }

    private long packets(ServerLocation server, String counter) {
        var count = PACKETS.matcher(
                namespaces.administer(namespace(server), "", nft, "list", "counter", "inet", "jepsen", counter));
        return count.find() ? Long.parseLong(count.group(1)) : 0;
    }

    @Override
    public void setConditions(Function<Link, LinkConditions> conditions) {
        for (ServerLocation from : servers) {
            route(from, servers, to -> conditions.apply(new Link(from.id(), to.id())));
        }
    }

    /** All clients share an address, so the fault of the client with a number cuts all of them off from the server with that number. */
    @Override
    public void setClientFaults(List<Fault.ClientLinks> faults) {
        if (clients == null) {
            return;
        }
        Function<ServerLocation, List<Fault.ClientLinks>> at = server -> faults.stream()
                .filter(fault ->
                        fault.client() == 0 || (fault.client() - 1) % servers.size() == servers.indexOf(server))
                .toList();
        route(clients, servers, to -> ProcessNetwork.conditionsOf(at.apply(to), Fault.ClientLinks.Way.REQUESTS));
        for (ServerLocation from : servers) {
            route(
                    from,
                    List.of(clients),
                    to -> ProcessNetwork.conditionsOf(at.apply(from), Fault.ClientLinks.Way.ANSWERS));
        }
    }

    /** Only bad links lead through the relay, so good ones keep the speed of the kernel. */
    private void route(
            ServerLocation from, List<ServerLocation> hosts, Function<ServerLocation, LinkConditions> conditions) {
        var changes = new ArrayList<String>();
        for (ServerLocation to : hosts) {
            var link = new Link(from.id(), to.id());
            LinkConditions wanted = conditions.apply(to);
            boolean isGood = from.equals(to) || wanted.equals(LinkConditions.GOOD);
            if (isGood && badLinks.remove(link) != null) {
                changes.add("route delete " + host(to));
            } else if (!isGood && badLinks.put(link, wanted) == null) {
                changes.add("route add " + host(to) + " via " + BRIDGE);
            }
        }
        if (!changes.isEmpty()) {
            configure(namespace(from), changes.toArray(String[]::new));
        }
    }

    @Override
    public boolean hasDegraded() {
        return relay != null && relay.pollUse(link -> !isOfClients(link));
    }

    @Override
    public boolean hasDisturbedClients() {
        return relay != null && relay.pollUse(NamespaceNetwork::isOfClients);
    }

    private static boolean isOfClients(Link link) {
        return link.from() == CLIENTS || link.to() == CLIENTS;
    }

    @Override
    public String problemWithClientFaults() {
        return PacketRelay.whyUnavailable();
    }

    @Override
    public String problem(LinkConditions conditions) {
        return PacketRelay.whyUnavailable();
    }

    @Override
    public void close() {
        // The temporary directory removes everything that was created.
    }
}
