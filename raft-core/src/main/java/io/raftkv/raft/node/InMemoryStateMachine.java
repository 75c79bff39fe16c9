package io.raftkv.raft.node;

import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.snapshot.Snapshot;
import io.raftkv.raft.snapshot.SnapshotFile;
import io.raftkv.raft.snapshot.SnapshotManifest;
import io.raftkv.raft.snapshot.SnapshotReceiver;
import io.raftkv.raft.storage.CheckedFile;
import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.storage.FileTrouble;
import io.raftkv.raft.storage.SnapshotInbox;
import io.raftkv.raft.storage.StorageException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;

/**
 * A state machine for a state that fits in memory. The embedder defines how a command changes the state, and how to
 * save and load the state; this class does the rest of {@link StateMachine}.
 *
 * <p>The state is stored in the directory {@code state/} of the node's disk, in one file that also contains the applied
 * index and is always replaced as a whole. Saving first copies the state in memory; commands are not applied during the
 * copy, but are while it is written. The state therefore needs twice its memory while it is saved or sent to another
 * server. The saved state must be smaller than 2 GiB.
 *
 * @param <R> the result of a command
 */
public final class InMemoryStateMachine<R> implements StateMachine<R> {
    private static final String DIRECTORY = "state";
    private static final String NAME = "state";
    private static final long MAGIC = 0x7261_6674_6b76_2d61L; // "raftkv-a"

    /**
     * The state. Called by one thread at a time, but not always the same one.
     *
     * @param <R> the result of a command
     */
    public interface State<R> {

        /**
         * Changes the state. The result must depend only on the state and the command, not on a clock, randomness or
         * I/O. This method must not wait for the node. If it throws, this server stops, because the same command would
         * fail again after a restart and on every other server. Answer an invalid command with a result that says so.
         *
         * @param command from its position to its limit; it may be read in any way, but must not be changed
         * @return the result for the client that proposed the command
         */
        R apply(ByteBuffer command);

        /** Writes the whole state. */
        void save(DataOutput out) throws IOException;

        /** Replaces the whole state by one that {@link #save} wrote, on this server or another one. */
        void load(DataInput in) throws IOException;
    }

    /**
     * The CRC-32C of what {@link State#save} writes.
     *
     * @param index the last command that the state contained
     */
    public record Checksum(long index, long value) {}

    private record WantedChecksum(long fromIndex, CompletableFuture<Checksum> result) {}

    private final Disk disk;
    private final CheckedFile file;
    private final SnapshotInbox inbox;

    /** Guards the next three fields. Never held during I/O. */
    private final Object memory = new Object();

    private final State<R> state;
    private long appliedIndex;
    private final List<WantedChecksum> wanted = new ArrayList<>();

    /**
     * Guards the files, and is locked before {@code memory}. Without this lock, a state that was saved before a
     * snapshot was installed could be written afterwards and replace it.
     */
    private final Object files = new Object();

    private volatile long durableIndex;

    /**
     * Loads the last saved state. That state is durable when this constructor returns.
     *
     * @param disk the node's disk; the directory {@code state/} on it belongs to this object
     * @param state the initial state of a server that has never run; a saved state is loaded into it
     * @throws StorageException if the file is damaged or the disk fails
     */
    public InMemoryStateMachine(Disk disk, State<R> state) {
        this.disk = disk;
        this.state = state;
        this.file = new CheckedFile(disk, DIRECTORY, NAME, MAGIC);
        this.inbox = new SnapshotInbox(disk, DIRECTORY + "/inbox");
        try {
            disk.createDirectory(DIRECTORY);
            // A process that was killed may have renamed the file without fsyncing the directory.
            disk.forceDirectory(DIRECTORY);
            if (file.exists()) {
                load(savedContent());
            }
        } catch (IOException e) {
            throw failed("loading", e);
        }
        durableIndex = appliedIndex;
        inbox.discardUpTo(appliedIndex);
    }

    /** The state that was passed to the constructor. Read it only in a {@linkplain RaftNode#query query}. */
    public State<R> state() {
        return state;
    }

    @Override
    public long appliedIndex() {
        synchronized (memory) {
            return appliedIndex;
        }
    }

    @Override
    public List<R> apply(List<LogEntry> commands) {
        var answers = new ArrayList<R>(commands.size());
        synchronized (memory) {
            for (var command : commands) {
                answers.add(state.apply(command.payload().duplicate()));
                appliedIndex = command.index();
                if (!wanted.isEmpty()) {
                    answerWantedChecksums();
                }
            }
        }
        return answers;
    }

    /**
     * The checksum of the state as soon as it contains a command from this index on. Servers that are asked in time thus answer for
     * the same index, even under load. No command is applied while it is computed. Any thread may call it.
     *
     * @return may be cancelled; dependent actions must not block
     */
    public CompletableFuture<Checksum> checksum(long fromIndex) {
        var result = new CompletableFuture<Checksum>();
        synchronized (memory) {
            wanted.add(new WantedChecksum(fromIndex, result));
            answerWantedChecksums();
        }
        return result;
    }

    private void answerWantedChecksums() {
        wanted.removeIf(each -> each.result().isDone());
        for (WantedChecksum each : List.copyOf(wanted)) {
            if (each.fromIndex() <= appliedIndex) {
                var crc = new CRC32C();
                try (var out = new DataOutputStream(new CheckedOutputStream(OutputStream.nullOutputStream(), crc))) {
                    state.save(out);
                    each.result().complete(new Checksum(appliedIndex, crc.getValue()));
                } catch (IOException | RuntimeException e) {
                    each.result().completeExceptionally(e);
                }
            }
        }
    }

    /** Saves the initial state as if it were the result of the log up to this index. */
    void persistAs(long index) {
        synchronized (memory) {
            appliedIndex = index;
        }
        persist();
    }

    @Override
    public long durableIndex() {
        return durableIndex;
    }

    @Override
    public void persist() {
        synchronized (files) {
            var content = save();
            long index = content.getLong(0);
            if (index > durableIndex) {
                replaceFile(content, index);
            }
        }
    }

    @Override
    public Snapshot snapshot() {
        return SavedState.of(save());
    }

    @Override
    public SnapshotReceiver receive(SnapshotManifest manifest) {
        synchronized (files) {
            var receiver = inbox.receive(manifest);
            try {
                requireSpaceFor(2 * manifest.totalBytes() - receiver.offset()); // installing makes a copy
            } catch (StorageException e) {
                receiver.close();
                throw e;
            }
            return receiver;
        }
    }

    private void requireSpaceFor(long bytes) {
        try {
            if (disk.usableBytes() < bytes) {
                throw new StorageException.NoSpace(
                        "receiving and installing it needs " + bytes + " bytes, but the disk of data directory "
                                + disk.describe() + " has fewer left. Free some space, or enlarge the disk");
            }
        } catch (IOException e) {
            throw failed("receiving", e);
        }
    }

    @Override
    public void install(long lastIncludedIndex) {
        synchronized (files) {
            var content = receivedContent(lastIncludedIndex);
            synchronized (memory) {
                try {
                    load(content);
                } catch (IOException e) {
                    throw failed("loading", e);
                }
            }
            replaceFile(content, lastIncludedIndex);
            inbox.discard();
        }
    }

    /** The applied index followed by the state, copied together between two batches (known bug applied-index-apart). */
    private ByteBuffer save() {
        var bytes = new SavedBytes();
        var out = new DataOutputStream(bytes);
        synchronized (memory) {
            try {
                out.writeLong(appliedIndex);
                state.save(out);
                out.flush();
            } catch (IOException e) {
                throw failed("saving", e);
            }
        }
        return bytes.content();
    }

    private void load(ByteBuffer content) throws IOException {
        var in = new DataInputStream(
                new ByteArrayInputStream(content.array(), content.arrayOffset(), content.remaining()));
        appliedIndex = in.readLong();
        try {
            state.load(in);
        } catch (EOFException e) { // the content has passed its checksum
            throw new IOException("the state's load method reads more than its save method has written", e);
        }
        // This library's headers differ only in their last byte. A state that reads such a header as its own data
        // leaves bytes unread.
        if (in.available() > 0
                && content.remaining() >= 2 * Long.BYTES
                && content.getLong(Long.BYTES) >>> Byte.SIZE == MAGIC >>> Byte.SIZE) {
            requireKnownHeader(content);
        }
    }

    /**
     * Throws if the state has not understood the header in {@code content}. A state that has understood it saves the same header
     * again, even if it does not read all of the content.
     */
    private void requireKnownHeader(ByteBuffer content) throws IOException {
        int headerEnd = Math.min(content.remaining(), 3 * Long.BYTES + Integer.BYTES);
        int difference = save().mismatch(content);
        if (difference >= 0 && difference < headerEnd) {
            throw new IOException(
                    "the snapshot has a format that this server does not know; wrap its state in ClientSessions"
                            + " like the other servers, or upgrade it");
        }
    }

    private void replaceFile(ByteBuffer content, long index) {
        try {
            file.write(content);
        } catch (IOException e) {
            throw failed("saving", e);
        }
        durableIndex = index;
    }

    private ByteBuffer savedContent() throws IOException {
        var content = file.read();
        if (content == null) {
            throw StorageException.lostData(
                    file.where()
                            + " is damaged. It holds the state machine's state, and the log may no longer have all entries to rebuild it");
        }
        return content;
    }

    /** The content of the received snapshot, which must end at {@code lastIncludedIndex}. */
    private ByteBuffer receivedContent(long lastIncludedIndex) {
        var manifest = inbox.completed();
        if (manifest == null || manifest.lastIncludedIndex() != lastIncludedIndex) {
            throw StorageException.lostData("data directory " + disk.describe() + " has no snapshot in " + DIRECTORY
                    + "/inbox that ends at entry " + lastIncludedIndex + ", but its log begins after that entry");
        }
        try (var received = inbox.open(NAME)) {
            var content = ByteBuffer.allocate(Math.toIntExact(received.size()));
            received.read(content, 0);
            content.flip();
            if (!SavedState.isOf(manifest, content)) {
                throw StorageException.lostData("file " + received.path() + " in data directory " + disk.describe()
                        + " is damaged: it differs from the snapshot that was received");
            }
            return content;
        } catch (IOException e) {
            throw failed("installing", e);
        }
    }

    private StorageException failed(String doing, IOException cause) {
        return new StorageException(
                doing + " the state in data directory " + disk.describe() + " failed: " + FileTrouble.reason(cause)
                        + ". Fix the cause, then restart this server",
                cause);
    }

    /**
     * A copy of the state in memory. Its id is a checksum of its bytes. So equal snapshots have the same id on every
     * server, and a server that installs one can check that its disk has kept it intact.
     */
    private record SavedState(SnapshotManifest manifest, ByteBuffer content) implements Snapshot {

        static SavedState of(ByteBuffer content) {
            var files = List.of(new SnapshotFile(NAME, content.remaining()));
            return new SavedState(new SnapshotManifest(idOf(content), content.getLong(0), files), content);
        }

        static boolean isOf(SnapshotManifest manifest, ByteBuffer content) {
            return content.remaining() >= Long.BYTES
                    && content.getLong(0) == manifest.lastIncludedIndex()
                    && idOf(content) == manifest.id();
        }

        private static long idOf(ByteBuffer content) {
            var crc32 = new CRC32();
            var crc32c = new CRC32C();
            crc32.update(content.duplicate());
            crc32c.update(content.duplicate());
            return crc32.getValue() << Integer.SIZE | crc32c.getValue();
        }

        @Override
        public void read(long offset, ByteBuffer target) {
            int length = target.remaining();
            target.put(content.slice(Math.toIntExact(offset), length));
        }

        @Override
        public void close() {}
    }

    /** Provides its bytes without copying them. */
    private static final class SavedBytes extends ByteArrayOutputStream {
        ByteBuffer content() {
            return ByteBuffer.wrap(buf, 0, count);
        }
    }
}
