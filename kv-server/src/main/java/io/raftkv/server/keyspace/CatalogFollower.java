package io.raftkv.server.keyspace;

import static io.raftkv.server.keyspace.LocalReplica.RETRY_NANOS;

import io.raftkv.raft.node.Environment;
import io.raftkv.raft.node.Loop;
import io.raftkv.raft.node.LoopBody;
import io.raftkv.raft.storage.Replica;
import io.raftkv.server.catalog.Assignment;
import io.raftkv.server.catalog.Catalog;
import io.raftkv.server.catalog.Changes;
import io.raftkv.server.catalog.Keyspace;
import io.raftkv.server.catalog.Machine;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes this machine's replicas agree with the catalog, and reports the machine's free space. A change of the catalog
 * wakes it. A node tells nobody when it is elected or a learner has caught up, so it also looks at the status of its
 * replicas, which wakes none of them: every five seconds while they are all settled, and otherwise at least every second.
 *
 * <p>After a crash, the catalog is that of the last flush until the first keyspace has a leader again. It is then good
 * enough to start replicas, and to delete those that it knows were removed, but not to create any.
 */
final class CatalogFollower implements LoopBody {

    private static final Logger LOG = LoggerFactory.getLogger(CatalogFollower.class);

    private static final long LOOK_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long SETTLED_LOOK_NANOS = Duration.ofSeconds(5).toNanos();
    private static final long QUICK_LOOK_NANOS = Duration.ofMillis(10).toNanos();
    private static final long MEASURE_NANOS = Duration.ofMinutes(1).toNanos();

    /** The free space is reported again when it has changed by this fraction. */
    private static final double NOTABLE = 0.1;

    private final FirstKeyspace first;
    private final LocalReplicas site;
    private final String failureDomain;
    private final long self;
    private final Loop loop;
    private final Attempts attempts;

    /** The replicas that the catalog assigns to this machine, by group. */
    private final Map<Long, LocalReplica> replicas = new TreeMap<>();

    /** When this machine may create a replica of a group again, after the last one has failed. */
    private final Map<Long, Long> pausedUntil = new TreeMap<>();

    /** Replicas that may have data here. */
    private final Set<Replica> stored = new LinkedHashSet<>();

    private volatile boolean hasCaughtUp;
    private boolean hasListed;
    private boolean mustPersist;
    private Catalog seen = Catalog.EMPTY;
    private long changedAt;
    private long sweepAt = WHEN_WOKEN;
    private long persistAt = Long.MIN_VALUE;
    private long measureAt = Long.MIN_VALUE;

    /** Negative until it has been measured. */
    private long roomBytes = -1;

    CatalogFollower(Environment environment, FirstKeyspace first, LocalReplicas site, String failureDomain) {
        this.first = first;
        this.site = site;
        this.failureDomain = failureDomain;
        this.self = first.node().status().self();
        this.loop = environment.newLoop("keyspace-follower", this);
        this.attempts = new Attempts(loop::wake);
    }

    Loop loop() {
        return loop;
    }

    @Override
    public long run(long now) {
        boolean isCurrent = hasCaughtUp; // must be read before the catalog
        Catalog catalog = first.store().catalog();
        if (!catalog.equals(seen)) {
            mustPersist |=
                    replicas.keySet().stream().anyMatch(group -> quotaOf(group, catalog) != quotaOf(group, seen));
            seen = catalog;
            changedAt = now;
            sweepAt = now;
            stopRemoved(now);
        }
        if (now >= sweepAt) {
            sweepAt = deleteRemoved() ? WHEN_WOKEN : now + RETRY_NANOS;
        }
        if (catalog.keyspaces().isEmpty()) {
            return sweepAt;
        }
        if (attempts.mayBegin(now)) {
            introduce(isCurrent, now);
        }
        long next = Math.min(
                now + Math.clamp((now - changedAt) / 2, LOOK_NANOS, SETTLED_LOOK_NANOS), attempts.deadline(now));
        for (Keyspace keyspace : catalog.keyspaces()) {
            Assignment assignment = keyspace.replicaOn(self);
            if (assignment != null) {
                next = Math.min(next, tend(keyspace, assignment, isCurrent, now));
            }
        }
        if (mustPersist && now >= persistAt) {
            // So that this machine knows its replicas and their quotas after a crash, even if the first keyspace has no
            // majority then.
            first.node().persist();
            mustPersist = false;
            persistAt = now + LOOK_NANOS;
        }
        return mustPersist ? Math.min(next, persistAt) : next;
    }

    private static long quotaOf(long group, Catalog catalog) {
        Keyspace keyspace = catalog.keyspace(group);
        return keyspace == null ? 0 : keyspace.quotaBytes();
    }

    private void stopRemoved(long now) {
        pausedUntil.values().removeIf(time -> time <= now);
        for (var each = replicas.values().iterator(); each.hasNext(); ) {
            LocalReplica local = each.next();
            if (isRemoved(local.replica())) {
                local.stop();
                each.remove();
                if (local.hasFailed()) {
                    pausedUntil.put(local.replica().group(), now + RETRY_NANOS);
                }
            }
        }
    }

    /** Returns whether it has succeeded. */
    private boolean deleteRemoved() {
        try {
            if (!hasListed) {
                stored.addAll(site.list());
                hasListed = true;
            }
        } catch (RuntimeException e) {
            LOG.warn("could not list the replicas on this machine, will try again cause={}", LocalReplica.reasonOf(e));
        }
        stored.removeIf(replica -> isRemoved(replica) && delete(replica));
        return hasListed && stored.stream().noneMatch(this::isRemoved);
    }

    private boolean delete(Replica replica) {
        try {
            site.delete(replica);
            LOG.info("deleted a replica that is no longer needed replica={}", replica);
            return true;
        } catch (RuntimeException e) {
            LOG.warn(
                    "could not delete a replica, will try again replica={} cause={}",
                    replica,
                    LocalReplica.reasonOf(e));
            return false;
        }
    }

    /** A replica that is newer than the catalog is not listed either, but its id has not been issued yet. */
    private boolean isRemoved(Replica replica) {
        Keyspace keyspace = seen.keyspace(replica.group());
        return seen.hasIssued(replica.server()) && (keyspace == null || keyspace.replica(replica.server()) == null);
    }

    /** Catches up with the first keyspace once, and from then on keeps this machine's record up to date. */
    private void introduce(boolean isCurrent, long now) {
        if (!isCurrent) {
            attempts.begin(first.latestCatalog().thenRun(() -> hasCaughtUp = true), now);
            return;
        }
        if (now >= measureAt) {
            measureAt = now + MEASURE_NANOS;
            try {
                roomBytes = site.roomBytes();
            } catch (RuntimeException e) {
                LOG.warn("could not measure the free disk space, will try again cause={}", LocalReplica.reasonOf(e));
            }
        }
        Machine known = seen.machine(self);
        boolean isKnown = known.hasReported()
                && known.failureDomain().equals(failureDomain)
                && Math.abs(roomBytes - known.roomBytes()) <= NOTABLE * known.roomBytes();
        if (roomBytes >= 0 && !isKnown) {
            attempts.begin(first.record(Changes.describe(self, failureDomain, roomBytes)), now);
        }
    }

    private long tend(Keyspace keyspace, Assignment assignment, boolean isCurrent, long now) {
        LocalReplica local = replicas.computeIfAbsent(keyspace.group(), group -> {
            var replica = new Replica(group, assignment.server());
            stored.add(replica);
            return new LocalReplica(replica, first, site, loop::wake, pausedUntil.getOrDefault(group, now));
        });
        boolean wasRunning = local.isRunning();
        local.provide(keyspace, assignment, isCurrent, now);
        mustPersist |= local.isRunning() && !wasRunning;
        if (isCurrent) {
            local.giveUpIfNeverUsed(seen, keyspace, now);
        }
        long next = local.act(seen, keyspace, assignment, now);
        if (!local.knowsLeader()) {
            next = Math.min(next, now + LOOK_NANOS);
        }
        // The longer the news take, the less often the node is asked.
        boolean expectsNews = keyspace.term() == 0 || keyspace.preferred() != 0 || keyspace.isMoving();
        return expectsNews
                ? Math.min(next, now + Math.min(QUICK_LOOK_NANOS + (now - changedAt) / 4, LOOK_NANOS))
                : next;
    }
}
