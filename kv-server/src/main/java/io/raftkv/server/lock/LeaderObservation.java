package io.raftkv.server.lock;

import com.google.protobuf.ByteString;
import io.raftkv.client.proto.etcdserverpb.RangeResponse;
import io.raftkv.client.proto.etcdserverpb.WatchCreateRequest;
import io.raftkv.client.proto.mvccpb.KeyValue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Reports the first client in a {@link WaitQueue} to an observer, and each change. Thread-safe. */
public final class LeaderObservation implements AutoCloseable {

    /** Receives the reports. Never called concurrently. */
    public interface Observer {
        /**
         * Whether the observer accepts a report now. If this returns false, call {@link #look()} as soon as it does.
         */
        boolean isReady();

        /** Reports a new first client, or a new value of its key. */
        void tell(KeyValue first, long revision);

        /** Reports that the observation has failed and ends. */
        void fail(Throwable cause);
    }

    private final WaitQueue line;
    private final ByteString name;
    private final Observer observer;
    private @Nullable KeyValue told;
    private @Nullable CompletableFuture<Void> change;
    private boolean isLooking;
    private boolean isClosed;

    /** Creates an observation of the line with this name. It starts with the first {@link #look()}. */
    public LeaderObservation(WaitQueue line, ByteString name, Observer observer) {
        this.line = line;
        this.name = name;
        this.observer = observer;
    }

    /** Reads who is first, unless a read is already in progress. */
    public void look() {
        synchronized (this) {
            if (isLooking || isClosed || !observer.isReady()) {
                return;
            }
            isLooking = true;
        }
        var _ = line.first(name).whenComplete((first, failure) -> {
            if (failure == null) {
                tell(first);
            } else {
                observer.fail(failure);
            }
        });
    }

    private synchronized void tell(RangeResponse first) {
        if (isClosed) {
            return;
        }
        long revision = first.getHeader().getRevision();
        var now = first.getKvsCount() == 0 ? null : first.getKvs(0);
        if (now != null && !now.equals(told)) {
            told = now;
            observer.tell(now, revision);
        }
        var everybody = WaitQueue.everybody(name);
        var next = Change.of(
                WatchCreateRequest.newBuilder()
                        .setKey(everybody.getKey())
                        .setRangeEnd(everybody.getRangeEnd())
                        .setStartRevision(revision + 1),
                line.watches());
        change = next;
        var _ = next.whenComplete((happened, refused) -> {
            if (refused == null) {
                lookAgain();
            } else if (!next.isCancelled()) {
                observer.fail(refused);
            }
        });
    }

    private void lookAgain() {
        synchronized (this) {
            isLooking = false;
        }
        look();
    }

    /** Ends the observation. */
    @Override
    public synchronized void close() {
        isClosed = true;
        if (change != null) {
            change.cancel(false);
        }
    }
}
