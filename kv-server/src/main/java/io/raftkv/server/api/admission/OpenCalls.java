package io.raftkv.server.api.admission;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.micrometer.core.instrument.MeterRegistry;
import io.raftkv.server.budget.LimitUsage;
import io.raftkv.server.config.ClientLimits;
import io.raftkv.server.mvcc.KvError;
import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The first interceptor that acts on a call. It refuses calls beyond the {@link CallLimit}, and malformed requests. It
 * also keeps all open calls, so that each gets a definite status when the server stops. gRPC would end them with
 * {@code CANCELLED}, after which etcd's Go client repeats even writes. After {@code UNAVAILABLE} it repeats only
 * reads. Thread-safe.
 */
public final class OpenCalls implements ServerInterceptor {

    private static final Status SERVER_STOPPED = Status.UNAVAILABLE.withDescription("etcdserver: server stopped");

    /**
     * A trailer with the value {@code none} on requests that were refused for lack of space. etcd returns the same error but
     * executes the write that exceeds its quota. Without the trailer, {@code KvClient} could not know that the write had no
     * effect.
     */
    private static final Metadata.Key<String> EFFECT =
            Metadata.Key.of("raftkv-effect", Metadata.ASCII_STRING_MARSHALLER);

    /** The kinds of calls that the server still processes. */
    private enum Serving {
        ALL,
        /** Only calls with a single response, which end soon. Streams can stay open indefinitely. */
        SINGLE_ANSWERS,
        NONE
    }

    private final Set<OpenCall<?, ?>> calls = ConcurrentHashMap.newKeySet();
    private final AtomicLong arrivals = new AtomicLong();
    private final CallLimit limit;
    private volatile Serving serving = Serving.ALL;

    /**
     * Starts with no open calls.
     *
     * @param whose describes the clients in the log
     */
    public OpenCalls(ClientLimits limits, String whose) {
        this.limit = new CallLimit(limits, whose);
    }

    /** See {@link CallLimit#largeRequests}. */
    public ServerStreamTracer.Factory largeRequests() {
        return limit.largeRequests();
    }

    /** Registers the gauge for the limit on streams. */
    public void register(MeterRegistry registry) {
        LimitUsage.register(registry, "streams", limit::streamUsage);
    }

    /** Ends all streams, and rejects new ones. */
    public void endStreams() {
        end(Serving.SINGLE_ANSWERS);
    }

    /** Ends all calls, and rejects new ones. */
    public void endAll() {
        end(Serving.NONE);
    }

    /** Ends the open calls of some methods. New calls are still accepted. */
    public void abort(Predicate<MethodDescriptor<?, ?>> methods, Status status) {
        inOrderOfArrival()
                .filter(call -> methods.test(call.getMethodDescriptor()))
                .forEach(call -> call.abort(status));
    }

    /** Whether no call is open. */
    public boolean isIdle() {
        return calls.isEmpty();
    }

    private void end(Serving remaining) {
        serving = remaining;
        inOrderOfArrival().forEach(OpenCall::endUnlessServed);
    }

    /** A simulation can repeat this order. */
    private Stream<OpenCall<?, ?>> inOrderOfArrival() {
        return calls.stream().sorted(Comparator.comparingLong(call -> call.number));
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        var method = call.getMethodDescriptor();
        if (!limit.begin(method)) {
            return Responses.refuse(call, CallLimit.REFUSAL);
        }
        var open = new OpenCall<>(call);
        ServerCall.Listener<Q> listener;
        try {
            listener = next.startCall(open, headers);
        } catch (RuntimeException | Error failed) { // gRPC closes the call, but tells no listener
            limit.end(method);
            throw failed;
        }
        calls.add(open);
        open.endUnlessServed();
        return new SimpleForwardingServerCallListener<>(listener) {
            private boolean isMalformed;

            @Override
            public void onMessage(Q message) {
                if (message instanceof Status refusal) { // see RequestReader and ChargedCall
                    isMalformed = true;
                    open.close(refusal, new Metadata());
                } else {
                    super.onMessage(message);
                }
            }

            @Override
            public void onHalfClose() {
                if (!isMalformed) {
                    super.onHalfClose();
                }
            }

            @Override
            public void onComplete() {
                calls.remove(open);
                limit.end(method);
                super.onComplete();
            }

            @Override
            public void onCancel() {
                calls.remove(open);
                limit.end(method);
                super.onCancel();
            }
        };
    }

    /** A call that ends through its service or because the server stops, whichever happens first. */
    private final class OpenCall<Q, A> extends SimpleForwardingServerCall<Q, A> {

        private final long number = arrivals.incrementAndGet();
        private final boolean hasSingleAnswer;
        private boolean isAnswered;
        private boolean hasEnded;

        OpenCall(ServerCall<Q, A> call) {
            super(call);
            hasSingleAnswer = call.getMethodDescriptor().getType().serverSendsOneMessage();
        }

        @Override
        public synchronized void sendHeaders(Metadata headers) {
            if (!hasEnded) {
                super.sendHeaders(headers);
            }
        }

        @Override
        public synchronized void sendMessage(A message) {
            if (!hasEnded) {
                isAnswered = hasSingleAnswer;
                super.sendMessage(message);
            }
        }

        @Override
        public synchronized void close(Status status, Metadata trailers) {
            if (!hasEnded) {
                hasEnded = true;
                super.close(status.isOk() ? status : explain(status, trailers), trailers);
            }
        }

        /** Tells the operator and the client more about a failure. */
        private Status explain(Status failure, Metadata trailers) {
            if (!isCancelled()) { // an abandoned read ends as if it had no memory
                limit.explain(failure);
            }
            var method = getMethodDescriptor().getFullMethodName();
            if (hadNoEffect(failure) && !trailers.containsKey(EFFECT)) {
                trailers.put(EFFECT, "none");
            }
            return UnimplementedServices.explain(failure, method);
        }

        /** Whether the call was refused for lack of space and certainly had no effect. */
        private static boolean hadNoEffect(Status status) {
            return KvError.NO_SPACE.text().equals(status.getDescription());
        }

        synchronized void endUnlessServed() {
            boolean isServed = switch (serving) {
                case ALL -> true;
                case SINGLE_ANSWERS -> hasSingleAnswer;
                case NONE -> false;
            };
            if (!isServed) {
                abort(SERVER_STOPPED);
            }
        }

        synchronized void abort(Status status) {
            if (!isAnswered && !hasEnded) {
                hasEnded = true;
                super.close(status, new Metadata());
            }
        }
    }
}
