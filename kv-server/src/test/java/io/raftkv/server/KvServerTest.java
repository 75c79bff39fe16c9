package io.raftkv.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftkv.client.KvClient;
import io.raftkv.client.KvClientConfig;
import io.raftkv.common.FreePorts;
import io.raftkv.common.tls.SelfSigned;
import io.raftkv.raft.internal.transport.PeerTlsPolicy;
import io.raftkv.raft.transport.PeerSecurity;
import io.raftkv.server.config.AuthSettings;
import io.raftkv.server.config.ClientConnections;
import io.raftkv.server.config.ClientSecurity;
import io.raftkv.server.config.ClusterStart;
import io.raftkv.server.config.InitialCluster;
import io.raftkv.server.config.InitialMember;
import io.raftkv.server.config.KeyspaceSettings;
import io.raftkv.server.config.LogLevel;
import io.raftkv.server.config.RequestLimits;
import io.raftkv.server.config.RequestLogs;
import io.raftkv.server.config.ServerCommand;
import io.raftkv.server.config.ServerConfig;
import io.raftkv.server.config.ServerTimers;
import io.raftkv.server.config.StartRefusedException;
import io.raftkv.server.config.Url;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KvServerTest {

    private static final ServerTimers TIMERS =
            new ServerTimers(Duration.ofMillis(50), Duration.ofMillis(500), Duration.ofMinutes(10));

    @TempDir
    Path directory;

    @Test
    void whatWasPutIsThereAfterARestart() throws Exception {
        var config = config("n1", freePorts(2));
        try (var server = KvServer.start(config, PatientClock.SHARED);
                var client = client(config)) {
            client.put("greeting", "hello");
            assertThat(server.failure().toCompletableFuture()).isNotDone();
        }
        try (var server = KvServer.start(config, PatientClock.SHARED);
                var client = client(config)) {
            var pair = Objects.requireNonNull(client.get("greeting").first());
            assertThat(pair.value().toStringUtf8()).isEqualTo("hello");
            assertThat(client.get("greeting").header().memberId())
                    .isEqualTo(server.identity().memberId());
        }
    }

    @Test
    void healthIsReadFromTheClientPort() throws Exception {
        var config = config("n1", freePorts(2));
        try (var server = KvServer.start(config, PatientClock.SHARED)) {
            var health = URI.create(config.client().listen().getFirst() + "/health");

            await().untilAsserted(
                            () -> assertThat(get(health).body()).isEqualTo("{\"health\":\"true\",\"reason\":\"\"}"));
            assertThat(get(health.resolve("/metrics")).body()).contains("raftkv_build_info");
            assertThat(server.identity().members()).hasSize(1);
        }
    }

    /** Dashboards and alerts depend on these names. Others may be added. */
    @Test
    void pagesAndMetricsOfRelease34057d1AreStillThere() throws Exception {
        var config = config("n1", freePorts(2));
        try (var server = KvServer.start(config, PatientClock.SHARED)) {
            var root = URI.create(config.client().listen().getFirst() + "/");

            assertThat(get(root.resolve("/version")).body())
                    .contains("\"etcdserver\"", "\"etcdcluster\"", "\"raftkv\"");
            assertThat(get(root.resolve("/health")).body()).contains("\"health\"", "\"reason\"");
            assertThat(get(root.resolve("/metrics")).body().lines().map(line -> line.split("[{ ]", 2)[0]))
                    .contains("""
                    etcd_disk_wal_fsync_duration_seconds_bucket etcd_mvcc_db_total_size_in_bytes
                    etcd_mvcc_db_total_size_in_use_in_bytes etcd_server_has_leader etcd_server_is_leader
                    etcd_server_leader_changes_seen_total etcd_server_proposals_applied_total
                    etcd_server_proposals_committed_total process_cpu_seconds_total process_max_fds process_open_fds
                    process_resident_memory_bytes process_start_time_seconds
                    """.strip().split("\\s+"))
                    .contains("""
                    raft_applied_index raft_apply_entries_count raft_apply_entries_sum raft_commit_index
                    raft_elections_total raft_first_log_index raft_force_seconds_count raft_force_seconds_sum
                    raft_force_writes_count raft_force_writes_sum raft_has_leader raft_is_leader
                    raft_last_log_index raft_leader_changes_total raft_queue_size raft_snapshots_given_up_total
                    raft_snapshots_installed_total raft_snapshots_sent_bytes_total raft_snapshots_sent_total
                    raft_term raft_voters raftkv_build_info raftkv_db_bytes raftkv_disk_free_bytes raftkv_log_bytes
                    """.strip().split("\\s+"));
            assertThat(server.failure().toCompletableFuture()).isNotDone();
        }
    }

    @Test
    void everyMemberKnowsTheOthersClientUrls() throws Exception {
        var ports = freePorts(6);
        var members = List.of(
                new InitialMember("n1", url(ports.get(1))),
                new InitialMember("n2", url(ports.get(3))),
                new InitialMember("n3", url(ports.get(5))));
        var servers = new ArrayList<KvServer>();
        var starts = new ArrayList<CompletableFuture<KvServer>>();
        try (var client = new KvClient(KvClientConfig.of("127.0.0.1:" + ports.get(0)))) {
            for (int i = 0; i < members.size(); i++) {
                var config = config("n" + (i + 1), ports.get(2 * i), ports.get(2 * i + 1), members);
                starts.add(CompletableFuture.supplyAsync(() -> KvServer.start(config, PatientClock.SHARED)));
            }
            starts.forEach(start -> servers.add(start.join()));
            await().ignoreExceptions()
                    .untilAsserted(() -> assertThat(client.memberList().members())
                            .extracting(member -> member.name() + "=" + member.clientUrls())
                            .containsExactlyInAnyOrder(
                                    "n1=[" + url(ports.get(0)) + "]",
                                    "n2=[" + url(ports.get(2)) + "]",
                                    "n3=[" + url(ports.get(4)) + "]"));
        } finally {
            servers.forEach(KvServer::close);
        }
    }

    @Test
    void aDirectoryThatIsInUseOrAnothersIsRefused() throws Exception {
        var ports = freePorts(4);
        var config = config("n1", ports);
        try (var server = KvServer.start(config, PatientClock.SHARED)) {
            assertThatThrownBy(() -> KvServer.start(config, PatientClock.SHARED))
                    .isInstanceOf(StartRefusedException.class)
                    .hasMessageContaining(config.dataDir().toString());
            assertThat(server.identity().name()).isEqualTo("n1");
        }
        var other = new ServerConfig(
                "n2",
                config.dataDir(),
                config.client(),
                config.peer(),
                config.peerSecurity(),
                new ClientSecurity.Plaintext(),
                ClientConnections.DEFAULTS,
                new InitialCluster(
                        List.of(new InitialMember("n2", config.peer().listen().getFirst())),
                        "token",
                        ClusterStart.NEW,
                        false,
                        Set.of()),
                config.timers(),
                config.limits(),
                config.logKeeping(),
                config.metricsUrls(),
                config.logLevel(),
                config.faultInjection(),
                ServerConfig.Maintenance.DEFAULTS,
                AuthSettings.DEFAULTS,
                null,
                RequestLogs.DEFAULTS,
                KeyspaceSettings.DEFAULTS,
                PeerTlsPolicy.DEFAULT,
                null);
        assertThatThrownBy(() -> KvServer.start(other, PatientClock.SHARED))
                .isInstanceOf(StartRefusedException.class)
                .hasMessageContaining("belongs to member");
    }

    @Test
    void aPortInUseIsNamedBeforeADataDirectoryIsFounded() throws Exception {
        var ports = freePorts(2);
        var config = config("n1", ports);
        var flags = List.of("--listen-client-urls", "--listen-peer-urls");
        for (int i = 0; i < ports.size(); i++) {
            var port = ports.get(i);
            try (var taken = new ServerSocket(port, 1, InetAddress.getByName("127.0.0.1"))) {
                assertThatThrownBy(() -> KvServer.start(config, PatientClock.SHARED))
                        .isInstanceOf(StartRefusedException.class)
                        .hasMessageStartingWith("port " + taken.getLocalPort() + " is in use (" + flags.get(i)
                                + " http://127.0.0.1:" + port + ")");
            }
            assertThat(config.dataDir()).doesNotExist();
        }
    }

    /** The data would fix the members, although the operator may correct them, too. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "--listen-client-urls=https://CLIENT --cert-file=missing --key-file=missing",
                "--listen-client-urls=https://CLIENT --cert-file=CERT --key-file=KEY --trusted-ca-file=missing",
                "--listen-peer-urls=https://PEER --peer-cert-file=missing --peer-key-file=KEY --peer-trusted-ca-file=CERT",
                "--auth-token=jwt,sign-method=HS256,priv-key=missing"
            })
    void firstStartThatIsRefusedForAFileLeavesNoData(String flags) throws IOException {
        var ports = freePorts(2);
        var certificate = directory.resolve("cert");
        var key = directory.resolve("key");
        SelfSigned.create("CN=n1", List.of("127.0.0.1"), Duration.ofDays(1)).write(certificate, key);
        var arguments = Stream.of(
                        ("--data-dir=DATA --listen-client-urls=http://CLIENT --listen-peer-urls=http://PEER " + flags)
                                .split(" "))
                .map(flag -> flag.replace("CLIENT", "127.0.0.1:" + ports.get(0))
                        .replace("PEER", "127.0.0.1:" + ports.get(1))
                        .replace("=CERT", "=" + certificate)
                        .replace("=KEY", "=" + key)
                        .replace("=DATA", "=" + directory.resolve("data")))
                .toList();
        var config = ServerCommand.parse(arguments, Map.of(), new PrintWriter(Writer.nullWriter()));

        assertThatThrownBy(() -> KvServer.start(config.orElseThrow(), PatientClock.SHARED)
                        .close())
                .hasMessageContaining("missing");
        assertThat(directory.resolve("data")).doesNotExist();
    }

    @Test
    void aPeerPortInUseIsNamedAndNothingIsLeftOpen() throws Exception {
        var ports = freePorts(2);
        var config = config("n1", ports);
        KvServer.start(config, PatientClock.SHARED).close();
        try (var taken = new ServerSocket(ports.get(1), 1, InetAddress.getByName("127.0.0.1"))) {
            assertThatThrownBy(() -> KvServer.start(config, PatientClock.SHARED))
                    .isInstanceOf(StartRefusedException.class)
                    .hasMessageStartingWith("port " + taken.getLocalPort() + " is in use (--listen-peer-urls)");
        }
        KvServer.start(config, PatientClock.SHARED).close();
    }

    @Test
    void aDataDirectoryThatCannotBeMadeIsRefused() throws Exception {
        var config = config("n1", freePorts(2));
        Files.createDirectories(config.dataDir().getParent());
        Files.writeString(config.dataDir(), "a file, not a directory");

        assertThatThrownBy(() -> KvServer.start(config, PatientClock.SHARED))
                .isInstanceOf(StartRefusedException.class)
                .hasMessageContaining(config.dataDir().toString());
    }

    private ServerConfig config(String name, List<Integer> ports) {
        return config(name, ports.get(0), ports.get(1), List.of(new InitialMember(name, url(ports.get(1)))));
    }

    private ServerConfig config(String name, int clientPort, int peerPort, List<InitialMember> members) {
        var client = List.of(url(clientPort));
        var peer = List.of(url(peerPort));
        return new ServerConfig(
                name,
                directory.resolve("data").resolve(name),
                new ServerConfig.Urls(client, client),
                new ServerConfig.Urls(peer, peer),
                new PeerSecurity.Plaintext(),
                new ClientSecurity.Plaintext(),
                ClientConnections.DEFAULTS,
                new InitialCluster(members, "token", ClusterStart.NEW, false, Set.of()),
                TIMERS,
                RequestLimits.DEFAULTS,
                ServerConfig.LogKeeping.DEFAULTS,
                List.of(),
                LogLevel.INFO,
                ServerConfig.FaultInjection.DISABLED,
                ServerConfig.Maintenance.DEFAULTS,
                AuthSettings.DEFAULTS,
                null,
                RequestLogs.DEFAULTS,
                KeyspaceSettings.DEFAULTS,
                PeerTlsPolicy.DEFAULT,
                null);
    }

    private static KvClient client(ServerConfig config) {
        var url = config.client().listen().getFirst();
        return new KvClient(KvClientConfig.of(url.host() + ":" + url.port())
                .dialTimeout(Duration.ofMinutes(1))
                .requestTimeout(Duration.ofMinutes(1)));
    }

    private static Url url(int port) {
        return new Url(Url.Scheme.HTTP, "127.0.0.1", port);
    }

    private static List<Integer> freePorts(int count) {
        return FreePorts.pick(count);
    }

    private static HttpResponse<String> get(URI uri) throws Exception {
        return HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
    }
}
