package io.raftkv.server.localcluster;

import io.raftkv.server.faults.Proxy;
import io.raftkv.server.faults.ResponseLoss;
import io.raftkv.server.faults.Wire;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The endpoints of one instance of an application, which lead to all servers through a {@link Proxy}. Thread-safe. */
final class ClientLink {
    private record Route(String server, String url, Wire requests, Wire responses) {}

    private final String name;
    private final List<Route> routes;
    private final ResponseLoss loss;
    private final Supplier<List<String>> members;

    /**
     * @param possible the members and the servers that can be added
     * @param members gives the names of the present members
     * @param onLostResponse gets the path of the request
     */
    ClientLink(
            String name,
            Proxy proxy,
            List<LocalMember> possible,
            Supplier<List<String>> members,
            Consumer<String> onLostResponse) {
        this.name = name;
        this.members = members;
        loss = new ResponseLoss(onLostResponse);
        routes = possible.stream().map(server -> open(server, proxy, loss)).toList();
    }

    private static Route open(LocalMember server, Proxy proxy, ResponseLoss loss) {
        var requests = new Wire();
        var responses = new Wire();
        var address = proxy.open(
                new InetSocketAddress(LocalMember.HOST, 0),
                new InetSocketAddress(LocalMember.HOST, server.clientPort()),
                requests,
                responses,
                loss::newHandler);
        return new Route(server.name(), "http://" + LocalMember.HOST + ":" + address.getPort(), requests, responses);
    }

    private List<Route> toMembers() {
        return routes.stream()
                .filter(route -> members.get().contains(route.server()))
                .toList();
    }

    /** URLs, separated by commas. */
    String endpoints() {
        return toMembers().stream().map(Route::url).collect(Collectors.joining(","));
    }

    /** Holds all data from and to these servers. It arrives after {@link #heal}, as with TCP, even if the client has given up on it. */
    void cut(List<LocalMember> servers) {
        wires(servers.stream().map(LocalMember::name).toList()::contains).forEach(Wire::cut);
    }

    /** Delays each request and each response. */
    void slow(Duration delay) {
        wires(any -> true).forEach(wire -> wire.setConditions(Wire.Conditions.delayedBy(delay)));
    }

    void loseNextResponse() {
        loss.setArmed(true);
    }

    void heal() {
        loss.setArmed(false);
        for (Wire wire : wires(any -> true)) {
            wire.setConditions(Wire.Conditions.GOOD);
            wire.expedite();
            wire.mend();
        }
    }

    private List<Wire> wires(Predicate<String> isSelected) {
        return routes.stream()
                .filter(route -> isSelected.test(route.server()))
                .flatMap(route -> Stream.of(route.requests(), route.responses()))
                .toList();
    }

    List<ActiveFault> faults() {
        var faults = new ArrayList<ActiveFault>();
        var cut = toMembers().stream()
                .filter(route -> route.requests().isCut())
                .map(Route::server)
                .toList();
        if (!cut.isEmpty()) {
            faults.add(new ActiveFault(
                    "cut: the client " + name
                            + (cut.size() == toMembers().size() ? "" : " from " + String.join(", ", cut)),
                    Map.of("kind", "cut", "client", name, "servers", cut)));
        }
        if (loss.isArmed()) {
            faults.add(new ActiveFault(
                    "losing a response: the client " + name, Map.of("kind", "lose-response", "client", name)));
        }
        Wire.Conditions conditions = routes.getFirst().requests().conditions();
        if (conditions.maxDelay().isPositive()) {
            faults.add(new ActiveFault(
                    "slow: the client " + name,
                    Map.of(
                            "kind",
                            "slow",
                            "client",
                            name,
                            "millis",
                            conditions.maxDelay().toMillis())));
        }
        return faults;
    }
}
