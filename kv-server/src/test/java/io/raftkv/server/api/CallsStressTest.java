package io.raftkv.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.raftkv.client.proto.etcdserverpb.KVGrpc;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.PutResponse;
import io.raftkv.server.Race;
import io.raftkv.server.api.admission.HeldCall;
import io.raftkv.server.api.admission.OpenCalls;
import io.raftkv.server.config.ClientLimits;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.parallel.Isolated;

@EnabledIfSystemProperty(named = Race.SECONDS, matches = "\\d+")
@Isolated
class CallsStressTest {

    /** Counts how often it is closed. */
    private static final class Call extends ServerCall<PutRequest, PutResponse> {
        private final AtomicInteger closings = new AtomicInteger();

        @Override
        public void request(int messages) {}

        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public void sendMessage(PutResponse message) {}

        @Override
        public void close(Status status, Metadata trailers) {
            closings.incrementAndGet();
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

    /** A held call whose service counts the ends of the request. */
    private static final class Held {
        private final AtomicInteger ends = new AtomicInteger();
        private final HeldCall<PutRequest> call =
                new HeldCall<>(new Call(), () -> new ServerCall.Listener<PutRequest>() {
                    @Override
                    public void onHalfClose() {
                        ends.incrementAndGet();
                    }
                });
    }

    /** An open call, as gRPC and as its service see it. */
    private record Open(OpenCalls calls, Call outer, ServerCall<PutRequest, PutResponse> inner) {
        static Open create() {
            var calls = new OpenCalls(ClientLimits.DEFAULTS, "clients");
            var outer = new Call();
            var inner = new AtomicReference<ServerCall<PutRequest, PutResponse>>();
            calls.interceptCall(outer, new Metadata(), (call, headers) -> {
                inner.set(call);
                return new ServerCall.Listener<>() {};
            });
            return new Open(calls, outer, Objects.requireNonNull(inner.get()));
        }
    }

    @Test
    void eventThatArrivesWhileAHeldCallBeginsReachesTheServiceOnce() {
        new Race<>(Held::new, held -> held.call.begin(), held -> held.call.onHalfClose())
                .check(held -> assertThat(held.ends).hasValue(1));
    }

    @Test
    void callThatEndsWhileTheServerStopsIsClosedOnce() {
        new Race<>(
                        Open::create,
                        open -> open.calls().endAll(),
                        open -> open.inner().close(Status.OK, new Metadata()))
                .check(open -> assertThat(open.outer().closings).hasValue(1));
    }
}
