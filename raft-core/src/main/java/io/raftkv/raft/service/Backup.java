package io.raftkv.raft.service;

import io.raftkv.raft.internal.storage.CheckedFile;
import io.raftkv.raft.internal.storage.ChunkedOutput;
import io.raftkv.raft.internal.storage.FileTrouble;
import io.raftkv.raft.internal.storage.FreeSpace;
import io.raftkv.raft.node.StoredStateMachine;
import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.storage.NioDisk;
import io.raftkv.raft.storage.StorageException;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * The backup of a {@link RaftServer}. Its file has a version and a checksum, and then the id of the cluster, the term, and what {@link
 * StoredStateMachine#exportTo} wrote.
 */
final class Backup {
    private static final long IN_MEMORY = 0x7261_6674_6b76_2d62L; // "raftkv-b"
    private static final long ON_DISK = 0x7261_6674_6b76_2d42L; // "raftkv-B"

    /** Two writers of one name would share their temporary file. */
    private static final Object WRITING = new Object();

    private Backup() {}

    /** @param check runs when the state is written, and may throw to leave the file as it was */
    static void write(Path file, long clusterId, LongSupplier term, StoredStateMachine<?> machine, Runnable check) {
        var directory = NioDisk.open(file.toAbsolutePath().resolveSibling(".")).withPrivateFiles();
        try {
            synchronized (WRITING) {
                new CheckedFile(directory, "", String.valueOf(file.getFileName()), magicOf(machine)).write(out -> {
                    var data = new DataOutputStream(out);
                    ChunkedOutput.Sink afterHeader = (chunk, offset) -> {
                        requireSpace(directory, machine.space(), offset, chunk.remaining());
                        if (offset == 0) { // only now is the term at least that of every command in the state
                            data.writeLong(clusterId);
                            data.writeLong(term.getAsLong());
                        }
                        data.write(chunk.array(), chunk.arrayOffset(), chunk.remaining());
                    };
                    var state = new ChunkedOutput(afterHeader);
                    machine.exportTo(state);
                    check.run();
                    afterHeader.accept(state.rest(), state.passedBytes());
                });
            }
        } catch (StorageException.NoSpace full) {
            machine.space().countRefusal(FreeSpace.Use.BACKUP);
            throw full;
        } catch (IOException e) {
            throw new StorageException("the backup " + file + " cannot be written: " + FileTrouble.reason(e), e);
        }
    }

    /** The target may be on the server's disk. If it has enough free space, that does not matter. */
    private static void requireSpace(Disk target, FreeSpace space, long writtenBytes, int nextBytes)
            throws IOException {
        if (target.usableBytes() - nextBytes
                < space.promisedBytes() + space.leftFreeBy(FreeSpace.Use.BACKUP, writtenBytes + nextBytes)) {
            space.require(FreeSpace.Use.BACKUP, writtenBytes, nextBytes);
        }
    }

    /**
     * Loads a backup into a state that has never run, and returns its term.
     *
     * @param checkCluster first receives the id of the cluster that was saved
     */
    static long load(Path file, LongConsumer checkCluster, StoredStateMachine<?> empty) {
        try (var in = new DataInputStream(open(file, magicOf(empty)))) {
            checkCluster.accept(in.readLong());
            long term = in.readLong();
            empty.importFrom(in);
            return term;
        } catch (IOException e) {
            throw new StorageException(
                    "the state cannot load the backup: " + e + "; check that it is one of this service", e);
        }
    }

    private static InputStream open(Path file, long magic) {
        try {
            InputStream content = CheckedFile.stream(file, magic);
            if (content == null) {
                throw new StorageException(file + " is damaged, or is not a backup of a RaftServer with a state "
                        + (magic == ON_DISK ? "on disk" : "in memory") + "; copy it again, or use another");
            }
            return content;
        } catch (IOException e) {
            throw new StorageException("the backup " + file + " cannot be read: " + FileTrouble.reason(e), e);
        }
    }

    private static long magicOf(StoredStateMachine<?> machine) {
        return machine.state().partOnDisk().isPresent() ? ON_DISK : IN_MEMORY;
    }
}
