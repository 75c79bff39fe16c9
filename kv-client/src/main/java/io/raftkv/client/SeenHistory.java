package io.raftkv.client;

import com.google.protobuf.ByteString;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What a watch has seen of a cluster's history, and the check that a server continues this history. A restored cluster
 * uses the same revisions for other changes, so a watch that simply resumed there would skip some of them.
 *
 * <p>The Raft term is no evidence: a partitioned member can report a term that the cluster never reaches.
 *
 * @param clusterId 0 if no server has named it yet
 * @param revision a revision that the cluster has reached
 * @param last an event that left its key in the state that a read at its revision must find; null if there is none
 */
record SeenHistory(long clusterId, long revision, @Nullable WatchEvent last) {
    static final SeenHistory NOTHING = new SeenHistory(0, 0, null);

    private static final ByteString LOWEST_KEY = KeyRange.all().key();

    /** Adds what a header says. A proxy that makes up a header leaves out the id, and may guess the revision. */
    SeenHistory with(Header header) {
        return header.clusterId() == 0 || isOtherCluster(header)
                ? this
                : new SeenHistory(header.clusterId(), Math.max(revision, header.revision()), last);
    }

    SeenHistory upTo(long reached) {
        return new SeenHistory(clusterId, Math.max(revision, reached), last);
    }

    SeenHistory endingWith(WatchEvent event) {
        return new SeenHistory(clusterId, revision, new WatchEvent(event.type(), event.pair(), null));
    }

    boolean isOtherCluster(Header header) {
        return clusterId != 0 && header.clusterId() != 0 && header.clusterId() != clusterId;
    }

    /**
     * Checks a server that has accepted the watch. The future fails with a {@link HistoryReplacedException} if the
     * server has another history, and with the failure of a read if that leaves the question open.
     *
     * @param created the header with which the server has accepted the watch
     * @param watch starts at the next revision that is needed; only its keys are read, because the user may have no
     *     permission for others
     * @param server reads from that server
     */
    CompletableFuture<Void> check(Header created, Watch watch, Function<Get, CompletableFuture<GetResult>> server) {
        var key = watch.range().key();
        var anyKey = Get.of(key.isEmpty() ? LOWEST_KEY : key).content(Get.Content.COUNT);
        if (isOtherCluster(created)) {
            return requireCompacted(server.apply(anyKey.atRevision(watch.startRevision())), created);
        }
        var event = last;
        if (event == null) {
            return checkRevision(created, anyKey, server);
        }
        long written = event.pair().modRevision();
        return server.apply(Get.of(event.pair().key()).atRevision(written))
                .thenAccept(read -> {
                    requireReached(read.header());
                    requireResultOf(event, read.first());
                })
                .exceptionallyCompose(failure -> switch (Login.causeOf(failure)) {
                    case RequestRefusedException refused
                    when refused.isCompactedRevision() -> checkRevision(created, anyKey, server);
                    case RequestRefusedException refused
                    when refused.isFutureRevision() -> throw replaced("it no longer has revision " + written);
                    default -> CompletableFuture.failedFuture(failure);
                });
    }

    HistoryReplacedException replacedBy(Header other) {
        return replaced(HistoryReplacedException.changedId(clusterId, other.clusterId()));
    }

    /**
     * After a restore with {@code --mark-compacted}, the server ends the watch itself. Programs rely on the
     * {@link HistoryCompactedException} that follows, so this one case passes.
     */
    private CompletableFuture<Void> requireCompacted(CompletableFuture<GetResult> read, Header created) {
        return read.handle((result, failure) -> {
            var cause = failure == null ? null : Login.causeOf(failure);
            if (cause instanceof RequestRefusedException refused && refused.isCompactedRevision()) {
                return null;
            }
            throw cause instanceof UnavailableException ? new CompletionException(cause) : replacedBy(created);
        });
    }

    /** A member that lags also has a lower revision, but it catches up before it answers a linearizable read. */
    private CompletableFuture<Void> checkRevision(
            Header created, Get anyKey, Function<Get, CompletableFuture<GetResult>> server) {
        return created.revision() >= revision
                ? CompletableFuture.completedFuture(null)
                : server.apply(anyKey).thenAccept(read -> requireReached(read.header()));
    }

    private void requireReached(Header linearizable) {
        if (isOtherCluster(linearizable)) {
            throw replacedBy(linearizable);
        }
        if (linearizable.revision() < revision) {
            throw replaced("its revision was " + revision + " and is now " + linearizable.revision());
        }
    }

    private static void requireResultOf(WatchEvent event, @Nullable KeyValue stored) {
        boolean isSame = event.type() == WatchEvent.Type.PUT ? event.pair().equals(stored) : stored == null;
        if (!isSame) {
            throw replaced("revision " + event.pair().modRevision() + " is now another change");
        }
    }

    private static HistoryReplacedException replaced(String evidence) {
        return new HistoryReplacedException(
                evidence, "the watch would miss changes, so read the keys again and start a new watch");
    }
}
