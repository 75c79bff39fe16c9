package io.raftkv.raft.node;

import io.raftkv.raft.core.Effects;
import io.raftkv.raft.core.Input;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.core.Message;
import io.raftkv.raft.storage.JournaledLog;
import io.raftkv.raft.storage.Participants;
import io.raftkv.raft.storage.RaftStorage;
import io.raftkv.raft.transport.Transport;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The second stage. It owns the storage. It writes everything that has queued up while the disk was busy, forces it to
 * disk once, and only then sends the messages that must wait until it is durable (group commit).
 *
 * <p>One force covers a bounded number of bytes; the remaining writes wait for the next one. So even a disk that
 * receives more than it can write keeps reporting progress, and is not mistaken for a dead one.
 *
 * <p>With a {@link Host}, it leaves the force to the host's journal; see {@link HostedLog}.
 *
 * <p>The queue has no limit of its own. {@link UnfinishedWrites} and the windows of the core bound its length.
 */
final class LogWriter implements LoopBody {

    /** Work for the disk, done in order. */
    sealed interface Job {
        /** Writes, and the messages to send when these writes and all earlier ones are durable. */
        record Write(List<Effects.Write> writes, List<Message> thenSend) implements Job {
            /** The size of the entries that it appends, as {@link LogEntry#sizeInBytes()} counts it. */
            long bytes() {
                long bytes = 0;
                for (Effects.Write write : writes) {
                    if (write instanceof Effects.Write.Append(var entries)) {
                        bytes += LogEntry.sizeOf(entries);
                    }
                }
                return bytes;
            }
        }

        /** Reads entries that the core needs for a peer. */
        record ReadForPeer(Effects.ReadEntries request) implements Job {}

        /** Reads entries for the program that runs the node. */
        record ReadForOwner(long fromIndex, long maxBytes, CompletableFuture<List<LogEntry>> entries) implements Job {}

        /** Changes the list of participants. */
        record NoteParticipants(Consumer<Participants> change) implements Job {}

        /** Forces the entries that only the host's journal has made durable so far. */
        record Settle(Runnable done) implements Job {}
    }

    /** Reads entries that must be applied and are no longer in memory. */
    private record ReadToApply(long fromIndex, long lastIndex, long maxBytes) {}

    /** The total time of the finished forces, and the begin of the current one if there is one. */
    private record Forcing(long finishedNanos, boolean isUnderWay, long since) {}

    /** Receives the log writer's results; called by one thread at a time. */
    interface Listener {
        /**
         * The oldest {@code count} unfinished {@link Job.Write}s are durable, and {@code toSelf} are their messages to
         * this server itself.
         */
        void finishedWrites(int count, List<Message> toSelf);

        /** An input for the core: the entries that it needs for a peer. */
        void report(Input input);

        /** Entries to apply. */
        void readToApply(List<LogEntry> entries);
    }

    /** How often an idle loop checks for free space: other programs fill a disk, or empty it, while this server writes nothing. */
    private static final long CHECK_SPACE_EVERY_NANOS = 1_000_000_000;

    /**
     * Forces that take at least this long are logged: half of the default election timeout, so a leader could lose its
     * leadership.
     */
    private static final long SLOW_FORCE_NANOS = 500_000_000;

    private static final long WARN_EVERY_NANOS = 10_000_000_000L;

    private static final Logger LOG = LoggerFactory.getLogger(LogWriter.class);

    private final ConcurrentLinkedQueue<Job> queue = new ConcurrentLinkedQueue<>();

    /**
     * Separate from the queue, because these entries are durable already and the state machine must not wait for later
     * writes.
     */
    private final AtomicReference<@Nullable ReadToApply> readToApply = new AtomicReference<>();

    private final RaftStorage storage;
    private final long maxBytesPerForce;
    private final Transport transport;
    private final Environment environment;
    private final long self;
    private final Listener listener;
    private final RaftMetrics metrics;
    private final Loop loop;

    /** Null if this node forces its own log. */
    private final @Nullable HostedLog hosted;

    private volatile boolean watchesSpace = true;
    private long warnAgainAt = Long.MIN_VALUE;
    private volatile Forcing forcing = new Forcing(0, false, 0);

    /**
     * One force covers {@code maxBytesPerForce} bytes of entries, or the writes of one turn of the consensus loop if
     * those have more.
     */
    LogWriter(
            RaftStorage storage,
            long maxBytesPerForce,
            Environment environment,
            long self,
            Listener listener,
            RaftMetrics metrics,
            Consumer<Throwable> onFailure) {
        this.storage = storage;
        this.maxBytesPerForce = maxBytesPerForce;
        this.environment = environment;
        this.transport = environment.transport();
        this.self = self;
        this.listener = listener;
        this.metrics = metrics;
        Host host = environment.host();
        this.hosted =
                host == null ? null : new HostedLog(host, storage, JournaledLog.open(environment.disk(), storage));
        this.loop = environment.newLoop("raft-log-writer", new FailStop(this, onFailure));
    }

    /** Starts the loop, and introduces the node to its host, which runs {@code onHeartbeats} when these change. */
    void start(Runnable onHeartbeats) {
        if (hosted != null) {
            hosted.join(new Host.Guest() {
                @Override
                public void heartbeatsChanged() {
                    onHeartbeats.run();
                }

                @Override
                public void settle(Runnable done) {
                    submit(new Job.Settle(done));
                }
            });
        }
        loop.start();
    }

    /** Stops the loop. The log no longer depends on the host's journal afterwards. */
    void close() {
        loop.close();
        if (hosted != null) {
            hosted.leave();
        }
    }

    /** Sets whether the loop checks for free space while it has nothing to write. Called by the consensus loop. */
    void watchSpace(boolean watches) {
        if (watches != watchesSpace) {
            watchesSpace = watches;
            loop.wake();
        }
    }

    /** Any thread may call it, but only the consensus loop with a {@link Job.Write}. */
    void submit(Job job) {
        if (hosted != null
                && job instanceof Job.Write write
                && hosted.commitDirectly(write, whenDurable(List.of(write), environment.nanoTime()))) {
            if (hosted.isBehind()) {
                loop.wake();
            }
        } else {
            queue.add(job);
            loop.wake();
        }
    }

    /** Reads durable entries for the state machine, one request at a time; see {@link Listener#readToApply}. */
    void readToApply(long fromIndex, long lastIndex, long maxBytes) {
        readToApply.set(new ReadToApply(fromIndex, lastIndex, maxBytes));
        loop.wake();
    }

    /** The number of queued jobs. Slow, because it counts them; meant for metrics. */
    int waiting() {
        return queue.size();
    }

    /** The total time of all forces, including the current one. Any thread may call it. */
    long forcingNanos() {
        var now = forcing;
        return now.finishedNanos() + (now.isUnderWay() ? environment.nanoTime() - now.since() : 0);
    }

    @Override
    public long run(long now) {
        storage.freeSpace().measure(now);
        var read = readToApply.getAndSet(null);
        catchUp();
        if (read != null) {
            listener.readToApply(storage.read(read.fromIndex(), read.lastIndex(), read.maxBytes()));
        }
        var done = new ArrayList<Job.Write>();
        long bytes = 0;
        for (Job job = queue.poll(); job != null; job = bytes < maxBytesPerForce ? queue.poll() : null) {
            catchUp();
            switch (job) {
                case Job.Write write -> {
                    stage(write.writes());
                    done.add(write);
                    bytes += write.bytes();
                }
                case Job.ReadForPeer(var request) ->
                    listener.report(new Input.EntriesRead(
                            request, storage.read(request.fromIndex(), request.lastIndex(), request.maxBytes())));
                case Job.ReadForOwner(long fromIndex, long maxBytes, var entries) ->
                    entries.complete(storage.read(fromIndex, Long.MAX_VALUE, maxBytes));
                case Job.NoteParticipants(var change) -> change.accept(storage.participants());
                case Job.Settle(var whenSettled) -> {
                    storage.sync();
                    whenSettled.run();
                }
            }
        }
        if (!done.isEmpty() && hosted != null) {
            hosted.commit(done.size(), whenDurable(done, now));
        } else if (!done.isEmpty()) {
            force(done);
            sendWaitingMessages(done);
        } else if (storage.hasMoreToFree()) {
            storage.sync();
        }
        if (!queue.isEmpty() || storage.hasMoreToFree()) {
            loop.wake();
        }
        return watchesSpace ? now + CHECK_SPACE_EVERY_NANOS : WHEN_WOKEN;
    }

    private void catchUp() {
        if (hosted != null) {
            hosted.catchUp();
        }
    }

    private void stage(List<Effects.Write> writes) {
        if (hosted == null) {
            storage.write(writes);
        } else {
            hosted.stage(writes);
        }
    }

    /** What the host's journal runs when it has forced these writes. */
    private Runnable whenDurable(List<Job.Write> batch, long begin) {
        return () -> {
            metrics.forced(environment.nanoTime() - begin, batch.size());
            sendWaitingMessages(batch);
        };
    }

    private void force(List<Job.Write> batch) {
        long begin = environment.nanoTime();
        forcing = new Forcing(forcing.finishedNanos(), true, begin);
        storage.sync();
        long end = environment.nanoTime();
        forcing = new Forcing(forcing.finishedNanos() + end - begin, false, end);
        metrics.forced(end - begin, batch.size());
        boolean isSlow = end - begin >= SLOW_FORCE_NANOS;
        if (isSlow && end >= warnAgainAt) {
            warnAgainAt = end + WARN_EVERY_NANOS;
            LOG.warn(
                    "disk is slow: writing and forcing a batch took {} ms server={}",
                    (end - begin) / 1_000_000,
                    Long.toHexString(self));
        }
    }

    /** Sends to peers first, because their messages need nothing else from this server. */
    private void sendWaitingMessages(List<Job.Write> durable) {
        var toSelf = new ArrayList<Message>();
        for (Job.Write write : durable) {
            for (Message message : write.thenSend()) {
                if (message.to() == self) {
                    toSelf.add(message);
                } else {
                    transport.send(message);
                }
            }
        }
        listener.finishedWrites(durable.size(), toSelf);
    }
}
