package io.raftkv.server.backup;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftkv.client.internal.SnapshotLabel;
import io.raftkv.server.bbolt.BoltFile;
import io.raftkv.server.bbolt.Entries;
import io.raftkv.server.state.FrozenStore;
import io.raftkv.server.store.BigEndian;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Collection;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The contents of a store as an etcd of version 3.5 stores them, which all later versions can read. An etcd 3.4 ignores
 * what it does not know.
 */
public final class EtcdDatabase {
    private static final int REVISION_BYTES = 2 * Long.BYTES + 1;

    private final NavigableMap<String, Entries> buckets = new TreeMap<>();
    private final byte[] label;

    /** The database of this store, without a label. */
    public EtcdDatabase(FrozenStore store, long term, Collection<Long> voters) {
        this(store, term, voters, null);
    }

    /**
     * The database of this store.
     *
     * @param term the term of the last applied log entry, or a later one
     * @param voters the ids of the voting members
     */
    public EtcdDatabase(FrozenStore store, long term, Collection<Long> voters, @Nullable SnapshotLabel label) {
        this.label = label == null ? new byte[0] : label.encode();
        for (var empty : new String[] {Buckets.ALARM, Buckets.CLUSTER, Buckets.MEMBERS, Buckets.MEMBERS_REMOVED}) {
            buckets.put(empty, Entries.NONE);
        }
        var auth = store.auth();
        buckets.put(Buckets.AUTH, entries(new TreeMap<>(AuthBuckets.settings(auth))));
        buckets.put(Buckets.AUTH_USERS, entries(AuthBuckets.users(auth)));
        buckets.put(Buckets.AUTH_ROLES, entries(AuthBuckets.roles(auth)));
        buckets.put(Buckets.KEY, writer -> store.forEachEvent((key, size, value) -> writer.add(key, size, value::get)));
        buckets.put(Buckets.LEASE, writer -> {
            for (var lease : store.leases()) {
                byte[] value = LeaseRecord.encode(lease);
                writer.add(BigEndian.of(lease.id()), value.length, () -> value);
            }
        });
        buckets.put(Buckets.META, entries(meta(store, term, voters)));
    }

    private static Map<String, byte[]> meta(FrozenStore store, long term, Collection<Long> voters) {
        var meta = new TreeMap<String, byte[]>();
        var ids = voters.stream().map(Long::toUnsignedString).collect(Collectors.joining(","));
        meta.put(Buckets.CONF_STATE, ("{\"voters\":[" + ids + "],\"auto_leave\":false}").getBytes(US_ASCII));
        meta.put(Buckets.CONSISTENT_INDEX, BigEndian.of(store.state().appliedIndex()));
        meta.put(Buckets.TERM, BigEndian.of(term));
        long compacted = store.state().compactedRevision();
        if (compacted > 0) {
            byte[] revision = ByteBuffer.allocate(REVISION_BYTES)
                    .putLong(compacted)
                    .put((byte) '_')
                    .array();
            meta.put(Buckets.FINISHED_COMPACTION, revision);
            meta.put(Buckets.SCHEDULED_COMPACTION, revision);
        }
        return meta;
    }

    private static Entries entries(Map<String, byte[]> sorted) {
        return writer -> {
            for (var entry : sorted.entrySet()) {
                writer.add(entry.getKey().getBytes(UTF_8), entry.getValue().length, entry::getValue);
            }
        };
    }

    /** The file with this database, whose size is then known. Reads no values. */
    public BoltFile toFile() throws IOException {
        return BoltFile.of(buckets).withText(SnapshotLabel.OFFSET, label);
    }

    /** Writes a file. Returns its SHA-256 digest, which follows it in a snapshot. */
    public static byte[] writeTo(BoltFile file, OutputStream output) throws IOException {
        try {
            var digest = MessageDigest.getInstance("SHA-256");
            file.writeTo(new DigestOutputStream(output, digest));
            return digest.digest();
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("every Java runtime has SHA-256", impossible);
        }
    }

    /**
     * CRC-32C over the names and entries of all buckets except {@code meta}, which differs between members. Reads the
     * entire store.
     */
    public int hash() {
        var crc = new CRC32C();
        try {
            for (var bucket : buckets.entrySet()) {
                if (!bucket.getKey().equals(Buckets.META)) {
                    crc.update(bucket.getKey().getBytes(US_ASCII));
                    bucket.getValue().writeTo((key, size, value) -> {
                        crc.update(key);
                        crc.update(value.read());
                    });
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException("the store cannot be read", e);
        }
        return (int) crc.getValue();
    }
}
