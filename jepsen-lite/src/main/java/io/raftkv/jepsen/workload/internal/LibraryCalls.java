package io.raftkv.jepsen.workload.internal;

import io.raftkv.client.HistoryCompactedException;
import io.raftkv.client.KvClient;
import io.raftkv.client.KvException;
import io.raftkv.client.OutcomeUnknownException;
import io.raftkv.client.Put;
import io.raftkv.client.Watch;
import io.raftkv.client.WatchEvent;
import io.raftkv.client.Watcher;
import io.raftkv.jepsen.workload.Rpc;
import io.raftkv.jepsen.workload.Store;
import io.raftkv.raft.node.RaftNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Operations through the real client library, with the answers and failures of a {@link Store}. */
public final class LibraryCalls {
    private LibraryCalls() {}

    public static CompletableFuture<?> put(KvClient client, String key, String value) {
        return told(client.putAsync(Put.of(key, value)));
    }

    /** The answer of the library, with the failures of a {@link Store}. */
    static <T> CompletableFuture<T> told(CompletableFuture<T> answer) {
        return answer.exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                switch (RaftNode.causeOf(failure)) {
                    case OutcomeUnknownException unknown ->
                        new UnknownOutcomeException(String.valueOf(unknown.getMessage()));
                    case KvException refused -> new NotDoneException(String.valueOf(refused.getMessage()));
                    case Throwable other -> other;
                }));
    }

    /** Watches for a time, across any number of servers, and closes the client. Completes with the answer for a {@link io.raftkv.jepsen.checker.WatchChecker}. */
    public static CompletableFuture<List<List<Object>>> watch(
            KvClient client, Rpc timer, Watch watch, Duration time, Duration pause) {
        var told = new ArrayList<List<Object>>();
        var over = timer.after(time);
        return client.watchAsync(watch)
                .thenCompose(watcher -> {
                    var _ = over.thenRun(watcher::close);
                    // A pause must not outlast the watch, or the wait would count against the server.
                    return read(watcher, () -> CompletableFuture.anyOf(timer.after(pause), over), told);
                })
                .handle((never, end) -> {
                    client.close();
                    switch (RaftNode.causeOf(end)) {
                        case HistoryCompactedException compacted ->
                            told.add(List.of("compacted", compacted.compactRevision()));
                        case CancellationException closed -> {
                            // Its time is over.
                        }
                        case Throwable other -> throw new NotDoneException("the watch ended: " + other.getMessage());
                    }
                    return List.copyOf(told);
                });
    }

    /** Only fails. Asks for the progress each time, because that also moves the revision at which the watch continues. */
    private static CompletableFuture<Void> read(
            Watcher watcher, Supplier<CompletableFuture<?>> pause, List<List<Object>> told) {
        var _ = watcher.progressAsync();
        return watcher.nextAsync()
                .thenCompose(changes -> {
                    for (WatchEvent event : changes.events()) {
                        long revision = event.pair().modRevision();
                        String key = event.pair().key().toStringUtf8();
                        told.add(
                                event.type() == WatchEvent.Type.PUT
                                        ? List.of(
                                                "put",
                                                revision,
                                                key,
                                                Long.valueOf(
                                                        event.pair().value().toStringUtf8()))
                                        : List.of("delete", revision, key));
                    }
                    return pause.get();
                })
                .thenCompose(paused -> read(watcher, pause, told));
    }
}
