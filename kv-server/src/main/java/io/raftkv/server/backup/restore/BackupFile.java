package io.raftkv.server.backup.restore;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftkv.common.ProgressLines;
import io.raftkv.raft.internal.storage.FileTrouble;
import io.raftkv.server.bbolt.BoltReader;
import io.raftkv.server.bbolt.DamagedFileException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A file that {@code snapshot save} has written: a database and its SHA-256 digest. A copied database has no digest. */
public final class BackupFile implements AutoCloseable {
    private static final int DIGEST_BYTES = 32;

    /** A database consists of pages, and each of them is a multiple of this size. */
    private static final int SECTOR_BYTES = 512;

    /** Larger than any request, and so larger than any value. */
    private static final int MAX_VALUE_BYTES = 128 << 20;

    private static final int BUFFER_BYTES = 1 << 16;

    private final Path path;
    private final FileChannel file;
    private final boolean hasDigest;
    private final long databaseBytes;
    private final ProgressLines progress;
    private volatile long checkedBytes;
    private volatile @Nullable BoltReader reader;

    private BackupFile(Path path, FileChannel file, Consumer<String> print) throws IOException {
        this.path = path;
        this.file = file;
        this.hasDigest = file.size() % SECTOR_BYTES == DIGEST_BYTES;
        this.databaseBytes = hasDigest ? file.size() - DIGEST_BYTES : file.size();
        this.progress = new ProgressLines(print, this::state);
    }

    private String state() {
        var reading = reader;
        long percent = 100 * (reading == null ? checkedBytes : reading.bytesRead()) / Math.max(1, databaseBytes);
        return (reading == null ? "checking the digest of " : "reading ") + path + ": " + Math.min(100, percent) + " %";
    }

    /** Opens a file without reading it. */
    public static BackupFile open(Path path) throws BackupException {
        return open(path, line -> {});
    }

    /** The same, with lines about the progress if the file stays open for long. */
    public static BackupFile open(Path path, Consumer<String> progress) throws BackupException {
        try {
            if (Files.isDirectory(path)) {
                throw new BackupException(path + " is a directory, not a snapshot");
            }
            return new BackupFile(path, FileChannel.open(path), progress);
        } catch (IOException e) {
            throw unreadable(path, e);
        }
    }

    /**
     * Checks that a snapshot is as it was saved.
     *
     * @return its digest, in hexadecimal
     */
    public static String verify(Path path, Consumer<String> progress) throws BackupException {
        try (var file = open(path, progress)) {
            if (!file.hasDigest()) {
                throw new BackupException(
                        path + " has no SHA-256 digest at its end: it is incomplete, or not a snapshot");
            }
            return file.digest(true);
        }
    }

    /** A failure to read this file, or damage that was found in it. */
    public BackupException unusable(IOException e) {
        return e instanceof DamagedFileException || e instanceof InvalidProtocolBufferException
                ? new BackupException(path + " is damaged or not a snapshot: " + e.getMessage(), e)
                : unreadable(path, e);
    }

    private static BackupException unreadable(Path path, IOException e) {
        return new BackupException(path + " cannot be read: " + FileTrouble.reason(e), e);
    }

    /** Whether there is a digest at the end of the file. */
    public boolean hasDigest() {
        return hasDigest;
    }

    /** The size of the database, without the digest. */
    public long databaseBytes() {
        return databaseBytes;
    }

    /**
     * Computes the digest of the database, and compares it with that at the end of the file, if there is one.
     *
     * @param isChecked whether a difference is an error
     * @return the digest, in hexadecimal
     */
    public String digest(boolean isChecked) throws BackupException {
        try {
            var digest = MessageDigest.getInstance("SHA-256");
            var buffer = ByteBuffer.allocate(BUFFER_BYTES);
            for (long at = 0; at < databaseBytes; at += buffer.limit()) {
                read(buffer.clear().limit((int) Math.min(BUFFER_BYTES, databaseBytes - at)), at);
                digest.update(buffer);
                checkedBytes = at;
            }
            byte[] computed = digest.digest();
            if (isChecked && hasDigest) {
                var recorded = new byte[DIGEST_BYTES];
                read(ByteBuffer.wrap(recorded), databaseBytes);
                if (!MessageDigest.isEqual(computed, recorded)) {
                    throw new BackupException(path + " is damaged: its content does not match the SHA-256 digest at its"
                            + " end; use another backup");
                }
            }
            return HexFormat.of().formatHex(computed);
        } catch (IOException e) {
            throw unusable(e);
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("every Java runtime has SHA-256", impossible);
        }
    }

    private void read(ByteBuffer buffer, long position) throws IOException {
        while (buffer.hasRemaining()) {
            if (file.read(buffer, position + buffer.position()) < 0) {
                throw new DamagedFileException("it has become shorter while it was being read");
            }
        }
        buffer.flip();
    }

    /** Opens the database. */
    public BoltReader database() throws IOException {
        return database(MAX_VALUE_BYTES);
    }

    /** The same for a reader that must not use much memory. A larger value counts as damage. */
    BoltReader database(int maxValueBytes) throws IOException {
        var opened = new BoltReader(file, databaseBytes, maxValueBytes);
        reader = opened;
        return opened;
    }

    @Override
    public void close() {
        progress.close();
        try {
            file.close();
        } catch (IOException e) {
            throw new UncheckedIOException("closing " + path + " failed", e);
        }
    }
}
