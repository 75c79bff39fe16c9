package io.raftkv.raft.node;

import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.snapshot.Snapshot;
import io.raftkv.raft.snapshot.SnapshotManifest;
import io.raftkv.raft.snapshot.SnapshotReceiver;
import io.raftkv.raft.storage.StorageException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * The state machine that the log is replicated for (P 2). Every server applies the same commands in the same order and
 * must reach the same state, so the result of a command may depend only on the state and the command, not on a clock or
 * randomness.
 *
 * <p>A state machine stores its own state. It reports up to which entry the state is durable, and the log is compacted
 * no further. {@link StoredStateMachine} does all of this, for a state in memory or on disk.
 *
 * <p>Two loops of the node call it. The applier calls {@link #apply} and {@link #install}. The snapshot loop calls
 * {@link #persist}, {@link #snapshot} and {@link #receive}, possibly while the applier is applying; {@link #install}
 * names the one other call of {@code persist}. No method is called twice at the same time. If one throws, the node
 * stops, because a state machine that skipped a command would differ from the others for ever. The one exception is a
 * {@link StorageException.NoSpace} where it is listed.
 *
 * @param <R> the result of a command for the client that proposed it
 */
public interface StateMachine<R> {

    /**
     * The index of the last command whose effects the state contains, 0 if none. Called before all other methods by
     * the thread that starts the node, and after each {@link #install} by the same thread as that. A state that is stored
     * on disk must include this index in the same atomic write (known bug applied-index-apart).
     */
    long appliedIndex();

    /**
     * Applies commands in the order of the log. Called with every command after {@link #appliedIndex()}, exactly once
     * in the life of this object, except for commands that {@link #install} brings in.
     *
     * @param commands entries of type {@code COMMAND} with ascending indexes, at least one. Read their payloads through
     *     {@code duplicate()}, because the same buffers may still be on their way to other servers
     * @return one result for each command, in the same order
     */
    List<R> apply(List<LogEntry> commands);

    /**
     * Like {@link #apply(List)}; the node always calls this method. A state machine with large results can omit those
     * that are not needed: for most commands a client waits on one server only, and after a restart on none. The state
     * must not depend on {@code isAwaited}.
     *
     * @param isAwaited whether a client of this server waits for the result of the command at this position of the list
     * @return one result for each command; results without a waiting client are ignored
     */
    default List<R> apply(List<LogEntry> commands, IntPredicate isAwaited) {
        return apply(commands);
    }

    /**
     * Whether a command is accepted even if the disk is nearly full and other writes are refused. That is for commands
     * that free space, such as a deletion, and for those needed to free space. Must depend only on the command. Any
     * thread may call it, also while other methods run.
     */
    default boolean mayUseReserve(ByteBuffer command) {
        return false;
    }

    /** The index of the last command that would still be applied after a crash now. Any thread may call it. */
    long durableIndex();

    /**
     * Makes the state at some moment during this call durable, and advances {@link #durableIndex} accordingly.
     *
     * @throws StorageException.NoSpace if the disk has no free space for it; the node asks again later
     */
    void persist();

    /**
     * Captures the state at some moment during this call, between two batches of commands.
     *
     * @return the state, which contains at least one command; the node closes it after it was sent
     * @throws StorageException.NoSpace if the disk has no free space for it; the node asks again later
     */
    Snapshot snapshot();

    /**
     * Starts to receive a snapshot from another server, or resumes the transfer if the manifest is the same. An
     * unfinished or uninstalled snapshot with another manifest is deleted.
     *
     * @throws StorageException.NoSpace if the disk has no free space to install it; the leader offers it again later. The node
     *     itself checks that there is free space for its bytes
     */
    SnapshotReceiver receive(SnapshotManifest manifest);

    /**
     * Replaces the state atomically by the snapshot that was {@linkplain SnapshotReceiver#complete completed} last.
     * After a crash, either the old or the new state is there. Also called when the node starts, if it stopped before
     * this was done. If {@link #appliedIndex} is lower afterwards, the same thread calls {@link #persist}, and the node
     * stops unless {@link #durableIndex} has then reached the index.
     *
     * @param lastIncludedIndex the snapshot's {@link SnapshotManifest#lastIncludedIndex()}, which becomes the {@link
     *     #appliedIndex()}
     * @throws io.raftkv.raft.storage.StorageException if there is no such snapshot, so state and log do not match
     */
    void install(long lastIncludedIndex);
}
