package io.raftkv.common;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Keeps two commands from writing their results to one place, where each would take the other's files for its own. The lock ends
 * with its process, so a command that was killed blocks nobody who may write its file. On a file system without locks, the
 * existence of the file is the lock, and after a kill somebody must delete it.
 */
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
        boolean isNew = create(file);
        if (!isNew && (Files.isSymbolicLink(file) || !Files.isWritable(file))) {
            throw refusal(file + " belongs to somebody else; delete it if no other command is running");
        }
        var channel =
                FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
        String problem;
        try {
            if (channel.tryLock() != null && channel.size() == 0) {
                return new LockFile(file, channel);
            }
            problem = inUse(file);
        } catch (OverlappingFileLockException inThisProcess) {
            problem = inUse(file);
        } catch (IOException withoutLocks) { // as on some network file systems
            if (isNew) {
                return new LockFile(file, channel);
            }
            problem = file + " exists and cannot be locked; delete it if no other command is running";
        }
        channel.close();
        throw refusal(problem);
    }

    private static boolean create(Path file) throws IOException {
        try {
            Files.createFile(file);
            return true;
        } catch (FileAlreadyExistsException ofAnotherCommand) {
            return false;
        }
    }

    private static String inUse(Path file) {
        return "another command is writing there, and has locked " + file + "; wait for it, or choose another name";
    }

    private static IOException refusal(String reason) {
        return new FileSystemException(null, null, reason);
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
