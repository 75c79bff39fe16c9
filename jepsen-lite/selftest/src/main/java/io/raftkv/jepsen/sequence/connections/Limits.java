package io.raftkv.jepsen.sequence.connections;

import static io.raftkv.jepsen.sequence.ScenarioFailure.requireEqual;
import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.raftkv.client.proto.etcdserverpb.WatchResponse;
import io.raftkv.jepsen.sequence.SequenceRun;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Random small limits for the servers, and checks that each holds exactly. A lost permit makes such a check fail. */
final class Limits {
    static final String TOO_MANY = "RESOURCE_EXHAUSTED: too many requests";

    private final Map<String, Integer> values = new TreeMap<>();

    Limits(SequenceRun run) {
        values.put("request-bytes", run.random().nextInt(80_000, 100_000));
        values.put("concurrent-streams", run.random().nextInt(20, 30));
        values.put("watches-per-connection", run.random().nextInt(5, 9));
        for (String name : List.of("txn-ops", "waiting-requests", "open-streams", "client-connections")) {
            values.put(name, run.random().nextInt(9, 16)); // from 16 on, calls have a reserve
        }
        values.put("watches", of("watches-per-connection") + run.random().nextInt(1, 5));
        run.note("limits: " + values);
    }

    /** The value of {@code --max-NAME}. */
    int of(String name) {
        return requireNonNull(values.get(name));
    }

    List<String> configFile() {
        return values.keySet().stream()
                .map(name -> "max-" + name + ": " + of(name))
                .toList();
    }

    /** A call with JSON counts only as a stream of HTTP/2 until its request is complete. */
    void requireCalls(Client client) {
        int shares = client.isForwarded ? 4 : 1;
        if (client.isGrpc()) {
            fill(client, Rpc.RANGE, "key: 'a'", Math.ceilDiv(of("waiting-requests"), shares), TOO_MANY);
            fill(client, Rpc.RENEW, "ID: 7", Math.ceilDiv(of("open-streams"), shares), TOO_MANY);
        } else {
            fill(client, Rpc.RANGE, "key: 'a'", of("concurrent-streams"), "reset");
        }
    }

    private static void fill(Client client, Rpc rpc, String request, int max, String refusal) {
        var open = new ArrayList<Call>();
        while (open.size() < max) {
            open.add(client.open(rpc, "open-call=" + (open.size() + 1) + " of " + max)
                    .send(ByteString.EMPTY));
        }
        client.call(rpc, request, "open-call=one more than " + max).expect(refusal);
        open.forEach(call -> call.finish(rpc.encode(request, client.isGrpc())).expect("OK"));
    }

    /** Asks for one watch more than the client may have, and returns the open stream. */
    static Call fillWatches(Client client, int max) {
        var request = Rpc.WATCH.encode("create_request { key: 'a' }", client.isGrpc());
        var call = client.open(Rpc.WATCH).finish(ByteString.copyFrom(Collections.nCopies(max + 1, request)));
        for (int i = 1; i <= max + 1; i++) {
            boolean isRefused = call.next(WatchResponse.newBuilder()).getCanceled();
            requireEqual("whether watch " + i + " of " + max + " by " + client + " is refused", isRefused, i > max);
        }
        return call;
    }
}
