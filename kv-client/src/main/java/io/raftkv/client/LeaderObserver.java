package io.raftkv.client;

import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;

/**
 * Reports the leaders of an election. Only one thread at a time can wait for the next leader; any thread can close the
 * observer.
 */
public final class LeaderObserver implements AutoCloseable {
    private final KvClient client;
    private final String election;
    private @Nullable KeyValue told;
    private boolean isClosed;
    private @Nullable Watcher watcher;

    LeaderObserver(KvClient client, String election) {
        this.client = client;
        this.election = election;
    }

    /**
     * Waits for a new leader, or for a new value of the current one. Skips leaders that were replaced in the meantime.
     *
     * @return the leader's key and value
     * @throws CancellationException if the observer was closed
     * @throws InterruptedException if this thread was interrupted; the next call then returns the same leader
     */
    public KeyValue next() throws InterruptedException {
        while (true) {
            var result = client.get(LockQueue.first(election));
            var leader = result.first();
            if (leader != null && !leader.equals(told)) {
                told = leader;
                return leader;
            }
            try (var opened = watchAfter(result.header())) {
                opened.next();
            } catch (HistoryCompactedException | HistoryReplacedException outdated) {
                // The next iteration reads the current leader.
            }
        }
    }

    private Watcher watchAfter(Header read) {
        var opened = client.watchAfter(read, Watch.of(KeyRange.prefix(election + "/")));
        synchronized (this) {
            watcher = opened;
            if (isClosed) {
                opened.close();
            }
        }
        return opened;
    }

    /** Ends the observation. */
    @Override
    public synchronized void close() {
        isClosed = true;
        if (watcher != null) {
            watcher.close();
        }
    }
}
