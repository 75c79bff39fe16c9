package io.raftkv.jepsen.sim;

import io.grpc.Attributes;
import io.grpc.BindableService;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.raftkv.jepsen.run.Accidents;
import io.raftkv.raft.sim.Simulation;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Connects clients to the gRPC services of a simulated server, in place of gRPC's transport. Each step of a call is an
 * event of the simulation that takes no time, because {@link ClientNetwork} has carried the operation already. Calls have
 * no deadlines. When the server has stopped, they get no answer.
 */
final class SimulatedChannel extends Channel {

    /** How a server answers a request that has failed with an unexpected exception. The exception follows. */
    private static final String INTERNAL = "etcdserver: internal error: ";

    private final Simulation simulation;
    private final BooleanSupplier isAlive;
    private final Map<String, ServerMethodDefinition<?, ?>> methods = new HashMap<>();

    SimulatedChannel(Simulation simulation, List<BindableService> services, BooleanSupplier isAlive) {
        this.simulation = simulation;
        this.isAlive = isAlive;
        for (BindableService service : services) {
            service.bindService()
                    .getMethods()
                    .forEach(method -> methods.put(method.getMethodDescriptor().getFullMethodName(), method));
        }
    }

    @Override
    public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
        var served = methods.get(method.getFullMethodName());
        if (served == null) {
            throw new IllegalArgumentException("simulated servers do not serve " + method.getFullMethodName());
        }
        return new Exchange<>(method, options, served);
    }

    @Override
    public String authority() {
        return "simulation";
    }

    /** Both ends of a call. The server may use other types for the same messages, such as encoded responses. */
    private final class Exchange<Q, A, R, S> extends ClientCall<Q, A> {

        private final MethodDescriptor<Q, A> method;
        private final CallOptions options;
        private final ServerMethodDefinition<R, S> served;
        private final Queue<R> requests = new ArrayDeque<>();
        private final Queue<A> responses = new ArrayDeque<>();
        private @Nullable Listener<A> client;
        private ServerCall.@Nullable Listener<R> service;
        private long wantedRequests;
        private long wantedResponses;
        private boolean isHalfClosePending;
        private boolean isCancelled;
        private boolean isOver;

        /** The status with which the server has closed the call. */
        private @Nullable Status status;

        Exchange(MethodDescriptor<Q, A> method, CallOptions options, ServerMethodDefinition<R, S> served) {
            this.method = method;
            this.options = options;
            this.served = served;
        }

        @Override
        public void start(Listener<A> listener, Metadata headers) {
            client = listener;
            var stream = ClientStreamTracer.StreamInfo.newBuilder().build();
            options.getStreamTracerFactories()
                    .forEach(tracers ->
                            tracers.newClientStreamTracer(stream, headers).streamCreated(Attributes.EMPTY, headers));
            later(() -> service = served.getServerCallHandler().startCall(new ServerEnd(), headers));
        }

        @Override
        public void request(int count) {
            wantedResponses += count;
            later(() -> {
                deliver();
                if (isOpen() && wantedResponses > 0) {
                    tellService(ServerCall.Listener::onReady);
                }
            });
        }

        @Override
        public void sendMessage(Q request) {
            requests.add(served.getMethodDescriptor().parseRequest(method.streamRequest(request)));
            later(this::deliver);
        }

        @Override
        public void halfClose() {
            isHalfClosePending = true;
            later(this::deliver);
        }

        @Override
        public void cancel(@Nullable String message, @Nullable Throwable cause) {
            if (isOver) {
                return;
            }
            isOver = true;
            simulation.schedule(0, () -> client().onClose(Status.CANCELLED.withDescription(message), new Metadata()));
            later(() -> {
                if (isOpen()) {
                    isCancelled = true;
                    tellService(ServerCall.Listener::onCancel);
                }
            });
        }

        private void deliver() {
            while (isOpen() && wantedRequests > 0 && !requests.isEmpty()) {
                wantedRequests--;
                tellService(listener -> listener.onMessage(requests.remove()));
            }
            if (isOpen() && isHalfClosePending && requests.isEmpty()) {
                isHalfClosePending = false;
                tellService(ServerCall.Listener::onHalfClose);
            }
            while (!isOver && wantedResponses > 0 && !responses.isEmpty()) {
                wantedResponses--;
                client().onMessage(responses.remove());
            }
            if (!isOver && status != null && responses.isEmpty()) {
                isOver = true;
                client().onClose(status, new Metadata());
            }
        }

        private boolean isOpen() {
            return status == null && !isCancelled;
        }

        private Listener<A> client() {
            return Objects.requireNonNull(client);
        }

        private void tellService(Consumer<ServerCall.Listener<R>> event) {
            event.accept(Objects.requireNonNull(service));
        }

        private void later(Runnable step) {
            simulation.schedule(0, () -> {
                if (isAlive.getAsBoolean()) {
                    step.run();
                }
            });
        }

        private final class ServerEnd extends ServerCall<R, S> {

            @Override
            public void request(int count) {
                wantedRequests += count;
                later(Exchange.this::deliver);
            }

            @Override
            public void sendHeaders(Metadata headers) {}

            @Override
            public void sendMessage(S response) {
                responses.add(method.parseResponse(served.getMethodDescriptor().streamResponse(response)));
                later(Exchange.this::deliver);
            }

            @Override
            public boolean isReady() {
                return isOpen() && wantedResponses > responses.size();
            }

            @Override
            public void close(Status outcome, Metadata trailers) {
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
                    later(() -> {
                        tellService(ServerCall.Listener::onComplete);
                        deliver();
                    });
                }
            }

            @Override
            public boolean isCancelled() {
                return isCancelled;
            }

            @Override
            public MethodDescriptor<R, S> getMethodDescriptor() {
                return served.getMethodDescriptor();
            }
        }
    }
}
