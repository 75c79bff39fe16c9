package io.raftkv.jepsen.workload;

import io.raftkv.client.KvClient;
import io.raftkv.jepsen.checker.Checker;
import io.raftkv.jepsen.checker.SessionChecker;
import io.raftkv.jepsen.workload.Attempt.Answer;
import io.raftkv.jepsen.workload.internal.Etcd;
import io.raftkv.jepsen.workload.internal.LibraryCalls;
import io.raftkv.server.kv.SessionTicket;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Each client increments its own counter, and repeats an increment, at any server, until it is acknowledged. The
 * counter is the version of a key, which increases by one with each put. One client in three leaves the repetitions to the client
 * library, where there is one.
 */
final class SessionWorkload implements Workload {

    private static final String PREFIX = "counter/";

    private static final int CLIENTS_PER_LIBRARY = 3;

    private final Map<Integer, Client> clients = new HashMap<>();

    /** The state of a client. */
    private static final class Client {
        private final String key;
        private long number;
        private boolean isAcknowledged = true;
        private volatile @Nullable KvClient library;

        /** From then on it never repeats an increment, because the library would take that for a new one. */
        private boolean usesLibrary;

        /** The id of the session, 0 before it is open. */
        private long session;

        Client(int client) {
            this.key = PREFIX + client;
        }

        /** The library is fetched with the first increment, and used once that is acknowledged. */
        CompletableFuture<?> put(Store store, long increment, boolean fetchesLibrary) {
            if (fetchesLibrary && library == null) {
                library = store.newClient().orElse(null);
            }
            long known = use(0);
            var open = known == 0 ? store.openSession() : CompletableFuture.completedFuture(known);
            return open.thenCompose(id -> store.put(
                    Etcd.put(key, Long.toString(increment)), new SessionTicket(use(id), increment, increment - 1)));
        }

        /**
         * Returns the first session that was opened, even if there are several. With real servers, other threads open
         * them.
         */
        private synchronized long use(long opened) {
            session = session == 0 ? opened : session;
            return session;
        }
    }

    @Override
    public Attempt next(RandomGenerator random, int client) {
        var state = clients.computeIfAbsent(client, Client::new);
        if (state.isAcknowledged || state.usesLibrary) {
            state.usesLibrary = state.library != null;
            state.number++;
            state.isAcknowledged = false;
        }
        long increment = state.number;
        KvClient library = state.usesLibrary ? state.library : null;
        return new Attempt(
                "increment",
                Integer.toString(client),
                increment,
                store -> (library == null
                                ? state.put(store, increment, client % CLIENTS_PER_LIBRARY == 2)
                                : LibraryCalls.put(library, state.key, Long.toString(increment)))
                        .thenApply(put -> new Answer(increment)));
    }

    @Override
    public void ended(int client, Attempt operation, @Nullable Answer answer) {
        var state = clients.get(client);
        if (state != null && operation.function().equals("increment")) {
            state.isAcknowledged = answer != null;
        }
    }

    @Override
    public List<Attempt> finalReads() {
        return List.of(new Attempt(
                "read",
                null,
                null,
                store -> store.range(Etcd.prefix(PREFIX)).thenApply(range -> {
                    var counters = new TreeMap<String, Object>();
                    range.getKvsList()
                            .forEach(
                                    pair -> counters.put(Etcd.key(pair).substring(PREFIX.length()), pair.getVersion()));
                    return new Answer(counters);
                })));
    }

    @Override
    public boolean needsOwnServer() {
        return true;
    }

    @Override
    public Checker checker() {
        return new SessionChecker();
    }
}
