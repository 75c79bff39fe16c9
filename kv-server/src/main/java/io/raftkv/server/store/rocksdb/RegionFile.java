package io.raftkv.server.store.rocksdb;

import io.raftkv.raft.internal.storage.DiskBudget;
import io.raftkv.raft.internal.storage.FileTrouble;
import io.raftkv.raft.storage.StorageException;
import io.raftkv.server.store.ContentsFile;
import io.raftkv.server.store.DamagedStoreException;
import io.raftkv.server.store.ReadView;
import io.raftkv.server.store.Space;
import io.raftkv.server.store.StoreTransaction;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.LongConsumer;
import java.util.zip.Deflater;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipException;

/**
 * The only file in the snapshot of a store in a shared database: a {@link ContentsFile} in gzip format. Its keys do not
 * include the number of the region, so no file can refer to another region than the one that it is read into.
 */
final class RegionFile {
    /** The name includes the version of the format. */
    static final String NAME = "contents-1.gz";

    private static final int BUFFER_BYTES = 64 << 10;

    /** Small, because the commits of all other stores wait for each transaction. */
    private static final int TRANSACTION_BYTES = 128 << 10;

    private RegionFile() {}

    /**
     * Writes a state into a new file.
     *
     * @throws StorageException.NoSpace before the file takes the space that the log needs
     */
    static void write(ReadView state, Path file) throws IOException {
        requireSpace(file, 0);
        try (var raw = Files.newOutputStream(file);
                var output = new BufferedOutputStream(new Compressor(raw, file), BUFFER_BYTES)) {
            ContentsFile.write(state, output);
        }
    }

    /**
     * Copies the entries of a file into a region, which must be discarded if this fails.
     *
     * @param progress is told now and then how many bytes have been copied
     * @throws DamagedStoreException if the file is damaged or malformed
     */
    static void read(Path file, Region into, LongConsumer progress) {
        try {
            // Verifies the checksum first, because a damaged length could make one entry of the whole file.
            try (var raw = Files.newInputStream(file);
                    var input = new GZIPInputStream(raw, BUFFER_BYTES)) {
                input.transferTo(OutputStream.nullOutputStream());
            }
            try (var raw = Files.newInputStream(file);
                    var input = new BufferedInputStream(new GZIPInputStream(raw, BUFFER_BYTES), BUFFER_BYTES);
                    var loader = new Loader(into, progress)) {
                ContentsFile.read(input, loader);
                loader.transaction.commit();
            }
        } catch (ZipException | EOFException e) {
            throw new DamagedStoreException("the received snapshot " + file + " is damaged: " + e, e);
        } catch (IOException e) {
            throw new StorageException.Inaccessible(
                    "the received snapshot " + file + " cannot be read: " + FileTrouble.reason(e)
                            + "; check the disk, then restart",
                    e);
        }
    }

    private static void requireSpace(Path file, long writtenBytes) {
        if (!DiskBudget.of(file).hasRoomForCopy(writtenBytes, 0)) {
            throw new StorageException.NoSpace("the copy of the keyspace in " + file.getParent()
                    + " would take the space that the log needs. Free some space, or enlarge the disk");
        }
    }

    /** Compresses quickly, and watches the free space. */
    private static final class Compressor extends GZIPOutputStream {
        private static final long CHECK_EVERY_BYTES = 1L << 20;

        private final Path file;
        private long checkAt = CHECK_EVERY_BYTES;

        Compressor(OutputStream output, Path file) throws IOException {
            super(output, BUFFER_BYTES);
            this.file = file;
            def.setLevel(Deflater.BEST_SPEED);
        }

        @Override
        protected void deflate() throws IOException {
            super.deflate();
            if (def.getBytesWritten() >= checkAt) {
                checkAt += CHECK_EVERY_BYTES;
                requireSpace(file, def.getBytesWritten());
            }
        }
    }

    /** Writes entries in a series of transactions. */
    private static final class Loader implements ContentsFile.Entries, AutoCloseable {
        private final Region region;
        private final LongConsumer progress;
        private StoreTransaction transaction;
        private long bytes;
        private long committedBytes;

        Loader(Region region, LongConsumer progress) {
            this.progress = progress;
            this.region = region;
            this.transaction = region.begin();
        }

        @Override
        public void put(Space space, byte[] key, byte[] value) {
            transaction.put(space, key, value);
            bytes += Long.BYTES + key.length + value.length;
            if (bytes >= TRANSACTION_BYTES) {
                transaction.commit();
                transaction.close();
                transaction = region.begin();
                committedBytes += bytes;
                progress.accept(committedBytes);
                bytes = 0;
                // Leaves room for the write buffers. Failing here stops only this replica, and frees the region.
                if (region.database().budget().freeBytes() < 3 * DiskBudget.LEFT_FREE_BYTES) {
                    throw new StorageException.NoSpace(
                            "the received snapshot needs more disk space than was reserved for it. Free some space, or enlarge the disk");
                }
            }
        }

        @Override
        public void close() {
            transaction.close();
        }
    }
}
