package io.raftkv.jepsen.sequence.library;

import static io.raftkv.jepsen.sequence.ScenarioFailure.eventually;
import static io.raftkv.jepsen.sequence.ScenarioFailure.require;
import static io.raftkv.jepsen.sequence.ScenarioFailure.requireEqual;
import static io.raftkv.jepsen.sequence.library.CommandOrder.SMALL;
import static io.raftkv.jepsen.sequence.library.LibraryCluster.refuse;
import static io.raftkv.jepsen.sequence.library.LibraryCluster.succeed;

import io.raftkv.jepsen.sequence.VirtualTime;
import io.raftkv.jepsen.sequence.library.CommandOrder.Call;
import io.raftkv.raft.node.RaftException;
import io.raftkv.raft.node.RaftException.OutcomeUnknown;
import io.raftkv.raft.service.RaftClient;
import io.raftkv.raft.transport.PeerSecurity;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** Steps that reach the documented limits of calls and sessions, in a cluster without other faults. */
record Limits(LibraryCluster cluster, CommandOrder model) {

    /** No other question has this size. */
    static final int SLOW_QUESTION_BYTES = 99;

    private static final int MIB = 1 << 20;
    private static final int SESSION_HEADER_BYTES = 41;
    private static final int MAX_SESSIONS = 10_000;
    private static final int MAX_RESULT_BYTES = 64 * MIB;

    /** So many of the largest commands exceed the 16 MiB that a server grants to one client. */
    private static final int ROUNDS = 70;

    /** For the first cluster, while it has one server. TLS would make the large transfers too expensive. */
    void calls() {
        Member server = cluster.leader();
        String address = cluster.address(server.id);
        boolean hasTls = cluster.hasTls();
        try (var other =
                new RaftClient(hasTls ? 1 : 2, List.of(address), new PeerSecurity.Plaintext(), Duration.ofSeconds(1))) {
            String name = hasTls ? "a client without TLS" : "a client of another cluster";
            Class<? extends RuntimeException> type = hasTls ? RaftException.class : IllegalStateException.class;
            refuse(name, type, other.propose(model.forbidden(name)));
        }
        try (var client = cluster.client(address)) {
            refusedCalls("a client", client::propose, client::query, hasTls ? 2 : ROUNDS);
            refusedCalls(server.toString(), server.server::propose, server.server::query, 2);
            refuse("a query that throws", IllegalStateException.class, client.query(ByteBuffer.allocate(0)));
            if (!hasTls) {
                overload(server, client);
            }
            requireEqual("the sessions of a server and its client", server.meter("raft.sessions"), 2L);
        }
        eventually(() -> requireEqual("the sessions after the client's close", server.meter("raft.sessions"), 1L));
    }

    private void refusedCalls(String caller, Call propose, Call query, int rounds) {
        int most = LibraryCluster.MAX_COMMAND_BYTES - SESSION_HEADER_BYTES;
        for (int i = 0; i < rounds; i++) {
            String after = caller + " after " + i + " oversized and cancelled calls";
            succeed("a large result for " + after, model.write(after, propose, i < 2 ? most : SMALL, most));
            refuse(
                    "a large command of " + after,
                    IllegalArgumentException.class,
                    model.write(after, propose, most + 1, SMALL));
            query.apply(CommandOrder.message(0, SMALL, most)).cancel(true);
        }
        cluster.requireService(caller + " after refused calls", propose, query);
    }

    /** Nine full windows of 8 MiB exceed the budget of a stalled server. It must refuse some, and later serve all. */
    private void overload(Member server, RaftClient first) {
        var others = Stream.generate(() -> cluster.client(cluster.address(server.id)))
                .limit(8)
                .toList();
        server.stall(Duration.ofMillis(2_500));
        var answers = new ArrayList<CompletableFuture<ByteBuffer>>();
        for (int i = 0; i < 8; i++) {
            answers.add(model.read("a bulk load", first::query, MIB, 3 * MIB));
            others.forEach(client -> answers.add(model.read("a bulk load", client::query, MIB, SMALL)));
        }
        answers.forEach(answer -> succeed("a query of a bulk load", answer));
        others.forEach(RaftClient::close);
        require(server.meter("raft.client.refused") > 0, "expected refusals of 72 MiB of requests, but saw none");
    }

    /** A query that outlasts several of the client's attempts must still be evaluated only once. */
    void slowQuery() {
        var runs = new AtomicInteger();
        cluster.members()
                .forEach(member -> member.state.beforeQuery = () -> {
                    runs.incrementAndGet();
                    VirtualTime.sleep(Duration.ofSeconds(9));
                });
        try (var client = cluster.client(cluster.address(cluster.leader().id))) {
            succeed("a slow query", model.read("a client", client::query, SLOW_QUESTION_BYTES, SMALL));
        }
        requireEqual("the evaluations of one slow query", runs.get(), 1);
    }

    void evictBySize() {
        var session = new LossySession(cluster);
        var retry = session.loseAnswer();
        succeed(
                "a result of 64 MiB",
                model.write("the leader", cluster.leader().server::propose, SMALL, MAX_RESULT_BYTES));
        requireEvicted(session, retry.get());
    }

    /** The older session is used later, so it must outlast the younger one. */
    void evictByNumber() {
        var older = new LossySession(cluster);
        var younger = new LossySession(cluster);
        int margin = 10; // for the sessions of leader jobs
        older.write(1);
        var evicted = younger.loseAnswer();
        older.registerOthers(margin);
        var kept = older.loseAnswer();
        older.registerOthers(MAX_SESSIONS - margin);
        succeed("a retry in one of the 10,000 most recently used sessions", kept.get());
        requireEvicted(younger, evicted.get());
        Member leader = cluster.leader();
        eventually(() -> requireEqual("the sessions at " + leader, leader.meter("raft.sessions"), (long) MAX_SESSIONS));
    }

    private static void requireEvicted(LossySession session, CompletableFuture<ByteBuffer> retry) {
        refuse("the retry of an applied command in an evicted session", OutcomeUnknown.class, retry);
        session.write(1);
        session.replay();
    }
}
