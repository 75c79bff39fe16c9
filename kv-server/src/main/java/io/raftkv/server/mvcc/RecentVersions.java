package io.raftkv.server.mvcc;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A cache of the newest versions of keys that writes have recently put, deleted or compared. It avoids searching for
 * them, which costs more than the rest of a put and most of a read. Its content must match the store and the current
 * batch, so it must be {@linkplain #clear cleared} when a batch is discarded or the store's contents are replaced.
 *
 * <p>Its size is limited, and the key that was added first is dropped first. A busy key then costs one search now and
 * then. Only the applier writes to it, because another thread
 * could store a version that is already outdated. Any thread can read.
 */
public final class RecentVersions {

    /** Estimated memory per key in addition to its bytes: the objects and their entries in the cache. */
    private static final int OVERHEAD_BYTES = 240;

    private final Map<String, NewestVersion> versions = new ConcurrentHashMap<>();
    private final long maxBytes;

    /** The keys in the order in which they were added. Guarded by this object's lock, like the next field. */
    private final Queue<String> oldestFirst = new ArrayDeque<>();

    private long bytes;

    /** Creates an empty cache of about this size. */
    public RecentVersions(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** The newest version of a key, which may not be committed yet; null if unknown. */
    @Nullable
    public NewestVersion get(ByteString userKey) {
        return versions.get(keyOf(userKey));
    }

    /** Stores the newest version of a key. */
    synchronized void put(ByteString userKey, NewestVersion newest) {
        String key = keyOf(userKey);
        if (versions.put(key, newest) != null) {
            return;
        }
        oldestFirst.add(key);
        bytes += OVERHEAD_BYTES + key.length();
        while (bytes > maxBytes) {
            String oldest = oldestFirst.remove();
            versions.remove(oldest);
            bytes -= OVERHEAD_BYTES + oldest.length();
        }
    }

    /**
     * A copy with one character for each byte, because a key is a slice of a request and would keep all of it in memory.
     * Strings are comparable, so lookups stay fast even if a client chooses keys with equal hashes.
     */
    private static String keyOf(ByteString userKey) {
        return userKey.toString(StandardCharsets.ISO_8859_1);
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
