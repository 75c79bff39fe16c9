package io.raftkv.raft.service;

import com.google.protobuf.ByteString;
import io.raftkv.raft.node.InMemoryStateMachine.State;
import io.raftkv.raft.storage.CheckedFile;
import io.raftkv.raft.storage.FileTrouble;
import io.raftkv.raft.storage.NioDisk;
import io.raftkv.raft.storage.StorageException;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * The backup of a {@link RaftServer}. Its file has a version and a checksum, and then these fields in their order.
 *
 * @param state as {@link State#save} wrote it, with the sessions
 */
record Backup(long clusterId, long term, ByteString state) {
    private static final long MAGIC = 0x7261_6674_6b76_2d62L; // "raftkv-b"

    /** Two writers of one name would share their temporary file. */
    private static final Object WRITING = new Object();

    /** No command may be applied during this call. */
    static Backup of(long clusterId, long term, State<?> state) {
        var bytes = ByteString.newOutput();
        try (var out = new DataOutputStream(bytes)) {
            state.save(out);
        } catch (IOException e) {
            throw new StorageException("the state cannot be saved for a backup: " + FileTrouble.reason(e), e);
        }
        return new Backup(clusterId, term, bytes.toByteString());
    }

    void writeTo(Path file) {
        var content = ByteBuffer.allocate(2 * Long.BYTES + state.size())
                .putLong(clusterId)
                .putLong(term);
        state.copyTo(content);
        try {
            synchronized (WRITING) {
                checked(file).write(content.flip());
            }
        } catch (IOException e) {
            throw new StorageException("the backup " + file + " cannot be written: " + FileTrouble.reason(e), e);
        }
    }

    static Backup readFrom(Path file) {
        ByteBuffer content;
        try {
            content = CheckedFile.readOnly(file, MAGIC);
        } catch (IOException e) {
            throw new StorageException("the backup " + file + " cannot be read: " + FileTrouble.reason(e), e);
        }
        if (content == null) {
            throw new StorageException(
                    file + " is damaged, or is not a backup of a RaftServer; copy it again, or use another");
        }
        return new Backup(content.getLong(), content.getLong(), ByteString.copyFrom(content));
    }

    void loadInto(State<?> empty) {
        try {
            empty.load(new DataInputStream(state.newInput()));
        } catch (IOException e) {
            throw new StorageException(
                    "the state cannot load the backup: " + e + "; check that it is one of this service", e);
        }
    }

    private static CheckedFile checked(Path file) {
        return new CheckedFile(
                NioDisk.open(file.toAbsolutePath().resolveSibling(".")), "", String.valueOf(file.getFileName()), MAGIC);
    }
}
