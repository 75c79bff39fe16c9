package io.raftkv.server.auth;

import java.time.InstantSource;
import java.util.LinkedHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The tokens whose signatures this member has checked, each with its content until it expires. If there are too many, the
 * least recently used one is dropped. Thread-safe.
 *
 * <p>Every call of a user looks here. A general cache would add about a hundred methods to its path.
 */
final class RecentTokens<T> {

    private record Entry<T>(T content, long expiresAtMillis) {}

    private final int capacity;
    private final InstantSource clock;

    /** The least recently used first. */
    private final LinkedHashMap<String, Entry<T>> entries = new LinkedHashMap<>(16, 0.75f, /* accessOrder= */ true);

    RecentTokens(int capacity, InstantSource clock) {
        this.capacity = capacity;
        this.clock = clock;
    }

    /** The content of a token; null if it is unknown or has expired. */
    synchronized @Nullable T get(String token) {
        var entry = entries.get(token);
        if (entry == null) {
            return null;
        }
        if (hasExpired(entry)) {
            entries.remove(token);
            return null;
        }
        return entry.content();
    }

    /** Adds a token, or changes the time at which it expires. That is in milliseconds since 1970. */
    synchronized void put(String token, T content, long expiresAtMillis) {
        if (entries.put(token, new Entry<>(content, expiresAtMillis)) != null) {
            return;
        }
        // Some clients log in for each request, and would otherwise keep the table full.
        while (entries.size() > capacity
                || (!entries.isEmpty() && hasExpired(entries.firstEntry().getValue()))) {
            entries.pollFirstEntry();
        }
    }

    private boolean hasExpired(Entry<T> entry) {
        return clock.millis() >= entry.expiresAtMillis();
    }

    /** The number of tokens that are kept. Some may have expired. */
    synchronized int size() {
        return entries.size();
    }
}
