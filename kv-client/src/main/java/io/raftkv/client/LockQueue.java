package io.raftkv.client;

import com.google.protobuf.ByteString;
import io.raftkv.client.proto.etcdserverpb.Compare.CompareResult;
import io.raftkv.client.proto.etcdserverpb.Compare.CompareTarget;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.client.proto.etcdserverpb.RequestOp;
import io.raftkv.client.proto.etcdserverpb.TxnRequest;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A queue of clients that want the same lock or leadership, in the order of their requests. Each client has a key
 * {@code name/lease}, with the lease id in hexadecimal, as with etcd's clients. The client with the oldest key has its
 * turn.
 *
 * <p>Each place has its own lease. Therefore, a repeated request that arrives late is harmless: its lease has ended, so
 * the server refuses it.
 */
final class LockQueue {
    private static final Duration UNLIMITED = Duration.ofDays(100_000);

    /** How often a client that cannot watch the key ahead of it checks whether that key is gone. */
    private static final Duration PAUSE_WITHOUT_WATCH = Duration.ofMillis(500);

    private final KvClient client;
    private final String name;

    LockQueue(KvClient client, String name) {
        this.client = client;
        this.name = name;
    }

    HeldLock lock(Duration ttl) throws InterruptedException {
        var lock = tryLock(ttl, UNLIMITED);
        if (lock == null) {
            throw new IllegalStateException("waited " + UNLIMITED);
        }
        return lock;
    }

    @Nullable
    HeldLock tryLock(Duration ttl, Duration limit) throws InterruptedException {
        var turn = take(ByteString.EMPTY, ttl, limit);
        return turn == null ? null : new HeldLock(client, turn);
    }

    Leadership campaign(ByteString value, Duration ttl) throws InterruptedException {
        var turn = take(value, ttl, UNLIMITED);
        if (turn == null) {
            throw new IllegalStateException("waited " + UNLIMITED);
        }
        return new Leadership(client, turn);
    }

    /** A request for the key of the client whose turn it is. */
    static Get first(String name) {
        return Get.of(KeyRange.prefix(name + "/"))
                .sortedBy(Get.SortTarget.CREATE, Get.SortOrder.ASCEND)
                .limit(1);
    }

    /**
     * A client whose turn it is.
     *
     * @param name the name of the queue
     * @param lease the lease to which the client's key is attached
     * @param key the client's key in the queue
     * @param created the revision that created the key
     * @param seen the header of a read that showed that the client had its turn
     */
    record Turn(String name, Lease lease, ByteString key, long created, Header seen) {}

    /** Joins the queue and waits. If waiting ends without a turn, for whatever reason, this client leaves the queue. */
    private @Nullable Turn take(ByteString value, Duration ttl, Duration limit) throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        long deadline = System.nanoTime() + Math.clamp(TimeUnit.NANOSECONDS.convert(limit), 0, UNLIMITED.toNanos());
        var lease = client.lease(ttl);
        Turn turn = null;
        try {
            var key = ByteString.copyFromUtf8(name + "/" + Long.toHexString(lease.id()));
            turn = awaitTurn(lease, key, join(lease, key, value), deadline);
            return turn;
        } finally {
            if (turn == null) {
                lease.close();
            }
        }
    }

    /** Returns the revision that created the key. */
    private long join(Lease lease, ByteString key, ByteString value) {
        var put = PutRequest.newBuilder().setKey(key).setValue(value).setLease(lease.id());
        var request = TxnRequest.newBuilder()
                .addCompare(createdAt(key, 0))
                .addSuccess(RequestOp.newBuilder().setRequestPut(put))
                .addFailure(RequestOp.newBuilder()
                        .setRequestRange(RangeRequest.newBuilder().setKey(key)))
                .build();
        var answer = Blocking.join(client.txn(request, RequestKind.REPEATABLE_WRITE));
        return answer.getSucceeded()
                ? answer.getHeader().getRevision()
                : answer.getResponses(0).getResponseRange().getKvs(0).getCreateRevision();
    }

    private @Nullable Turn awaitTurn(Lease lease, ByteString key, long created, long deadline)
            throws InterruptedException {
        while (true) {
            // Check this client's own key in the same transaction: if its lease has ended, it has no turn.
            var answer = Blocking.join(client.txn(
                    TxnRequest.newBuilder()
                            .addCompare(createdAt(key, created))
                            .addSuccess(RequestOp.newBuilder().setRequestRange(directlyAhead(created)))
                            .build(),
                    RequestKind.READ));
            var read = ResponseMessages.of(answer.getHeader());
            if (!answer.getSucceeded() || lease.isLost()) {
                throw new UnavailableException(
                        "the place in the line for " + name + " was lost, because "
                                + Objects.requireNonNullElse(lease.lossReason(), "its key or its lease was deleted"),
                        "UNAVAILABLE",
                        null);
            }
            var ahead = answer.getResponses(0).getResponseRange();
            if (ahead.getKvsCount() == 0) {
                return new Turn(name, lease, key, created, read);
            }
            if (!awaitDeletion(ahead.getKvs(0).getKey(), read, lease, deadline)) {
                return null;
            }
        }
    }

    private RangeRequest directlyAhead(long created) {
        var everybody = KeyRange.prefix(name + "/");
        return RangeRequest.newBuilder()
                .setKey(everybody.key())
                .setRangeEnd(everybody.end())
                .setMaxCreateRevision(created - 1)
                .setSortTarget(RangeRequest.SortTarget.CREATE)
                .setSortOrder(RangeRequest.SortOrder.DESCEND)
                .setLimit(1)
                .setKeysOnly(true)
                .build();
    }

    /**
     * Returns false if the deadline passes first. Also returns when the lease is lost, because waiting is then
     * pointless.
     */
    private boolean awaitDeletion(ByteString key, Header read, Lease lease, long deadline) throws InterruptedException {
        if (deadline - System.nanoTime() <= 0) {
            return false;
        }
        var deletion = Watch.of(key).only(WatchEvent.Type.DELETE);
        try (var watcher = client.watchAfter(read, deletion)) {
            var endOfWatch = watcher.nextAsync().handle((events, failure) -> failure);
            var ended = CompletableFuture.anyOf(endOfWatch, lease.lost());
            while (!endsWithin(ended, Collections.min(List.of(lease.renewalInterval(), timeUntil(deadline))))) {
                if (!timeUntil(deadline).isPositive()) {
                    return false;
                }
                if (isKnownToBeGone(key, ended, deadline)) {
                    return true;
                }
            }
            if (ended.join() instanceof RequestRefusedException) { // the server accepts no more watches
                Thread.sleep(PAUSE_WITHOUT_WATCH);
            }
            return true;
        } catch (HistoryReplacedException restored) {
            return true; // the caller reads the queue again
        }
    }

    /** A watch needs 20 s to notice that its server hangs, and the whole queue would wait meanwhile. */
    private boolean isKnownToBeGone(ByteString key, CompletableFuture<?> ended, long deadline)
            throws InterruptedException {
        var isGone = client.getAsync(Get.of(key)).handle((read, unreachable) -> read != null && read.first() == null);
        return endsWithin(CompletableFuture.anyOf(isGone, ended), timeUntil(deadline)) && isGone.getNow(false);
    }

    private static Duration timeUntil(long deadline) {
        return Duration.ofNanos(deadline - System.nanoTime());
    }

    /** Waits for a future that cannot fail. */
    static boolean endsWithin(CompletableFuture<?> future, Duration time) throws InterruptedException {
        try {
            future.get(TimeUnit.NANOSECONDS.convert(time), TimeUnit.NANOSECONDS);
            return true;
        } catch (TimeoutException late) {
            return false;
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }

    private static io.raftkv.client.proto.etcdserverpb.Compare createdAt(ByteString key, long revision) {
        return io.raftkv.client.proto.etcdserverpb.Compare.newBuilder()
                .setKey(key)
                .setTarget(CompareTarget.CREATE)
                .setResult(CompareResult.EQUAL)
                .setCreateRevision(revision)
                .build();
    }
}
