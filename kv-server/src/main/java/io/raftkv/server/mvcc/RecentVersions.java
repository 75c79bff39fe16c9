package io.raftkv.server.mvcc;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A cache of the newest versions of recently written keys. It avoids searching for them, which costs more than the rest
 * of a put and most of a read. Its content must match the store and the current batch, so it must be {@linkplain #clear
 * cleared} when a batch is discarded or the store's contents are replaced.
 *
 * <p>Its size is limited, and the key that was added first is dropped first. A busy key then costs one search now and
 * then. Only the applier writes to it, because another thread
 * could store a version that is already outdated. Any thread can read.
 */
public final class RecentVersions {

    /** Estimated memory per key in addition to its bytes: the objects and their entries in the cache. */
    private static final int OVERHEAD_BYTES = 240;

    /** Comparable, so that lookups stay fast even if a client chooses keys with equal hashes. */
    private record Key(ByteString userKey) implements Comparable<Key> {
        @Override
        public int compareTo(Key other) {
            return ByteString.unsignedLexicographicalComparator().compare(userKey, other.userKey);
        }
    }

    private final Map<Key, NewestVersion> versions = new ConcurrentHashMap<>();
    private final long maxBytes;

    /** The keys in the order in which they were added. Guarded by this object's lock, like the next field. */
    private final Queue<Key> oldestFirst = new ArrayDeque<>();

    private long bytes;

    /** Creates an empty cache of about this size. */
    public RecentVersions(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** The newest version of a key, which may not be committed yet; null if unknown. */
    @Nullable
    public NewestVersion get(ByteString userKey) {
        return versions.get(new Key(userKey));
    }

    /** Stores the newest version of a key. */
    synchronized void put(ByteString userKey, NewestVersion newest) {
        if (versions.replace(new Key(userKey), newest) != null) {
            return;
        }
        // Copied, because the key is a slice of a request and would keep the entire request in memory.
        var key = new Key(UnsafeByteOperations.unsafeWrap(userKey.toByteArray()));
        versions.put(key, newest);
        oldestFirst.add(key);
        bytes += OVERHEAD_BYTES + userKey.size();
        while (bytes > maxBytes) {
            Key oldest = oldestFirst.remove();
            versions.remove(oldest);
            bytes -= OVERHEAD_BYTES + oldest.userKey().size();
        }
    }

    /** Removes all entries. */
    public synchronized void clear() {
        versions.clear();
        oldestFirst.clear();
        bytes = 0;
    }

    /** The number of keys in the cache. */
    long size() {
        return versions.size();
    }
}
