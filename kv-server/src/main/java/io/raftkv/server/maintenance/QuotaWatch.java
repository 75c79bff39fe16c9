package io.raftkv.server.maintenance;

import io.raftkv.client.proto.etcdserverpb.AlarmType;
import io.raftkv.raft.node.LoopBody;
import io.raftkv.raft.storage.StorageException;
import io.raftkv.server.catalog.Catalog;
import io.raftkv.server.kv.SpaceQuota;
import io.raftkv.server.state.MvccStore;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raises the alarm NOSPACE for this member when its store reaches the quota: at once for a refused request of a client,
 * and within a second if the store has grown by the requests of other members.
 */
public final class QuotaWatch implements LoopBody {

    private static final Logger LOG = LoggerFactory.getLogger(QuotaWatch.class);

    private static final long EVERY_NANOS = Duration.ofSeconds(1).toNanos();

    /** How long the alarm stays cleared at least, so that an operator sees that clearing it has worked. */
    private static final long AFTER_CLEARING_NANOS = Duration.ofSeconds(2).toNanos();

    private final MvccStore store;
    private final SpaceQuota quota;
    private final Alarms alarms;
    private final long self;

    /** The limit, for the log. */
    private final String limit;

    /** The last attempt to raise the alarm. */
    private CompletableFuture<?> raising = CompletableFuture.completedFuture(null);

    /** When the alarm may be raised without a refused put, in nanoseconds. */
    private long raiseAt = Long.MIN_VALUE;

    /**
     * Watches the store of a member.
     *
     * @param self the id of this member
     * @param keyspace its name
     */
    public QuotaWatch(MvccStore store, SpaceQuota quota, Alarms alarms, long self, String keyspace) {
        this.limit = keyspace.equals(Catalog.FIRST_NAME)
                ? "--quota-backend-bytes, the cluster"
                : "its quota, the keyspace " + keyspace;
        this.store = store;
        this.quota = quota;
        this.alarms = alarms;
        this.self = self;
        quota.onExceeded(this::raise);
    }

    @Override
    public long run(long now) {
        try {
            if (store.alarms().has(self, AlarmType.NOSPACE)) {
                raiseAt = now + AFTER_CLEARING_NANOS;
            } else if (now >= raiseAt && quota.isExceeded()) {
                var _ = raise();
            }
        } catch (StorageException e) {
            LOG.warn("could not measure the store, will try again cause={}", e.getMessage());
        }
        return now + EVERY_NANOS;
    }

    /** Raises the alarm, unless it is active or being raised. */
    private synchronized CompletableFuture<?> raise() {
        if (store.alarms().has(self, AlarmType.NOSPACE)) {
            return CompletableFuture.completedFuture(null);
        }
        if (raising.isDone()) {
            raising = alarms.raise(self, AlarmType.NOSPACE).whenComplete(this::log);
        }
        return raising;
    }

    private void log(@Nullable Object raised, @Nullable Throwable failure) {
        if (failure == null) {
            LOG.warn(
                    "store has reached {} refuses puts: raise the quota, or compact and defragment all members;"
                            + " then clear the alarm quotaBytes={}",
                    limit,
                    quota.bytes());
        } else {
            LOG.debug("could not raise the alarm NOSPACE, will try again", failure);
        }
    }
}
