package io.raftkv.jepsen.sequence.connections;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static io.raftkv.jepsen.sequence.ScenarioFailure.eventually;
import static io.raftkv.jepsen.sequence.ScenarioFailure.requireEqual;
import static io.raftkv.jepsen.sequence.connections.Client.LARGE_BYTES;

import com.google.protobuf.ByteString;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.raftkv.client.proto.etcdserverpb.WatchResponse;
import io.raftkv.jepsen.sequence.SequenceRun;
import io.raftkv.jepsen.sequence.VirtualTime;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;

/** Steps in which the calls of one client are refused, given up, or not read. */
record BadCalls(SequenceRun run, Limits limits) {
    private static final int PADDING = 250;

    /** So many calls with a full window each use more than half of the connection's window. */
    private static final int CALLS_FOR_LEAK = 12;

    /** More than all buffers between a replica and a client hold. */
    private static final int UNREAD_EVENTS = 8;

    void refused(Client client) {
        String put = client.key + "value: '" + "x".repeat(run.random().nextInt(LARGE_BYTES)) + "'";
        client.call(Rpc.PUT, put, "authorization=").expect("INVALID_ARGUMENT: user name is empty");
        client.call(Rpc.PUT, put, "authorization=wrong.1").expect("UNAUTHENTICATED: invalid auth token");
        client.call(Rpc.PUT, put, "raftkv-keyspace=No_Name").expect("INVALID_ARGUMENT: .*invalid name");
        client.call(Rpc.PUT, put, "raftkv-keyspace=a", "host=b.kv.example").expect("INVALID_ARGUMENT: .*selects both");
        client.call(Rpc.PUT, put, "host=a.kv.example").expect(client.isForwarded ? "NOT_FOUND|INVALID" : "NOT_FOUND");
        client.call(Rpc.PUT, put + " lease: 7").expect("NOT_FOUND: requested lease not found");
        client.call(Rpc.RANGE, client.key + "revision: 999999").expect("OUT_OF_RANGE: .*future revision");
        client.open(Rpc.PUT).finish(Rpc.prefix(0, 1).concat(copyFromUtf8("{"))).expect("INVALID_ARGUMENT: the request");
        var unknown =
                new Rpc(Rpc.PUT.method().toBuilder().setFullMethodName("a/b").build(), "/v3/b");
        client.call(unknown, put).expect(client.isGrpc() ? "UNIMPLEMENTED" : "NOT_FOUND");
        var body = Rpc.PUT.encode(put, client.isGrpc());
        String malformed = client.isGrpc() ? "INTERNAL" : "INVALID_ARGUMENT";
        client.open(Rpc.PUT).finish(beginningOf(body)).expect(malformed);
        client.open(Rpc.PUT).finish(body.concat(body)).expect(malformed);
        if (client.isGrpc()) {
            client.call(Rpc.PUT, put, "grpc-encoding=snappy").expect("UNIMPLEMENTED");
            client.open(Rpc.PUT).finish(compress(body)).expect(malformed);
            client.open(Rpc.PUT, "grpc-timeout=50m").send(beginningOf(body)).expect("reset");
        } else {
            client.call(Rpc.PUT, put, "origin=http://other.example").expect("PERMISSION_DENIED");
        }
    }

    void oversized(Client client) {
        String read = "success { request_range { key: 'a' } }";
        client.call(Rpc.TXN, read.repeat(limits.of("txn-ops") + 1)).expect("INVALID_ARGUMENT: too many operations");
        client.call(Rpc.TXN, read.repeat(limits.of("txn-ops"))).expect("OK");
        int max = limits.of("request-bytes");
        client.call(Rpc.PUT, client.key + "value: '" + "x".repeat(max) + "'").expect("INVALID_ARGUMENT: .*too large");
        client.use(max - 64); // the key and the user count, too
        int maxMessage = max + (512 << 10);
        if (!client.isGrpc()) {
            var body = ByteString.copyFrom(new byte[2 * maxMessage + 1]);
            client.open(Rpc.PUT, "transfer-encoding=", "content-length=" + body.size())
                    .finish(body)
                    .expect("HTTP 413");
            return;
        }
        var tooLarge = Rpc.prefix(0, maxMessage + 1).concat(ByteString.copyFrom(new byte[LARGE_BYTES]));
        for (int i = 0; i < CALLS_FOR_LEAK; i++) {
            client.open(Rpc.PUT).send(tooLarge).expect("RESOURCE_EXHAUSTED"); // most of it arrives after the refusal
        }
        eventually(() -> client.connection.requireWindow(client.toString()));
        for (int size : List.of(maxMessage + 1, maxMessage)) {
            var body = Rpc.RANGE.encode("key: '" + "k".repeat(size - 4) + "'", true); // 4 for the tag and the length
            String outcome = size > maxMessage ? "RESOURCE_EXHAUSTED" : "OK";
            client.open(Rpc.RANGE).finish(body).expect(outcome);
            client.open(Rpc.RANGE, "grpc-encoding=gzip").finish(compress(body)).expect(outcome);
        }
    }

    /** Cancels writes that are half sent, and others at each stage of their way through the cluster. */
    void cancelled(Client client) {
        for (int rounds = 0; rounds < 8; rounds++) {
            String value = "value: '" + "x".repeat(run.pick(List.of(1, 5_000, LARGE_BYTES))) + "'";
            var halfSent = client.open(Rpc.PUT).send(beginningOf(Rpc.PUT.encode(client.key + value, client.isGrpc())));
            var complete = client.call(Rpc.PUT, "key: 'uncertain' " + value);
            VirtualTime.pauseOthers(rounds);
            complete.cancel();
            halfSent.cancel();
        }
    }

    /** Sends requests byte by byte, with padding that counts against the windows. */
    void padded(Client client) {
        var body = Rpc.RANGE
                .encode("key: '" + "k".repeat(180) + "'", client.isGrpc())
                .toByteArray();
        for (int i = 0; i < CALLS_FOR_LEAK; i++) {
            var call = client.open(Rpc.RANGE, "grpc-timeout=1M");
            for (int at = 0; at < body.length; at++) {
                var frame = new DefaultHttp2DataFrame(Unpooled.wrappedBuffer(body, at, 1), false, PADDING);
                var _ = call.stream.writeAndFlush(frame);
            }
            call.finish(ByteString.EMPTY).expect("OK");
        }
    }

    /** A stream that is not read must block no other, and lose nothing. */
    void unread(Client client) {
        var watch = client.watch();
        watch.stream.config().setAutoRead(false);
        var written = Stream.generate(() -> client.write(LARGE_BYTES))
                .limit(UNREAD_EVENTS)
                .toList();
        watch.stream.config().setAutoRead(true);
        var seen = new ArrayList<String>();
        while (seen.size() < written.size()) {
            var events = watch.next(WatchResponse.newBuilder()).getEventsList();
            events.forEach(event -> seen.add(event.getKv().getValue().toStringUtf8()));
        }
        requireEqual("the values in a slow watch by " + client, seen, written);
        watch.cancel();
        var read = client.open(Rpc.RANGE);
        read.stream.config().setAutoRead(false);
        read.finish(Rpc.RANGE.encode(client.key, client.isGrpc()));
        List.of(client.call(Rpc.RANGE, client.key), client.call(Rpc.RANGE, client.key))
                .forEach(client::requireValue);
        read.cancel();
    }

    private ByteString beginningOf(ByteString body) {
        return body.substring(0, run.random().nextInt(1, run.chance(25) ? Call.PREFIX_BYTES : body.size()));
    }

    private static ByteString compress(ByteString message) {
        var bytes = ByteString.newOutput();
        try (var gzip = new GZIPOutputStream(bytes)) {
            message.substring(Call.PREFIX_BYTES).writeTo(gzip);
        } catch (IOException impossible) {
            throw new IllegalStateException(impossible);
        }
        return Rpc.prefix(1, bytes.size()).concat(bytes.toByteString());
    }
}
