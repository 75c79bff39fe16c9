package io.raftkv.raft.node;

import io.raftkv.raft.internal.node.loop.LoopPools;
import io.raftkv.raft.internal.node.loop.ThreadLoop;
import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.transport.Transport;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The real environment: threads for the loops, the JVM's monotonic clock, a real disk and network. */
public final class SystemEnvironment implements Environment {

    private final String threadPrefix;
    private final LongSupplier clock;
    private final RandomGenerator random = newRandom();
    private final Disk disk;
    private final Transport transport;
    private final StepObserver observer;
    private final Duration headStart;

    /** Null if each loop has its own thread. */
    private final @Nullable LoopPools pools;

    /**
     * Uses the JVM's clock.
     *
     * @param name name of the node, used as prefix of its thread names
     */
    public SystemEnvironment(String name, Disk disk, Transport transport) {
        this(name, disk, transport, System::nanoTime);
    }

    /**
     * Uses another clock.
     *
     * @param clock monotonic nanoseconds; called by many threads
     */
    public SystemEnvironment(String name, Disk disk, Transport transport, LongSupplier clock) {
        this(name + "/", disk, transport, clock, StepObserver.NONE, Duration.ZERO, null);
    }

    private SystemEnvironment(
            String threadPrefix,
            Disk disk,
            Transport transport,
            LongSupplier clock,
            StepObserver observer,
            Duration headStart,
            @Nullable LoopPools pools) {
        this.threadPrefix = threadPrefix;
        this.disk = disk;
        this.transport = transport;
        this.clock = clock;
        this.observer = observer;
        this.headStart = headStart;
        this.pools = pools;
    }

    /**
     * A follower picks a new random election timeout for each message from its leader, so the generator must be cheap. Only the
     * seed must be unique.
     */
    private static RandomGenerator newRandom() {
        var random = new SplittableRandom(new SecureRandom().nextLong());
        return () -> {
            synchronized (random) {
                return random.nextLong();
            }
        };
    }

    /** The same environment for a node whose steps are observed, for example by a {@link JsonTrace}. */
    public SystemEnvironment observedBy(StepObserver newObserver) {
        return new SystemEnvironment(threadPrefix, disk, transport, clock, newObserver, headStart, pools);
    }

    /** The same environment with a head start for the first election; see {@link #headStart}. */
    public SystemEnvironment withHeadStart(Duration newHeadStart) {
        return new SystemEnvironment(threadPrefix, disk, transport, clock, observer, newHeadStart, pools);
    }

    /**
     * The same environment for many nodes. Loops with the same name share as many threads as there are processors, but at
     * least two; listeners get virtual threads. These threads do not keep the JVM alive.
     */
    public SystemEnvironment withSharedThreads() {
        return new SystemEnvironment(
                threadPrefix, disk, transport, clock, observer, headStart, new LoopPools(threadPrefix));
    }

    @Override
    public long nanoTime() {
        return clock.getAsLong();
    }

    @Override
    public Duration headStart() {
        return headStart;
    }

    @Override
    public RandomGenerator random() {
        return random;
    }

    @Override
    public Disk disk() {
        return disk;
    }

    @Override
    public Transport transport() {
        return transport;
    }

    @Override
    public StepObserver observer() {
        return observer;
    }

    @Override
    public Loop newLoop(String name, LoopBody body) {
        return pools == null ? new ThreadLoop(threadPrefix + name, body, clock) : pools.newLoop(name, body, clock);
    }
}
