package io.raftkv.client;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A lock that this client holds. Safe for use by many threads.
 *
 * <p>No lock service can stop a program that has lost its lock: the program may have been frozen for longer than its
 * lease lasts. Therefore, the resource that the lock protects should check the lock. For writes to the same cluster,
 * use {@link #held()}:
 *
 * <pre>{@code
 * try (var lock = client.lock("jobs/report", Duration.ofSeconds(10))) {
 *     client.txn(Txn.when(lock.held()).then(Put.of("report", "done")));
 * }
 * }</pre>
 *
 * Other services can refuse a {@link #token()} that is lower than the highest that they have seen.
 */
public sealed class HeldLock implements AutoCloseable permits Leadership {
    private static final Duration PAUSE = Duration.ofMillis(100);

    private final KvClient client;
    private final LockQueue.Turn turn;

    /** Since when the user may not read the key, in nanoseconds; null if it may. Only {@link #guard} uses it. */
    private @Nullable Long deniedSince;

    HeldLock(KvClient client, LockQueue.Turn turn) {
        this.client = client;
        this.turn = turn;
        Thread.ofVirtual().name("lock " + turn.name()).start(this::guard);
    }

    /** The key that represents the lock. */
    public final ByteString key() {
        return turn.key();
    }

    /** The revision that created the {@link #key()}. Each later holder of the lock has a higher token. */
    public final long token() {
        return turn.created();
    }

    /** A condition for a {@link Txn}, which is true only while this client holds the lock. */
    public final Compare held() {
        return new Compare(turn.key(), Compare.Relation.EQUAL, new Compare.CreateRevision(turn.created()));
    }

    /** Whether the lock was released or lost. */
    public final boolean isLost() {
        return turn.lease().isLost();
    }

    /**
     * Completes when the lock was released or lost. A lock is lost if its key or its lease is deleted, or if the
     * client is closed. It is also lost if, for as long as the lease lasts, the cluster cannot be reached or does not let the
     * user read the key.
     */
    public final CompletableFuture<Void> lost() {
        return turn.lease().lost();
    }

    /** Why {@link #isLost()} is true, in words that can follow "the lock was lost, because"; null if it is false. */
    public final @Nullable String lossReason() {
        return turn.lease().lossReason();
    }

    /**
     * How long the lock lasts if no further renewal of its lease succeeds; zero if it is lost. A holder that needs time
     * to stop its work can begin when this gets short. While renewals succeed, it stays near two thirds of the TTL or
     * above.
     */
    public final Duration remaining() {
        return turn.lease().remaining();
    }

    /** Why {@link #remaining()} gets short, in the words of {@link #lossReason()}; with a server's last refusal, if any. */
    public final String expiryReason() {
        return turn.lease().reasonAtExpiry();
    }

    /** Releases the lock. If no server can be reached, the lock becomes free when its lease expires. */
    @Override
    public final void close() {
        turn.lease().close();
    }

    final void keyDeleted() {
        turn.lease().end("its key or its lease was deleted");
    }

    final KvClient client() {
        return client;
    }

    final long lease() {
        return turn.lease().id();
    }

    /**
     * Watches the key of the lock, and releases the lock if the key was deleted. Runs until the lock is released or
     * lost. It also reads the key now and then, because a watch needs 20 s to notice that its server hangs.
     */
    private void guard() {
        var read = turn.seen();
        while (!isLost()) {
            var deletion = Watch.of(turn.key()).only(WatchEvent.Type.DELETE);
            try (var watcher = client.watchAfter(read, deletion)) {
                var next = watcher.nextAsync().<Object>handle((events, ended) -> ended == null ? events : ended);
                var ended = CompletableFuture.anyOf(next, lost());
                while (!LockQueue.endsWithin(ended, turn.lease().renewalInterval())) {
                    var reading = client.getAsync(Get.of(turn.key()));
                    CompletableFuture.anyOf(ended, reading.exceptionally(failure -> null))
                            .join();
                    if (reading.isDone()) {
                        read = look(() -> Blocking.join(reading), read);
                    }
                }
                var outcome = ended.join();
                if (outcome instanceof WatchEvents) {
                    keyDeleted();
                } else if (outcome instanceof RequestRefusedException) {
                    pause(); // the server accepts no more watches
                }
            } catch (InterruptedException nobodyInterruptsThisThread) {
                turn.lease().end("the thread that guards it was interrupted");
            } catch (KvException unreachableOrRestored) {
                pause();
            }
            read = look(() -> client.get(Get.of(turn.key())), read);
        }
    }

    /**
     * Reads the key of the lock, and releases the lock if the key was deleted. Returns the header of the read, or
     * {@code last} if no server could be reached.
     */
    private Header look(Supplier<GetResult> key, Header last) {
        if (isLost()) {
            return last;
        }
        try {
            var result = key.get();
            deniedSince = null;
            var found = result.first();
            if (found == null || found.createRevision() != turn.created()) {
                keyDeleted();
            }
            return result.header();
        } catch (RequestRefusedException refused) {
            endIfUnreadable(refused);
            return last;
        } catch (KvException unreachable) {
            return last;
        }
    }

    /** Renewals prove nothing then: they succeed without any permission once the key is deleted. */
    private void endIfUnreadable(RequestRefusedException refused) {
        if (refused.code().equals("PERMISSION_DENIED")) {
            long now = System.nanoTime();
            long since = deniedSince == null ? now : deniedSince;
            deniedSince = since;
            if (Duration.ofNanos(now - since).compareTo(turn.lease().ttl()) >= 0) {
                turn.lease().end("its key could not be read (" + refused.getMessage() + ")");
            }
        } else if (refused.code().equals("NOT_FOUND")) {
            turn.lease().end("its keyspace was removed");
        }
    }

    private static void pause() {
        try {
            Thread.sleep(PAUSE);
        } catch (InterruptedException nobodyInterruptsThisThread) {
            Thread.currentThread().interrupt();
        }
    }
}
