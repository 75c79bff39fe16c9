package io.raftkv.server.api.json;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Headers;
import io.raftkv.client.proto.etcdserverpb.ClusterGrpc;
import io.raftkv.client.proto.etcdserverpb.KVGrpc;
import io.raftkv.client.proto.etcdserverpb.WatchGrpc;
import io.raftkv.raft.internal.http2.ServerStreams;
import io.raftkv.raft.sim.internal.FuzzTarget;
import io.raftkv.server.api.flow.ChargedConnection;
import io.raftkv.server.budget.MemoryAccount;
import io.raftkv.server.budget.MemoryBudget;
import io.raftkv.server.observe.HttpEndpoints;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A client sends an arbitrary request, once with HTTP/1.1 and once with HTTP/2. The parts of an input are the lines of the head,
 * and the body. Each service answers with an empty message.
 */
class DamagedRequestTest implements FuzzTarget {

    private static final String TXN = """
            {"compare": [{"key": "Zm9v", "target": "VERSION", "result": "GREATER", "version": "-1"}],
             "success": [{"requestPut": {"key": "Zm9v", "value": "YmFy", "prev_kv": true}},
                         {"requestTxn": {"failure": [{"request_range": {"key": "AA==", "limit": 1e3}}]}}],
             "unknown": {"a": [null, 0.5, "\\u00e4"]}}
            """;

    /** Stands for the length of the body. */
    private static final String LENGTH = "#";

    private static final int MAX_MESSAGE_BYTES = 1_000;
    private static final List<Integer> STATUSES = List.of(200, 400, 403, 404, 413, 429, 501);
    private static final Pattern FINAL_STATUS = Pattern.compile("(?m)^HTTP/1.1 ([2-5]\\d\\d) ");
    private static final HttpApi API = new HttpApi(
            new HttpEndpoints(Map.of()),
            new JsonMethods(Stream.of(
                            KVGrpc.getServiceDescriptor(),
                            WatchGrpc.getServiceDescriptor(),
                            ClusterGrpc.getServiceDescriptor())
                    .map(DamagedRequestTest::service)
                    .toList()),
            MAX_MESSAGE_BYTES);

    @Test
    void completeRequestIsAnsweredAndReturnsItsMemory(@TempDir Path directory) throws Exception {
        tryOut(directory);
    }

    @Test
    void pathWithASpaceIsRefusedAndDoesNotFailTheHttp2Connection(@TempDir Path directory) throws Exception {
        assertThat(check(post("kv/ put", "", "{}"), directory)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"1e3000000", "\"1e3000000\"", "1e-3000000"})
    void numberWithAHugeExponentIsRefusedWithoutComputingIt(String id, @TempDir Path directory) throws Exception {
        assertThat(check(post("cluster/member/remove", "", "{\"ID\": " + id + "}"), directory))
                .isFalse();
    }

    @Override
    public List<byte[]> seeds(Path directory) {
        return List.of(
                post("kv/txn", "", TXN),
                post(
                        "cluster/member/update?a",
                        "\nhost: h\norigin: http://h\ngrpc-metadata-a: b\nauthorization: t",
                        "{\"ID\": 1e10, \"peerURLs\": [\"a\"]}"),
                post("watch", "\nexpect: 100-continue", "{\"create_request\": {\"filters\": [\"NOPUT\", 1]}} {}"),
                "POST /v3/kv/put HTTP/1.1\ntransfer-encoding: chunked~@~2\r\n{}\r\n0\r\n\r\n".getBytes(UTF_8));
    }

    private static byte[] post(String path, String headers, String body) {
        return ("POST /v3/" + path + " HTTP/1.1\ncontent-length: " + LENGTH + headers + SEPARATOR + body)
                .getBytes(UTF_8);
    }

    @Override
    public boolean accepts(byte[] input, Path directory) {
        var connection = new EmbeddedChannel();
        connection.freezeTime();
        var allocator = new UnpooledByteBufAllocator(false);
        connection.config().setAllocator(allocator);
        var budget = new MemoryBudget(MAX_ALLOCATED_BYTES, connection.eventLoop());
        var account = ChargedConnection.addTo(connection, budget);
        askWithHttp2(Request.of(input), connection, account);
        var http1 = new Http1(connection, account);
        int status = http1.ask(Request.of(input));
        if (connection.isOpen() && http1.isBetweenRequests) {
            assertThat(http1.ask(Request.of(post("kv/put", "", "{}"))))
                    .as("the status of the next request")
                    .isEqualTo(200);
        }
        connection.finishAndReleaseAll();
        assertThat(budget.usedBytes())
                .as("bytes in the budget after the connection was closed")
                .isZero();
        assertThat(allocator.metric().usedHeapMemory() + allocator.metric().usedDirectMemory())
                .as("bytes in buffers")
                .isZero();
        return status == 200;
    }

    private record Request(List<String> head, String body) {
        static Request of(byte[] input) {
            var parts = FuzzTarget.split(input, 2);
            String body = parts.size() < 2 ? "" : new String(parts.getLast(), ISO_8859_1);
            String head = new String(parts.getFirst(), ISO_8859_1).replace(LENGTH, Integer.toString(body.length()));
            return new Request(List.of(head.split("\n", -1)), body);
        }
    }

    private static void askWithHttp2(Request request, EmbeddedChannel connection, MemoryAccount account) {
        var headers = new DefaultHttp2Headers(/* validate= */ true, /* validateValues= */ true, 8);
        try {
            String[] start = request.head().getFirst().replace(" HTTP/1.1", "").split(" ", 2);
            headers.method(start[0]).path(start[1]);
            request.head().stream()
                    .skip(1)
                    .map(line -> line.split(": ", 2))
                    .forEach(field -> headers.add(field[0], field[1]));
        } catch (Exception notHttp2) {
            return; // the HTTP/2 layer would have refused these headers
        }
        var response = new Http2Response(new ArrayList<>());
        var exchange = API.http2(headers, response, connection, account);
        exchange.onData(Unpooled.copiedBuffer(request.body(), ISO_8859_1), true);
        connection.runPendingTasks();
        exchange.onEnd();
        assertThat(response.statuses()).as("the status with HTTP/2").hasSize(1).isSubsetOf(STATUSES);
    }

    private record Http2Response(List<Integer> statuses) implements ServerStreams.Response {
        @Override
        public void readBody() {}

        @Override
        public void sendHeaders(Http2Headers headers) {
            statuses.add(headers.getInt(":status"));
        }

        @Override
        public void sendData(ByteBuf data, boolean isLast, Runnable sent) {
            data.release();
            sent.run();
        }
    }

    /** Sends requests, and learns from the server's decoder where they end. */
    private static final class Http1 extends ChannelInboundHandlerAdapter {
        private final EmbeddedChannel connection;
        private boolean needsAnswer;
        private boolean isBetweenRequests;

        Http1(EmbeddedChannel connection, MemoryAccount account) {
            this.connection = connection;
            var handlers = new ArrayList<>(API.http1(account));
            handlers.add(handlers.size() - 1, this);
            handlers.forEach(connection.pipeline()::addLast);
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            isBetweenRequests = message instanceof LastHttpContent;
            needsAnswer |=
                    isBetweenRequests || ((HttpObject) message).decoderResult().isFailure();
            context.fireChannelRead(message);
        }

        /** Returns the status of the first response; 0 if there is none. */
        int ask(Request request) {
            byte[] bytes = (String.join("\r\n", request.head()) + "\r\n\r\n" + request.body()).getBytes(ISO_8859_1);
            connection.writeInbound(connection.alloc().buffer().writeBytes(bytes, 0, bytes.length - 1));
            isBetweenRequests = false; // unless the last byte completes a request
            if (connection.isOpen()) {
                connection.writeInbound(connection.alloc().buffer().writeByte(bytes[bytes.length - 1]));
            }
            var text = new StringBuilder();
            connection.outboundMessages().forEach(part -> text.append(((ByteBuf) part).toString(ISO_8859_1)));
            connection.releaseOutbound();
            var line = FINAL_STATUS.matcher(text);
            int status = line.find() ? Integer.parseInt(line.group(1)) : 0;
            if (needsAnswer || !connection.isOpen()) {
                assertThat(status).as("the status in the response \"%s\"", text).isIn(STATUSES);
            }
            return status;
        }
    }

    private static ServerServiceDefinition service(ServiceDescriptor descriptor) {
        var service = ServerServiceDefinition.builder(descriptor);
        descriptor.getMethods().forEach(method -> service.addMethod(answering(method)));
        return service.build();
    }

    private static <Q, A> ServerMethodDefinition<Q, A> answering(MethodDescriptor<Q, A> method) {
        return ServerMethodDefinition.create(method, (call, headers) -> {
            call.request(2 * MAX_MESSAGE_BYTES);
            return new ServerCall.Listener<>() {
                @Override
                public void onHalfClose() {
                    call.sendHeaders(new Metadata());
                    call.sendMessage(method.parseResponse(InputStream.nullInputStream()));
                    call.close(Status.OK, new Metadata());
                }
            };
        });
    }
}
