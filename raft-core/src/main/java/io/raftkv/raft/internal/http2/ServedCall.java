package io.raftkv.raft.internal.http2;

import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.Headers;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.AsciiString;
import java.io.InputStream;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A stream that carries a call to a service. The service's listener runs on the event loop, in the call's {@link Context},
 * and gets exactly one of {@code onComplete} and {@code onCancel}.
 */
final class ServedCall<Q, A> extends Stream {

    private static final Logger LOG = LoggerFactory.getLogger(ServedCall.class);

    private static final AsciiString TIMEOUT = AsciiString.cached("grpc-timeout");
    private static final AsciiString ENCODING = AsciiString.cached("grpc-encoding");
    private static final Metadata.Key<String> ACCEPTED_ENCODINGS =
            Metadata.Key.of("grpc-accept-encoding", Metadata.ASCII_STRING_MARSHALLER);
    private static final int MAX_TIMEOUT_DIGITS = 8;

    private final MethodDescriptor<Q, A> method;
    private final Attributes attributes;
    private final @Nullable CharSequence authority;
    private final ServerStreamTracer tracer;
    private final Context.CancellableContext context;
    private final Call call = new Call();

    private ServerCall.Listener<Q> listener = new ServerCall.Listener<>() {};
    private @Nullable Future<?> deadline;
    private boolean hasWrittenHeaders;
    private volatile boolean isCancelled;

    /** The status with which the service has closed the call; null before. */
    private volatile @Nullable Status status;

    private ServedCall(
            int id,
            ServerConnection connection,
            MethodDescriptor<Q, A> method,
            Http2Headers headers,
            ServerStreamTracer tracer,
            Context parent) {
        super(id, connection);
        this.method = method;
        this.attributes = connection.attributes();
        this.authority = headers.authority();
        this.tracer = tracer;
        this.context = tracer.filterContext(parent).withCancellation();
    }

    /** Opens the stream of a gRPC request, and passes the call to its service or refuses it. */
    static Stream start(int id, ServerConnection connection, Http2Headers headers, ServiceRegistry services)
            throws Http2Exception {
        Metadata metadata;
        long timeout;
        try {
            metadata = HeaderBlocks.metadata(headers);
            timeout = timeoutNanos(headers.get(TIMEOUT));
        } catch (IllegalArgumentException malformed) {
            throw Http2Exception.streamError(id, Http2Error.PROTOCOL_ERROR, malformed, "a header is malformed");
        }
        var encoding = String.valueOf(headers.get(ENCODING, "identity"));
        var definition = services.find(headers.path());
        if (definition == null) {
            definition = Refusal.of("Method not found: " + ServiceRegistry.nameIn(headers.path()));
        } else if (!encoding.equals("identity") && !encoding.equals("gzip")) {
            definition = Refusal.of("the encoding " + encoding + " is not supported; use gzip or none");
        }
        var call = open(id, connection, definition, headers, metadata, services);
        if (encoding.equals("gzip")) {
            call.acceptGzip();
        }
        if (timeout >= 0 && !call.hasEnded()) {
            call.deadline = connection.context().executor().schedule(call::expire, timeout, TimeUnit.NANOSECONDS);
        }
        return call;
    }

    private static <Q, A> ServedCall<Q, A> open(
            int id,
            ServerConnection connection,
            ServerMethodDefinition<Q, A> definition,
            Http2Headers headers,
            Metadata metadata,
            ServiceRegistry services) {
        var method = definition.getMethodDescriptor();
        var tracer = services.tracers().newServerStreamTracer(method.getFullMethodName(), metadata);
        var served = new ServedCall<>(id, connection, method, headers, tracer, services.context());
        connection.open(served);
        served.tell(none -> served.listener = definition.getServerCallHandler().startCall(served.call, metadata));
        if (method.getType() != MethodDescriptor.MethodType.UNARY && !served.hasEnded()) {
            served.context.addListener(
                    served::onContextEnded, connection.context().executor());
            served.onReady();
        }
        return served;
    }

    /** The value of {@code grpc-timeout}; negative if there is none. */
    private static long timeoutNanos(@Nullable CharSequence text) {
        if (text == null) {
            return -1;
        }
        int digits = text.length() - 1;
        if (digits < 1 || digits > MAX_TIMEOUT_DIGITS) {
            throw new IllegalArgumentException("not a timeout");
        }
        var unit = switch (text.charAt(digits)) {
            case 'n' -> TimeUnit.NANOSECONDS;
            case 'u' -> TimeUnit.MICROSECONDS;
            case 'm' -> TimeUnit.MILLISECONDS;
            case 'S' -> TimeUnit.SECONDS;
            case 'M' -> TimeUnit.MINUTES;
            case 'H' -> TimeUnit.HOURS;
            default -> throw new IllegalArgumentException("not a unit of time");
        };
        return unit.toNanos(Long.parseUnsignedLong(text, 0, digits, 10));
    }

    /** Headers within a request must end it, and contain no pseudo-header (RFC 9113, 8.1). */
    static void checkTrailers(int id, Http2Headers headers, boolean isLast) throws Http2Exception {
        if (!isLast || headers.names().stream().anyMatch(Http2Headers.PseudoHeaderName::hasPseudoHeaderFormat)) {
            throw Http2Exception.streamError(id, Http2Error.PROTOCOL_ERROR, "malformed trailers");
        }
    }

    private void expire() {
        reset(Http2Error.CANCEL, Status.DEADLINE_EXCEEDED.withDescription("the client's deadline has passed"));
        connection().flush();
    }

    /** See {@link CallReset}. */
    private void onContextEnded(Context ended) {
        if (ended.cancellationCause() instanceof TimeoutException) {
            expire();
        }
    }

    /** Drops data that arrives after the call was closed, because sending the status may take long if the client does not read. */
    @Override
    void onData(ByteBuf payload) throws Http2Exception {
        tracer.inboundWireSize(payload.readableBytes());
        if (status == null) {
            super.onData(payload);
        }
    }

    @Override
    void onHeaders(Http2Headers headers, boolean isLast) throws Http2Exception {
        checkTrailers(id(), headers, isLast);
    }

    @Override
    void onMessage(InputStream message) {
        if (status == null) {
            tell(service -> service.onMessage(method.parseRequest(message)));
        }
    }

    @Override
    void onPeerFinished() {
        tell(ServerCall.Listener::onHalfClose);
    }

    @Override
    void onReady() {
        tell(ServerCall.Listener::onReady);
    }

    @Override
    void onSentHeaders() {
        hasWrittenHeaders = true;
    }

    @Override
    void onSentAll() {
        endResponse();
        finish(status == null ? Status.OK : status, ServerCall.Listener::onComplete);
    }

    @Override
    void onBadMessage(Status reason) {
        if (isSendingMessage()) {
            reset(Http2Error.INTERNAL_ERROR, reason);
            return;
        }
        connection().answers().headers(id(), HeaderBlocks.trailers(reason, new Metadata(), !hasWrittenHeaders), true);
        endResponse();
        onBroken(reason);
    }

    @Override
    void onBroken(Status reason) {
        isCancelled = true;
        finish(reason, ServerCall.Listener::onCancel);
    }

    private void finish(Status outcome, Consumer<ServerCall.Listener<Q>> event) {
        if (deadline != null) {
            deadline.cancel(false);
        }
        tracer.streamClosed(outcome);
        tell(event);
        context.close();
    }

    /** Calls the service. If it throws, only this call fails. */
    private void tell(Consumer<ServerCall.Listener<Q>> event) {
        var previous = context.attach();
        try {
            event.accept(listener);
        } catch (RuntimeException | Error fault) {
            LOG.error("a call failed because of an internal error method={}", method.getFullMethodName(), fault);
            if (!hasEnded()) {
                onBadMessage(Status.UNKNOWN
                        .withDescription("Application error processing RPC")
                        .withCause(fault));
            }
        } finally {
            context.detach(previous);
        }
    }

    /** The service's view. As gRPC specifies, only {@code request} may be called by several threads at a time. */
    private final class Call extends ServerCall<Q, A> {

        private boolean hasHeaders;

        @Override
        public void request(int messages) {
            ServedCall.this.request(messages);
        }

        @Override
        public void sendHeaders(Metadata headers) {
            check(!hasHeaders && status == null, "the headers were sent already");
            hasHeaders = true;
            sendSoon(new Headers(HeaderBlocks.response(headers), false));
        }

        @Override
        public void sendMessage(A message) {
            check(hasHeaders && status == null, "a message must follow the headers and precede the status");
            try {
                sendSoon(new Data(
                        GrpcFraming.frame(
                                method.streamResponse(message), connection().allocator()),
                        false));
            } catch (RuntimeException | Error fault) {
                close(Status.INTERNAL.withDescription("a response cannot be encoded: " + fault), new Metadata());
                throw fault;
            }
        }

        /**
         * Queues a part of the response. Only streams are flushed at once: a single response is flushed together with its status.
         */
        private void sendSoon(Part part) {
            send(part);
            if (!method.getType().serverSendsOneMessage()) {
                flush();
            }
        }

        @Override
        public void close(Status outcome, Metadata trailers) {
            check(status == null, "call already closed");
            status = outcome;
            send(new Headers(HeaderBlocks.trailers(outcome, trailers, !hasHeaders), true));
            flush();
        }

        private static void check(boolean condition, String rule) {
            if (!condition) {
                throw new IllegalStateException(rule);
            }
        }

        @Override
        public boolean isReady() {
            return status == null && ServedCall.this.isReady();
        }

        @Override
        public void setOnReadyThreshold(int bytes) {
            setReadyBelow(bytes);
        }

        @Override
        public boolean isCancelled() {
            return isCancelled;
        }

        @Override
        public Attributes getAttributes() {
            return attributes;
        }

        @Override
        public @Nullable String getAuthority() {
            return authority == null ? null : authority.toString();
        }

        @Override
        public MethodDescriptor<Q, A> getMethodDescriptor() {
            return method;
        }
    }

    /** A method that answers {@code UNIMPLEMENTED}, and so neither reads nor writes a message. */
    private enum Refusal implements MethodDescriptor.Marshaller<InputStream> {
        MARSHALLER;

        static ServerMethodDefinition<InputStream, InputStream> of(String reason) {
            var method = MethodDescriptor.newBuilder(MARSHALLER, MARSHALLER)
                    .setFullMethodName("unknown")
                    .setType(MethodDescriptor.MethodType.UNKNOWN)
                    .build();
            return ServerMethodDefinition.create(method, (call, headers) -> {
                // From this trailer, a client can tell whether its compression was the reason, and choose another one.
                var trailers = new Metadata();
                trailers.put(ACCEPTED_ENCODINGS, "identity,gzip");
                call.close(Status.UNIMPLEMENTED.withDescription(reason), trailers);
                return new ServerCall.Listener<>() {};
            });
        }

        @Override
        public InputStream stream(InputStream message) {
            return message;
        }

        @Override
        public InputStream parse(InputStream message) {
            return message;
        }
    }
}
