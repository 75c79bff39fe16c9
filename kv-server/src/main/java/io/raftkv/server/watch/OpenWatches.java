package io.raftkv.server.watch;

import io.raftkv.client.proto.etcdserverpb.ResponseHeader;
import io.raftkv.client.proto.etcdserverpb.WatchCreateRequest;
import io.raftkv.client.proto.etcdserverpb.WatchResponse;
import io.raftkv.raft.internal.transport.LogLimiter;
import io.raftkv.server.mvcc.KvError;
import io.raftkv.server.mvcc.KvException;
import io.raftkv.server.permissions.Access;
import io.raftkv.server.permissions.Caller;
import io.raftkv.server.state.MvccStore;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The open streams and watches of this member. Creates and cancels watches at the request of clients, refuses them beyond
 * the limits, and cancels those whose clients have lost the right to read their keys. Used only by the loop of {@link
 * Watches}.
 */
final class OpenWatches {

    /** The id in a response that refers to all watches of a stream, or to none. */
    static final long NO_ID = -1;

    private static final Logger LOG = LoggerFactory.getLogger(OpenWatches.class);

    private final MvccStore store;
    private final Watches.Limits limits;
    private final LogLimiter limiter;
    private final LongFunction<ResponseHeader> headers;
    private final Consumer<OpenWatch> whenRemoved;

    private final Set<WatchStream> streams = new LinkedHashSet<>();
    private final Map<Object, Integer> countByConnection = new HashMap<>();
    private final AtomicInteger count = new AtomicInteger();
    private long bytes;
    private volatile double usage;

    /** The state of the users and roles for which {@link #cancelForbidden} has checked all watches. */
    private long permissionsCheckedAt;

    /**
     * Without any streams.
     *
     * @param nanoTime monotonic nanoseconds
     * @param whenRemoved called for each watch that is no longer open
     */
    OpenWatches(
            MvccStore store,
            Watches.Limits limits,
            LongSupplier nanoTime,
            LongFunction<ResponseHeader> headers,
            Consumer<OpenWatch> whenRemoved) {
        this.store = store;
        this.limits = limits;
        this.limiter = new LogLimiter(nanoTime);
        this.headers = headers;
        this.whenRemoved = whenRemoved;
    }

    /** The number of watches. Any thread may call this. */
    int count() {
        return count.get();
    }

    /** The used part of the limit on their number or their memory, whichever is larger. Any thread may call this. */
    double usage() {
        return usage;
    }

    private void updateUsage() {
        usage = Math.max((double) count.get() / limits.watches(), (double) bytes / limits.bytes());
    }

    /** Returns the memory of all watches to the other keyspaces. The loop must have ended. */
    void release() {
        limits.shared().add(-bytes);
        bytes = 0;
    }

    Set<WatchStream> streams() {
        return streams;
    }

    void add(WatchStream stream) {
        streams.add(stream);
    }

    /** Removes a stream and its watches without notifying the client. Returns whether it was open. */
    boolean remove(WatchStream stream) {
        if (!streams.remove(stream)) {
            return false;
        }
        List.copyOf(stream.byId().values()).forEach(this::remove);
        return true;
    }

    /** Creates a watch and notifies the client. Returns null if the watch was refused or has missed events. */
    @Nullable
    OpenWatch create(WatchCreateRequest request, WatchStream stream) {
        var now = store.state();
        var selection = Selection.of(request);
        var created = WatchResponse.newBuilder()
                .setHeader(headers.apply(now.revision()))
                .setCreated(true);
        String refusal = refusal(selection, stream.caller());
        refusal = refusal.isEmpty() ? refusal(request, selection, stream) : refusal;
        if (!refusal.isEmpty()) {
            stream.send(created.setWatchId(NO_ID).setCanceled(true).setCancelReason(refusal));
            return null;
        }
        long start = request.getStartRevision();
        var watch = new OpenWatch(
                stream,
                request.getWatchId() == 0 ? stream.freeId() : request.getWatchId(),
                selection,
                start,
                start == 0 ? now.revision() + 1 : start,
                request.getProgressNotify(),
                request.getFragment());
        add(watch);
        stream.send(created.setWatchId(watch.id()));
        if (watch.next() < now.compactedRevision()) {
            cancelCompacted(watch, now.compactedRevision());
            return null;
        }
        return watch;
    }

    private String refusal(WatchCreateRequest request, Selection selection, WatchStream stream) {
        if (selection.keys().isEmpty()) {
            return "mvcc: watcher range is empty";
        }
        long id = request.getWatchId();
        if (id < 0 || (id != 0 && stream.byId().containsKey(id))) {
            return "mvcc: duplicate watch ID provided on the WatchStream";
        }
        if (request.getStartRevision() < 0) {
            return "mvcc: the start revision is negative";
        }
        if (countByConnection.getOrDefault(stream.connection(), 0) >= limits.watchesPerConnection()) {
            warn(
                    "too many on its connection; let it open more connections, or raise --max-watches-per-connection",
                    limits.watchesPerConnection());
            return KvError.TOO_MANY_WATCHES_OF_CLIENT.text();
        }
        if (count.get() >= limits.watches()) {
            warn("too many on this member; use more members, or raise --max-watches", limits.watches());
            return KvError.TOO_MANY_WATCHES.text();
        }
        if (bytes > limits.bytes() || limits.shared().isFull()) {
            warn(
                    "no memory for more; use more members, or give this one a larger heap, such as"
                            + " RAFTKV_JAVA_OPTS=-Xmx2g",
                    count.get());
            return KvError.TOO_MANY_WATCHES.text();
        }
        return "";
    }

    private void warn(String reason, int max) {
        if (limiter.isNews(reason)) {
            LOG.warn("refused a watch of a client: {} max={}", reason, max);
        }
    }

    /** Why a client may not watch these keys now; empty if it may. */
    private String refusal(Selection selection, Caller caller) {
        try {
            new Access(store.auth(), caller).requireRead(selection.keys());
            return "";
        } catch (KvException refused) {
            return asGoError(refused.error());
        }
    }

    /** Cancels the watches whose clients have lost the right to read their keys, even if they have no events. */
    void cancelForbidden() {
        long changedAt = store.auth().changedAt();
        if (changedAt == permissionsCheckedAt) {
            return;
        }
        permissionsCheckedAt = changedAt;
        for (WatchStream stream : List.copyOf(streams)) {
            for (OpenWatch watch : List.copyOf(stream.byId().values())) {
                cancelIfForbidden(watch);
            }
        }
    }

    /** Cancels a watch if its client may no longer read its keys. Returns whether it did. */
    boolean cancelIfForbidden(OpenWatch watch) {
        var refusal = refusal(watch.selection(), watch.stream().caller());
        if (!refusal.isEmpty()) {
            cancel(watch, WatchResponse.newBuilder().setCancelReason(refusal));
        }
        return !refusal.isEmpty();
    }

    /** Cancels a watch whose next events have been compacted. */
    void cancelCompacted(OpenWatch watch, long compactedRevision) {
        remove(watch);
        cancel(
                watch,
                store.state().revision(),
                WatchResponse.newBuilder()
                        .setCompactRevision(compactedRevision)
                        .setCancelReason(KvError.COMPACTED.text()));
    }

    /**
     * Removes a watch and notifies the client. The header names the revision up to which the client has been served, so
     * that a new watch can continue after it without a gap.
     */
    void cancel(OpenWatch watch, WatchResponse.Builder reason) {
        remove(watch);
        cancel(watch, Math.clamp(watch.next() - 1, 1, store.state().revision()), reason);
    }

    private void cancel(OpenWatch watch, long revision, WatchResponse.Builder reason) {
        watch.stream()
                .send(reason.setHeader(headers.apply(revision))
                        .setWatchId(watch.id())
                        .setCanceled(true));
    }

    private void add(OpenWatch watch) {
        watch.stream().byId().put(watch.id(), watch);
        countByConnection.merge(watch.stream().connection(), 1, Integer::sum);
        bytes += watch.sizeInBytes();
        limits.shared().add(watch.sizeInBytes());
        count.incrementAndGet();
        updateUsage();
    }

    private void remove(OpenWatch watch) {
        watch.stream().byId().remove(watch.id());
        countByConnection.computeIfPresent(
                watch.stream().connection(), (connection, open) -> open == 1 ? null : open - 1);
        bytes -= watch.sizeInBytes();
        limits.shared().add(-watch.sizeInBytes());
        count.decrementAndGet();
        updateUsage();
        whenRemoved.accept(watch);
    }

    /**
     * Writes an error as gRPC for Go prints it. etcd's Go client compares this text, to decide whether a refused watch
     * needs a new token.
     */
    private static String asGoError(KvError error) {
        var code = Stream.of(error.statusCode().split("_", -1))
                .map(word -> word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT))
                .collect(Collectors.joining());
        return "rpc error: code = " + code + " desc = " + error.text();
    }
}
