package io.raftkv.jepsen.sim.invariant;

import io.raftkv.raft.sim.Simulation;
import io.raftkv.server.state.MvccStore;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks that what a store keeps in memory is what a restart would read from its records. A difference otherwise shows only
 * if a restart or a snapshot follows, and then a request about the same user, role or alarm.
 */
public final class StoredStateWatch {
    /** A change that is missing in memory shows at such a later write. */
    private static final int WRITES_PER_CHECK = 64;

    private final long server;
    private final MvccStore store;
    private final Supplier<MvccStore> restart;
    private List<Object> lastChecked = List.of();
    private long writes;

    private StoredStateWatch(long server, MvccStore store, Supplier<MvccStore> restart) {
        this.server = server;
        this.store = store;
        this.restart = restart;
    }

    /**
     * Watches a store for as long as it is alive. A difference ends the simulation with an {@link AssertionError}.
     *
     * @param restart opens the same records again, without an effect on the simulation
     */
    public static void watch(
            Simulation simulation, long server, MvccStore store, BooleanSupplier isAlive, Supplier<MvccStore> restart) {
        var watch = new StoredStateWatch(server, store, restart);
        // A batch publishes some of its changes after this listener.
        store.onWrite(() -> simulation.schedule(0, () -> {
            if (isAlive.getAsBoolean()) {
                watch.difference().ifPresent(text -> {
                    throw new AssertionError(text);
                });
            }
        }));
    }

    /**
     * Checks that a restart has not taken a server back to older permissions than those by which it has served. Ends the simulation
     * with an {@link AssertionError} otherwise.
     *
     * @param before the store that the server used until it stopped; null at its first start
     */
    public static void checkPermissions(long server, @Nullable MvccStore before, MvccStore restarted) {
        if (before == null) {
            return;
        }
        var served = before.auth();
        var now = restarted.auth();
        if (now.changedAt() < served.changedAt() && (served.isEnabled() || now.isEnabled())) {
            throw new AssertionError("S" + server + " has served by the permissions of entry " + served.changedAt()
                    + ", but has those of entry " + now.changedAt() + " after its restart");
        }
    }

    private Optional<String> difference() {
        List<Object> rarelyChanged = List.of(store.auth(), store.alarms().list(), store.catalog());
        if (++writes % WRITES_PER_CHECK != 0 && rarelyChanged.equals(lastChecked)) {
            return Optional.empty();
        }
        lastChecked = rarelyChanged;
        Map<String, Object> stored = partsOf(restart.get());
        return partsOf(store).entrySet().stream()
                .filter(part -> !part.getValue().equals(stored.get(part.getKey())))
                .map(part -> "S" + server + " has other " + part.getKey()
                        + " in memory than in its store, which a restart would read: " + part.getValue() + " and "
                        + stored.get(part.getKey()))
                .findFirst();
    }

    private static Map<String, Object> partsOf(MvccStore store) {
        return new TreeMap<>(Map.of(
                "users",
                store.auth().users(),
                "roles",
                store.auth().roles(),
                "settings of authentication",
                store.auth().settings(),
                "alarms",
                store.alarms().list(),
                "keyspaces",
                store.catalog(),
                "counters",
                store.state()));
    }
}
