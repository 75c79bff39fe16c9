package io.raftkv.jepsen.workload.internal;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.grpc.Status;
import io.raftkv.client.proto.etcdserverpb.DeleteRangeRequest;
import io.raftkv.client.proto.etcdserverpb.DeleteRangeResponse;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.PutResponse;
import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.client.proto.etcdserverpb.RangeResponse;
import io.raftkv.client.proto.etcdserverpb.TxnRequest;
import io.raftkv.client.proto.etcdserverpb.TxnResponse;
import io.raftkv.jepsen.workload.Store;
import io.raftkv.raft.node.RaftNode;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * The keys of a real server through its JSON API over HTTP/1.1.
 *
 * @param server its URL, without a path
 * @param timeout how long a client waits for an answer
 */
public record JsonStore(HttpClient http, URI server, Duration timeout) implements Store {

    private static final int OK = 200;

    @Override
    public CompletableFuture<RangeResponse> range(RangeRequest request) {
        return post("range", request, RangeResponse.newBuilder()).thenApply(RangeResponse.Builder::build);
    }

    @Override
    public CompletableFuture<PutResponse> put(PutRequest request) {
        return post("put", request, PutResponse.newBuilder()).thenApply(PutResponse.Builder::build);
    }

    @Override
    public CompletableFuture<DeleteRangeResponse> deleteRange(DeleteRangeRequest request) {
        return post("deleterange", request, DeleteRangeResponse.newBuilder())
                .thenApply(DeleteRangeResponse.Builder::build);
    }

    @Override
    public CompletableFuture<TxnResponse> txn(TxnRequest request) {
        return post("txn", request, TxnResponse.newBuilder()).thenApply(TxnResponse.Builder::build);
    }

    private <B extends Message.Builder> CompletableFuture<B> post(String method, Message request, B answer) {
        try {
            var post = HttpRequest.newBuilder(server.resolve("/v3/kv/" + method))
                    .version(HttpClient.Version.HTTP_1_1)
                    .timeout(timeout)
                    .POST(HttpRequest.BodyPublishers.ofString(
                            JsonFormat.printer().print(request)));
            return http.sendAsync(post.build(), HttpResponse.BodyHandlers.ofString())
                    .handle((response, failure) -> {
                        if (response == null) {
                            throw RaftNode.causeOf(failure) instanceof ConnectException
                                    ? new NotDoneException("no connection")
                                    : new UnknownOutcomeException(String.valueOf(failure.getMessage()));
                        }
                        return read(response, answer);
                    });
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("cannot write " + request + " as JSON", e);
        }
    }

    /** An answer that cannot be read counts as an empty one, which no checker accepts. */
    private static <B extends Message.Builder> B read(HttpResponse<String> response, B answer) {
        if (response.statusCode() != OK) {
            JsonObject error = JsonParser.parseString(response.body()).getAsJsonObject();
            String text = error.get("message").getAsString();
            throw switch (Status.fromCodeValue(error.get("code").getAsInt()).getCode()) {
                case INVALID_ARGUMENT, NOT_FOUND, OUT_OF_RANGE -> new NotDoneException(text);
                default -> new UnknownOutcomeException(text);
            };
        }
        try {
            JsonFormat.parser().merge(response.body(), answer);
        } catch (InvalidProtocolBufferException unreadable) {
            answer.clear();
        }
        return answer;
    }
}
