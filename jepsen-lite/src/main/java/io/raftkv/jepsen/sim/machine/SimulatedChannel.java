package io.raftkv.jepsen.sim.machine;

import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.raftkv.jepsen.run.internal.Accidents;
import io.raftkv.raft.sim.Simulation;
import io.raftkv.server.api.admission.CommonName;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Connects a client to the gRPC services of a simulated server, in place of gRPC's transport. Each step of a call is an
 * event of the simulation that takes no time, because {@link ClientNetwork} carries a whole operation. When the server
 * can no longer be reached, its calls soon end as if their connection were reset.
 */
public final class SimulatedChannel extends ManagedChannel {
    /** How a server answers a request that has failed with an unexpected exception. The exception follows. */
    private static final String INTERNAL = "etcdserver: internal error: ";

    /** The timeout for calls whose deadline is on the real clock. A deadline so far away is ignored. */
    public static final Duration NO_DEADLINE = Duration.ofDays(1);

    /** The common name in the certificate of a call's client; empty for none. */
    public static final CallOptions.Key<String> CERTIFICATE = CallOptions.Key.createWithDefault("certificate", "");

    private static final long KEEP_ALIVE_NANOS = Duration.ofMillis(500).toNanos();
    private static final Status RESET = Status.UNAVAILABLE.withDescription("the connection was lost");

    /**
     * Where a process accepts calls.
     *
     * @param methods by their full names
     */
    public record Port(Executor process, Map<String, ServerMethodDefinition<?, ?>> methods) {
        static Port of(Executor process, Stream<ServerServiceDefinition> services) {
            return new Port(
                    process,
                    services.flatMap(service -> service.getMethods().stream())
                            .collect(Collectors.toMap(
                                    method -> method.getMethodDescriptor().getFullMethodName(), method -> method)));
        }
    }

    private final Simulation simulation;
    private final Executor client;
    private final Supplier<@Nullable Port> server;
    private final Function<MethodDescriptor<?, ?>, CallFaults> possibleFaults;
    private boolean isShutdown;

    /**
     * A channel that connects for each call.
     *
     * @param client runs the client's side of the calls
     * @param server null while the server cannot be reached
     * @param possibleFaults asked once for each call
     */
    public SimulatedChannel(
            Simulation simulation,
            Executor client,
            Supplier<@Nullable Port> server,
            Function<MethodDescriptor<?, ?>, CallFaults> possibleFaults) {
        this.simulation = simulation;
        this.client = client;
        this.server = server;
        this.possibleFaults = possibleFaults;
    }

    @Override
    public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
        return new Exchange<>(method, options);
    }

    @Override
    public String authority() {
        return "simulation";
    }

    @Override
    public ConnectivityState getState(boolean requestConnection) {
        return server.get() == null ? ConnectivityState.TRANSIENT_FAILURE : ConnectivityState.READY;
    }

    @Override
    public ManagedChannel shutdown() {
        isShutdown = true;
        return this;
    }

    @Override
    public ManagedChannel shutdownNow() {
        return shutdown();
    }

    @Override
    public boolean isShutdown() {
        return isShutdown;
    }

    @Override
    public boolean isTerminated() {
        return isShutdown;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
        return isShutdown;
    }

    /** Both ends of a call. The server may use other types for the same messages, such as encoded responses. */
    private final class Exchange<Q, A, R, S> extends ClientCall<Q, A> {
        private final MethodDescriptor<Q, A> method;
        private final CallOptions options;
        private final @Nullable Port port = server.get();
        private final List<ClientStreamTracer> tracers = new ArrayList<>();
        private final Queue<Q> requests = new ArrayDeque<>();
        private final Queue<A> responses = new ArrayDeque<>();
        private ClientCall.Listener<A> listener = new ClientCall.Listener<>() {};
        private @Nullable ServerEnd serverEnd;
        private @Nullable Metadata headers;
        private Metadata trailers = new Metadata();
        private CallFaults callFaults = CallFaults.GOOD;
        private long wantedResponses;
        private long deliveredResponses;
        private boolean isHalfClosePending;
        private boolean isReadyPending;
        private boolean isDue;
        private boolean isOver;
        /** How the call ends for the client, after the responses. */
        private @Nullable Status status;

        Exchange(MethodDescriptor<Q, A> method, CallOptions options) {
            this.method = method;
            this.options = options;
        }

        @Override
        @SuppressWarnings("unchecked") // R and S stand for whatever types the server uses
        public void start(ClientCall.Listener<A> newListener, Metadata sent) {
            listener = newListener;
            callFaults = port == null ? CallFaults.REFUSED : possibleFaults.apply(method);
            if (port == null || callFaults.equals(CallFaults.REFUSED)) {
                abort(Status.UNAVAILABLE.withDescription("the connection was refused"));
                return;
            }
            var stream = ClientStreamTracer.StreamInfo.newBuilder().build();
            options.getStreamTracerFactories()
                    .forEach(factory -> tracers.add(factory.newClientStreamTracer(stream, sent)));
            tracers.forEach(tracer -> tracer.streamCreated(Attributes.EMPTY, sent));
            var served =
                    Objects.requireNonNull(port.methods().get(method.getFullMethodName()), method.getFullMethodName());
            serverEnd = new ServerEnd(port.process(), (ServerMethodDefinition<R, S>) served, sent);
            wakeServer();
            simulation.schedule(KEEP_ALIVE_NANOS, this::keepAlive);
            if (callFaults.isResetInTime()) {
                simulation.schedule(callFaults.lifetimeNanos(), () -> abort(RESET));
            }
            long left = options.getDeadline() == null
                    ? Long.MAX_VALUE
                    : options.getDeadline().timeRemaining(TimeUnit.NANOSECONDS);
            if (left < NO_DEADLINE.toNanos() / 2) {
                simulation.schedule(Math.max(0, left), () -> abort(Status.DEADLINE_EXCEEDED));
            }
        }

        private void keepAlive() {
            if (isConnected() && !isOver) {
                simulation.schedule(KEEP_ALIVE_NANOS, this::keepAlive);
            }
        }

        /** Also resets the call if its server can no longer be reached. */
        @SuppressWarnings("ReferenceEquality") // a restarted server has another port
        private boolean isConnected() {
            if (server.get() != port) {
                abort(RESET);
                return false;
            }
            return true;
        }

        @Override
        public void request(int count) {
            wantedResponses += count;
            isReadyPending = true;
            wakeServer();
            if (!responses.isEmpty()) {
                wakeClient();
            }
        }

        @Override
        public void sendMessage(Q request) {
            requests.add(request);
            wakeServer();
        }

        @Override
        public void halfClose() {
            isHalfClosePending = true;
            wakeServer();
        }

        @Override
        public void cancel(@Nullable String message, @Nullable Throwable cause) {
            abort(Status.CANCELLED.withDescription(message));
        }

        /** Ends the call on both sides. What is on its way is lost. */
        private void abort(Status cause) {
            if (!isOver) {
                isOver = true;
                client.execute(() -> listener.onClose(cause, new Metadata()));
                wakeServer();
            }
        }

        private void wakeServer() {
            if (serverEnd != null) {
                serverEnd.wake();
            }
        }

        private void wakeClient() {
            if (!isDue) {
                isDue = true;
                if (callFaults.delayNanos() == 0) {
                    client.execute(this::deliverResponses);
                } else {
                    simulation.schedule(callFaults.delayNanos(), () -> client.execute(this::deliverResponses));
                }
            }
        }

        private void deliverResponses() {
            isDue = false;
            if (!isOver && isConnected() && headers != null) {
                var arrived = headers;
                headers = null;
                listener.onHeaders(arrived);
            }
            while (!isOver
                    && wantedResponses > 0
                    && !responses.isEmpty()
                    && deliveredResponses < callFaults.responses()) {
                wantedResponses--;
                deliveredResponses++;
                listener.onMessage(responses.remove());
            }
            if (deliveredResponses == callFaults.responses() && (status != null || !responses.isEmpty())) {
                abort(RESET);
            }
            if (!isOver && status != null && responses.isEmpty()) {
                isOver = true;
                tracers.forEach(tracer -> tracer.inboundTrailers(trailers));
                listener.onClose(status, trailers);
            }
        }

        private final class ServerEnd extends ServerCall<R, S> {
            private final Executor process;
            private final ServerMethodDefinition<R, S> served;
            private final Metadata received;
            private ServerCall.@Nullable Listener<R> service;
            private long wantedRequests;
            private boolean isAwake;
            private boolean hasEnded;

            ServerEnd(Executor process, ServerMethodDefinition<R, S> served, Metadata received) {
                this.process = process;
                this.served = served;
                this.received = received;
            }

            void wake() {
                if (!isAwake && !hasEnded) {
                    isAwake = true;
                    process.execute(this::deliverRequests);
                }
            }

            private void deliverRequests() {
                isAwake = false;
                if (hasEnded || (!isConnected() && service == null)) {
                    return;
                }
                if (service == null) {
                    service = served.getServerCallHandler().startCall(this, received);
                }
                while (isOpen() && wantedRequests > 0 && !requests.isEmpty()) {
                    wantedRequests--;
                    service.onMessage(
                            served.getMethodDescriptor().parseRequest(method.streamRequest(requests.remove())));
                }
                if (isOpen() && isHalfClosePending && requests.isEmpty()) {
                    isHalfClosePending = false;
                    service.onHalfClose();
                }
                if (isReadyPending && isReady()) {
                    isReadyPending = false;
                    service.onReady();
                }
                hasEnded = !isOpen();
                if (status != null) {
                    service.onComplete();
                } else if (hasEnded) {
                    service.onCancel();
                }
            }

            private boolean isOpen() {
                return status == null && !isOver;
            }

            @Override
            public void request(int count) {
                wantedRequests += count;
                wake();
            }

            @Override
            public void sendHeaders(Metadata sent) {
                headers = sent;
                wakeClient();
            }

            @Override
            public void sendMessage(S response) {
                responses.add(method.parseResponse(served.getMethodDescriptor().streamResponse(response)));
                wakeClient();
            }

            @Override
            public boolean isReady() {
                return isOpen() && wantedResponses > responses.size();
            }

            @Override
            public void close(Status outcome, Metadata sent) {
                String text = String.valueOf(outcome.getDescription());
                if (text.startsWith(INTERNAL) && Accidents.include(text.substring(INTERNAL.length()))) {
                    var accident = outcome.asException();
                    accident.setStackTrace(new StackTraceElement[0]); // the server's own is only in its log
                    simulation.schedule(0, () -> {
                        throw new AssertionError(
                                method.getFullMethodName() + " failed with " + accident.getMessage(), accident);
                    });
                }
                if (isOpen()) {
                    status = outcome;
                    trailers = sent;
                    wakeClient();
                    wake();
                }
            }

            @Override
            public Attributes getAttributes() {
                return Attributes.newBuilder()
                        .set(CommonName.FORWARDED, options.getOption(CERTIFICATE))
                        .build();
            }

            @Override
            public boolean isCancelled() {
                return isOver && status == null;
            }

            @Override
            public MethodDescriptor<R, S> getMethodDescriptor() {
                return served.getMethodDescriptor();
            }
        }
    }
}
