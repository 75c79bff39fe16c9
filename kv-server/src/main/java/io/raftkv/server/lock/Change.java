package io.raftkv.server.lock;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftkv.client.proto.etcdserverpb.WatchCreateRequest;
import io.raftkv.client.proto.etcdserverpb.WatchRequest;
import io.raftkv.client.proto.etcdserverpb.WatchResponse;
import io.raftkv.server.mvcc.KvError;
import io.raftkv.server.mvcc.KvException;
import io.raftkv.server.watch.Subscriber;
import io.raftkv.server.watch.WatchStream;
import io.raftkv.server.watch.Watches;
import java.util.concurrent.CompletableFuture;

/** Waits for the next event of a watch. */
final class Change implements Subscriber {
    private final CompletableFuture<Void> happened = new CompletableFuture<>();

    private Change() {}

    /**
     * Starts waiting.
     *
     * @param wanted the watched keys and the first revision
     * @return completes after an event, or if the watch ends, after which the caller must read the keys. Fails with
     *     {@link KvError#TOO_MANY_WATCHES} if this member accepts no more watches. Can be cancelled
     */
    static CompletableFuture<Void> of(WatchCreateRequest.Builder wanted, Watches watches) {
        var change = new Change();
        WatchStream stream = watches.open(change);
        stream.take(WatchRequest.newBuilder().setCreateRequest(wanted).build());
        var _ = change.happened.whenComplete((done, cancelled) -> stream.close());
        return change.happened;
    }

    @Override
    public boolean isReady() {
        return true;
    }

    @Override
    public void send(ByteString response) {
        try {
            var read = WatchResponse.parseFrom(response);
            if (read.getCreated() && read.getCanceled()) {
                happened.completeExceptionally(new KvException(KvError.TOO_MANY_WATCHES));
            } else if (read.getEventsCount() > 0 || read.getCanceled()) {
                happened.complete(null);
            }
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("the watches sent an invalid response", e);
        }
    }

    @Override
    public void requestDone() {}

    @Override
    public void end() {}

    @Override
    public void fail() {
        happened.complete(null);
    }
}
