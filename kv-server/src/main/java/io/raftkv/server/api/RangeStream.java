package io.raftkv.server.api;

import io.grpc.stub.ServerCallStreamObserver;
import io.raftkv.client.proto.etcdserverpb.RangeResponse;
import io.raftkv.client.proto.etcdserverpb.RangeStreamResponse;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.server.api.admission.Responses;
import io.raftkv.server.api.flow.ResponseMemory;
import io.raftkv.server.kv.RangeParts;

/**
 * Sends the parts of a range to a client. A part is read only when the client has received most of the previous one, so
 * at most two parts are in memory. Thread-safe.
 */
final class RangeStream {
    private final RangeParts parts;
    private final ServerCallStreamObserver<RangeStreamResponse> call;
    private final ResponseMemory memory;
    private boolean isReading;
    private boolean hasEnded;

    RangeStream(RangeParts parts, ServerCallStreamObserver<RangeStreamResponse> call, ResponseMemory memory) {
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

        synchronized (this) {
            if (isReading || hasEnded || !parts.hasNext() || !call.isReady()) {
                return;
            }
            isReading = true;
        }
        var _ = memory.build(parts::next).whenComplete((part, failure) -> {
            if (failure != null) {
                call.onError(Responses.statusOf(RaftNode.causeOf(failure)).asRuntimeException());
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
    }
}
