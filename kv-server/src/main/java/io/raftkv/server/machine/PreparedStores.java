package io.raftkv.server.machine;

import io.raftkv.server.api.KeyspaceUpload;
import io.raftkv.server.backup.restore.BackupException;
import io.raftkv.server.backup.restore.StoreRestore;
import io.raftkv.server.keyspace.FirstKeyspace;
import io.raftkv.server.keyspace.KeyspaceAdmin.Prepared;
import io.raftkv.server.keyspace.KeyspaceAdmin.Users;
import io.raftkv.server.members.ClusterIdentity;
import io.raftkv.server.permissions.AuthChanges;
import io.raftkv.server.store.rocksdb.SharedRocks;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The stores that this machine has filled from snapshots, for keyspaces that are about to be added. They are durable, because
 * the catalog may list such a keyspace after a crash. Their ids are negative, unlike those of replicas. Safe for use by any thread.
 */
final class PreparedStores implements KeyspaceUpload.Site {
    private static final Logger LOG = LoggerFactory.getLogger(PreparedStores.class);

    /** By then, a change of the catalog whose outcome was unknown has been made, or never will be. */
    private static final Duration DOUBT = Duration.ofMinutes(10);

    /** A value of this size is in memory a few times while it is restored. */
    private static final int MIN_VALUE_LIMIT = 16 << 20;

    private final Supplier<SharedRocks> rocks;
    private final FirstKeyspace first;
    private final int maxValueBytes;
    private final SecureRandom random = new SecureRandom();
    private final Semaphore turn = new Semaphore(1);

    /** Opens the shared database only when it is needed. */
    PreparedStores(Supplier<SharedRocks> rocks, FirstKeyspace first, int maxRequestBytes) {
        this.rocks = rocks;
        this.first = first;
        this.maxValueBytes = Math.clamp(2L * maxRequestBytes, MIN_VALUE_LIMIT, Integer.MAX_VALUE);
    }

    @Override
    public Semaphore turn() {
        return turn;
    }

    @Override
    public @Nullable Path fileFor(long bytes) {
        return bytes > Long.MAX_VALUE / 2 ? null : rocks.get().temporaryPath(2 * bytes);
    }

    @Override
    public Prepared prepare(Path snapshot, StoreRestore how) throws BackupException {
        long id = random.nextLong(Long.MIN_VALUE, 0);
        try (var empty = rocks.get().store(id)) {
            var ofFirst = first.store().auth();
            var users = new AtomicReference<>(Users.NONE);
            how.fill(empty, snapshot, maxValueBytes, ofSnapshot -> {
                if (ofSnapshot.isEnabled()) {
                    users.set(Users.OF_SNAPSHOT);
                } else if (ofFirst.isEnabled()) {
                    // Anybody could have added the snapshot's users, so none of them is kept.
                    users.set(Users.OF_FIRST_KEYSPACE);
                    return AuthChanges.copiedAt(ClusterIdentity.RESTORED_INDEX, ofFirst);
                }
                return ofSnapshot;
            });
            return new Prepared(id, Objects.requireNonNull(users.get()));
        } catch (BackupException | RuntimeException e) {
            discard(id);
            throw e;
        }
    }

    @Override
    public void discard(long id) {
        rocks.get().delete(id);
    }

    @Override
    public void discardUnlessListed(long id) {
        var later =
                CompletableFuture.delayedExecutor(DOUBT.toMillis(), TimeUnit.MILLISECONDS, Thread::startVirtualThread);
        later.execute(() -> {
            try {
                first.node().read().join();
                if (first.store().catalog().keyspaces().stream().noneMatch(keyspace -> keyspace.origin() == id)) {
                    discard(id);
                }
            } catch (RuntimeException e) {
                LOG.debug("kept the data of an unfinished restore until the next start", e);
            }
        });
    }
}
