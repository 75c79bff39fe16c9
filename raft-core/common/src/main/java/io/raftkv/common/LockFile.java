package io.raftkv.common;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Keeps two commands from writing their results to one place, where each would take the other's files for its own. The lock ends
 * with its process, so a command that was killed blocks nobody who may write its file. On a file system without locks, it excludes nobody.
 */
@Internal
public final class LockFile implements AutoCloseable {
    private final Path file;
    private final FileChannel channel;

    private LockFile(Path file, FileChannel channel) {
        this.file = file;
        this.channel = channel;
    }

    /**
     * Creates the file if necessary, and locks it without waiting.
     *
     * @throws IOException if the file cannot be created; a {@link FileSystemException} with a reason if it is locked
     */
    public static LockFile of(Path file) throws IOException {
        if (Files.exists(file) && !Files.isWritable(file)) {
            throw new FileSystemException(
                    null, null, "another user has created " + file + "; delete it if that command no longer runs");
        }
        var channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        if (!lock(channel)) {
            channel.close();
            throw new FileSystemException(
                    null,
                    null,
                    "another command is writing there, and has locked " + file
                            + "; wait for it, or choose another name");
        }
        return new LockFile(file, channel);
    }

    private static boolean lock(FileChannel channel) {
        try {
            return channel.tryLock() != null && channel.size() == 0;
        } catch (OverlappingFileLockException inThisProcess) {
            return false;
        } catch (IOException withoutLocks) {
            return true; // some network file systems have none, and commands must still work there
        }
    }

    /** Deletes the file, and ends the lock. */
    @Override
    public void close() {
        try (channel) {
            Files.deleteIfExists(file);
            // Tells a command that has just opened this file that locking it would exclude nobody.
            channel.write(ByteBuffer.allocate(1));
        } catch (IOException notRemoved) {
            // The disk may be full. That must not turn a finished command into a failure, and the lock has ended.
        }
    }
}
