package io.raftkv.server.mvcc;

import java.util.List;

/**
 * Receives all changes of leases after they were committed. Called by the applier, so implementations must return
 * quickly.
 */
public interface LeaseListener {

    /** Ignores all changes. */
    LeaseListener NONE = new LeaseListener() {
        @Override
        public void recorded(StoredLease lease) {}

        @Override
        public void ended(long id) {}

        @Override
        public void replaced(List<StoredLease> leases) {}
    };

    /** Called when a lease was granted or renewed, or when its remaining time was recorded. */
    void recorded(StoredLease lease);

    /** Called when a lease was revoked or has expired. */
    void ended(long id);

    /** Called with all existing leases when a snapshot has replaced the store. */
    void replaced(List<StoredLease> leases);
}
