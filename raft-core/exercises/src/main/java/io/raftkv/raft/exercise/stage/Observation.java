package io.raftkv.raft.exercise.stage;

import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Follows what a server sends and saves without judging it, for the rest of a run in which a rule has been broken. */
final class Observation {
    private Observation() {}

    static void saved(Server server, Fields state) {
        Fields snapshot = state.get("snapshot") == null ? null : state.object("snapshot");
        List<Entry> replaced = snapshot == null
                ? List.of()
                : Collections.nCopies(
                        Math.min(snapshot.number("lastIncludedIndex"), Cluster.MAX_ENTRIES),
                        new Entry(snapshot.number("lastIncludedTerm"), null));
        server.log = new Log(replaced).plus(state.entries("log"));
        server.snapshotIndex = replaced.size();
        server.savedTerm = state.number("currentTerm");
        server.term = server.savedTerm;
        server.votedFor = state.text("votedFor");
    }

    /** {@code request} is the one that the packet answers, if any. */
    static void sent(Packet packet, @Nullable Packet request) {
        Server server = packet.from();
        server.term = packet.term();
        if (packet.kind() == Packet.Kind.REQUEST_VOTE) {
            server.electionTerm = packet.term();
            server.trustsLeader = false;
        } else if (packet.isFromLeader()) {
            server.ledTerm = packet.term();
            server.trustsLeader = true;
        }
        if (packet.kind() == Packet.Kind.APPEND_ENTRIES) {
            server.commitIndex = Math.max(server.commitIndex, packet.fields().number("leaderCommit"));
        } else if (request != null
                && request.kind() == Packet.Kind.APPEND_ENTRIES
                && packet.fields().truth("success")) {
            int last = request.fields().number("prevLogIndex")
                    + request.fields().entries("entries").size();
            server.commitIndex =
                    Math.max(server.commitIndex, Math.min(last, request.fields().number("leaderCommit")));
            server.trustsLeader = true;
        }
    }

    /** A result for a request in its log shows that the server has committed that entry. */
    static void answered(Server server, String client, Clients clients) {
        Clients.Request request = clients.latestOf(client);
        for (int index = 1; request.heard != null && index <= server.log.lastIndex(); index++) {
            if (clients.in(server.log.entries().get(index - 1)).contains(request)) {
                server.commitIndex = Math.max(server.commitIndex, index);
                return; // a later copy need not be committed
            }
        }
    }
}
