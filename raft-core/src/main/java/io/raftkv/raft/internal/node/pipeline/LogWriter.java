package io.raftkv.raft.internal.node.pipeline;

import io.raftkv.raft.core.Effects;
import io.raftkv.raft.core.Input;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.core.Message;
import io.raftkv.raft.internal.node.loop.FailStop;
import io.raftkv.raft.internal.storage.CommitHint;
import io.raftkv.raft.internal.storage.Participants;
import io.raftkv.raft.internal.storage.RaftStorage;
import io.raftkv.raft.node.Environment;
import io.raftkv.raft.node.Loop;
import io.raftkv.raft.node.LoopBody;
import io.raftkv.raft.node.StepObserver;
import io.raftkv.raft.node.StepObserver.Stage;
import io.raftkv.raft.transport.Transport;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The second stage. It owns the storage. It writes everything that has queued up while the disk was busy, calls fsync
 * once, and only then acknowledges: it sends the messages that must wait until the writes are durable (group commit).
 *
 * <p>One fsync covers a bounded number of bytes; the remaining writes wait for the next one. So even a disk that
 * receives more than it can write keeps reporting progress, and is not mistaken for a dead one.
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

        /** Makes everything in the storage durable, for {@link LogFsync#start}. */
        record Sync(Runnable done) implements Job {}
    }

    /** Reads entries that must be applied and are no longer in memory. */
    private record ReadToApply(long fromIndex, long lastIndex, long maxBytes) {}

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

    private static final long WRITE_HINT_EVERY_NANOS = 20_000_000;

    private final ConcurrentLinkedQueue<Job> queue = new ConcurrentLinkedQueue<>();

    /**
     * The pending read of entries to apply. It bypasses the queue, because these entries are durable already and the state
     * machine must not wait for later writes.
     */
    private final AtomicReference<@Nullable ReadToApply> readToApply = new AtomicReference<>();

    /** The latest hint that has not been written. */
    private final AtomicReference<@Nullable CommitHint> hint = new AtomicReference<>();

    private final boolean keepsHints;
    private long writeHintAt = Long.MIN_VALUE;

    private final RaftStorage storage;
    private final LogFsync log;
    private final long maxBytesPerFsync;
    private final Transport transport;
    private final StepObserver observer;
    private final long self;
    private final Listener listener;
    private final Loop loop;

    private volatile boolean watchesSpace = true;

    /**
     * One fsync covers {@code maxBytesPerFsync} bytes of entries, or the writes of one turn of the consensus loop if
     * those have more.
     */
    LogWriter(
            RaftStorage storage,
            LogFsync log,
            long maxBytesPerFsync,
            Environment environment,
            long self,
            Listener listener,
            Consumer<Throwable> onFailure) {
        this.storage = storage;
        this.log = log;
        this.keepsHints = CommitHint.isKeptOn(environment.disk());
        this.maxBytesPerFsync = maxBytesPerFsync;
        this.transport = environment.transport();
        this.observer = environment.observer();
        this.self = self;
        this.listener = listener;
        this.loop = environment.newLoop("raft-log-writer", new FailStop(this, onFailure));
    }

    /** Starts the loop. {@code wakeNode} makes the consensus loop run. */
    void start(Runnable wakeNode) {
        log.start(wakeNode, done -> submit(new Job.Sync(done)));
        loop.start();
    }

    void close() {
        loop.close();
        writeHint(writeHintAt);
        log.close();
    }

    /** Sets whether the loop checks for free space while it has nothing to write. Called by the consensus loop. */
    void watchSpace(boolean watches) {
        if (watches != watchesSpace) {
            watchesSpace = watches;
            loop.wake();
        }
    }

    /** Queues a job. Only the consensus loop may submit a {@link Job.Write}; any thread may submit other jobs. */
    void submit(Job job) {
        queue.add(job);
        loop.wake();
    }

    /** Reads durable entries for the state machine, one request at a time; see {@link Listener#readToApply}. */
    void readToApply(long fromIndex, long lastIndex, long maxBytes) {
        readToApply.set(new ReadToApply(fromIndex, lastIndex, maxBytes));
        loop.wake();
    }

    /** Writes a hint soon, unless a later one replaces it first. */
    void storeLater(CommitHint latest) {
        if (keepsHints && hint.getAndSet(latest) == null) {
            loop.wake();
        }
    }

    /** Returns when the next hint is due. */
    private long writeHint(long now) {
        var due = now >= writeHintAt ? hint.getAndSet(null) : null;
        if (due != null) {
            storage.writeCommitHint(due);
            writeHintAt = now + WRITE_HINT_EVERY_NANOS;
        }
        return hint.get() == null ? WHEN_WOKEN : writeHintAt;
    }

    /** The number of queued jobs. Slow, because it counts them; meant for metrics. */
    int waiting() {
        return queue.size();
    }

    @Override
    public long run(long now) {
        storage.freeSpace().measure(now);
        var read = readToApply.getAndSet(null);
        if (read != null) {
            listener.readToApply(storage.read(read.fromIndex(), read.lastIndex(), read.maxBytes()));
        }
        var written = new ArrayList<Job.Write>();
        long bytes = 0;
        for (Job job = queue.poll(); job != null; job = bytes < maxBytesPerFsync ? queue.poll() : null) {
            switch (job) {
                case Job.Write write -> {
                    log.write(write.writes());
                    written.add(write);
                    bytes += write.bytes();
                }
                case Job.ReadForPeer(var request) ->
                    listener.report(new Input.EntriesRead(
                            request, storage.read(request.fromIndex(), request.lastIndex(), request.maxBytes())));
                case Job.ReadForOwner(long fromIndex, long maxBytes, var entries) ->
                    entries.complete(storage.read(fromIndex, Long.MAX_VALUE, maxBytes));
                case Job.NoteParticipants(var change) -> change.accept(storage.participants());
                case Job.Sync(var whenSynced) -> {
                    storage.sync();
                    whenSynced.run();
                }
            }
        }
        if (!written.isEmpty()) {
            log.fsync(written.size(), now, () -> acknowledge(written));
        } else if (storage.hasMoreToFree()) {
            storage.sync();
        }
        if (!queue.isEmpty() || storage.hasMoreToFree()) {
            loop.wake();
        }
        return Math.min(writeHint(now), watchesSpace ? now + CHECK_SPACE_EVERY_NANOS : WHEN_WOKEN);
    }

    /**
     * Sends the messages that waited for the fsync. Messages to peers are sent first, because they need no further work on this
     * server.
     */
    private void acknowledge(List<Job.Write> durable) {
        var toSelf = new ArrayList<Message>();
        for (Job.Write write : durable) {
            for (Effects.Write part : write.writes()) {
                if (part instanceof Effects.Write.Append(var entries)) {
                    observer.reached(Stage.FSYNCED, entries.getLast());
                }
            }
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
