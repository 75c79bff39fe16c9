package io.raftkv.server.budget;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/** What one call holds of a {@link MemoryBudget}. Closing it returns everything. Thread-safe; nothing blocks. */
public final class Charge implements AutoCloseable {

    /** A timeout for {@link #acquire} that waits as long as the call lasts. */
    public static final Duration NO_TIMEOUT = Duration.ofNanos(Long.MAX_VALUE);

    /** A call that needs no more costs less than its own objects, so it never waits for the other calls of its connection. */
    static final long TINY_BYTES = 1 << 10;

    private static final long NEVER = Long.MIN_VALUE;

    private final MemoryBudget budget;
    private final MemoryAccount account;

    /** Since when the server waits for the client to send the rest of a request, and to read a response. */
    private volatile long receivingSince = NEVER;

    private volatile long sendingSince = NEVER;

    // Guarded by the budget's lock.
    private final List<CompletableFuture<Boolean>> awaited = new ArrayList<>(0);
    private long granted;
    private long borrowed;
    private long queued;
    private long queuedForDistance;
    private boolean isClosed;

    Charge(MemoryBudget budget, MemoryAccount account) {
        this.budget = budget;
        this.account = account;
    }

    /** The account of the call's connection. */
    public MemoryAccount account() {
        return account;
    }

    /** Takes memory if it is within the share of the connection. */
    public boolean tryAcquire(long bytes) {
        synchronized (budget) {
            return tryAcquireBesides(bytes, account.granted() - granted);
        }
    }

    /** The caller holds the budget's lock, and says how much of the connection's other memory counts against its share. */
    boolean tryAcquireBesides(long bytes, long besides) {
        return grantIf(
                granted + bytes <= TINY_BYTES ? bytes <= budget.ungranted() : budget.mayGrant(account, bytes, besides),
                bytes);
    }

    /** Takes memory if it is free, whatever the connection holds. For bytes that cannot wait, such as a write's response. */
    public boolean tryAcquireBeyondShare(long bytes) {
        synchronized (budget) {
            boolean fits = budget.mayGrant(account, bytes, 0) || budget.mayDipIntoReserve(bytes);
            if (!fits) {
                budget.noteRefusal();
            }
            return grantIf(fits, bytes);
        }
    }

    /** Counts bytes that can be neither delayed nor refused. */
    public void force(long bytes) {
        synchronized (budget) {
            grantIf(true, bytes);
        }
    }

    /** Returns memory that was taken. */
    public void release(long bytes) {
        if (bytes != 0) {
            synchronized (budget) {
                repay(Math.min(bytes, borrowed));
                grantIf(true, -bytes);
            }
        }
    }

    /** The caller holds the budget's lock. */
    boolean tryBorrow(long bytes) {
        if (isClosed || !account.mayBorrow(bytes)) {
            return false;
        }
        borrowed += bytes;
        account.borrow(bytes);
        return grantIf(true, bytes);
    }

    private void repay(long bytes) {
        borrowed -= bytes;
        account.borrow(-bytes);
    }

    private boolean grantIf(boolean fits, long bytes) {
        if (fits && !isClosed) {
            granted += bytes;
            account.count(bytes, 0);
        }
        return fits && !isClosed;
    }

    /**
     * Takes memory as soon as it is within the share of the connection.
     *
     * @return completes with false after the timeout, if this charge is closed, or at once if the bytes are more than
     *     {@link #obtainableBytes}. What depends on it must not block
     */
    public CompletableFuture<Boolean> acquire(long bytes, Duration timeout) {
        return acquire(bytes, timeout, /* mayBorrow= */ false);
    }

    /**
     * The same for a message that another machine has to keep until this one takes it. It may get a loan; see {@link
     * MemoryBudget}.
     */
    public CompletableFuture<Boolean> acquireForPeer(long bytes, Duration timeout) {
        // A message that can never get a loan would keep the later ones of its connection waiting.
        return acquire(bytes, timeout, /* mayBorrow= */ bytes <= budget.lendableBytes());
    }

    private CompletableFuture<Boolean> acquire(long bytes, Duration timeout, boolean mayBorrow) {
        synchronized (budget) {
            boolean isGranted = tryAcquire(bytes);
            if (isGranted || isClosed || bytes > obtainableBytes()) {
                return CompletableFuture.completedFuture(isGranted);
            }
            var answer = new CompletableFuture<Boolean>();
            awaited.removeIf(CompletableFuture::isDone);
            awaited.add(answer);
            account.await(new MemoryAccount.Waiter(this, bytes, mayBorrow, budget.now(), timeout.toNanos(), answer));
            return answer;
        }
    }

    /** The most that this call could get in addition if all other calls ended. */
    public long obtainableBytes() {
        synchronized (budget) {
            return budget.obtainable() - granted;
        }
    }

    /** Whether this call could get so much in addition on an idle server. */
    public boolean couldEverGet(long bytes) {
        synchronized (budget) {
            return granted + bytes <= budget.outsideReserve() - queued;
        }
    }

    /** See {@link MemoryBudget#maxResponseBytes}. */
    public long maxResponseBytes() {
        return budget.maxResponseBytes();
    }

    /** The memory that this call has taken, without its queued bytes. */
    public long grantedBytes() {
        synchronized (budget) {
            return granted;
        }
    }

    /**
     * Counts bytes that have arrived unasked; a negative number ends that.
     *
     * @return false if the connection has too many of them, so that the call must be refused
     */
    public boolean queue(long bytes) {
        return queue(bytes, 0);
    }

    /**
     * The same for a window of a forwarded call.
     *
     * @param forDistance the part of {@code bytes} that would not count if the other machine were near
     */
    public boolean queue(long bytes, long forDistance) {
        synchronized (budget) {
            if (!isClosed) {
                queued += bytes;
                queuedForDistance += forDistance;
                account.countForDistance(forDistance);
                account.count(0, bytes);
            }
            boolean fits = bytes <= 0 || budget.mayQueue(account, forDistance > 0);
            if (!fits) {
                budget.noteRefusal();
            }
            return fits;
        }
    }

    /**
     * For a call that is about to be refused because too many are open: whether its connection has so few that it
     * deserves an exception. Either way, connections that are stalled are closed to free memory.
     */
    public boolean deservesReserve() {
        synchronized (budget) {
            budget.noteRefusal();
            return account.queued() <= MemoryBudget.MODEST_BYTES;
        }
    }

    /** Notes whether the server waits for the rest of a request that it has granted. */
    public void setReceiving(boolean isReceiving) {
        receivingSince = since(isReceiving, receivingSince);
    }

    /** After the delay, the call counts as stalled: it keeps a large request while it waits for other clients. */
    public void stallAfter(Duration delay) {
        receivingSince = budget.now() + delay.toNanos();
    }

    /** Notes whether the server waits for the client to read. */
    public void setSending(boolean isSending) {
        sendingSince = since(isSending, sendingSince);
    }

    private long since(boolean isWaiting, long before) {
        return !isWaiting ? NEVER : before == NEVER ? budget.now() : before;
    }

    long waitedForClient(long now) {
        long receiving = receivingSince;
        long sending = sendingSince;
        return Math.max(receiving == NEVER ? 0 : now - receiving, sending == NEVER ? 0 : Math.max(0, now - sending));
    }

    /** Runs a short task on the budget's thread after a delay, unless the result is cancelled or the server stops. */
    public Future<?> after(Duration delay, Runnable task) {
        try {
            return budget.timer().schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException | UnsupportedOperationException stoppedOrUnlimited) {
            return CompletableFuture.completedFuture(null);
        }
    }

    /** The caller holds the budget's lock. */
    boolean isClosed() {
        return isClosed;
    }

    /** Waiting calls learn of it on the budget's thread, because the caller may hold locks that they need. */
    @Override
    public void close() {
        synchronized (budget) {
            if (isClosed) {
                return;
            }
            isClosed = true;
            repay(borrowed);
            account.count(-granted, -queued);
            account.countForDistance(-queuedForDistance);
            account.remove(this);
            if (!awaited.isEmpty()) {
                var _ = after(Duration.ZERO, () -> awaited.forEach(answer -> answer.complete(false)));
            }
            granted = 0;
            queued = 0;
        }
    }
}
