package io.raftkv.server.localcluster;

import io.raftkv.raft.sim.LinkConditions;
import io.raftkv.server.faults.Proxy;
import io.raftkv.server.faults.ResponseLoss;
import io.raftkv.server.faults.Wire;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/** The endpoints of one instance of an application, which lead to all servers through a {@link Proxy}. Thread-safe. */
final class ClientLink {
    private final Wire requests = new Wire();
    private final Wire responses = new Wire();
    private final ResponseLoss loss;
    private final String endpoints;

    ClientLink(Proxy proxy, List<LocalMember> members, Runnable onLostResponse) {
        loss = new ResponseLoss(onLostResponse);
        endpoints = members.stream()
                .map(member -> proxy.open(
                        new InetSocketAddress(LocalMember.HOST, 0),
                        new InetSocketAddress(LocalMember.HOST, member.clientPort()),
                        requests,
                        responses,
                        loss::newHandler))
                .map(address -> "http://" + LocalMember.HOST + ":" + address.getPort())
                .collect(Collectors.joining(","));
    }

    /** URLs, separated by commas. */
    String endpoints() {
        return endpoints;
    }

    /** Holds all data. It arrives after {@link #heal}, as with TCP, even if the client has given up on it. */
    void cut() {
        requests.cut();
        responses.cut();
    }

    /** Delays each request and each response. */
    void slow(Duration delay) {
        List.of(requests, responses).forEach(wire -> wire.setConditions(LinkConditions.GOOD.withDelays(delay, delay)));
    }

    void loseNextResponse() {
        loss.setArmed(true);
    }

    void heal() {
        loss.setArmed(false);
        for (Wire wire : List.of(requests, responses)) {
            wire.setConditions(LinkConditions.GOOD);
            wire.expedite();
            wire.mend();
        }
    }

    /** The fault in force, in a word or two; empty if there is none. */
    String fault() {
        if (requests.isCut()) {
            return "cut";
        }
        return loss.isArmed() ? "losing a response" : requests.conditions().equals(LinkConditions.GOOD) ? "" : "slow";
    }
}
