package io.raftkv.jepsen.sequence.connections;

import static io.raftkv.jepsen.sequence.ScenarioFailure.eventually;
import static io.raftkv.jepsen.sequence.ScenarioFailure.requireEqual;

import io.netty.handler.ssl.SslContext;
import io.raftkv.client.proto.etcdserverpb.AuthenticateResponse;
import io.raftkv.client.proto.etcdserverpb.PutResponse;
import io.raftkv.client.proto.etcdserverpb.RangeResponse;
import io.raftkv.client.proto.etcdserverpb.WatchResponse;
import io.raftkv.jepsen.sequence.KvCluster;
import io.raftkv.jepsen.sequence.SequenceRun;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A client of n1 with one connection. It has a key of its own, whose value it knows. */
final class Client {
    enum Protocol {
        GRPC,
        JSON_HTTP2,
        JSON_HTTP1
    }

    /** More than the window of a stream, and less than any limit for requests. */
    static final int LARGE_BYTES = 70_000;

    final Protocol protocol;
    final boolean isForwarded;
    final Connection connection;

    /** As a field of a request. The keyspaces have the same keys, so a call that reaches the wrong one is noticed. */
    final String key;

    private final SequenceRun run;
    private final Map<String, String> headers = new HashMap<>(Map.of("host", "n1", "te", "trailers"));
    private String value = "";

    /** Connects. The three ways to select the remote keyspace take turns: by port, by header and by host name. */
    Client(SequenceRun run, @Nullable SslContext tls, Protocol protocol, boolean isForwarded) {
        this.run = run;
        this.protocol = protocol;
        this.isForwarded = isForwarded;
        this.key = "key: '" + protocol + "' ";
        int port = run.network().clientPort();
        switch (isForwarded
                ? Math.floorMod(run.seed() + List.of(Protocol.values()).indexOf(protocol), 3)
                : -1) {
            case 0 -> port = run.network().sparePort();
            case 1 -> headers.put("raftkv-keyspace", "remote");
            case 2 -> headers.put("host", "Remote.kv.example:" + port);
            default -> headers.put("host", "notkv.example");
        }
        headers.put("content-type", isGrpc() ? "application/grpc" : "application/json");
        this.connection = new Connection(1, port, tls, protocol != Protocol.JSON_HTTP1);
    }

    boolean isGrpc() {
        return protocol == Protocol.GRPC;
    }

    Client logIn() {
        headers.remove("authorization");
        var call = call(Rpc.LOGIN, "name: 'root' password: '" + KvCluster.ROOT.password() + "'")
                .expect("OK");
        headers.put(
                "authorization",
                run.pick(List.of("", "Bearer "))
                        + call.next(AuthenticateResponse.newBuilder()).getToken());
        return this;
    }

    /** Starts a call with further headers, as NAME=VALUE. An empty value removes a header. */
    Call open(Rpc rpc, String... more) {
        var all = new HashMap<>(headers);
        all.put("transfer-encoding", "chunked");
        List.of(more).forEach(header -> all.put(header.split("=", -1)[0], header.split("=", -1)[1]));
        all.values().removeIf(String::isEmpty);
        String path = isGrpc() ? "/" + rpc.method().getFullMethodName() : rpc.path();
        return connection.start(path + " " + List.of(more) + " by " + this, "POST", path, all);
    }

    Call call(Rpc rpc, String request, String... more) {
        return open(rpc, more).finish(rpc.encode(request, isGrpc()));
    }

    Call watch(String... more) {
        var call = call(Rpc.WATCH, "create_request {" + key + "}", more);
        requireEqual(
                "the refusal of a watch by " + this,
                call.next(WatchResponse.newBuilder()).getCancelReason(),
                "");
        return call;
    }

    /** Writes and returns a random value. The previous value shows that no refused write had an effect. */
    String write(int size) {
        var bytes = new byte[size / 2];
        run.random().nextBytes(bytes);
        String next = HexFormat.of().formatHex(bytes);
        var call = call(Rpc.PUT, key + "prev_kv: true value: '" + next + "'").expect("OK");
        var previous = call.next(PutResponse.newBuilder()).getPrevKv().getValue();
        if (!value.isEmpty()) {
            requireEqual("the previous value in a put by " + this, previous.toStringUtf8(), value);
        }
        value = next;
        return next;
    }

    void requireValue(Call read) {
        var pairs = read.expect("OK").next(RangeResponse.newBuilder()).getKvsList();
        var values = pairs.stream().map(pair -> pair.getValue().toStringUtf8()).toList();
        requireEqual("the values read by " + this, values, List.of(value));
    }

    /** Writes a value, reads it, and checks the window. */
    void use(int size) {
        write(size);
        requireValue(call(Rpc.RANGE, key));
        eventually(() -> connection.requireWindow(toString()));
    }

    @Override
    public String toString() {
        return protocol + " at n1 in the keyspace " + (isForwarded ? "remote" : "default");
    }
}
