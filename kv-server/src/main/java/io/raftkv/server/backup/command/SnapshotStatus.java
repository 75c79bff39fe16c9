package io.raftkv.server.backup.command;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftkv.client.internal.SnapshotLabel;
import io.raftkv.client.proto.mvccpb.KeyValue;
import io.raftkv.raft.storage.StorageException;
import io.raftkv.server.backup.Buckets;
import io.raftkv.server.backup.restore.BackupException;
import io.raftkv.server.backup.restore.BackupFile;
import io.raftkv.server.bbolt.DamagedFileException;
import io.raftkv.server.mvcc.ExternalSort;
import io.raftkv.server.mvcc.KvException;
import io.raftkv.server.store.BigEndian;
import io.raftkv.server.store.memory.MemoryStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/**
 * What {@code snapshot status} says about a file.
 *
 * @param hash CRC-32C over the names and entries of all buckets
 * @param revision the revision of the last event
 * @param keys the number of keys that exist at this revision
 * @param bytes the size of the database
 * @param version the version of the database's format; empty before etcd 3.6, and in a backup of this server
 */
public record SnapshotStatus(int hash, long revision, int keys, long bytes, String version) {
    private static final int MIN_EVENT_KEY_BYTES = 17;
    private static final long FNV_OFFSET = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;

    /**
     * Reads and checks the entire file.
     *
     * @throws BackupException if it is damaged or not a snapshot
     */
    public static SnapshotStatus of(Path path) throws BackupException {
        return of(path, line -> {});
    }

    static SnapshotStatus of(Path path, Consumer<String> progress) throws BackupException {
        try (var file = BackupFile.open(path, progress);
                var events =
                        new ExternalSort(new MemoryStore(), Runtime.getRuntime().maxMemory() / 3)) {
            try {
                if (!file.hasDigest() && SnapshotLabel.of(path).isPresent()) {
                    throw new BackupException(
                            path + " has no SHA-256 digest at its end: it is incomplete; copy it again");
                }
                file.digest(true);
                return read(file, new LiveKeys(events));
            } catch (StorageException e) {
                throw new BackupException(
                        "the keys of " + path + " cannot be counted: " + e.getMessage()
                                + "; choose another place with RAFTKV_JAVA_OPTS=-Djava.io.tmpdir=DIR",
                        e);
            } catch (IOException e) {
                throw file.unusable(e);
            }
        }
    }

    private static SnapshotStatus read(BackupFile file, LiveKeys keys) throws IOException {
        var database = file.database();
        var crc = new CRC32C();
        var meta = new HashMap<String, byte[]>();
        for (String bucket : database.buckets()) {
            crc.update(bucket.getBytes(StandardCharsets.ISO_8859_1));
            database.forEach(bucket, (key, value) -> {
                crc.update(key);
                crc.update(value);
                if (bucket.equals(Buckets.KEY)) {
                    keys.add(key, value);
                } else if (bucket.equals(Buckets.META)) {
                    meta.put(new String(key, StandardCharsets.ISO_8859_1), value);
                }
            });
        }
        var version = new String(meta.getOrDefault(Buckets.STORAGE_VERSION, new byte[0]), StandardCharsets.UTF_8);
        return new SnapshotStatus(
                (int) crc.getValue(),
                keys.revision,
                keys.count(),
                file.databaseBytes(),
                version.replaceAll("[^ -~]", "?"));
    }

    /** Counts the keys that exist after all events. Millions do not fit into memory, so it sorts hashes of 64 bits. */
    private static final class LiveKeys {
        /** For each event, the hash of its key, and its doubled number, plus 1 for a put. */
        private final ExternalSort events;

        private long added;
        private long revision;

        LiveKeys(ExternalSort events) {
            this.events = events;
        }

        int count() {
            int count = 0;
            var sorted = events.read();
            for (byte[] event = sorted.next(); event != null; ) {
                byte[] next = sorted.next();
                boolean isNewest = next == null || BigEndian.getLong(next, 0) != BigEndian.getLong(event, 0);
                count += isNewest ? event[event.length - 1] & 1 : 0;
                event = next;
            }
            return count;
        }

        void add(byte[] event, byte[] value) throws DamagedFileException {
            if (event.length < MIN_EVENT_KEY_BYTES) {
                throw new DamagedFileException("bucket key has a key that is not a revision");
            }
            revision = ByteBuffer.wrap(event).getLong();
            try {
                events.add(BigEndian.of(hash(value), 2 * added++ + (event.length == MIN_EVENT_KEY_BYTES ? 1 : 0)));
            } catch (KvException full) {
                throw new StorageException("the temporary directory is full", full);
            }
        }

        /** FNV-1a of the key in this value. */
        private static long hash(byte[] value) throws DamagedFileException {
            try {
                long hash = FNV_OFFSET;
                for (byte next : KeyValue.parseFrom(value).getKey()) {
                    hash = (hash ^ (next & 0xff)) * FNV_PRIME;
                }
                return hash;
            } catch (InvalidProtocolBufferException e) {
                throw new DamagedFileException("bucket key has a value that is not a key-value pair");
            }
        }
    }
}
