package io.raftkv.server.api.admission;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.Attributes;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.raftkv.client.proto.etcdserverpb.LeaseKeepAliveRequest;
import io.raftkv.client.proto.etcdserverpb.WatchRequest;
import io.raftkv.server.audit.AuditLog;
import io.raftkv.server.audit.AuditedCall;
import io.raftkv.server.audit.SlowRequests;
import io.raftkv.server.config.RequestLogs;
import io.raftkv.server.kv.RequestTimes;
import io.raftkv.server.observe.BusiestClients;
import io.raftkv.server.observe.ClientIdentity;
import io.raftkv.server.observe.Meters;
import io.raftkv.server.observe.RequestMeters;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reports each call to the meters, the log of slow requests and the audit log. It precedes all interceptors but that of
 * {@link io.raftkv.server.api.route.Routes}, so it also sees the calls that they refuse. Thread-safe.
 */
public final class ObservedCalls implements ServerInterceptor {

    private static final Attributes.Key<ObservedCall<?, ?>> SELF = Attributes.Key.create("observed call");
    private static final Metadata.Key<String> TIMEOUT =
            Metadata.Key.of("grpc-timeout", Metadata.ASCII_STRING_MARSHALLER);
    private static final Pattern TIMEOUT_TEXT = Pattern.compile("(\\d{1,8})([numSMH])");

    /** The outcome in the audit log for a request within a stream, which has no status of its own. */
    private static final String REQUESTED = "Requested";

    private final RequestMeters meters;
    private final BusiestClients busiest;
    private final SlowRequests slow;
    private final @Nullable AuditLog audit;

    /**
     * Registers the meters of calls.
     *
     * @param audit null for no audit log
     */
    public ObservedCalls(Meters meters, RequestLogs settings, @Nullable AuditLog audit) {
        this.meters = new RequestMeters(meters.registry());
        this.busiest = new BusiestClients(meters, System::nanoTime);
        this.slow = new SlowRequests(settings, meters.registry(), System::nanoTime);
        this.audit = audit;
    }

    /** The names of all methods for clients, without their services. */
    public static Set<String> methods() {
        return Arrays.stream(CallPermissions.values())
                .flatMap(permissions -> permissions.calls().stream())
                .map(call -> call.substring(call.indexOf('/') + 1))
                .collect(Collectors.toSet());
    }

    /** Notes which user makes a call. Other interceptors may have wrapped the call. */
    static void identify(ServerCall<?, ?> call, String user) {
        var observed = call.getAttributes().get(SELF);
        if (observed != null) {
            observed.user = user;
        }
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return observe("", call, headers, next);
    }

    /** An interceptor that reports the calls of a keyspace other than the first to the same meters and logs. */
    public ServerInterceptor of(String keyspace) {
        return new ServerInterceptor() {
            @Override
            public <Q, A> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
                return observe(keyspace, call, headers, next);
            }
        };
    }

    private <Q, A> ServerCall.Listener<Q> observe(
            String keyspace, ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        var observed = new ObservedCall<>(call, headers, keyspace);
        try {
            return new Events<>(next.startCall(observed, headers), observed);
        } catch (RuntimeException | Error failed) { // gRPC closes the call, but tells no listener
            observed.end(Status.UNKNOWN);
            throw failed;
        }
    }

    /** How long the client waits for its call, in nanoseconds; negative if it has no deadline. */
    public static long timeoutNanos(Metadata headers) {
        var timeout = TIMEOUT_TEXT.matcher(String.valueOf(headers.get(TIMEOUT)));
        if (!timeout.matches()) {
            return -1;
        }
        var unit = switch (timeout.group(2)) {
            case "n" -> TimeUnit.NANOSECONDS;
            case "u" -> TimeUnit.MICROSECONDS;
            case "m" -> TimeUnit.MILLISECONDS;
            case "S" -> TimeUnit.SECONDS;
            case "M" -> TimeUnit.MINUTES;
            default -> TimeUnit.HOURS;
        };
        return unit.toNanos(Long.parseLong(timeout.group(1)));
    }

    private static int sizeOf(Object message) {
        if (message instanceof Message parsed) {
            return parsed.getSerializedSize();
        }
        return message instanceof ByteString encoded ? encoded.size() : 0; // 0 for a refusal; see RequestReader
    }

    /** A call that is being observed. Its service may use it on any thread. */
    private final class ObservedCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
        private final RequestTimes times = new RequestTimes(System::nanoTime);
        private final Metadata headers;
        private final String keyspace;
        private final MethodDescriptor.MethodType type;
        private final RequestMeters.OfMethod counters;
        private String user = "";
        private @Nullable Message request;
        private @Nullable Message response;
        private volatile @Nullable Status status;
        private boolean hasEnded;

        ObservedCall(ServerCall<Q, A> call, Metadata headers, String keyspace) {
            super(call);
            this.keyspace = keyspace;
            this.headers = headers;
            this.type = call.getMethodDescriptor().getType();
            this.counters = meters.of(call.getMethodDescriptor());
            counters.started();
        }

        @Override
        public Attributes getAttributes() {
            return super.getAttributes().toBuilder().set(SELF, this).build();
        }

        void receive(Object message) {
            meters.received(sizeOf(message));
            if (type != MethodDescriptor.MethodType.BIDI_STREAMING) {
                // Only the first request is recorded. Further ones are refused, or are the rest of an upload.
                request = request == null && message instanceof Message parsed ? parsed : request;
                return;
            }
            busiest.count(client());
            boolean namesItsTarget = message instanceof LeaseKeepAliveRequest
                    || (message instanceof WatchRequest watch && watch.hasCreateRequest());
            if (audit != null && namesItsTarget) {
                audit.record(new AuditedCall(client(), method(), (Message) message, null, REQUESTED, ""));
            }
        }

        @Override
        public void sendMessage(A message) {
            meters.sent(sizeOf(message));
            if (type.serverSendsOneMessage() && message instanceof Message single) {
                response = single;
            }
            super.sendMessage(message);
        }

        /** Writes to the audit log now, because a client could delay the end of the call by not reading. */
        @Override
        public void close(Status outcome, Metadata trailers) {
            times.answered();
            status = outcome;
            audit(outcome);
            super.close(outcome, trailers);
        }

        /** Called on the connection's thread when the response was sent, or with the reason why it never will be. */
        void end(Status otherwise) {
            if (hasEnded) {
                return;
            }
            hasEnded = true;
            var outcome = status;
            if (outcome == null) {
                outcome = otherwise;
                audit(outcome);
            }
            long nanos = times.elapsed();
            counters.ended(outcome.getCode(), nanos);
            busiest.count(client());
            if (type == MethodDescriptor.MethodType.UNARY && slow.mayBeSlow(nanos)) {
                slow.check(describe(outcome), times.stages(nanos));
            }
        }

        /**
         * Why the call was cancelled. A client's timer starts before the server's, so a client whose deadline passes
         * usually cancels the call shortly before the server would.
         */
        Status cancellation() {
            long timeout = timeoutNanos(headers);
            return type == MethodDescriptor.MethodType.UNARY && timeout >= 0 && times.elapsed() >= 0.9 * timeout
                    ? Status.DEADLINE_EXCEEDED
                    : Status.CANCELLED;
        }

        /**
         * Writes the end of the call to the audit log. The requests of a bidirectional stream have their own lines, so the end of
         * such a stream is logged only if it has failed.
         */
        private void audit(Status outcome) {
            boolean isEndOfStream = type == MethodDescriptor.MethodType.BIDI_STREAMING
                    && (outcome.isOk() || outcome.getCode() == Status.Code.CANCELLED);
            if (audit != null && !isEndOfStream && audit.covers(method())) {
                audit.record(describe(outcome));
            }
        }

        private AuditedCall describe(Status outcome) {
            return new AuditedCall(
                    client(),
                    method(),
                    request,
                    response,
                    RequestMeters.nameOf(outcome.getCode()),
                    Objects.requireNonNullElse(outcome.getDescription(), ""));
        }

        private String method() {
            return String.valueOf(getMethodDescriptor().getBareMethodName());
        }

        private ClientIdentity client() {
            var connection = super.getAttributes();
            return new ClientIdentity(
                    connection.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InetSocketAddress remote ? remote : null,
                    user,
                    CommonName.ofClient(connection),
                    keyspace);
        }
    }

    /** Observes the events from the client, on the connection's thread. */
    private static final class Events<Q> extends SimpleForwardingServerCallListener<Q> {
        private final ObservedCall<Q, ?> call;

        Events(ServerCall.Listener<Q> service, ObservedCall<Q, ?> call) {
            super(service);
            this.call = call;
        }

        @Override
        public void onMessage(Q message) {
            call.receive(message);
            super.onMessage(message);
        }

        /** This is when gRPC passes a single request to its service. */
        @Override
        public void onHalfClose() {
            call.times.starting();
            try {
                super.onHalfClose();
            } catch (RuntimeException | Error failed) { // gRPC would report it as a cancellation
                call.end(Status.UNKNOWN);
                throw failed;
            } finally {
                call.times.started();
            }
        }

        @Override
        public void onComplete() {
            call.end(Status.UNKNOWN);
            super.onComplete();
        }

        @Override
        public void onCancel() {
            call.end(call.cancellation());
            super.onCancel();
        }
    }
}
