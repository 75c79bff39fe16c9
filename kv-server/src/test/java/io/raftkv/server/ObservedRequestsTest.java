package io.raftkv.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonParser;
import io.raftkv.client.KvClient;
import io.raftkv.client.KvClientConfig;
import io.raftkv.client.ctl.KvctlRun;
import io.raftkv.client.internal.ServerPort;
import io.raftkv.server.audit.SlowRequests;
import io.raftkv.server.config.ServerCommand;
import io.raftkv.server.config.StartRefusedException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a whole server tells its operator about requests. */
class ObservedRequestsTest {

    private static final String PUT = "grpc_method=\"Put\"";

    @TempDir
    Path directory;

    private final TestServers.Place place = TestServers.place("alone");

    @Test
    void callsWithGrpcAndJsonAreCountedByTheirOutcome() throws IOException {
        try (var server = start();
                var client = TestServers.client(List.of(place))) {
            client.put("a", "1");
            post("kv/put", "{'key':'Yg==','value':'Mg=='}", "");
            post("kv/put", "{'value':'Mg=='}", "");
            post("lease/grant", "{'TTL':600}", "");

            await().untilAsserted(() -> {
                var metrics = Scrape.of(place);
                assertThat(metrics.text())
                        .contains("grpc_server_handled_total{grpc_code=\"OK\",grpc_method=\"Put\","
                                + "grpc_service=\"etcdserverpb.KV\",grpc_type=\"unary\"} 2.0");
                assertThat(metrics.sum("grpc_server_handled_total", PUT, "InvalidArgument"))
                        .isEqualTo(1);
                assertThat(metrics.values("grpc_server_handled_total", PUT, "Unavailable"))
                        .containsExactly(0.0);
                assertThat(metrics.sum("grpc_server_started_total", PUT)).isEqualTo(3);
                assertThat(metrics.sum("grpc_server_handling_seconds_bucket", PUT, "+Inf"))
                        .isEqualTo(3);
                assertThat(metrics.sum("etcd_network_client_grpc_received_bytes_total"))
                        .isGreaterThanOrEqualTo(15);
                assertThat(metrics.sum("etcd_network_client_grpc_sent_bytes_total"))
                        .isPositive();
                assertThat(metrics.sum("etcd_disk_backend_commit_duration_seconds_count"))
                        .isPositive();
                assertThat(metrics.sum("etcd_server_quota_backend_bytes"))
                        .isGreaterThan(metrics.sum("raftkv_db_bytes"));
                assertThat(metrics.values("etcd_server_proposals_pending")).containsExactly(0.0);
                assertThat(metrics.sum("raftkv_leases")).isEqualTo(1);
                assertThat(metrics.sum("raftkv_setting_info", "flag=\"election-timeout\",value=\"500\""))
                        .isEqualTo(1);
                assertThat(metrics.sum("raftkv_client_requests_per_second", "address=\"127.0.0.1\""))
                        .isPositive();
            });
            assertThat(server.failure().toCompletableFuture()).isNotDone();
        }
    }

    @Test
    void withAuthenticationOnlyRootLearnsTheUsersAndAddressesOfClients() throws IOException {
        try (var server = start("--bcrypt-cost=4")) {
            kvctl("user", "add", "root:secret");
            kvctl("user", "add", "ann:secret");
            kvctl("auth", "enable");
            kvctl("--user=ann:secret", "member", "list");

            assertThat(metricsFor("")).contains("raftkv_requests_per_second").doesNotContain("\"ann\"", "127.0.0.1");
            assertThat(metricsFor("ann")).doesNotContain("\"ann\"", "127.0.0.1");
            await().untilAsserted(() -> {
                kvctl("--user=ann:secret", "member", "list");
                assertThat(metricsFor("root")).contains("user=\"ann\"", "address=\"127.0.0.1\"");
            });
            assertThat(server.failure().toCompletableFuture()).isNotDone();
        }
    }

    @Test
    void usersOfAKeyspaceAreHiddenEvenIfDefaultIsOpen() throws IOException {
        try (var server = start("--bcrypt-cost=4")) {
            kvctl("keyspace", "add", "events", "--replicas=1");
            kvctl("--keyspace=events", "user", "add", "root:secret");
            kvctl("--keyspace=events", "auth", "enable");
            kvctl("--keyspace=events", "--user=root:secret", "get", "key");

            assertThat(metricsFor("")).contains("keyspace=\"events\"").doesNotContain("events/root");
            assertThat(server.failure().toCompletableFuture()).isNotDone();
        }
    }

    private String metricsFor(String user) throws IOException {
        var config = KvClientConfig.of(List.of(place.endpoint())).requestTimeout(Duration.ofMinutes(1));
        try (var client = new KvClient(user.isEmpty() ? config : config.credentials(user, "secret"))) {
            if (!user.isEmpty()) {
                client.status(place.endpoint());
            } // logs in
            return new ServerPort(place.endpoint(), Optional.empty(), Duration.ofMinutes(1)).page("/metrics", client);
        }
    }

    @Test
    void theAuditLogTellsWhoDeletedKeysAndKeepsNoSecret() throws IOException {
        var file = directory.resolve("audit.jsonl");
        String token;
        try (var server = start("--audit-log-path=" + file, "--bcrypt-cost=4");
                var client = TestServers.client(List.of(place))) {
            client.put("a", "secret value");
            client.get("a");
            await().until(() -> post("auth/user/add", "{'name':'root','password':'secret'}", "")
                    .contains("header"));
            post("auth/role/add", "{'name':'root'}", "");
            post("auth/user/grant", "{'user':'root','role':'root'}", "");
            post("auth/enable", "{}", "");
            token = JsonParser.parseString(post("auth/authenticate", "{'name':'root','password':'secret'}", ""))
                    .getAsJsonObject()
                    .get("token")
                    .getAsString();
            post("kv/deleterange", "{'key':'YQ==','range_end':'Yg=='}", "");
            post("kv/deleterange", "{'key':'YQ==','range_end':'Yg==','prev_kv':true}", token);
            assertThat(server.failure().toCompletableFuture()).isNotDone();
        }

        var lines = Files.readAllLines(file);
        assertThat(String.join("\n", lines))
                .doesNotContain("secret", token, "\"Range\"")
                .contains("\"Authenticate\"");
        assertThat(lines.get(lines.size() - 2))
                .contains("\"method\":\"DeleteRange\"", "user name is empty")
                .doesNotContain("\"user\"");
        assertThat(lines.getLast()
                        .replaceAll("\"time\":\"[^\"]+Z\",|(?<=127.0.0.1):\\d+", "")
                        .replace('"', '\''))
                .isEqualTo("{'user':'root','address':'127.0.0.1','method':'DeleteRange',"
                        + "'request':{'key':'a','range_end':'b'},'outcome':'OK','revision':3,'deleted':1}");
    }

    @Test
    void theAuditLogNamesARestoredKeyspaceAndItsSettings() {
        var file = directory.resolve("audit.jsonl");
        var backup = directory.resolve("backup").toString();
        try (var server = start("--audit-log-path=" + file)) {
            kvctl("snapshot", "save", backup);
            kvctl("keyspace", "restore", "events", backup, "--replicas=1");
            kvctl("keyspace", "set", "events", "--rate=7");
            assertThat(server.failure().toCompletableFuture()).isNotDone();
        }

        assertThat(file)
                .content()
                .containsPattern("\"Restore\",\"request\":\\{\"name\":\"events\",\"replicas\":1.*\"outcome\":\"OK\"")
                .contains("\"Set\",\"request\":{\"name\":\"events\",\"rate\":7}")
                .doesNotContain("blob");
    }

    @Test
    void theAuditLogNamesWhoWasDeniedARestore() {
        var file = directory.resolve("audit.jsonl");
        var backup = directory.resolve("backup").toString();
        try (var server = start("--audit-log-path=" + file)) {
            kvctl("snapshot", "save", backup);
            kvctl("user", "add", "root:p");
            kvctl("user", "add", "shop:p");
            kvctl("auth", "enable");

            var denied = KvctlRun.of(List.of(
                    "--endpoints=" + place.endpoint(),
                    "--command-timeout=60s",
                    "--user=shop:p",
                    "keyspace",
                    "restore",
                    "events",
                    backup));

            assertThat(denied.err()).contains("permission denied");
            assertThat(server.failure().toCompletableFuture()).isNotDone();
        }

        assertThat(file)
                .content()
                .containsPattern("\"user\":\"shop\".*\"Restore\".*\"PermissionDenied\"")
                .doesNotContain("\"Log\"");
    }

    /** Repeats the command until the server is ready for it. */
    private void kvctl(String... command) {
        var words = new ArrayList<>(List.of("--endpoints=" + place.endpoint(), "--command-timeout=60s"));
        words.addAll(List.of(command));
        await().untilAsserted(() -> assertThat(KvctlRun.of(words)).returns(0, KvctlRun::code));
    }

    @Test
    void aRequestBeyondTheLimitIsLoggedWithItsKeyAndItsClient() {
        try (var logged = new LoggedLines(SlowRequests.class);
                var server = start("--warning-unary-request-duration=1ns");
                var client = TestServers.client(List.of(place))) {
            await().untilAsserted(() -> {
                client.put("a\nb", "secret");
                assertThat(logged.lines())
                        .anySatisfy(line -> assertThat(line)
                                .startsWith("slow request: Put took ")
                                .contains("consensus=", "\"address\":\"127.0.0.1:", "request={\"key\":\"a\\nb\"}")
                                .doesNotContain("secret"));
            });
            assertThat(server.failure().toCompletableFuture()).isNotDone();
        }
    }

    @Test
    void anUnusableAuditLogRefusesTheStartBeforeDataIsWritten() {
        var path = "--audit-log-path=" + directory.resolve("audit");
        Map.of(
                        "--audit-log-path=" + directory.resolve("missing/audit"),
                        "cannot write it",
                        "--audit-log-methods=Delete",
                        "DeleteRange",
                        "--audit-log-keys=b..a",
                        "FROM before TO",
                        "--audit-log-maxbackup=0",
                        "at least 1")
                .forEach((flag, reason) -> assertThatThrownBy(() -> start(path, flag))
                        .isInstanceOf(StartRefusedException.class)
                        .hasMessageStartingWith(flag.split("=", 2)[0])
                        .hasMessageContaining(reason));
        assertThat(directory.resolve("data")).doesNotExist();
    }

    private KvServer start(String... more) {
        var flags = new ArrayList<>(List.of(
                "--data-dir=" + directory.resolve("data"),
                "--listen-client-urls=" + place.clientUrl(),
                "--listen-peer-urls=" + place.peerUrl(),
                "--heartbeat-interval=10",
                "--election-timeout=500"));
        flags.addAll(List.of(more));
        return KvServer.start(
                ServerCommand.parse(flags, Map.of(), new PrintWriter(new StringWriter()))
                        .orElseThrow(),
                PatientClock.SHARED);
    }

    private String post(String path, String json, String token) throws IOException {
        var call = (HttpURLConnection)
                URI.create(place.clientUrl() + "/v3/" + path).toURL().openConnection();
        try {
            if (!token.isEmpty()) {
                call.setRequestProperty("Authorization", token);
            }
            call.setDoOutput(true);
            call.getOutputStream().write(json.replace('\'', '"').getBytes(UTF_8));
            var body =
                    call.getResponseCode() == HttpURLConnection.HTTP_OK ? call.getInputStream() : call.getErrorStream();
            return new String(body.readAllBytes(), UTF_8);
        } finally {
            call.disconnect();
        }
    }
}
