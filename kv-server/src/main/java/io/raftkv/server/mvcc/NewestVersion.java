package io.raftkv.server.mvcc;

import com.google.protobuf.ByteString;
import io.raftkv.server.store.Space;
import org.jspecify.annotations.Nullable;

/**
 * The newest version of a key without its value. The next put needs this information, and a read uses it to find the
 * value.
 *
 * @param written the event that wrote the version; if the key does not exist, a revision since which it has not existed
 * @param createRevision the revision that created the key; 0 if the key does not exist
 * @param version the number of puts since the key was created; 0 if the key does not exist
 * @param lease the key's lease, 0 for none
 */
public record NewestVersion(Revision written, long createRevision, long version, long lease) {

    /** The newest version of a key that was read at this revision; {@code stored} is null if the key does not exist. */
    static NewestVersion of(@Nullable StoredVersion stored, long revision) {
        return stored == null
                ? notAliveAt(revision)
                : new NewestVersion(stored.written(), stored.createRevision(), stored.version(), stored.lease());
    }

    /** For a key that does not exist at this revision. */
    static NewestVersion notAliveAt(long revision) {
        return new NewestVersion(Revision.firstOf(revision), 0, 0, 0);
    }

    public boolean isAlive() {
        return version > 0;
    }

    /** The newest version after a put. */
    NewestVersion next(Revision put, long newLease) {
        return new NewestVersion(put, isAlive() ? createRevision : put.main(), version + 1, newLease);
    }

    /** The position of this version in {@link Space#KEYS}, for a key that exists. */
    public byte[] versionKey(ByteString userKey) {
        return VersionKey.of(userKey, written.main(), written.sub(), VersionKey.Kind.PUT);
    }
}
