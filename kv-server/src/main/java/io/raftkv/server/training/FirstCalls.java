package io.raftkv.server.training;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.protobuf.ByteString;
import io.raftkv.client.Compare;
import io.raftkv.client.Delete;
import io.raftkv.client.Endpoint;
import io.raftkv.client.Get;
import io.raftkv.client.KeyRange;
import io.raftkv.client.KvClient;
import io.raftkv.client.KvClientConfig;
import io.raftkv.client.Put;
import io.raftkv.client.Txn;
import io.raftkv.client.Watch;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;

/** What real clients begin with, one call at a time. The load of a rehearsal alone would not load the classes for these. */
final class FirstCalls {

    private static final ByteString KEY = ByteString.copyFromUtf8("first/key");
    private static final KeyRange ALL = KeyRange.prefix("first/");
    private static final ByteString LARGE = ByteString.copyFrom(new byte[100_000]);

    /** On a busy machine, a call can time out or meet an election. */
    static final int ATTEMPTS = 10;

    private FirstCalls() {}

    /** Calls the only endpoint of a client. Returns whether all calls have succeeded. */
    static boolean make(KvClient client) {
        for (int attempt = 1; attempt <= ATTEMPTS; attempt++) {
            try {
                makeOnce(client);
                makeInKeyspace(client, "rehearsal-" + attempt);
                return true;
            } catch (IOException | RuntimeException failed) {
                System.err.println("a first call of the rehearsal failed in attempt " + attempt + ": " + failed);
            }
        }
        return false;
    }

    private static void makeOnce(KvClient client) throws IOException {
        Endpoint server = client.endpoints().getFirst();
        client.status(server);
        client.memberList();
        client.alarmList();
        client.watch(Watch.of(ALL));
        long lease = client.leases().grant(Duration.ofMinutes(1)).id();
        Put put = Put.of(KEY, LARGE).lease(lease);
        for (int i = 0; i < 2; i++) { // the second one fails, as a create of an existing object does
            client.txn(Txn.when(Compare.modRevisionEquals(KEY, 0)).then(put).otherwise(Get.of(KEY)));
        }
        client.leases().keepAlive(lease);
        client.get(Get.of(KeyRange.prefix("client")).limit(10));
        client.get(Get.of(ALL).content(Get.Content.COUNT));
        client.leases().revoke(lease);
        client.put(Put.of(KEY, LARGE));
        client.delete(Delete.of(ALL));
        http(server, "GET /health", "");
        http(server, "GET /version", "");
        http(server, "GET /metrics", "");
        http(server, "POST /v3/kv/put", "{\"key\":\"a2V5\",\"value\":\"dmFsdWU=\"}");
        http(server, "POST /v3/kv/range", "{\"key\":\"a2V5\"}");
    }

    private static void makeInKeyspace(KvClient client, String name) throws IOException {
        client.keyspaces().add(name, TrainingRun.SERVERS, 0);
        try (var inKeyspace = new KvClient(KvClientConfig.of(client.endpoints()).withKeyspace(name))) {
            makeOnce(inKeyspace);
        }
    }

    private static void http(Endpoint server, String request, String body) throws IOException {
        try (var socket = new Socket(server.host(), server.port())) {
            socket.getOutputStream()
                    .write((request + " HTTP/1.1\r\nHost: rehearsal\r\nConnection: close\r\nContent-Length: "
                                    + body.length() + "\r\n\r\n" + body)
                            .getBytes(US_ASCII));
            socket.getInputStream().readAllBytes();
        }
    }
}
