package io.raftkv.jepsen.sequence.clients;

import static io.raftkv.jepsen.sequence.ScenarioFailure.require;
import static io.raftkv.jepsen.sequence.ScenarioFailure.requireEqual;
import static io.raftkv.jepsen.sequence.ScenarioFailure.requireRefusal;
import static java.util.Objects.requireNonNull;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.grpc.Channel;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.raftkv.client.Delete;
import io.raftkv.client.Get;
import io.raftkv.client.KvClient;
import io.raftkv.client.Previous;
import io.raftkv.client.Put;
import io.raftkv.client.RequestRefusedException;
import io.raftkv.client.Txn;
import io.raftkv.client.proto.etcdserverpb.AuthGrpc;
import io.raftkv.client.proto.etcdserverpb.AuthUserListRequest;
import io.raftkv.client.proto.etcdserverpb.AuthenticateRequest;
import io.raftkv.jepsen.model.Accounts;
import io.raftkv.jepsen.sequence.KvCluster;
import io.raftkv.jepsen.sequence.SequenceRun;
import io.raftkv.jepsen.sequence.VirtualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Checks which tokens and calls a server accepts, and what its audit log records. */
record AccessSteps(SequenceRun run, TestedStore store) {
    private static final List<String> TOKENS =
            List.of("HS256", "ES256", "simple", "simple", "EdDSA", "RS256", "simple");
    private static final Duration TOKEN_TTL = Duration.ofSeconds(4);
    private static final String FIRST_AUDITED = "k/ab";
    private static final int CALLS = 30;

    static List<String> serverFlags(SequenceRun run) throws Exception {
        String method = TOKENS.get(Math.floorMod(run.seed(), TOKENS.size()));
        var generator = KeyPairGenerator.getInstance(
                Map.of("EdDSA", "Ed25519", "RS256", "RSA").getOrDefault(method, "EC"));
        generator.initialize(Map.of("EdDSA", 255, "RS256", 1024).getOrDefault(method, 256));
        byte[] key = generator.generateKeyPair().getPrivate().getEncoded();
        String pem = "-----BEGIN %1$s-----\n%2$s\n-----END %1$s-----\n"
                .formatted("PRIVATE KEY", Base64.getEncoder().encodeToString(key));
        String jwt = "--auth-token=jwt,sign-method=%s,ttl=%ds,priv-key=%s"
                .formatted(method, TOKEN_TTL.toSeconds(), Files.writeString(run.newPath("token.pem"), pem));
        String tokens = method.equals("simple") ? "--auth-token-ttl=" + TOKEN_TTL.toSeconds() : jwt;
        return List.of(tokens, "--audit-log-keys=" + FIRST_AUDITED + "..l");
    }

    static Path auditLog(KvCluster cluster, int server) {
        return cluster.dataOf(server).resolveSibling("audit-" + server);
    }

    /** Makes random calls as a user. The audit log must gain exactly the writes that concern the audited keys. */
    void calls(Accounts model, String user) throws IOException {
        int server = run.pick(TestedStore.SERVERS);
        String password = requireNonNull(requireNonNull(model.users().get(user)).password());
        var expected = audited(server, user);
        try (var client = new KvClient(store.config(List.of(server)).credentials(user, password));
                var impostor = new KvClient(store.config(List.of(server)).credentials(user, password + "x"))) {
            requireRefusal(
                    "a login with a wrong password", () -> impostor.auth().rolesOf(user));
            requireEqual(
                    "the roles that " + user + " reads",
                    Set.copyOf(client.auth().rolesOf(user).names()),
                    model.rolesOf(user));
            requireRefusal("the list of users for " + user, client.auth()::users);
            for (int i = 0; i < CALLS; i++) {
                call(client, model, user, expected);
            }
        }
        requireEqual("the calls of " + user + " in the audit log of n" + server, audited(server, user), expected);
    }

    private void call(KvClient client, Accounts model, String user, List<String> audited) {
        var range = RandomRange.of(run);
        String method = run.pick(List.of("Range", "Put", "DeleteRange", "Txn"));
        String end = method.equals("Put") ? "" : range.end();
        var previous = run.pick(List.of(Previous.values()));
        var delete = new Delete(range.keys(), previous);
        String outcome = "OK";
        try {
            switch (method) {
                case "Range" -> client.get(Get.of(range.keys()));
                case "Put" -> client.put(Put.of(range.key(), store.value()).previous(previous));
                case "Txn" -> client.txn(Txn.when().then(delete));
                default -> client.delete(delete);
            }
        } catch (RequestRefusedException refused) {
            outcome = refused.code().equals("PERMISSION_DENIED") ? "PermissionDenied" : refused.getMessage();
        }
        var keys = RandomRange.boundaries(range.key(), end);
        boolean writes = !method.equals("Range");
        boolean isDenied = (writes && !permitted(model, user, "WRITE").containsAll(keys))
                || ((!writes || previous == Previous.RETURNED)
                        && !permitted(model, user, "READ").containsAll(keys));
        String call = String.join(" ", store.keyspace, method, range.key(), end);
        requireEqual(
                call + " by " + user + ", previous pairs " + previous, outcome, isDenied ? "PermissionDenied" : "OK");
        if (writes && keys.stream().anyMatch(key -> key.compareTo(FIRST_AUDITED) >= 0)) {
            audited.add(call + " " + outcome + " " + (isDenied ? "" : store.revision()));
        }
    }

    private static List<String> permitted(Accounts model, String user, String type) {
        return model.rolesOf(user).stream()
                .flatMap(role -> model.roles().getOrDefault(role, Set.of()).stream())
                .filter(grant -> grant.type().contains(type))
                .flatMap(grant -> RandomRange.boundaries(grant.key(), grant.rangeEnd()).stream())
                .toList();
    }

    private List<String> audited(int server, String user) throws IOException {
        VirtualTime.sleep(Duration.ofMillis(200)); // the log is written in the background
        var calls = new ArrayList<String>();
        for (String line : Files.readAllLines(auditLog(store.cluster, server))) {
            require(!line.matches(".*(secret|password of).*"), "the audit log has a value or a password: " + line);
            var call = JsonParser.parseString(line).getAsJsonObject();
            var request = call.getAsJsonObject("request");
            boolean isRepeated = text(call, "outcome").equals("Unavailable");
            if (text(call, "user").equals(user) && !text(call, "method").equals("Authenticate") && !isRepeated) {
                var keys = request.has("operations")
                        ? request.getAsJsonArray("operations").get(0)
                        : request;
                calls.add(text(call, "keyspace", "method") + " " + text(keys.getAsJsonObject(), "key", "range_end")
                        + " " + text(call, "outcome", "revision"));
            }
        }
        return calls;
    }

    private static String text(JsonObject json, String... names) {
        var values =
                Stream.of(names).map(name -> json.has(name) ? json.get(name).getAsString() : "");
        return String.join(" ", values.toList());
    }

    /** Uses gRPC directly, because the library replaces a token that is refused. */
    void tokens() {
        var security = InsecureChannelCredentials.create();
        var server = store.cluster.endpoint(run.pick(TestedStore.SERVERS));
        var channel = Grpc.newChannelBuilderForAddress(server.host(), server.port(), security)
                .build();
        var login = AuthenticateRequest.newBuilder().setName("root").setPassword(KvCluster.ROOT.password());
        String token =
                stub(channel, store.keyspace, "").authenticate(login.build()).getToken();
        var own = stub(channel, store.keyspace, token);
        VirtualTime.sleep(TOKEN_TTL.dividedBy(2));
        requireValid("after half of its TTL", own, true);
        requireValid("in the first keyspace", stub(channel, "", token), store.keyspace.isEmpty());
        var damaged = new StringBuilder(token).replace(token.length() - 12, token.length() - 4, "AAAAAAAA");
        requireValid("with a wrong signature", stub(channel, store.keyspace, damaged.toString()), false);
        VirtualTime.sleep(TOKEN_TTL.multipliedBy(3).dividedBy(4));
        requireValid("in use after its TTL, which only a simple token survives", own, !token.contains("."));
        VirtualTime.sleep(TOKEN_TTL.plusMillis(100));
        requireValid("that was unused for its TTL", own, false);
        token = stub(channel, store.keyspace, "").authenticate(login.build()).getToken();
        store.client.auth().changePassword(KvCluster.ROOT);
        requireValid("from before a change of the password", stub(channel, store.keyspace, token), false);
        channel.shutdownNow();
    }

    private static AuthGrpc.AuthBlockingStub stub(Channel channel, String keyspace, String token) {
        var headers = new Metadata();
        Map.of("raftkv-keyspace", keyspace, "token", token).forEach((name, value) -> {
            if (!value.isEmpty()) {
                headers.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value);
            }
        });
        return AuthGrpc.newBlockingStub(channel).withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private static void requireValid(String which, AuthGrpc.AuthBlockingStub stub, boolean expected) {
        String outcome = "accepted";
        try {
            var _ = stub.userList(AuthUserListRequest.getDefaultInstance());
        } catch (StatusRuntimeException failed) {
            outcome = failed.toString().replaceFirst(".*(invalid auth token|auth store is old)", "refused");
        }
        requireEqual("a call with a token " + which, outcome, expected ? "accepted" : "refused");
    }
}
