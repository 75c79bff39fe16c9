package io.raftkv.server.api.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.raftkv.client.proto.etcdserverpb.WatchGrpc;
import io.raftkv.client.proto.etcdserverpb.WatchRequest;
import io.raftkv.client.proto.etcdserverpb.WatchResponse;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HeldCallTest {
    private final List<String> events = new ArrayList<>();
    private final Call call = new Call();

    @Test
    void serviceReceivesTheEventsFromBeforeItsStart() {
        var held = new HeldCall<>(call, this::begin);
        held.onReady();
        assertThat(events).isEmpty();

        held.begin();
        held.onHalfClose();

        assertThat(events).containsExactly("begin", "ready", "half-close");
    }

    @Test
    void cancelledCallDoesNotBegin() {
        var held = new HeldCall<>(call, this::begin);
        held.onCancel();

        held.begin();
        held.refuse(Status.UNAVAILABLE);

        assertThat(events).isEmpty();
    }

    @Test
    void serviceThatFailsToBeginEndsOnlyItsCall() {
        var held = new HeldCall<WatchRequest>(call, () -> {
            throw new IllegalStateException("out of order");
        });

        held.begin();

        assertThat(events).containsExactly("closed UNKNOWN");
    }

    private ServerCall.Listener<WatchRequest> begin() {
        events.add("begin");
        return new ServerCall.Listener<>() {
            @Override
            public void onReady() {
                events.add("ready");
            }

            @Override
            public void onHalfClose() {
                events.add("half-close");
            }

            @Override
            public void onCancel() {
                events.add("cancel");
            }
        };
    }

    private final class Call extends ServerCall<WatchRequest, WatchResponse> {
        @Override
        public void request(int count) {}

        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public void sendMessage(WatchResponse message) {}

        @Override
        public void close(Status status, Metadata trailers) {
            events.add("closed " + status.getCode());
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public MethodDescriptor<WatchRequest, WatchResponse> getMethodDescriptor() {
            return WatchGrpc.getWatchMethod();
        }
    }
}
