package io.raftkv.server.api.flow;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.raftkv.client.proto.etcdserverpb.KVGrpc;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.PutResponse;
import io.raftkv.server.budget.MemoryBudget;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ChargedCallTest {
    private final List<Object> sent = new ArrayList<>();
    private ServerCall<PutRequest, PutResponse> charged;
    private boolean wasClosedUnderLock;

    @BeforeEach
    void start() {
        var charge =
                MemoryBudget.unlimited().open("client", Duration.ZERO, () -> {}).open();
        var gate = new RequestGate(charge, Runnable::run, () -> true, RequestGate.Source.PAID);
        ChargedCall.start(
                new Transport(),
                new Metadata(),
                (call, headers) -> {
                    charged = call;
                    return new ServerCall.Listener<>() {};
                },
                gate,
                1);
    }

    @Test
    void threadThatIsWokenByTheStatusDoesNotFindTheCallLocked() {
        charged.close(Status.OK, new Metadata());

        assertThat(sent).containsExactly(Status.OK);
        assertThat(wasClosedUnderLock).isFalse();
    }

    @Test
    void nothingFollowsTheStatus() {
        charged.close(Status.UNAVAILABLE, new Metadata());
        charged.sendHeaders(new Metadata());
        charged.sendMessage(PutResponse.getDefaultInstance());
        charged.close(Status.OK, new Metadata());

        assertThat(sent).containsExactly(Status.UNAVAILABLE);
    }

    private final class Transport extends ServerCall<PutRequest, PutResponse> {
        @Override
        public void request(int messages) {}

        @Override
        public void sendHeaders(Metadata headers) {
            sent.add(headers);
        }

        @Override
        public void sendMessage(PutResponse message) {
            sent.add(message);
        }

        @Override
        public void close(Status status, Metadata trailers) {
            wasClosedUnderLock = Thread.holdsLock(charged);
            sent.add(status);
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public MethodDescriptor<PutRequest, PutResponse> getMethodDescriptor() {
            return KVGrpc.getPutMethod();
        }
    }
}
