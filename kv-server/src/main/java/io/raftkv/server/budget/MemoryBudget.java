package io.raftkv.server.budget;

import com.sun.management.OperatingSystemMXBean;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.BaseUnits;
import io.netty.util.concurrent.DefaultEventExecutor;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.ImmediateEventExecutor;
import io.netty.util.internal.PlatformDependent;
import io.raftkv.common.EventLoops;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits all bytes that clients make a server hold. Thread-safe; its lock also guards its accounts and their charges.
 *
 * <p>A byte is <em>granted</em> if the server could wait for it: a request that it lets a client send, or a response. It
 * is <em>queued</em> if it has arrived unasked: an open call, the first window of a request that is not granted yet,
 * or that of a paused response from another machine.
 * Queued bytes are limited to five eighths of the budget, so there is always memory for the grants that end them.
 * They can overdraw a budget that is granted already; then stalled connections are closed without waiting for their timeout.
 *
 * <p>The less is free, the less a connection may hold (the dynamic threshold of Choudhury and Hahne), so greedy clients
 * never get everything:
 *
 * <ul>
 *   <li>A connection gets memory for several calls at once only from the first half of the budget, and at most a third of
 *       what the others have left of it.
 *   <li>The second half is for one call of each connection.
 *   <li>Its last sixteenth is only for connections that hold next to nothing.
 * </ul>
 *
 * <p>A message of a forwarded call occupies one machine until the other has memory for it. Two machines that forward to
 * each other could so fill their budgets, and wait for ever. Such a message therefore gets a <em>loan</em> if it does
 * not fit: memory from another sixteenth, beyond the budget, which nothing else can take. A message that needs
 * more than this sixteenth gets none.
 *
 * <p>What does not fit waits. Memory that only a client can free, by reading or by finishing a request, is taken back by
 * closing its connection.
 */
public final class MemoryBudget implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(MemoryBudget.class);

    /** A connection that holds no more than this may use the reserve. */
    static final long MODEST_BYTES = 64 << 10;

    /** The interval at which stalled connections are looked for while memory is short. */
    static final Duration TICK = Duration.ofMillis(250);

    /** A connection that has queued no more is refused last: some calls, and the first windows of a few large messages. */
    private static final long MODEST_QUEUE_BYTES = 384 << 10;

    private static final int RESERVE_FRACTION = 16;

    /** Longer than a greedy client rests between its bursts, or a refused one waits before it tries again. */
    static final Duration LONG_QUEUE_REMEMBERED = Duration.ofMinutes(1);

    private final long limit;
    private final EventExecutor timer;
    private final Set<MemoryAccount> accounts = new LinkedHashSet<>();

    /** The accounts with waiting calls. The first one is served next. */
    private final Set<MemoryAccount> waiting = new LinkedHashSet<>();

    private final LongAdder evictions = new LongAdder();

    /** The granted bytes, not counting loans. */
    private long granted;

    private long lent;
    private long queued;
    private boolean hadLongQueue;
    private long longQueueAt;
    private boolean hasRefused;
    private boolean isGrantDue;
    private boolean isTickDue;

    /**
     * A budget of which nothing is used.
     *
     * @param timer tells the time, and completes the futures of waiting calls
     */
    public MemoryBudget(long limitBytes, EventExecutor timer) {
        this.limit = limitBytes;
        this.timer = timer;
    }

    /** A budget that never refuses and never waits, for calls that come through no port, as in a simulation. */
    public static MemoryBudget unlimited() {
        return new MemoryBudget(Long.MAX_VALUE / 4, ImmediateEventExecutor.INSTANCE);
    }

    /** The budget that fits the memory of this JVM. It has a thread, which starts when a call has to wait. */
    public static MemoryBudget ofThisProcess() {
        var system = (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
        return new MemoryBudget(
                limitFor(
                        Runtime.getRuntime().maxMemory(),
                        PlatformDependent.maxDirectMemory(),
                        system.getTotalMemorySize()),
                new DefaultEventExecutor(new DefaultThreadFactory("memory-budget", true)));
    }

    /**
     * A counted byte may exist once on the heap and once in a network buffer. The rest of both is for the log, the
     * watches and the peers.
     *
     * @param physical the memory of the machine, or of the container
     */
    static long limitFor(long heap, long direct, long physical) {
        return Math.min(heap / 8 * 3, Math.min(direct / 2, physical / 4));
    }

    /** Registers the meters. */
    public void register(MeterRegistry registry) {
        gauge(registry, "raftkv.client.memory", this::usedBytes, "Memory that is held for clients");
        gauge(
                registry,
                "raftkv.client.memory.limit",
                () -> limit,
                "The budget for the memory that is held for clients");
        gauge(registry, "raftkv.answers", this::grantedBytes, "Memory of requests in progress, and of their responses");
        FunctionCounter.builder("raftkv.client.evictions", evictions, LongAdder::sum)
                .description("Connections that were closed because they held memory and did not read")
                .register(registry);
    }

    private static void gauge(MeterRegistry registry, String name, Supplier<Number> bytes, String description) {
        Gauge.builder(name, bytes)
                .description(description)
                .baseUnit(BaseUnits.BYTES)
                .register(registry);
    }

    /**
     * Opens the account of a connection. It needs no closing.
     *
     * @param client its address, for the log
     * @param timeout how long it may make no progress while memory is short
     * @param disconnect must end all calls of the connection and drop their unsent responses, without blocking
     */
    public MemoryAccount open(String client, Duration timeout, Runnable disconnect) {
        return open(client, timeout, disconnect, Runnable::run);
    }

    /**
     * The same for a connection whose thread may be behind. A delay of the server's own must not count against a client.
     *
     * @param whenCaughtUp runs a task after that thread has done the work which is due for the connection
     */
    public MemoryAccount open(String client, Duration timeout, Runnable disconnect, Executor whenCaughtUp) {
        return new MemoryAccount(this, client, timeout, disconnect, whenCaughtUp);
    }

    /** The size of the largest response, in bytes. */
    public long maxResponseBytes() {
        return limit / 3 * 2;
    }

    /** All bytes that are counted now. */
    public synchronized long usedBytes() {
        return granted + lent + queued;
    }

    /**
     * Whether at most a quarter of the budget has been queued during the last minute. Otherwise new calls should get small
     * flow-control windows, because a call with a large one may be refused as soon as it has to wait.
     */
    public synchronized boolean allowsLargeWindows() {
        return !hasLongQueue() && (!hadLongQueue || now() - longQueueAt >= LONG_QUEUE_REMEMBERED.toNanos());
    }

    private boolean hasLongQueue() {
        return queued > limit / 4;
    }

    private synchronized long grantedBytes() {
        return granted + lent;
    }

    EventExecutor timer() {
        return timer;
    }

    long now() {
        return EventLoops.nanoTimeOf(timer);
    }

    // The rules. The caller holds the lock.

    /** What small calls may take. Bytes that arrive unasked when the budget is full must not take the reserve from them. */
    long ungranted() {
        return limit - granted;
    }

    private long free() {
        return limit - granted - queued;
    }

    /** The most that one call could get if all grants ended. */
    long obtainable() {
        return outsideReserve() - queued;
    }

    long outsideReserve() {
        return limit - limit / RESERVE_FRACTION;
    }

    /**
     * Whether an account may be granted more.
     *
     * @param besides what it has been granted for other calls
     */
    boolean mayGrant(MemoryAccount account, long bytes, long besides) {
        if (account.granted() + bytes <= MODEST_BYTES) {
            return bytes <= ungranted();
        }
        return free() - bytes >= limit / RESERVE_FRACTION
                && (besides <= MODEST_BYTES || 2 * besides <= limit / 2 - granted);
    }

    /** The limit for the sum of all loans. */
    long lendableBytes() {
        return limit / RESERVE_FRACTION;
    }

    boolean mayLend(long bytes) {
        return lent + bytes <= lendableBytes();
    }

    /** Half of the reserve is also for small responses that cannot wait, whatever their connection holds. */
    boolean mayDipIntoReserve(long bytes) {
        return bytes <= MODEST_BYTES && ungranted() - bytes >= limit / RESERVE_FRACTION / 2;
    }

    /**
     * Whether an account may keep what it has queued. One that is not modest may have twice what is left of seven
     * sixteenths of the budget. So a single one gets two thirds of that part, and all together never fill it.
     *
     * <p>A client does not choose the window between two machines, so it stays modest if that window is large. A few
     * such connections can then take what the others would get. But large windows stop at nine sixteenths of the budget, so
     * one sixteenth remains for all other calls of modest clients.
     *
     * @param isLargeWindow whether such a window has just been queued
     */
    boolean mayQueue(MemoryAccount account, boolean isLargeWindow) {
        return account.queued() - account.queuedForDistance() <= MODEST_QUEUE_BYTES
                ? queued <= limit / 8 * 5 - (isLargeWindow ? limit / RESERVE_FRACTION : 0)
                : account.queued() <= 2 * (limit / 2 - limit / RESERVE_FRACTION - queued);
    }

    // Changes. The caller holds the lock.

    void count(long moreGranted, long moreQueued) {
        if (moreQueued < 0 && hasLongQueue()) {
            hadLongQueue = true;
            longQueueAt = now();
        }
        granted += moreGranted;
        queued += moreQueued;
        if (moreGranted < 0 || moreQueued < 0) {
            grantSoon();
        }
        if (isOverdrawn()) {
            watch();
        }
    }

    /** Counts bytes as lent instead of granted; a negative number does the reverse. */
    void lend(long bytes) {
        granted -= bytes;
        lent += bytes;
    }

    void grantSoon() {
        if (!waiting.isEmpty() && !isGrantDue) {
            isGrantDue = true;
            later(Duration.ZERO, this::grantWaiting);
        }
    }

    void enlist(MemoryAccount account, boolean hasCalls) {
        if (hasCalls) {
            accounts.add(account);
        } else {
            accounts.remove(account);
        }
    }

    void await(MemoryAccount account) {
        waiting.add(account);
        watch();
    }

    void noteRefusal() {
        hasRefused = true;
        watch();
    }

    private void watch() {
        if (!isTickDue) {
            isTickDue = true;
            later(isOverdrawn() ? TICK.dividedBy(10) : TICK, this::tick);
        }
    }

    private void later(Duration delay, Runnable task) {
        try {
            var _ = timer.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException | UnsupportedOperationException noTimer) {
            // The server has stopped and its connections are closed, or the budget is unlimited and no call waits.
        }
    }

    /** Serves one call of each account in turn, until none fits. */
    private void grantWaiting() {
        var answers = new ArrayList<Runnable>();
        synchronized (this) {
            isGrantDue = false;
            var turns = new ArrayDeque<>(waiting);
            for (var account = turns.poll(); account != null; account = turns.poll()) {
                if (account.grantNext(answers)) {
                    waiting.remove(account);
                    waiting.add(account);
                    turns.add(account);
                }
            }
            waiting.removeIf(account -> !account.isHeldBack());
        }
        answers.forEach(Runnable::run);
    }

    // Taking memory back.

    private void tick() {
        var actions = new ArrayList<Runnable>();
        synchronized (this) {
            long now = now();
            for (var account : victims(now)) {
                actions.add(account.evict(now));
            }
            waiting.forEach(account -> account.expire(now, actions));
            hasRefused = false;
            isTickDue = false;
            if (!waiting.isEmpty() || isOverdrawn()) {
                watch();
            }
        }
        actions.forEach(Runnable::run);
        grantWaiting();
    }

    /**
     * A stalled connection is closed if its own calls wait for memory, because they would wait forever. Others are
     * closed only while memory is short: those first that hold most for longest, until an eighth is freed.
     */
    private List<MemoryAccount> victims(long now) {
        record Stalled(MemoryAccount account, long bytes, double byteNanos) {}
        var stalled = new ArrayList<Stalled>();
        // A busy event loop needs some time to close a connection.
        long returning = accounts.stream()
                .filter(MemoryAccount::isEvicted)
                .mapToLong(MemoryAccount::held)
                .sum();
        boolean isUrgent = isOverdrawnBy(returning);
        for (var account : accounts) {
            long nanos = account.stalledNanos(now);
            boolean timesOutEarly = isUrgent && nanos > 0 && account.held() > MODEST_BYTES;
            if (!account.isEvicted() && (account.hasTimedOut(now) || timesOutEarly)) {
                stalled.add(new Stalled(account, account.held(), (double) account.held() * nanos));
            }
        }
        stalled.sort(Comparator.comparingDouble(Stalled::byteNanos).reversed());
        long wanted = isShort() ? limit / 8 : 0;
        boolean isNearlyFull = free() < limit / RESERVE_FRACTION;
        var victims = new ArrayList<MemoryAccount>();
        for (var each : stalled) {
            if (each.account().isHeldBack() || (wanted > 0 && (isNearlyFull || each.bytes() > MODEST_BYTES))) {
                victims.add(each.account());
                wanted -= each.bytes();
            }
        }
        return victims;
    }

    /** Whether memory is short. A connection that waits only because it already has its share does not count. */
    private boolean isShort() {
        return hasRefused || granted > limit / 2 || waiting.stream().anyMatch(MemoryAccount::waitsForOthers);
    }

    /** Bytes that could not be refused have exceeded the budget by far, so there is no time to wait for timeouts. */
    private boolean isOverdrawn() {
        return isOverdrawnBy(0);
    }

    private boolean isOverdrawnBy(long moreBytes) {
        return granted + queued > limit + limit / 8 + moreBytes;
    }

    void logEviction(String facts) {
        evictions.increment();
        LOG.warn(
                "closed the connection of a client that holds memory and does not read, or does not finish its request;"
                        + " it can reconnect. If it is healthy, give this member a larger heap {} budgetBytes={}",
                facts,
                limit);
    }

    /** Ends the thread. Calls that still wait get no answer. */
    @Override
    public void close() {
        var _ = timer.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    }
}
