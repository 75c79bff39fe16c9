package io.raftkv.jepsen.mutant;

import static io.raftkv.jepsen.mutant.Mutants.ofServer;

import io.raftkv.raft.mistake.Replacement;
import java.util.List;

/** Model-written mistakes on the way of a request: in the client library, in routing and in forwarding. */
final class RouteMistakes {

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                    "a client's watch continues with the revision of its last event",
                    Trial.of("watch", "none").seconds(10),
                    3,
                    ofClient("Watcher", "next = last.pair().modRevision() + 1;", "next = last.pair().modRevision();")),
            Mutant.of(
                    "a client's watch skips the revision after a report of progress",
                    Trial.of("watch", "none").seconds(20),
                    5,
                    ofClient(
                            "Watcher",
                            "response.getHeader().getRevision() + 1);",
                            "response.getHeader().getRevision() + 2);")),
            Mutant.of(
                    "a client repeats a write without its session",
                    Trial.of("session", "none").seconds(10),
                    3,
                    ofClient(
                            "UnaryCall",
                            "if (writeOfSession != null) {",
                            "if (writeOfSession != null && attempts == 1) {")),
            Mutant.of(
                    "a forwarded write whose connection was lost is reported as not made",
                    keyspaces("none"),
                    5,
                    ofServer("api.route.Relay", ": CONNECTION_LOST);", ": LeaderRequired.NO_LEADER);")),
            Mutant.of(
                            "a forwarded write whose connection was lost is sent to another machine",
                            keyspaces("none"),
                            10,
                            ofServer(
                                    "api.route.Relay",
                                    "if (ForwardingService.DECLINED.equals(verdict)) {",
                                    "if (verdict == null || ForwardingService.DECLINED.equals(verdict)) {"))
                    .foundBy(17),
            Mutant.of(
                    "a forwarded watch gets only its first response",
                    keyspaces("none").seconds(4),
                    3,
                    ofServer(
                            "api.route.Relay",
                            "client.sendMessage(response);",
                            "client.sendMessage(response); if (!hasSingleAnswer) { return; }")),
            Mutant.of(
                    "a request for a keyspace that a machine does not know goes to the first",
                    keyspaces("partition-one"),
                    5,
                    ofServer(
                            "api.route.Routes",
                            "if (name.equals(Catalog.FIRST_NAME)) {\n                return diversions",
                            "if (table.find(name) == null) { return diversions")));

    private RouteMistakes() {}

    private static Trial keyspaces(String faults) {
        return Trial.of("keyspaces", faults).nodes(5).seconds(20);
    }

    private static Replacement ofClient(String type, String oldText, String newText) {
        return new Replacement("kv-client", "io.raftkv.client." + type, oldText, newText);
    }
}
