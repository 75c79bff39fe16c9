package io.raftkv.server.api;

import io.grpc.stub.ServerCallStreamObserver;
import io.raftkv.client.proto.etcdserverpb.RangeResponse;
import io.raftkv.client.proto.etcdserverpb.RangeStreamResponse;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.server.kv.AnswerMemory;
import io.raftkv.server.kv.RangeParts;
import org.jspecify.annotations.Nullable;

/**
 * Sends the parts of a range to a client. A part is read only when the client has received most of the previous one, so
 * at most two parts are in memory. Thread-safe.
 */
final class RangeStream {
    private final RangeParts parts;
    private final ServerCallStreamObserver<RangeStreamResponse> call;
    private final AnswerMemory memory;

    /** The memory of the part that is being read or sent. */
    private AnswerMemory.@Nullable Share share;

    private boolean isReading;
    private boolean hasEnded;

    RangeStream(RangeParts parts, ServerCallStreamObserver<RangeStreamResponse> call, AnswerMemory memory) {
        this.parts = parts;
        this.call = call;
        this.memory = memory;
    }

    /** Starts sending. */
    void start() {
        call.setOnCancelHandler(this::end);
        call.setOnCloseHandler(this::end);
        call.setOnReadyHandler(this::sendNext);
        sendNext();
    }

    private void sendNext() {
        AnswerMemory.Share room;
        synchronized (this) {
            if (isReading || hasEnded || !parts.hasNext() || !call.isReady()) {
                return;
            }
            isReading = true;
            release();
            room = memory.open();
            share = room;
        }
        var unused = parts.next(room).whenComplete((part, failure) -> {
            if (failure != null) {
                call.onError(Answers.statusOf(RaftNode.causeOf(failure)).asRuntimeException());
            } else {
                send(part);
            }
        });
    }

    private void send(RangeResponse part) {
        boolean isLast = !parts.hasNext();
        call.onNext(RangeStreamResponse.newBuilder().setRangeResponse(part).build());
        if (isLast) {
            call.onCompleted();
            return;
        }
        synchronized (this) {
            isReading = false;
        }
        sendNext();
    }

    /** Called when the client has received everything or has disconnected. */
    private synchronized void end() {
        hasEnded = true;
        release();
    }

    private void release() {
        if (share != null) {
            share.close();
            share = null;
        }
    }
}
