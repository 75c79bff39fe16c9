package io.raftkv.client;

import com.google.protobuf.Empty;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import io.raftkv.client.internal.ClientEnvironment;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;

/**
 * Tells a frozen server from one that is only slow at a request. The connection of a frozen process stays open, and gRPC's pings need
 * 20 s to notice. So while calls wait and none ends, this class asks gRPC's health service. Any answer will do, even an error.
 * Thread-safe.
 */
final class FreezeDetector {
    private static final Duration INTERVAL = Duration.ofMillis(300);
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);

    private static final MethodDescriptor<Empty, Empty> HEALTH_CHECK = MethodDescriptor.newBuilder(
                    ProtoUtils.marshaller(Empty.getDefaultInstance()),
                    ProtoUtils.marshaller(Empty.getDefaultInstance()))
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName("grpc.health.v1.Health/Check")
            .build();

    /** A call that waits for the server. */
    interface Waiter {
        ManagedChannel channel();

        /** Called at most once. */
        void onFrozenServer();
    }

    private final ClientEnvironment environment;

    // All fields below are guarded by this object's lock.
    private final SequencedSet<Waiter> waiters = new LinkedHashSet<>();
    private boolean isWatching;
    private boolean hasAnswered;

    FreezeDetector(ClientEnvironment environment) {
        this.environment = environment;
    }

    synchronized void add(Waiter call) {
        waiters.add(call);
        if (!isWatching) {
            watch();
        }
    }

    synchronized void remove(Waiter call, boolean isAnswered) {
        waiters.remove(call);
        hasAnswered |= isAnswered;
    }

    private synchronized void watch() {
        hasAnswered = false;
        isWatching = !waiters.isEmpty();
        if (isWatching) {
            environment.schedule(INTERVAL.toNanos(), this::probeIfSilent);
        }
    }

    private synchronized List<Waiter> unanswered() {
        return hasAnswered ? List.of() : List.copyOf(waiters);
    }

    private void probeIfSilent() {
        List<Waiter> waiting = unanswered();
        // A connection that is still being opened has the dial timeout.
        if (waiting.isEmpty() || waiting.getLast().channel().getState(false) != ConnectivityState.READY) {
            watch();
            return;
        }
        var deadline = Deadline.after(PROBE_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS, environment.clock());
        var probe = waiting.getLast().channel().newCall(HEALTH_CHECK, CallOptions.DEFAULT.withDeadline(deadline));
        probe.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
                            for (Waiter call : unanswered()) {
                                remove(call, /* isAnswered= */ false);
                                call.onFrozenServer();
                            }
                        }
                        watch();
                    }
                },
                new Metadata());
        probe.request(1);
        probe.sendMessage(Empty.getDefaultInstance());
        probe.halfClose();
    }
}
