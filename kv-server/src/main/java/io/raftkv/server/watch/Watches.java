package io.raftkv.server.watch;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.raftkv.client.proto.etcdserverpb.ResponseHeader;
import io.raftkv.client.proto.etcdserverpb.WatchRequest;
import io.raftkv.client.proto.etcdserverpb.WatchResponse;
import io.raftkv.raft.node.Loop;
import io.raftkv.raft.node.Scheduler;
import io.raftkv.server.budget.LimitUsage;
import io.raftkv.server.permissions.Caller;
import io.raftkv.server.state.MvccStore;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The watches of this member, served by one loop: {@link OpenWatches} carries out the requests of clients, and {@link
 * Deliveries} sends the events. If the next events of a watch have been compacted, the watch is cancelled, so a client
 * always learns that it has missed events.
 */
public final class Watches implements AutoCloseable {

    /**
     * The settings of an operator.
     *
     * @param progressInterval the interval of the progress reports for idle watches that request them
     * @param maxFragmentBytes the size of a fragment, for clients that accept fragments
     */
    public record Settings(Duration progressInterval, int maxFragmentBytes, Limits limits) {}

    /**
     * How many watches may be open. More are refused.
     *
     * @param watches the number on this member
     * @param watchesPerConnection the number on one connection
     * @param bytes the approximate memory of all watches
     * @param shared a further limit for their memory, which also counts the watches of other keyspaces
     */
    public record Limits(int watches, int watchesPerConnection, long bytes, WatchMemory shared) {}

    private static final Logger LOG = LoggerFactory.getLogger(Watches.class);

    private final Duration progressInterval;
    private final OpenWatches open;
    private final Deliveries deliveries;
    private final FutureWatches future;
    private final Loop loop;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final MvccStore store;
    private long progressAt;

    /**
     * Starts the loop.
     *
     * @param maxEventBytes a watch is cancelled if the events of one revision are larger
     * @param headers creates a response header for a revision
     * @param linearizableRead completes when the store has everything that was committed before the call
     */
    public Watches(
            Scheduler scheduler,
            MvccStore store,
            long maxEventBytes,
            Settings settings,
            LongFunction<ResponseHeader> headers,
            Supplier<CompletableFuture<?>> linearizableRead) {
        this.store = store;
        this.progressInterval = settings.progressInterval();
        this.open = new OpenWatches(store, settings.limits(), scheduler::nanoTime, headers, this::removed);
        this.deliveries = new Deliveries(store, open, maxEventBytes, settings.maxFragmentBytes(), headers);
        this.future = new FutureWatches(store, open, linearizableRead, this::execute);
        this.progressAt = scheduler.nanoTime() + progressInterval.toNanos();
        this.loop = scheduler.newLoop("watches", this::run);
        store.onChange(this::wakeForNews);
        // Until the first stream. With many keyspaces, copying these events is much of the garbage collector's work.
        store.keepRecentEvents(false);
        loop.start();
    }

    /** Registers gauges for the number of watches. */
    public void register(MeterRegistry registry) {
        LimitUsage.register(registry, "watches", open::usage);
        Gauge.builder("raftkv.watches", open::count)
                .description("Watches of clients on this member")
                .register(registry);
        Gauge.builder("raftkv.watches.behind", () -> open.count() - deliveries.countUpToDate())
                .description("Watches that are not up to date: they began in the past, or their clients read slowly")
                .register(registry);
    }

    /** Opens a stream for this member itself. */
    public WatchStream open(Subscriber subscriber) {
        return open(subscriber, Caller.MEMBER, subscriber);
    }

    /**
     * Opens a stream for a client. Each watch needs permission to read its keys, and ends when the client loses it.
     *
     * @param connection identifies the client's connection, whose streams share a limit
     */
    public WatchStream open(Subscriber subscriber, Caller caller, Object connection) {
        store.keepRecentEvents(true);
        var stream = new WatchStream(this, subscriber, caller, connection);
        execute(() -> open.add(stream));
        return stream;
    }

    /** Stops the loop without notifying the clients: the caller must close their connections. */
    @Override
    public void close() {
        store.onChange(() -> {});
        loop.close();
        open.release();
    }

    /** Runs a task on the loop. */
    void execute(Runnable task) {
        tasks.add(task);
        loop.wake();
    }

    private void wakeForNews() {
        if (open.count() > 0) {
            loop.wake();
        }
    }

    private long run(long now) {
        try {
            deliveries.begin();
            for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
                task.run();
            }
            open.cancelForbidden();
            boolean hasMore = deliveries.serveNews();
            hasMore |= deliveries.serveBehind();
            deliveries.answerProgressRequests();
            if (now >= progressAt) {
                progressAt = now + progressInterval.toNanos();
                deliveries.reportProgress();
            }
            return Math.min(future.check(now), hasMore ? now : progressAt);
        } catch (RuntimeException | Error e) { // the store does not depend on watches, so this member can go on
            LOG.error(
                    "watches failed; ending all watches of this member, clients can create them again cause={}",
                    e.toString(),
                    e);
            for (WatchStream stream : List.copyOf(open.streams())) {
                remove(stream);
                stream.subscriber().fail();
            }
            return progressAt;
        }
    }

    void carryOut(WatchRequest request, WatchStream stream) {
        if (!open.streams().contains(stream)) {
            return;
        }
        if (request.hasCreateRequest() && store.isCorrupt()) {
            remove(stream);
            stream.subscriber().fail(); // the client then tries another member
            return;
        }
        switch (request.getRequestUnionCase()) {
            case CREATE_REQUEST -> {
                var watch = open.create(request.getCreateRequest(), stream);
                if (watch != null) {
                    future.add(watch);
                    deliveries.place(watch);
                }
            }
            case CANCEL_REQUEST -> {
                var watch = stream.byId().get(request.getCancelRequest().getWatchId());
                if (watch != null) {
                    open.cancel(watch, WatchResponse.newBuilder());
                }
            }
            case PROGRESS_REQUEST -> deliveries.askForProgress(stream);
            case REQUESTUNION_NOT_SET -> {
                // Ignore unknown kinds of requests, as etcd does.
            }
        }
        stream.subscriber().requestDone();
    }

    /** Resumes sending, because the client accepts events again. */
    void unblock(WatchStream stream) {
        deliveries.unblock(stream);
    }

    /** Removes a stream and its watches without notifying the client. Returns whether it was open. */
    boolean remove(WatchStream stream) {
        boolean wasOpen = open.remove(stream);
        if (wasOpen) {
            deliveries.remove(stream);
        }
        return wasOpen;
    }

    private void removed(OpenWatch watch) {
        deliveries.remove(watch);
        future.remove(watch);
    }
}
