package io.raftkv.server.mvcc;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.raftkv.client.proto.mvccpb.KeyValue;
import io.raftkv.server.store.BigEndian;
import io.raftkv.server.store.ReadView;
import io.raftkv.server.store.Space;
import java.util.Arrays;

/**
 * A version of a key as stored in {@link Space#KEYS}. The stored value is {@code create revision | version | lease |
 * value}, or empty for a tombstone. Fields are decoded on access, and the value is not copied.
 *
 * <p>A <em>separate</em> value is in the {@link EventRecord} instead. The create revision is then complemented, and the size
 * of the value (4 bytes) takes the place of the value.
 *
 * @param key its {@link VersionKey}
 * @param stored begins with its stored value. Only a version that was read from an {@link EventRecord} has more bytes there
 * @param storedBytes the length of that value
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record StoredVersion(byte[] key, byte[] stored, int storedBytes) {
    private static final int VERSION_AT = Long.BYTES;
    private static final int LEASE_AT = 2 * Long.BYTES;
    private static final int VALUE_AT = 3 * Long.BYTES;

    /** So much of a stored value is enough for {@link #withoutValue}. */
    static final int HEADER_BYTES = VALUE_AT + Integer.BYTES;

    /** The stored value of a tombstone. */
    public static final byte[] TOMBSTONE = {};

    /** A version whose stored value is the whole array. */
    public StoredVersion(byte[] key, byte[] stored) {
        this(key, stored, stored.length);
    }

    /** The stored value of a put. */
    public static byte[] encode(long createRevision, long version, long lease, ByteString value) {
        var stored = new byte[VALUE_AT + value.size()];
        BigEndian.putLong(stored, 0, createRevision);
        BigEndian.putLong(stored, VERSION_AT, version);
        BigEndian.putLong(stored, LEASE_AT, lease);
        value.copyTo(stored, VALUE_AT);
        return stored;
    }

    /** The stored value of this put if its value is separate. */
    byte[] encodeSeparate() {
        byte[] separate = Arrays.copyOf(stored, VALUE_AT + Integer.BYTES);
        BigEndian.putLong(separate, 0, ~createRevision());
        BigEndian.putInt(separate, VALUE_AT, valueBytes());
        return separate;
    }

    /** Whether the value must be read with {@link #withValue} before it is used. */
    public boolean isSeparate() {
        return storedBytes == VALUE_AT + Integer.BYTES && stored[0] < 0;
    }

    /** The same version with its value, from the view in which it was found. */
    StoredVersion withValue(ReadView view) {
        return isSeparate()
                ? EventRecord.required(view.get(Space.REVISIONS, written().encode()), written())
                : this;
    }

    /** The size of the value, even if it is separate; 0 for a tombstone. */
    public int valueBytes() {
        return isSeparate() ? BigEndian.getInt(stored, VALUE_AT) : Math.max(0, storedBytes - VALUE_AT);
    }

    /** The size of this version with its key and its value. */
    long sizeInBytes() {
        return (long) key.length + (isSeparate() ? VALUE_AT + valueBytes() : storedBytes);
    }

    long modRevision() {
        return VersionKey.main(key);
    }

    /** The event that wrote this version. */
    Revision written() {
        return new Revision(VersionKey.main(key), VersionKey.sub(key));
    }

    long createRevision() {
        return isSeparate() ? ~BigEndian.getLong(stored, 0) : BigEndian.getLong(stored, 0);
    }

    long version() {
        return BigEndian.getLong(stored, VERSION_AT);
    }

    public long lease() {
        return BigEndian.getLong(stored, LEASE_AT);
    }

    ByteString value() {
        if (isSeparate()) {
            throw new IllegalStateException("the value has not been read");
        }
        return UnsafeByteOperations.unsafeWrap(stored, VALUE_AT, storedBytes - VALUE_AT);
    }

    /** The same version without its value, to save memory. */
    StoredVersion withoutValue() {
        return new StoredVersion(key, encode(createRevision(), version(), lease(), ByteString.EMPTY));
    }

    /** This version in the API's format. */
    KeyValue toKeyValue() {
        return pair().setValue(value()).build();
    }

    /** This version in the API's format, without its value. */
    KeyValue toKeyValueWithoutValue() {
        return pair().build();
    }

    private KeyValue.Builder pair() {
        return KeyValue.newBuilder()
                .setKey(VersionKey.userKey(key))
                .setCreateRevision(createRevision())
                .setModRevision(modRevision())
                .setVersion(version())
                .setLease(lease());
    }
}
