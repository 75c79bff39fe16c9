package io.raftkv.server.budget;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What one connection holds of a {@link MemoryBudget}, and whether its client makes progress. */
public final class MemoryAccount {

    /** A client makes progress each time it has read or sent this much. */
    static final long PROGRESS_BYTES = 64 << 10;

    /** A client that neglects only some of its calls gets this many times the usual timeout. */
    static final int TIMEOUT_FOR_ONE_CALL = 10;

    private static final int LONGEST_NAME = 100;

    /** A call that waits for memory. */
    record Waiter(
            Charge charge,
            long bytes,
            boolean mayBorrow,
            long since,
            long maxNanos,
            CompletableFuture<Boolean> answer) {
        boolean isLate(long now) {
            return now - since >= maxNanos;
        }
    }

    private final MemoryBudget budget;
    private final String client;
    private final long timeoutNanos;
    private final Runnable disconnect;
    private final Executor whenCaughtUp;
    private final AtomicLong moved = new AtomicLong();
    private volatile long progressAt;
    private volatile String user = "";

    // Guarded by the budget's lock.
    private final Set<Charge> charges = new HashSet<>();

    /** The calls that hold memory and need more. They go first, because only their end returns what they hold. */
    private final Queue<Waiter> begun = new ArrayDeque<>(0);

    /** Small calls pass large ones, so that a bulk load does not delay the rest of its program. */
    private final Queue<Waiter> small = new ArrayDeque<>(0);

    private final Queue<Waiter> large = new ArrayDeque<>(0);

    /** The calls of these lines that may get a loan. For that, they need not wait for the calls before them. */
    private final Queue<Waiter> borrowers = new ArrayDeque<>(0);

    private long granted;
    private long queued;

    /** The part of {@code queued} by which windows are larger because another machine is distant. */
    private long queuedForDistance;

    /** The part of {@code granted} that is a loan. */
    private long borrowed;

    private boolean isEvicted;

    MemoryAccount(MemoryBudget budget, String client, Duration timeout, Runnable disconnect, Executor whenCaughtUp) {
        this.budget = budget;
        this.client = client;
        this.timeoutNanos = timeout.toNanos();
        this.disconnect = disconnect;
        this.whenCaughtUp = whenCaughtUp;
        this.progressAt = budget.now();
    }

    /** Begins to count for one call. Any thread may call it. */
    public Charge open() {
        var charge = new Charge(budget, this);
        synchronized (budget) {
            if (charges.isEmpty()) {
                budget.enlist(this, true);
            }
            charges.add(charge);
        }
        return charge;
    }

    /** The client has read or sent so many bytes that the server was waiting for. Any thread may call it. */
    public void progress(long bytes) {
        if (moved.addAndGet(bytes) >= PROGRESS_BYTES) {
            moved.set(0);
            progressAt = budget.now();
        }
    }

    /** The server is itself the reason why the client does not read, so its timeout restarts. Any thread may call it. */
    public void noteBackpressure() {
        progress(PROGRESS_BYTES);
    }

    /** Names the user of the latest call, for the log. Any thread may call it. */
    public void identify(String name) {
        user = name;
    }

    // The caller of the following methods holds the budget's lock.

    long granted() {
        return granted;
    }

    long queued() {
        return queued;
    }

    long queuedForDistance() {
        return queuedForDistance;
    }

    void countForDistance(long moreQueued) {
        queuedForDistance += moreQueued;
    }

    long held() {
        return granted + queued;
    }

    void count(long moreGranted, long moreQueued) {
        granted += moreGranted;
        queued += moreQueued;
        budget.count(moreGranted, moreQueued);
    }

    /** Only while this connection owes little, so that a greedy client does not get all loans. */
    boolean mayBorrow(long bytes) {
        return borrowed <= MemoryBudget.MODEST_BYTES && budget.mayLend(bytes);
    }

    void borrow(long bytes) {
        borrowed += bytes;
        budget.lend(bytes);
    }

    void remove(Charge charge) {
        charges.remove(charge);
        if (charges.isEmpty()) {
            budget.enlist(this, false);
        }
    }

    void await(Waiter waiter) {
        boolean hasBegun = waiter.charge().grantedBytes() > Charge.TINY_BYTES;
        (hasBegun ? begun : waiter.bytes() <= MemoryBudget.MODEST_BYTES ? small : large).add(waiter);
        if (waiter.mayBorrow()) {
            borrowers.add(waiter);
        }
        budget.await(this);
        if (hasBegun || waiter.mayBorrow()) {
            budget.grantSoon();
        }
    }

    /** Whether a call waits for memory. */
    boolean isHeldBack() {
        return next(begun) != null || next(small) != null || next(large) != null;
    }

    /** Whether a call would have to wait even if this connection held nothing else. */
    boolean waitsForOthers() {
        return Stream.of(begun, small, large)
                .map(MemoryAccount::next)
                .anyMatch(waiter -> waiter != null && !budget.mayGrant(this, waiter.bytes(), 0));
    }

    /** Grants memory to the next call if it fits, and adds the action that tells it. */
    boolean grantNext(List<Runnable> answers) {
        return grantNext(begun, answers)
                || grantNext(small, answers)
                || grantNext(large, answers)
                || lendToNext(answers);
    }

    private boolean lendToNext(List<Runnable> answers) {
        var waiter = next(borrowers);
        if (waiter == null || !waiter.charge().tryBorrow(waiter.bytes())) {
            return false;
        }
        List.of(borrowers, begun, small, large).forEach(line -> line.remove(waiter));
        answers.add(() -> waiter.answer().complete(true));
        return true;
    }

    private boolean grantNext(Queue<Waiter> line, List<Runnable> answers) {
        var waiter = next(line);
        if (waiter == null) {
            return false;
        }
        // If what waiting calls hold counted against the share, they could all wait for each other.
        long exempt = waiter.equals(begun.peek())
                ? begun.stream().mapToLong(each -> each.charge().grantedBytes()).sum()
                : waiter.charge().grantedBytes();
        if (!waiter.charge().tryAcquireBesides(waiter.bytes(), granted - exempt)) {
            return false;
        }
        line.remove();
        if (waiter.mayBorrow()) {
            borrowers.remove(waiter);
        }
        answers.add(() -> waiter.answer().complete(true));
        return true;
    }

    private static @Nullable Waiter next(Queue<Waiter> line) {
        while (!line.isEmpty() && line.element().charge().isClosed()) {
            line.remove();
        }
        return line.peek();
    }

    /** Adds the actions that refuse the calls which have waited too long. Forgets those that have ended. */
    void expire(long now, List<Runnable> answers) {
        borrowers.removeIf(waiter -> waiter.isLate(now) || waiter.charge().isClosed());
        for (var line : List.of(begun, small, large)) {
            line.removeIf(waiter -> {
                boolean isLate = waiter.isLate(now);
                if (isLate) {
                    answers.add(() -> waiter.answer().complete(false));
                }
                return isLate || waiter.charge().isClosed();
            });
        }
    }

    /** For how long the server has been waiting for this client without progress; 0 if it does not wait. */
    long stalledNanos(long now) {
        return Math.min(longestWait(now), now - progressAt);
    }

    boolean hasTimedOut(long now) {
        return stalledNanos(now) >= timeoutNanos || longestWait(now) >= TIMEOUT_FOR_ONE_CALL * timeoutNanos;
    }

    private long longestWait(long now) {
        return charges.stream()
                .mapToLong(charge -> charge.waitedForClient(now))
                .max()
                .orElse(0);
    }

    boolean isEvicted() {
        return isEvicted;
    }

    /** Returns the action that closes the connection, if it is still stalled when its thread has caught up. */
    Runnable evict(long now) {
        isEvicted = true;
        long stalledNanos = stalledNanos(now);
        return () -> whenCaughtUp.execute(() -> disconnectIfStillStalled(stalledNanos));
    }

    private void disconnectIfStillStalled(long stalledNanos) {
        String facts;
        synchronized (budget) {
            long now = budget.now();
            isEvicted = hasTimedOut(now) || stalledNanos(now) >= Math.max(1, stalledNanos);
            if (!isEvicted) {
                return;
            }
            facts = describe(now);
        }
        budget.logEviction(facts);
        disconnect.run();
    }

    private String describe(long now) {
        var name = new StringBuilder();
        user.codePoints()
                .limit(LONGEST_NAME)
                .forEach(each -> name.appendCodePoint(Character.isISOControl(each) || each == '"' ? '?' : each));
        return "client=" + client + " user=\"" + name + "\" heldBytes=" + held() + " waitedMillis="
                + TimeUnit.NANOSECONDS.toMillis(longestWait(now));
    }
}
