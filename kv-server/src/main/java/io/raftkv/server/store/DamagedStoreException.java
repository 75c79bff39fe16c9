package io.raftkv.server.store;

import io.raftkv.raft.storage.StorageException;

/**
 * The data stored by this member is unusable, and a restart does not help. The store cannot be rebuilt from the log,
 * which may have been compacted, but the other members have all the data.
 */
public final class DamagedStoreException extends StorageException {
    private static final long serialVersionUID = 1;

    private static final String ADVICE =
            "; stop this server and rebuild the member from its peers, see 'A damaged member' in kv-server/docs/replace-member.md";

    /**
     * Damage that was found in the store.
     *
     * @param what the problem and its location; the constructor adds advice
     */
    public DamagedStoreException(String what) {
        super(what + ADVICE);
    }

    /**
     * Damage with its cause.
     *
     * @param what the problem and its location; the constructor adds advice
     */
    public DamagedStoreException(String what, Throwable cause) {
        super(what + ADVICE, cause);
    }

    /**
     * The log begins after an entry that the store has not applied, and the snapshot with the missing entries does not
     * exist.
     *
     * @param lastIncludedIndex the entry before the log
     */
    public static DamagedStoreException snapshotMissing(long lastIncludedIndex) {
        return new DamagedStoreException("log and store do not match: the log begins after entry "
                + lastIncludedIndex
                + ", but the store lacks some of the entries before, and there is no complete snapshot with"
                + " them (was the directory 'store' removed or restored from an older copy?)");
    }

    @Override
    public boolean isLostData() {
        return true;
    }
}
