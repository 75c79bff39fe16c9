package io.raftkv.client.ctl;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Keeps two commands from saving under one name. Both would write {@code NAME.part}, and one could publish what the other has
 * only begun. The lock ends with its process, so a command that was killed blocks nobody.
 */
final class BackupLock implements AutoCloseable {
    private final Path file;
    private final FileChannel channel;

    private BackupLock(Path file, FileChannel channel) {
        this.file = file;
        this.channel = channel;
    }

    /** @throws IOException if another command has the lock, or its file cannot be created */
    static BackupLock of(Path backup) throws IOException {
        Path file = backup.resolveSibling(backup.getFileName() + ".part.lock");
        var channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        if (!lock(channel)) {
            channel.close();
            throw new FileSystemException(
                    file.toString(),
                    null,
                    "another command is saving it and has locked " + file + "; wait for it, or choose another name");
        }
        return new BackupLock(file, channel);
    }

    private static boolean lock(FileChannel channel) {
        try {
            return channel.tryLock() != null && channel.size() == 0;
        } catch (OverlappingFileLockException inThisProcess) {
            return false;
        } catch (IOException withoutLocks) {
            return true; // some network file systems have none, and a backup there is better than no backup
        }
    }

    @Override
    public void close() {
        try (channel) {
            Files.deleteIfExists(file);
            // Tells a command that has just opened this file that locking it would exclude nobody.
            channel.write(ByteBuffer.allocate(1));
        } catch (IOException notRemoved) {
            // The disk may be full. That must not turn a saved backup into a failure, and the lock has ended.
        }
    }
}
