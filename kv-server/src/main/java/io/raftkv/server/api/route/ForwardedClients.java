package io.raftkv.server.api.route;

import io.raftkv.server.budget.MemoryAccount;
import io.raftkv.server.budget.MemoryBudget;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The accounts of the clients whose calls other machines forward to this one. The connection between the machines
 * carries the calls of many, so closing an account resets only the calls of its client. Thread-safe.
 */
final class ForwardedClients {

    /**
     * Longer than the timeout on the machine to which the client is connected, which can better judge whether the client is
     * stalled.
     */
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private record Client(MemoryAccount account, Set<Runnable> resets) {}

    private final MemoryBudget budget;

    /** By address. A client is listed while it has calls. */
    private final Map<String, Client> clients = new HashMap<>();

    ForwardedClients(MemoryBudget budget) {
        this.budget = budget;
    }

    /** The account for a new call, which {@code reset} ends. The call must be {@linkplain #remove removed} when it ends. */
    synchronized MemoryAccount add(String address, Runnable reset) {
        var client = clients.computeIfAbsent(address, absent -> {
            var resets = new HashSet<Runnable>();
            return new Client(budget.open(address + " (forwarded)", TIMEOUT, () -> evict(address, resets)), resets);
        });
        client.resets().add(reset);
        return client.account();
    }

    synchronized void remove(String address, Runnable reset) {
        var client = clients.get(address);
        if (client != null && client.resets().remove(reset) && client.resets().isEmpty()) {
            clients.remove(address);
        }
    }

    /** The machine that forwards the calls of this client delays their responses itself; see {@link BackpressureNotices}. */
    synchronized void noteBackpressure(String address) {
        var client = clients.get(address);
        if (client != null) {
            client.account().noteBackpressure();
        }
    }

    /** Further calls of the client get a new account. */
    private void evict(String address, Set<Runnable> resets) {
        List<Runnable> all;
        synchronized (this) {
            all = List.copyOf(resets);
            all.forEach(reset -> remove(address, reset));
        }
        all.forEach(Runnable::run);
    }
}
