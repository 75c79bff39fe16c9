package io.raftkv.server.api.json;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.raftkv.raft.internal.http2.ServerStreams;
import io.raftkv.server.api.flow.ChargedCall;
import io.raftkv.server.api.flow.RequestGate;
import io.raftkv.server.budget.Charge;
import io.raftkv.server.budget.MemoryAccount;
import io.raftkv.server.observe.HttpConnection;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * One request for a page or with JSON, in HTTP/1.1 or HTTP/2. It collects the body as far as the budget allows, and then
 * passes it to a page or a service. Belongs to the connection's event loop.
 */
final class HttpExchange implements ServerStreams.Request {

    /** This many bytes of a body are read before memory is granted for it. Less than the window of a stream. */
    private static final int UNASKED_BYTES = 32 << 10;

    /** The objects of an exchange, and those that the parser creates for each value. */
    private static final int OWN_BYTES = 512;

    private static final int VALUE_BYTES = 128;

    private enum State {
        /** Collects the first bytes of the body. */
        QUEUED,
        WAITING_FOR_MEMORY,
        GRANTED,
        /** Has passed the request on or refused it, or has ended. */
        DONE
    }

    private final HttpApi api;
    private final HttpRequest request;
    private final ResponseWriter writer;
    private final Channel connection;
    private final Charge charge;
    private final JsonAnswer answer;

    /** Null for a page. */
    private final @Nullable JsonMethods methods;

    private final long maxBytes;
    private ByteBuf body = Unpooled.buffer(0);
    private State state = State.QUEUED;
    private long queuedBytes;
    private long grantedBytes;
    private boolean isComplete;
    private @Nullable JsonCall<?, ?> call;

    HttpExchange(HttpApi api, HttpRequest request, ResponseWriter writer, Channel connection, MemoryAccount account) {
        this.api = api;
        this.request = request;
        this.writer = writer;
        this.connection = connection;
        this.charge = account.open();
        this.answer = new JsonAnswer(writer, connection.eventLoop());
        this.methods = JsonMethods.areAt(request.uri()) ? api.methods() : null;
        this.maxBytes = methods == null ? HttpConnection.MAX_BODY_BYTES : 2L * api.maxMessageBytes();
        if (request.decoderResult().isFailure()) {
            refuseAsMalformed();
        } else if (announcedBytes() > maxBytes) {
            refuseAsTooLarge();
        } else if (!charge.queue(OWN_BYTES + sizeOfHead())) {
            refuse(ChargedCall.TOO_MANY_REQUESTS);
        } else if (HttpUtil.is100ContinueExpected(request)) {
            awaitMemory();
        }
    }

    private long sizeOfHead() {
        long bytes = request.uri().length();
        for (var header : request.headers()) {
            bytes += VALUE_BYTES / 2
                    + header.getKey().length()
                    + header.getValue().length();
        }
        return bytes;
    }

    /** The length of the body according to the headers; negative if they do not say. */
    private long announcedBytes() {
        try {
            return HttpUtil.getContentLength(request, -1L);
        } catch (NumberFormatException malformed) {
            return -1;
        }
    }

    @Override
    public void onData(ByteBuf payload, boolean isLast) {
        if (state == State.DONE) {
            return;
        }
        int bytes = payload.readableBytes();
        if (body.readableBytes() + bytes > (announcedBytes() < 0 ? maxBytes : announcedBytes())) {
            refuseAsTooLarge();
            return;
        }
        body.writeBytes(payload);
        isComplete = isLast;
        if (state == State.GRANTED) {
            charge.account().progress(bytes);
            passOnIfComplete();
        } else if (state == State.QUEUED && isLast) {
            awaitMemory();
        } else if (queue(body.readableBytes()) && state == State.QUEUED && body.readableBytes() >= UNASKED_BYTES) {
            awaitMemory();
        }
    }

    /** Sets how much of the body is queued. Returns false if it has refused the request instead. */
    private boolean queue(long bytes) {
        long more = bytes - queuedBytes;
        queuedBytes = bytes;
        if (more != 0 && !charge.queue(more)) {
            refuse(ChargedCall.TOO_MANY_REQUESTS);
            return false;
        }
        return true;
    }

    private void awaitMemory() {
        state = State.WAITING_FOR_MEMORY;
        long size = isComplete ? body.readableBytes() : announcedBytes() < 0 ? maxBytes : announcedBytes();
        grantedBytes = RequestGate.WEIGHT * size;
        var reservation = charge.acquire(grantedBytes, Charge.NO_TIMEOUT);
        if (reservation.isDone()) {
            proceed(reservation.join());
        } else if (queue(body.readableBytes())) {
            writer.setReading(isComplete); // a complete request must notice if its client disconnects
            var _ = reservation.thenAcceptAsync(this::proceed, connection.eventLoop());
        }
    }

    private void proceed(boolean isGranted) {
        if (state == State.DONE) {
            return;
        }
        if (!isGranted) {
            refuse(RequestGate.refusalOf(charge, grantedBytes));
            return;
        }
        state = State.GRANTED;
        queue(0);
        writer.setReading(true);
        passOnIfComplete();
    }

    private void passOnIfComplete() {
        charge.setReceiving(!isComplete);
        if (!isComplete) {
            return;
        }
        var bytes = body;
        charge.release(grantedBytes - (long) RequestGate.WEIGHT * body.readableBytes());
        finishRequest();
        if (methods == null) {
            var _ = HttpConnection.answer(api.pages(), request, connection)
                    .thenAcceptAsync(this::send, connection.eventLoop());
            return;
        }
        try {
            start(methods, bytes);
        } catch (StatusRuntimeException refused) {
            refuse(refused.getStatus());
        }
    }

    private void start(JsonMethods all, ByteBuf bytes) {
        var head = new JsonRequest(request);
        head.refuseOtherOrigins();
        var method = head.method(all);
        var metadata = head.metadata();
        var text = JsonMessages.text(bytes);
        long values = text.chars()
                .filter(each -> each == ',' || each == '{' || each == '[')
                .count();
        if (VALUE_BYTES * values <= UNASKED_BYTES) {
            charge.force(VALUE_BYTES * values);
        } else if (!charge.tryAcquireBeyondShare(2 * VALUE_BYTES * values)) { // protobuf parses the text a second time
            throw (2 * VALUE_BYTES * values > charge.obtainableBytes()
                            ? RequestGate.TOO_LARGE
                            : ChargedCall.TOO_MANY_REQUESTS)
                    .asRuntimeException();
        }
        var requests = new JsonMessages(method.getMethodDescriptor()).requests(text, api.maxMessageBytes());
        var started = new JsonCall<>(
                method,
                requests,
                JsonRequest.attributes(connection),
                request.headers().get(HttpHeaderNames.HOST),
                connection.eventLoop(),
                answer);
        call = started;
        started.start(metadata, charge);
    }

    private void finishRequest() {
        state = State.DONE;
        body = Unpooled.EMPTY_BUFFER;
        charge.setReceiving(false);
    }

    private void refuse(Status status) {
        finishRequest();
        charge.setSending(true);
        answer.fail(status, () -> {});
    }

    /** Also for a body that turns out not to be HTTP. */
    void refuseAsMalformed() {
        if (state != State.DONE) {
            finishRequest();
            connection.eventLoop().execute(() -> send(HttpConnection.malformed()));
        }
    }

    /** Keeps the connection, because a client that is still sending would not get the response otherwise. */
    private void refuseAsTooLarge() {
        finishRequest();
        var reason = Status.RESOURCE_EXHAUSTED.withDescription("the body has more than " + maxBytes + " bytes");
        var text = Unpooled.copiedBuffer(JsonStatus.print(reason), StandardCharsets.UTF_8);
        var response =
                new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE, text);
        response.headers().set(HttpHeaderNames.CONTENT_TYPE, HttpHeaderValues.APPLICATION_JSON);
        HttpUtil.setContentLength(response, text.readableBytes());
        connection.eventLoop().execute(() -> send(response));
    }

    private void send(FullHttpResponse response) {
        charge.force(response.content().readableBytes());
        charge.setSending(true);
        writer.head(new DefaultHttpResponse(response.protocolVersion(), response.status(), response.headers()));
        writer.content(response.content(), true, () -> {});
    }

    @Override
    public void onEnd() {
        finishRequest();
        if (call == null) {
            charge.close();
        } else {
            call.cancel();
        }
    }
}
