package io.raftkv.server.maintenance;

import io.raftkv.client.proto.etcdserverpb.AlarmType;
import io.raftkv.raft.core.RoleName;
import io.raftkv.raft.node.LoopBody;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.raft.node.RaftStatus;
import io.raftkv.server.mvcc.LocalRecord;
import io.raftkv.server.state.MvccStore;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the members' data. While this member is the leader, it does so regularly, and raises the alarm CORRUPT for
 * members with different data. Each check reads the entire store of every member.
 */
public final class CorruptionCheck implements LoopBody {

    /** Stands for a difference if no majority has the same data, so that nobody knows which member is damaged. */
    public static final long UNKNOWN_MEMBER = HashComparison.UNKNOWN;

    private static final Logger LOG = LoggerFactory.getLogger(CorruptionCheck.class);

    /** How often a check is repeated because members had just applied different compactions. */
    private static final int ATTEMPTS = 5;

    /** How much of its running time a restart forgets at most. */
    private static final long MAX_TURN_NANOS = Duration.ofMinutes(5).toNanos();

    private final Supplier<RaftStatus> status;
    private final MvccStore store;
    private final StoreHashes hashes;
    private final PeerHashes peers;
    private final Alarms alarms;
    private final long everyNanos;
    private CompletableFuture<?> running = CompletableFuture.completedFuture(null);

    /** When to check next; 0 before the first turn. */
    private long nextCheck;

    /**
     * Checks of a member's cluster.
     *
     * @param status provides the Raft status of this member
     * @param every how often to check, if this runs as a loop
     */
    public CorruptionCheck(
            Supplier<RaftStatus> status,
            MvccStore store,
            StoreHashes hashes,
            PeerHashes peers,
            Alarms alarms,
            Duration every) {
        this.status = status;
        this.store = store;
        this.hashes = hashes;
        this.peers = peers;
        this.alarms = alarms;
        this.everyNanos = every.toNanos();
    }

    @Override
    public long run(long now) {
        if (nextCheck == 0) {
            long waited = LongStream.of(store.compaction().read(LocalRecord.SINCE_CORRUPTION_CHECK))
                    .sum();
            // A check at the very start would find no leader.
            nextCheck = now + Math.max(everyNanos - waited, turnNanos());
        }
        if (now >= nextCheck) {
            nextCheck = now + everyNanos;
            if (running.isDone() && status.get().role() == RoleName.LEADER) {
                running = compare(ATTEMPTS).thenAccept(this::report).whenComplete(CorruptionCheck::logFailure);
            }
        }
        store.compaction().write(LocalRecord.SINCE_CORRUPTION_CHECK, everyNanos - (nextCheck - now));
        return Math.min(nextCheck, now + turnNanos());
    }

    private long turnNanos() {
        return Math.min(everyNanos / 10, MAX_TURN_NANOS);
    }

    /**
     * Compares the data of this member with that of the others once.
     *
     * @return the members whose data differs from that of a majority, or {@link #UNKNOWN_MEMBER}
     */
    public CompletableFuture<Set<Long>> findDamaged() {
        return compare(ATTEMPTS).thenApply(HashComparison::damaged);
    }

    private CompletableFuture<HashComparison> compare(int attempts) {
        // The others begin at once, or a large store would be compacted before they do.
        long revision = store.state().revision();
        var hashing = hashes.hash(revision);
        var early = peers.at(revision);
        return hashing.exceptionallyCompose(failure -> revision < store.state().compactedRevision()
                        ? hashes.hash(0)
                        : CompletableFuture.failedFuture(failure))
                .thenCompose(own -> (own.revision() == revision ? early : peers.at(own.revision()))
                        .thenApply(others -> {
                            var current = status.get();
                            return HashComparison.of(
                                    current.self(),
                                    own,
                                    others,
                                    current.configuration().members().size());
                        }))
                .thenCompose(result ->
                        result.compactedDifferently() > 0 && result.damaged().isEmpty() && attempts > 1
                                ? compare(attempts - 1)
                                : CompletableFuture.completedFuture(result));
    }

    private void report(HashComparison result) {
        int members = status.get().configuration().members().size();
        if (result.compared() < members) {
            LOG.warn(
                    "could not compare the data of all members, will try again compared={} members={}",
                    result.compared(),
                    members);
        } else if (result.damaged().isEmpty()) {
            LOG.info("all members have the same data members={}", members);
        }
        for (long member : result.damaged()) {
            LOG.error(
                    "the data of a member differs from that of the others, the cluster refuses all writes: replace it"
                            + " as 'kvctl diagnose' says, then clear the alarm member={}",
                    member == UNKNOWN_MEMBER ? "unknown" : Long.toHexString(member));
            if (!store.alarms().has(member, AlarmType.CORRUPT)) {
                var _ = alarms.raise(member, AlarmType.CORRUPT).whenComplete(CorruptionCheck::logFailure);
            }
        }
    }

    private static void logFailure(@Nullable Object done, @Nullable Throwable failure) {
        if (failure != null) {
            LOG.warn(
                    "could not check the members' data, will try again cause={}",
                    RaftNode.causeOf(failure).getMessage());
        }
    }
}
