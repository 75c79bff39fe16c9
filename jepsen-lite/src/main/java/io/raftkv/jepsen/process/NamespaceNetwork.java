package io.raftkv.jepsen.process;

import io.raftkv.raft.sim.Fault;
import io.raftkv.raft.sim.Link;
import io.raftkv.raft.sim.LinkConditions;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * Gives each server its own Linux network namespace, all connected to one bridge. A packet filter cuts a link at its
 * end, so everything sent over it is lost, including TCP acknowledgements. This works with any program and needs root.
 */
final class NamespaceNetwork implements ProcessNetwork {

    private static final String TABLE = "jepsen";
    private static final int TESTER = 254;

    /** The only addresses used: private ones, which the run itself creates. */
    private final String prefix;

    private final String bridge;
    private final List<ServerLocation> servers;

    private NamespaceNetwork(List<ServerLocation> servers, long number) {
        this.servers = servers;
        this.prefix = "10.213." + number % 250 + ".";
        this.bridge = "jl" + number % 100_000;
    }

    /**
     * Creates the namespaces. The temporary directory removes them at its end.
     *
     * @throws HarnessException if this is not root on Linux, or a tool is missing
     */
    static NamespaceNetwork create(List<ServerLocation> servers, TempDirectory temp) {
        requireRoot();
        var network = new NamespaceNetwork(servers, ProcessHandle.current().pid());
        Shell.run("ip", "link", "add", network.bridge, "type", "bridge");
        temp.atEnd(() -> Shell.run("ip", "link", "delete", network.bridge));
        Shell.run("ip", "address", "add", network.prefix + TESTER + "/24", "dev", network.bridge);
        Shell.run("ip", "link", "set", network.bridge, "up");
        servers.forEach(server -> network.add(server, temp));
        return network;
    }

    private static void requireRoot() {
        if (!Shell.isRoot()) {
            throw new HarnessException("--network namespaces needs root: run it as root, or use --network proxy");
        }
        for (String tool : List.of("ip", "nft")) {
            if (!Shell.knows(tool)) {
                throw new HarnessException("--network namespaces needs the program " + tool + ": install "
                        + (tool.equals("ip") ? "iproute2" : "nftables") + ", or use --network proxy");
            }
        }
    }

    private void add(ServerLocation server, TempDirectory temp) {
        String name = namespace(server);
        String outside = bridge + "v" + server.id();
        Shell.run("ip", "netns", "add", name);
        temp.atEnd(() -> Shell.run("ip", "netns", "delete", name));
        Shell.run("ip", "link", "add", outside, "type", "veth", "peer", "name", "eth0", "netns", name);
        Shell.run("ip", "link", "set", outside, "master", bridge, "up");
        inside(server, "ip", "address", "add", host(server) + "/24", "dev", "eth0");
        inside(server, "ip", "link", "set", "lo", "up");
        inside(server, "ip", "link", "set", "eth0", "up");
    }

    private void inside(ServerLocation server, String... command) {
        Shell.runWith("", commandInNamespace(server, command));
    }

    private List<String> commandInNamespace(ServerLocation server, String... command) {
        var all = new ArrayList<>(commandPrefix(server));
        all.addAll(List.of(command));
        return all;
    }

    private String hostOf(long id) {
        return prefix + id;
    }

    private String namespace(ServerLocation server) {
        return bridge + "-" + server.name();
    }

    @Override
    public String host(ServerLocation server) {
        return hostOf(server.id());
    }

    @Override
    public String peerUrl(ServerLocation server) {
        return "http://" + host(server) + ":" + server.peerPort();
    }

    /** All clients use the tester's own address. */
    @Override
    public InetSocketAddress clientAddress(int client, ServerLocation server) {
        return testerAddress(server);
    }

    @Override
    public InetSocketAddress testerAddress(ServerLocation server) {
        return new InetSocketAddress(host(server), server.clientPort());
    }

    @Override
    public List<String> commandPrefix(ServerLocation server) {
        return List.of("ip", "netns", "exec", namespace(server));
    }

    @Override
    public void cut(Set<Link> links) {
        for (ServerLocation server : servers) {
            var unheard = links.stream()
                    .filter(link -> link.to() == server.id())
                    .map(link -> hostOf(link.from()))
                    .toList();
            String rule = unheard.isEmpty() ? "" : "ip saddr { " + String.join(", ", unheard) + " } drop";
            // The table is created before it is deleted, because deleting a missing table is an error.
            Shell.runWith("""
                    table inet %1$s {
                    }
                    delete table inet %1$s
                    table inet %1$s {
                        chain input {
                            type filter hook input priority 0; policy accept;
                            %2$s
                        }
                    }
                    """.formatted(TABLE, rule), commandInNamespace(server, "nft", "-f", "-"));
        }
    }

    @Override
    public void setConditions(Function<Link, LinkConditions> conditions) {
        // Links are either good or cut; see objection.
    }

    @Override
    public void setClientFaults(List<Fault.ClientLinks> faults) {
        // Links are either good or cut; see objectionToClientFaults.
    }

    @Override
    public String objectionToClientFaults() {
        return "all clients come from one address: use --network proxy";
    }

    @Override
    public String objection(LinkConditions conditions) {
        return "links between namespaces are good or cut: use --network proxy";
    }

    @Override
    public void close() {
        // The temporary directory removes everything that was created.
    }
}
