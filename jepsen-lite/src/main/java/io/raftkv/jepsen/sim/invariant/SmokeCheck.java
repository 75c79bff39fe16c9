package io.raftkv.jepsen.sim.invariant;

import io.raftkv.client.proto.etcdserverpb.DeleteRangeRequest;
import io.raftkv.client.proto.etcdserverpb.DeleteRangeResponse;
import io.raftkv.client.proto.etcdserverpb.LeaseGrantResponse;
import io.raftkv.client.proto.etcdserverpb.LeaseTimeToLiveRequest;
import io.raftkv.client.proto.etcdserverpb.PutResponse;
import io.raftkv.client.proto.etcdserverpb.ResponseHeader;
import io.raftkv.client.proto.etcdserverpb.TxnRequest;
import io.raftkv.client.proto.etcdserverpb.WatchCreateRequest;
import io.raftkv.client.proto.etcdserverpb.WatchResponse;
import io.raftkv.client.proto.v3lockpb.LockRequest;
import io.raftkv.jepsen.workload.Store;
import io.raftkv.jepsen.workload.Watching;
import io.raftkv.jepsen.workload.internal.Etcd;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.server.kv.SessionTicket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Asks one server for everything that the store offers, and compares the answers with what they must be. For a time without
 * faults and without other clients.
 */
public final class SmokeCheck {

    /** An answer is wrong, whatever has happened before, so asking again does not help. */
    public static final class WrongAnswerException extends RuntimeException {
        private static final long serialVersionUID = 1;

        WrongAnswerException(String message) {
            super(message);
        }
    }

    private static final long TTL_SECONDS = 60;
    private static final Duration WATCH = Duration.ofSeconds(1);

    /** Events must wait for the client, too. */
    private static final Duration PAUSE = Duration.ofMillis(5);

    /** More than any part of a server handles in one step. */
    private static final int MANY = 1_100;

    /** The first request is under way while the others wait together. */
    private static final int AT_ONCE = 3;

    // The ids of watches.
    private static final long ALL_WATCHES = -1;
    private static final long CANCELLED = 7;
    private static final long NOTIFIED = 8;

    private static final int PUTS_PER_TRANSACTION = 50;

    private final Store store;
    private final String key;
    private final boolean isThorough;
    private String request = "";

    /**
     * Creates the checkup of a server.
     *
     * @param key is written and deleted, like keys that begin with it; nobody else may use them, and no other checkup
     * @param isThorough whether to include what takes long, such as writing many keys
     */
    public SmokeCheck(Store store, String key, boolean isThorough) {
        this.store = store;
        this.key = key;
        this.isThorough = isThorough;
    }

    /**
     * Begins all requests, one after the other. Fails with the reason if a request is refused, or with a {@link
     * WrongAnswerException}.
     */
    public CompletableFuture<?> begin() {
        var watched = asked("watch")
                .watch(new Watching(
                        WatchCreateRequest.newBuilder().setKey(Etcd.bytes(key)).build(), WATCH, PAUSE));
        var idle = watchIdly();
        var aging = newLease();
        return aging.thenCompose(granted -> asked("delete").deleteRange(Etcd.delete(key)))
                .thenCompose(deleted -> newLease())
                .thenCompose(this::useLease)
                .thenCompose(done -> repeatWrite())
                .thenCompose(done -> isThorough ? deleteMany() : CompletableFuture.completedFuture(null))
                .thenCompose(done -> readDuring(
                        asked("delete").deleteRange(Etcd.delete(key)).thenApply(DeleteRangeResponse::getHeader), false))
                .thenCompose(deleted -> {
                    request = "watch";
                    return watched;
                })
                .thenAccept(this::requireAllEvents)
                .thenCompose(done -> idle)
                .thenAccept(SmokeCheck::requireAllResponses)
                .thenCompose(done -> aging.thenCompose(this::requireAged))
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(named(RaftNode.causeOf(failure))));
    }

    /** The client does not pause, because a server leaves out the progress for a client that is not ready. */
    private CompletableFuture<List<WatchResponse>> watchIdly() {
        var idle = WatchCreateRequest.newBuilder().setKey(Etcd.bytes(key + "-idle"));
        var cancelled = idle.setWatchId(CANCELLED).build();
        var notified = idle.setWatchId(NOTIFIED).setProgressNotify(true).build();
        return store.watch(new Watching(notified, WATCH, Duration.ZERO, List.of(cancelled), List.of(CANCELLED)));
    }

    private RuntimeException named(Throwable failure) {
        String message = request + ": " + failure.getMessage();
        return failure instanceof WrongAnswerException
                ? new WrongAnswerException(message)
                : new IllegalStateException(message, failure);
    }

    private CompletableFuture<Long> newLease() {
        return asked("grant a lease").grantLease(Etcd.grant(0, TTL_SECONDS)).thenApply(LeaseGrantResponse::getID);
    }

    private CompletableFuture<?> revoke(long lease) {
        return asked("revoke a lease").revokeLease(Etcd.revoke(lease));
    }

    private CompletableFuture<?> lock(long lease) {
        return asked("lock")
                .lock(LockRequest.newBuilder()
                        .setName(Etcd.bytes(key + "/lock"))
                        .setLease(lease)
                        .build());
    }

    private CompletableFuture<?> useLease(long lease) {
        var put = Etcd.put(key, "1", lease);
        return readDuring(asked("put with a lease").put(put).thenApply(PutResponse::getHeader), true)
                .thenCompose(done -> asked("get").range(Etcd.get(key)))
                .thenCompose(read -> {
                    require(
                            read.getKvsCount() == 1 && read.getKvs(0).getLease() == lease,
                            key + " was just written with lease " + lease + ", but "
                                    + (read.getKvsCount() == 0
                                            ? "is missing"
                                            : "has lease " + read.getKvs(0).getLease()));
                    return atOnce(() -> renew(lease));
                })
                .thenCompose(renewed -> lock(lease))
                .thenCompose(locked -> newLease())
                .thenCompose(other -> loseTurn(lease, other))
                .thenCompose(done -> asked("get").range(Etcd.prefix(key)))
                .thenAccept(read -> require(
                        read.getCount() == 0,
                        read.getCount() + " keys with the prefix " + key
                                + " exist although their leases were revoked"));
    }

    /** Reads the key while a write creates or deletes it. The read must show what its revision has. */
    private CompletableFuture<?> readDuring(CompletableFuture<ResponseHeader> write, boolean creates) {
        var read = store.range(Etcd.get(key).toBuilder().setSerializable(true).build());
        return write.thenAcceptBoth(read, (written, seen) -> {
            boolean isAfter = seen.getHeader().getRevision() >= written.getRevision();
            require(
                    (seen.getCount() > 0) == (isAfter == creates),
                    "a read at revision %d %s a key that revision %d %s"
                            .formatted(
                                    seen.getHeader().getRevision(),
                                    seen.getCount() > 0 ? "shows" : "lacks",
                                    written.getRevision(),
                                    creates ? "creates" : "deletes"));
        });
    }

    /** Sends a request several times at once. A server may merge such requests, but must answer each. */
    private static CompletableFuture<?> atOnce(Supplier<CompletableFuture<?>> request) {
        return CompletableFuture.allOf(Stream.generate(request).limit(AT_ONCE).toArray(CompletableFuture<?>[]::new));
    }

    private CompletableFuture<?> renew(long lease) {
        return asked("renew a lease").keepAlive(Etcd.keepAlive(lease)).thenAccept(renewed -> {
            if (renewed.getTTL() <= 0) {
                throw new IllegalStateException("a lease that was just granted cannot be renewed");
            }
        });
    }

    /** Another client waits for the lock, and loses its lease before the lock is free. So it must not get the lock. */
    private CompletableFuture<?> loseTurn(long holder, long other) {
        var hasLocked = lock(other).handle((locked, refused) -> refused == null);
        return untilTwoAreInLine(hasLocked)
                .thenCompose(done -> revoke(other))
                .thenCompose(revoked -> revoke(holder))
                .thenCompose(revoked -> hasLocked)
                .thenAccept(wrongly -> require(!wrongly, "a client got the lock although its lease was revoked"));
    }

    private CompletableFuture<?> untilTwoAreInLine(CompletableFuture<?> waiting) {
        return asked("get")
                .range(Etcd.prefix(key + "/lock"))
                .thenCompose(read -> read.getCount() == 2 || waiting.isDone()
                        ? CompletableFuture.completedFuture(null)
                        : untilTwoAreInLine(waiting));
    }

    private CompletableFuture<?> repeatWrite() {
        return asked("open a session").openSession().thenCompose(session -> {
            var ticket = new SessionTicket(session, 1, 0);
            return putInSession(ticket)
                    .thenCompose(first -> putInSession(ticket)
                            .thenAccept(second -> require(
                                    first.equals(second),
                                    "a write that was repeated in its session was executed twice, at revisions " + first
                                            + " and " + second)));
        });
    }

    private CompletableFuture<Long> putInSession(SessionTicket ticket) {
        return asked("put in a session")
                .put(Etcd.put(key, "2"), ticket)
                .thenApply(answer -> answer.getHeader().getRevision());
    }

    private static DeleteRangeRequest deletePrefix(String prefix) {
        var all = Etcd.prefix(prefix);
        return DeleteRangeRequest.newBuilder()
                .setKey(all.getKey())
                .setRangeEnd(all.getRangeEnd())
                .build();
    }

    private CompletableFuture<?> deleteMany() {
        String prefix = key + "/";
        CompletableFuture<?> written = CompletableFuture.completedFuture(null);
        for (int first = 0; first < MANY; first += PUTS_PER_TRANSACTION) {
            var puts = TxnRequest.newBuilder();
            for (int i = first; i < first + PUTS_PER_TRANSACTION; i++) {
                puts.addSuccess(Etcd.op(Etcd.put(prefix + i, "3")));
            }
            written = written.thenCompose(done -> asked("put many keys").txn(puts.build()));
        }
        return written.thenCompose(done -> requireCount(prefix, MANY))
                .thenCompose(counted -> asked("delete").deleteRange(Etcd.delete(prefix + 0)))
                .thenCompose(deleted -> requireCount(prefix, MANY - 1))
                .thenCompose(counted -> asked("delete many keys").deleteRange(deletePrefix(prefix)))
                .thenAccept(answer -> require(
                        answer.getDeleted() == MANY - 1,
                        answer.getDeleted() + " of " + (MANY - 1) + " keys were deleted at once"));
    }

    private CompletableFuture<?> requireCount(String prefix, int expected) {
        return asked("count many keys")
                .range(Etcd.prefix(prefix).toBuilder().setCountOnly(true).build())
                .thenAccept(read -> require(
                        read.getCount() == expected,
                        "expected " + expected + " keys with the prefix " + prefix + ", but found " + read.getCount()));
    }

    /** The lease was granted at the beginning of the watch. */
    private CompletableFuture<?> requireAged(long lease) {
        var request = LeaseTimeToLiveRequest.newBuilder().setID(lease).build();
        return asked("ask for the time of a lease")
                .timeToLive(request)
                .thenCompose(left -> revoke(lease).thenAccept(revoked -> {
                    if (left.getTTL() >= TTL_SECONDS) {
                        throw new IllegalStateException("a lease of " + TTL_SECONDS + " s still had " + left.getTTL()
                                + " s left after " + WATCH.toMillis() + " ms");
                    }
                }));
    }

    private static void requireAllResponses(List<WatchResponse> responses) {
        requireAny(responses, CANCELLED, WatchResponse::getCanceled, "a watch was not cancelled");
        requireAny(responses, NOTIFIED, response -> !response.getCreated(), "an idle watch reported no progress");
        requireAny(responses, ALL_WATCHES, response -> true, "a request for progress got no answer");
    }

    private void requireAllEvents(List<WatchResponse> responses) {
        long events =
                responses.stream().mapToLong(WatchResponse::getEventsCount).sum();
        if (events != 4) {
            throw new IllegalStateException(
                    "a watch has seen " + events + " of 4 events within " + WATCH.toMillis() + " ms");
        }
    }

    private static void requireAny(
            List<WatchResponse> responses, long id, Predicate<WatchResponse> wanted, String otherwise) {
        if (responses.stream().filter(response -> response.getWatchId() == id).noneMatch(wanted)) {
            throw new IllegalStateException(otherwise + " within " + WATCH.toMillis() + " ms");
        }
    }

    private Store asked(String nextRequest) {
        request = nextRequest;
        return store;
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new WrongAnswerException(otherwise);
        }
    }
}
