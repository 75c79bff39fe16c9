package io.raftkv.jepsen.system.internal;

import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.node.internal.NodeRequest;
import io.raftkv.jepsen.node.internal.NodeRequest.Reply;
import io.raftkv.jepsen.process.HarnessException;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Judges from the answers of their clients whether the servers of a described system took part in a run, and in its faults. */
final class ServerAnswers {
    private final List<AttachedClient> clients;
    private final SystemServers servers;
    private final boolean hasPrograms;
    private final Supplier<List<String>> unasked;

    /**
     * @param hasPrograms false if the clients are lambdas, which may throw where a program must answer
     * @param unasked gives the names of the servers that no client has reached
     */
    ServerAnswers(
            List<AttachedClient> clients, SystemServers servers, boolean hasPrograms, Supplier<List<String>> unasked) {
        this.unasked = unasked;
        this.clients = clients;
        this.servers = servers;
        this.hasPrograms = hasPrograms;
    }

    /**
     * Lets a client perform a request. Any thread may call it.
     *
     * @throws HarnessException if the answer shows that faults do not reach the servers, so that no run can prove anything
     */
    Reply ask(AttachedClient client, NodeRequest request) {
        long outage = servers.outage();
        Reply reply = client.ask(request);
        // A client may hand out ids that it has fetched before.
        boolean needsServer = NodeRequest.writes(request.function(), request.value())
                && !request.function().equals("generate");
        if (needsServer && reply.answer() != null && outage != 0 && outage == servers.outage()) {
            throw new HarnessException(
                    client.server() + " accepted a write while all servers were killed or paused, so"
                            + " the signals have missed them; start must not leave a daemon, and the client must wait for its server");
        }
        return reply;
    }

    /** Unknown if some server took no part in the run; otherwise empty. */
    Optional<Verdict> verdict() {
        return untested().or(this::unreached);
    }

    private Optional<Verdict> untested() {
        var mute = serversWithout(hasPrograms ? AttachedClient::hasAnswered : AttachedClient::hasConnected);
        return clients.stream()
                .filter(client -> mute.contains(client.server()))
                .findFirst()
                .map(client -> new Verdict.Unknown("nothing was tested at " + String.join(", ", mute)
                        + (hasPrograms
                                ? ", where no client ever printed an answer: " + client.lastFailure()
                                        + "; see logs/clients.log, and answer fail or info if a server refuses"
                                : ", where no client ever connected: " + client.lastFailure())));
    }

    private Optional<Verdict> unreached() {
        return Optional.of(unasked.get())
                .filter(names -> !names.isEmpty())
                .map(
                        names -> new Verdict.Unknown(
                                "no client has sent anything to " + String.join(", ", names)
                                        + ", so what is answered there was not tested; connect each client to its own ${address} and ${port}"));
    }

    /** The servers of which no client has a property, in their order. */
    private List<String> serversWithout(Predicate<AttachedClient> property) {
        var with = clients.stream().filter(property).map(AttachedClient::server).collect(Collectors.toSet());
        return clients.stream()
                .map(AttachedClient::server)
                .distinct()
                .filter(server -> !with.contains(server))
                .toList();
    }
}
