package io.raftkv.server.watch;

import io.raftkv.client.proto.etcdserverpb.WatchRequest;
import io.raftkv.client.proto.etcdserverpb.WatchResponse;
import io.raftkv.server.permissions.Caller;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * A client's connection to {@link Watches}, which carries any number of watches. The public methods are thread-safe.
 */
public final class WatchStream implements AutoCloseable {
    private final Watches watches;
    private final Subscriber subscriber;
    private final Caller caller;
    private final Object connection;

    // The fields below are used only by the loop of Watches.

    private final Map<Long, OpenWatch> byId = new TreeMap<>();

    /** Watches with events that the client does not accept yet. */
    private final Set<OpenWatch> blocked = new LinkedHashSet<>();

    private long lastId = -1;

    WatchStream(Watches watches, Subscriber subscriber, Caller caller, Object connection) {
        this.watches = watches;
        this.subscriber = subscriber;
        this.caller = caller;
        this.connection = connection;
    }

    /** Processes a request of the client. */
    public void take(WatchRequest request) {
        watches.execute(() -> watches.carryOut(request, this));
    }

    /** Resumes sending when the client accepts events again. */
    public void ready() {
        watches.execute(() -> watches.unblock(this));
    }

    /** Cancels all watches, then ends the stream. Has no effect if the stream has ended. */
    @Override
    public void close() {
        watches.execute(() -> {
            if (watches.remove(this)) {
                subscriber.end();
            }
        });
    }

    /** The user who has opened the stream. Stays the same when the token expires. */
    Caller caller() {
        return caller;
    }

    /** Identifies the client's connection. */
    Object connection() {
        return connection;
    }

    Subscriber subscriber() {
        return subscriber;
    }

    void send(WatchResponse.Builder response) {
        subscriber.send(response.build().toByteString());
    }

    Map<Long, OpenWatch> byId() {
        return byId;
    }

    Set<OpenWatch> blocked() {
        return blocked;
    }

    /** Returns an unused watch id. */
    long freeId() {
        do {
            lastId++;
        } while (byId.containsKey(lastId));
        return lastId;
    }

    /** Whether {@link OpenWatch#isServedExactlyUpTo} is true for all watches of this stream. */
    boolean isServedExactlyUpTo(long revision) {
        return byId.values().stream().allMatch(watch -> watch.isServedExactlyUpTo(revision));
    }
}
