package io.raftkv.server.backup;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import io.raftkv.server.bbolt.DamagedFileException;
import io.raftkv.server.mvcc.StoredLease;
import java.io.ByteArrayOutputStream;
import java.io.IOException;

/** A lease in etcd's bucket {@code lease}: a message with the fields id (1), TTL (2) and remaining time (3). */
public final class LeaseRecord {
    private static final int ID = 1;
    private static final int TTL = 2;
    private static final int REMAINING = 3;

    private LeaseRecord() {}

    static byte[] encode(StoredLease lease) throws IOException {
        var bytes = new ByteArrayOutputStream();
        var output = CodedOutputStream.newInstance(bytes);
        output.writeInt64(ID, lease.id());
        output.writeInt64(TTL, lease.ttlSeconds());
        if (lease.remainingSeconds() != 0) {
            output.writeInt64(REMAINING, lease.remainingSeconds());
        }
        output.flush();
        return bytes.toByteArray();
    }

    /**
     * Decodes a lease.
     *
     * @param renewedAt the index of the log entry that counts as its last renewal
     */
    public static StoredLease decode(byte[] record, long renewedAt) throws DamagedFileException {
        long id = 0;
        long ttl = 0;
        long remaining = 0;
        try {
            var input = CodedInputStream.newInstance(record);
            for (int tag = input.readTag(); tag != 0; tag = input.readTag()) {
                switch (WireFormat.getTagFieldNumber(tag)) {
                    case ID -> id = input.readInt64();
                    case TTL -> ttl = input.readInt64();
                    case REMAINING -> remaining = input.readInt64();
                    default -> input.skipField(tag);
                }
            }
        } catch (IOException e) {
            throw new DamagedFileException("a lease cannot be decoded");
        }
        if (id == 0 || ttl <= 0 || remaining < 0) {
            throw new DamagedFileException("lease " + Long.toHexString(id) + " has a TTL of " + ttl + " s, of which "
                    + remaining + " are left");
        }
        return new StoredLease(id, ttl, renewedAt, remaining);
    }
}
