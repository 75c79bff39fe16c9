package io.raftkv.server.localcluster;

import io.raftkv.server.faults.Proxy;
import io.raftkv.server.faults.Wire;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The links between the servers of a local cluster. Each passes through its own port of a {@link Proxy}, so it can be cut
 * or delayed without root. A server sends its messages only on connections that it has opened, so each direction is a
 * link of its own. Clients connect directly, or through a {@link ClientLink}. Any thread may call any method.
 */
final class LocalNetwork implements AutoCloseable {

    /** The connections that one server opens to another. */
    private record Link(String from, String to, int peerPort, int port, Wire there, Wire back) {}

    private final Proxy proxy = new Proxy();
    private final List<Link> links = new ArrayList<>();
    private final Map<String, Duration> slow = new LinkedHashMap<>();
    private final Map<String, ClientLink> clients = new LinkedHashMap<>();
    private final List<LocalMember> possible;
    private volatile List<LocalMember> members;
    private Duration usualDelay = Duration.ZERO;

    /** @param all the members, and the servers that may be added, because a server learns the ports of its links only at its start */
    LocalNetwork(List<LocalMember> members, List<LocalMember> all) {
        this.members = members;
        this.possible = all;
        for (var from : all) {
            all.stream().filter(to -> !to.equals(from)).forEach(to -> links.add(open(from, to)));
        }
    }

    /** Ends the faults of servers that are no longer among the members, so that a new one of that name begins without any. */
    synchronized void setMembers(List<LocalMember> current) {
        members = current;
        var names = names(current);
        slow.keySet().retainAll(names);
        applyDelays();
        links.stream()
                .filter(link -> !names.contains(link.from()) || !names.contains(link.to()))
                .forEach(LocalNetwork::mend);
    }

    private static List<String> names(Collection<LocalMember> servers) {
        return servers.stream().map(LocalMember::name).toList();
    }

    private static void mend(Link link) {
        if (link.there().isCut()) {
            link.there().reset(); // what was sent during the cut is lost, and does not arrive now
            link.there().mend();
            link.back().mend();
        }
    }

    private Link open(LocalMember from, LocalMember to) {
        var there = new Wire();
        var back = new Wire();
        var target = new InetSocketAddress(LocalMember.HOST, to.peerPort());
        int port = proxy.open(new InetSocketAddress(LocalMember.HOST, 0), target, there, back)
                .getPort();
        return new Link(from.name(), to.name(), to.peerPort(), port, there, back);
    }

    /** The link of a client, which is opened at the first call. */
    synchronized ClientLink openClient(String name, Consumer<String> onLostResponse) {
        return clients.computeIfAbsent(
                name, absent -> new ClientLink(name, proxy, possible, () -> names(members), onLostResponse));
    }

    synchronized Optional<ClientLink> client(String name) {
        return Optional.ofNullable(clients.get(name));
    }

    synchronized List<String> clientNames() {
        return List.copyOf(clients.keySet());
    }

    /** Whether messages pass in both directions. */
    boolean connects(LocalMember one, LocalMember other) {
        var pair = List.of(one.name(), other.name());
        return !cuts().contains(pair) && !cuts().contains(pair.reversed());
    }

    /** The flag that makes a server's JVM connect to its peers through the proxy. */
    String jvmFlag(LocalMember server) {
        return links.stream()
                .filter(link -> link.from().equals(server.name()))
                .map(link -> "-Draftkv.loopback-proxy." + link.peerPort() + "=" + link.port())
                .collect(Collectors.joining(" "));
    }

    /** No message of these senders reaches these receivers any more. The senders do not notice, as in a real partition. */
    synchronized void cut(Collection<LocalMember> senders, Collection<LocalMember> receivers) {
        for (Link link : links) {
            if (names(senders).contains(link.from()) && names(receivers).contains(link.to())) {
                link.there().cut();
                link.back().cut();
            }
        }
    }

    /** Delays each message from and to a server. */
    synchronized void slow(LocalMember server, Duration delay) {
        slow.put(server.name(), delay);
        slow.values().removeIf(Duration::isZero);
        applyDelays();
    }

    /** Delays every message, in addition to faults. */
    synchronized void setUsualDelay(Duration delay) {
        usualDelay = delay;
        applyDelays();
    }

    private void applyDelays() {
        for (Link link : links) {
            Duration delay = usualDelay
                    .plus(slow.getOrDefault(link.from(), Duration.ZERO))
                    .plus(slow.getOrDefault(link.to(), Duration.ZERO));
            link.there().setConditions(Wire.Conditions.delayedBy(delay));
        }
    }

    /** Ends all cuts and the delays of {@link #slow}. */
    synchronized void heal() {
        clients.values().forEach(ClientLink::heal);
        var slowed = Set.copyOf(slow.keySet());
        slow.clear();
        applyDelays();
        for (Link link : links) {
            if (slowed.contains(link.from()) || slowed.contains(link.to())) {
                link.there().expedite();
            }
            mend(link);
        }
    }

    /** The links that are cut, each as the names of its sender and its receiver. */
    synchronized List<List<String>> cuts() {
        return links.stream()
                .filter(link -> link.there().isCut())
                .map(link -> List.of(link.from(), link.to()))
                .toList();
    }

    synchronized List<ActiveFault> faults() {
        var cuts = cuts();
        var faults = new ArrayList<ActiveFault>();
        for (List<String> cut : cuts) {
            int opposite = cuts.indexOf(cut.reversed());
            if (opposite < 0) {
                faults.add(new ActiveFault(
                        "cut: from " + cut.getFirst() + " to " + cut.getLast(),
                        Map.of("kind", "cut-one-way", "from", cut.getFirst(), "to", cut.getLast())));
            } else if (opposite > cuts.indexOf(cut)) {
                faults.add(new ActiveFault(
                        "cut: between " + cut.getFirst() + " and " + cut.getLast(),
                        Map.of("kind", "cut", "servers", cut)));
            }
        }
        slow.forEach((server, delay) -> faults.add(new ActiveFault(
                "slow: " + delay.toMillis() + " ms for each message from and to " + server,
                Map.of("kind", "slow", "server", server, "millis", delay.toMillis()))));
        clients.values().forEach(client -> faults.addAll(client.faults()));
        return faults;
    }

    @Override
    public void close() {
        proxy.close();
    }
}
