package io.raftkv.jepsen.workload;

import static io.raftkv.jepsen.workload.Chance.anyOf;

import com.google.protobuf.Message;
import io.raftkv.client.proto.etcdserverpb.TxnRequest;
import io.raftkv.jepsen.workload.internal.Etcd;
import io.raftkv.jepsen.workload.internal.NotDoneException;
import io.raftkv.server.kv.SessionTicket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;

/**
 * Draws writes in two sessions that all clients share, and repeats recent ones whether they were answered or not. Some
 * repetitions come after the session was told that nobody waits for them.
 */
final class SessionGenerator {
    /** How many writes of a session may be repeated. */
    private static final int REMEMBERED = 5;

    private final KvGenerator requests;
    private final List<Session> sessions = List.of(new Session(1), new Session(2));

    /** A method of a store that takes a ticket. */
    private interface Method<Q, A> {
        CompletableFuture<A> on(Store store, Q request, SessionTicket ticket);
    }

    private static final class Session {
        /** Its name in the history, because the id is not known before the first write. */
        private final long name;

        /** 0 before the session is open. With real servers, other threads set it. */
        private final AtomicLong id = new AtomicLong();

        private final List<Attempt> recent = new ArrayList<>();
        private long number;
        private long answered;

        Session(long name) {
            this.name = name;
        }

        <Q extends Message, A extends Message> Attempt write(String function, Q request, Method<Q, A> method) {
            long own = ++number;
            long upTo = answered;
            return StoreAttempts.of(
                    function,
                    request,
                    Map.of("session", name, "number", own, "answered", upTo),
                    (store, same) -> open(store)
                            .thenCompose(open -> method.on(store, same, new SessionTicket(open, own, upTo))));
        }

        /** Completes with the first session that was opened, even if there are several. */
        private CompletableFuture<Long> open(Store store) {
            if (id.get() != 0) {
                return CompletableFuture.completedFuture(id.get());
            }
            return store.openSession().handle((opened, failure) -> {
                if (failure != null) {
                    var cause = Objects.requireNonNullElse(failure.getCause(), failure);
                    throw new NotDoneException("no session was opened: " + cause.getMessage(), cause);
                }
                return id.updateAndGet(first -> first == 0 ? opened : first);
            });
        }
    }

    SessionGenerator(KvGenerator requests) {
        this.requests = requests;
    }

    Attempt next(RandomGenerator random) {
        Session session = anyOf(random, sessions);
        if (!session.recent.isEmpty() && random.nextBoolean()) {
            return anyOf(random, session.recent);
        }
        session.answered = Math.max(session.answered, session.number - random.nextInt(1, 2 * REMEMBERED));
        // A session may refuse a write that returns data. If it accepts one, it must repeat the data.
        boolean returnsData = random.nextInt(10) == 0;
        Attempt write = switch (random.nextInt(4)) {
            case 0 ->
                session.write(
                        "Put",
                        requests.put(random).toBuilder().setPrevKv(returnsData).build(),
                        Store::put);
            case 1 ->
                session.write(
                        "DeleteRange",
                        KvGenerator.delete(random).toBuilder()
                                .setPrevKv(returnsData)
                                .build(),
                        Store::deleteRange);
            default -> session.write("Txn", transaction(random, returnsData), Store::txn);
        };
        session.recent.add(write);
        if (session.recent.size() > REMEMBERED) {
            session.recent.removeFirst();
        }
        return write;
    }

    private TxnRequest transaction(RandomGenerator random, boolean returnsData) {
        var puts = requests.transactionOfPuts(random).toBuilder();
        if (!returnsData) {
            return puts.build();
        }
        var read = Etcd.op(requests.range(random).build());
        return (random.nextBoolean() ? puts.addSuccess(read) : puts.addFailure(read)).build();
    }
}
