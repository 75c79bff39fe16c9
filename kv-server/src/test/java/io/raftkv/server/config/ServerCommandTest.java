package io.raftkv.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.raft.core.MembershipChange;
import io.raftkv.raft.internal.transport.PeerTlsPolicy;
import io.raftkv.raft.tls.TlsOptions;
import io.raftkv.raft.transport.PeerSecurity;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ServerCommandTest {

    private final StringWriter printed = new StringWriter();

    @TempDir
    Path directory;

    @Test
    void withoutFlagsItIsTheSingleMemberThatEtcdWouldBe() {
        var config = parse(Map.of());

        assertThat(config.name()).isEqualTo("default");
        assertThat(config.dataDir()).isEqualTo(Path.of("default.data"));
        assertThat(config.client().listen()).containsExactly(new Url(Url.Scheme.HTTP, "localhost", 2379));
        assertThat(config.client().advertise()).isEqualTo(config.client().listen());
        assertThat(config.peer().listen()).containsExactly(new Url(Url.Scheme.HTTP, "localhost", 2380));
        assertThat(config.cluster().members())
                .containsExactly(new InitialMember("default", new Url(Url.Scheme.HTTP, "localhost", 2380)));
        assertThat(config.cluster().token()).isEqualTo("etcd-cluster");
        assertThat(config.timers().heartbeatInterval()).isEqualTo(Duration.ofMillis(100));
        assertThat(config.timers().electionTimeout()).isEqualTo(Duration.ofSeconds(1));
        assertThat(config.limits()).isEqualTo(RequestLimits.DEFAULTS);
        assertThat(config.logKeeping()).isEqualTo(ServerConfig.LogKeeping.DEFAULTS);
        assertThat(config.cluster().start()).isEqualTo(ClusterStart.NEW);
        assertThat(config.metricsUrls()).isEmpty();
        assertThat(config.logLevel()).isEqualTo(LogLevel.INFO);
        assertThat(config.faultInjection()).isEqualTo(ServerConfig.FaultInjection.DISABLED);
    }

    @Test
    void keyspaceIsAdvertisedOnlyAtUrlsThatLeadToIt() {
        var config = parse(
                Map.of(),
                "--advertise-client-urls=http://n1.kv.example:2379",
                "--keyspace-domain=KV.example.",
                "--keyspace-urls=events=http://0.0.0.0:2479",
                "--keyspace-urls",
                "team=http://10.0.0.1:2579");
        Function<String, String> urlsOf = name -> config.keyspaces()
                .advertisedFor(name, config.client().advertise(), "n1.kv.example"::equals)
                .toString();

        assertThat(urlsOf.apply("events")).isEqualTo("[http://n1.kv.example:2479]");
        assertThat(urlsOf.apply("team")).isEqualTo("[http://10.0.0.1:2579]");
        assertThat(urlsOf.apply("other")).isEqualTo("[http://other.kv.example:2379]");
        assertThat(urlsOf.apply("n1")).isEqualTo("[]");
    }

    @Test
    void invalidSettingsForKeyspacesAreRefusedWithTheirFlag() {
        for (var flag : List.of(
                "--keyspace-urls=http://localhost:2479",
                "--keyspace-urls=Events=http://localhost:2479",
                "--keyspace-urls=events=http://localhost:2379",
                "--keyspace-domain=kv.example:2379",
                "--keyspace-domain=0.1",
                "--replace-replicas-after=0s")) {
            assertThatThrownBy(() -> parse(Map.of(), flag))
                    .isInstanceOf(StartRefusedException.class)
                    .hasMessageContaining(flag.split("=", 2)[0]);
        }
    }

    @Test
    void everyFlagIsTaken() {
        var config = parse(
                Map.of(),
                "--name=n1",
                "--data-dir",
                "data/n1",
                "--listen-client-urls=http://0.0.0.0:2379,http://[::1]:12379",
                "--advertise-client-urls=http://10.0.0.1:2379",
                "--listen-peer-urls=http://0.0.0.0:2380",
                "--initial-advertise-peer-urls=http://10.0.0.1:2380",
                "--initial-cluster=n1=http://10.0.0.1:2380,n2=http://10.0.0.2:2380",
                "--initial-cluster-state=existing",
                "--initial-cluster-token=tests",
                "--heartbeat-interval=20",
                "--election-timeout=200",
                "--max-txn-ops=7",
                "--max-learners=2",
                "--snapshot-count=10",
                "--snapshot-catchup-entries=3",
                "--max-request-bytes=1000",
                "--listen-metrics-urls=http://localhost:9090",
                "--log-level=debug",
                "--trace-file=steps.trace",
                "--enable-fault-injection");

        assertThat(config)
                .isEqualTo(new ServerConfig(
                        "n1",
                        Path.of("data/n1"),
                        new ServerConfig.Urls(
                                List.of(
                                        new Url(Url.Scheme.HTTP, "0.0.0.0", 2379),
                                        new Url(Url.Scheme.HTTP, "::1", 12379)),
                                List.of(new Url(Url.Scheme.HTTP, "10.0.0.1", 2379))),
                        new ServerConfig.Urls(
                                List.of(new Url(Url.Scheme.HTTP, "0.0.0.0", 2380)),
                                List.of(new Url(Url.Scheme.HTTP, "10.0.0.1", 2380))),
                        new PeerSecurity.Plaintext(),
                        new ClientSecurity.Plaintext(),
                        ClientConnections.DEFAULTS,
                        new InitialCluster(
                                List.of(
                                        new InitialMember("n1", new Url(Url.Scheme.HTTP, "10.0.0.1", 2380)),
                                        new InitialMember("n2", new Url(Url.Scheme.HTTP, "10.0.0.2", 2380))),
                                "tests",
                                ClusterStart.EXISTING,
                                false,
                                Set.of()),
                        new ServerTimers(Duration.ofMillis(20), Duration.ofMillis(200), Duration.ofMinutes(10)),
                        new RequestLimits(7, 1000, 2),
                        new ServerConfig.LogKeeping(10, 3),
                        List.of(new Url(Url.Scheme.HTTP, "localhost", 9090)),
                        LogLevel.DEBUG,
                        ServerConfig.FaultInjection.ENABLED,
                        ServerConfig.Maintenance.DEFAULTS,
                        AuthSettings.DEFAULTS,
                        Path.of("steps.trace"),
                        RequestLogs.DEFAULTS,
                        KeyspaceSettings.DEFAULTS,
                        PeerTlsPolicy.DEFAULT,
                        null));
    }

    @Test
    void aFlagBeatsTheEnvironmentWhichBeatsTheFile() throws Exception {
        var file = write("max-txn-ops: 1\nmax-request-bytes: 1\nheartbeat-interval: 1\n");
        var environment = Map.of("RAFTKV_MAX_TXN_OPS", "2", "RAFTKV_MAX_REQUEST_BYTES", "2");

        var config = parse(environment, "--config-file=" + file, "--max-txn-ops=3");

        assertThat(config.limits().maxTxnOps()).isEqualTo(3);
        assertThat(config.limits().maxRequestBytes()).isEqualTo(2);
        assertThat(config.timers().heartbeatInterval()).isEqualTo(Duration.ofMillis(1));
    }

    @ParameterizedTest
    @CsvSource({"--name=default", "--peer-client-cert-auth=false", "--peer-client-cert-auth"})
    void peerPortWithATrustedCaRequiresACertificate(String flag) {
        var config = parse(
                Map.of("RAFTKV_LISTEN_PEER_URLS", "https://localhost:2380"),
                "--peer-cert-file=c",
                "--peer-key-file=k",
                "--peer-trusted-ca-file=a",
                flag);

        assertThat(config.peerSecurity())
                .isEqualTo(new PeerSecurity.Tls(
                        Path.of("c"), Path.of("k"), Path.of("a"), PeerSecurity.ClientAuth.REQUIRED));
        assertThat(config.peerTls().allowsPlaintext()).isFalse();
    }

    @Test
    void peerPortWithCertificatesAcceptsPlainTextOnlyIfAllItsUrlsAreHttp() {
        var tls = new String[] {"--peer-cert-file=c", "--peer-key-file=k", "--peer-trusted-ca-file=a"};

        assertThat(parse(Map.of(), tls).peerTls().allowsPlaintext()).isTrue();
        assertThatThrownBy(() -> parse(Map.of("RAFTKV_INITIAL_ADVERTISE_PEER_URLS", "https://localhost:2380"), tls))
                .hasMessageContaining("mix http:// and https://");
    }

    @Test
    void versionsAndCipherSuitesOfTlsApplyToClientsAndMembers() {
        var flags = new String[] {
            "--cert-file=c",
            "--key-file=k",
            "--listen-client-urls=https://localhost:2379",
            "--peer-auto-tls",
            "--listen-peer-urls=https://localhost:2380",
            "--cipher-suites=TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305"
        };

        var config = parse(Map.of("RAFTKV_TLS_MAX_VERSION", "TLS1.2"), flags);

        var options = new TlsOptions(List.of("TLSv1.2"), List.of("TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256"));
        assertThat(config.clientSecurity())
                .isEqualTo(new ClientSecurity.Tls(Path.of("c"), Path.of("k"), Optional.empty(), options));
        assertThat(config.peerSecurity()).isEqualTo(new PeerSecurity.Encrypted(options));
        assertThatThrownBy(() -> parse(Map.of("RAFTKV_TLS_MIN_VERSION", "TLS1.3"), flags))
                .hasMessage("--cipher-suites has no cipher suite of TLS 1.3, but only this version is accepted");
        assertThatThrownBy(() -> parse(Map.of("RAFTKV_CIPHER_SUITES", "TLS_RSA_WITH_RC4_128_SHA"), "--auto-tls"))
                .hasMessageStartingWith(
                        "--cipher-suites 'TLS_RSA_WITH_RC4_128_SHA': newer versions of Java switch off all suites TLS_RSA_...,");
        assertThatThrownBy(() -> parse(Map.of(), "--cert-file=a", "--key-file=b", "--cipher-suites=TLS_RC4"))
                .isInstanceOf(StartRefusedException.class)
                .hasMessageStartingWith("--cipher-suites 'TLS_RC4': unknown or insecure; supported are");
    }

    @Test
    void automaticRebuildingKeepsTheStateOfTheCluster() {
        var config = parse(Map.of(), "--initial-cluster-state=auto", "--rebuild-from-peers=auto", "--rebuild-delay=5s");

        assertThat(config.cluster().start())
                .isEqualTo(new ClusterStart.RebuildingIfLost(ClusterStart.AUTO, Duration.ofSeconds(5)));
    }

    @Test
    void theSameMemberTwiceIsOneMember() {
        assertThat(InitialMember.parseList("a=http://h:1,b=http://h:2,a=http://h:1"))
                .isEqualTo(InitialMember.parseList("a=http://h:1,b=http://h:2"));
    }

    @Test
    void rebuildingBeatsTheStateOfTheCluster() {
        assertThat(parse(Map.of(), "--rebuild-from-peers=f00d", "--initial-cluster-state=existing")
                        .cluster()
                        .start())
                .isEqualTo(new ClusterStart.Rebuilding(0xf00d, ClusterStart.EXISTING));
        assertThatThrownBy(() -> parse(Map.of("RAFTKV_REBUILD_FROM_PEERS", "true")))
                .hasMessageStartingWith("--rebuild-from-peers 'true': expected the hexadecimal id");
    }

    @ParameterizedTest
    @CsvSource({
        "--name=x, KEEP_LIVING_QUORUM",
        "--strict-reconfig-check, KEEP_LIVING_QUORUM",
        "--strict-reconfig-check=true, KEEP_LIVING_QUORUM",
        "--strict-reconfig-check=false, FORCED"
    })
    void membershipChangesAreCheckedUnlessThatIsSwitchedOff(String flag, MembershipChange.Safety safety) {
        assertThat(parse(Map.of(), flag, "--initial-cluster=x=http://localhost:2380,default=http://localhost:2381")
                        .limits()
                        .memberSafety())
                .isEqualTo(safety);
    }

    @Test
    void tokensAreThoseOfEtcdsFlag() {
        assertThat(parse(Map.of()).auth()).isEqualTo(AuthSettings.DEFAULTS);
        assertThat(parse(Map.of(), "--auth-token-ttl=60").auth().tokens())
                .isEqualTo(new TokenSettings.Simple(Duration.ofMinutes(1)));
        assertThat(parse(Map.of(), "--auth-token=jwt,pub-key=a.crt,priv-key=a.key,sign-method=RS256,ttl=10m")
                        .auth()
                        .tokens())
                .isEqualTo(new TokenSettings.Jwt("RS256", Path.of("a.crt"), Path.of("a.key"), Duration.ofMinutes(10)));
    }

    @Test
    void theEnvironmentCanNameTheFile() throws Exception {
        var file = write("name: n1\nlisten-client-urls: [http://localhost:1, http://localhost:2]\n");

        var config = parse(Map.of("RAFTKV_CONFIG_FILE", file.toString()));

        assertThat(config.name()).isEqualTo("n1");
        assertThat(config.client().listen()).hasSize(2);
    }

    @Test
    void aVariableThatIsNoFlagIsRefusedWithTheNearestThatIsOne() {
        assertThatThrownBy(() -> parse(Map.of("RAFTKV_MAX_TXN_OP", "7")))
                .isInstanceOf(StartRefusedException.class)
                .hasMessage("environment variable RAFTKV_MAX_TXN_OP does not match any flag. Did you mean"
                        + " RAFTKV_MAX_TXN_OPS? Correct or unset it; see --help");
    }

    @ParameterizedTest
    @ValueSource(strings = {"HOME", "ENDPOINTS", "KEYSPACE", "CACERT", "CERT", "KEY", "USER", "PASSWORD"})
    void variablesOfOurOtherProgramsAreIgnored(String name) {
        assertThat(parse(Map.of("RAFTKV_" + name, "x")).name()).isEqualTo("default");
    }

    @ParameterizedTest
    @CsvSource({"ETCD_SNAPSHOT_COUNT, 100", "ETCD_INITIAL_CLUSTER_STATE, new", "RAFTKV_LOG_LEVEL, info"})
    void carriageReturnInAValueIsNamed(String variable, String value) {
        assertThatThrownBy(() -> parse(Map.of(variable, value + "\r")))
                .isInstanceOfSatisfying(
                        StartRefusedException.class,
                        refused -> assertThat(refused.line()).contains(value + "\\x0d", "LF line ends"));
    }

    @Test
    void dataDirectoryThatWasNotMeantLiterallyIsRefusedUnlessItExists(@TempDir Path parent) throws IOException {
        var withReturn = Map.of("RAFTKV_DATA_DIR", parent + "/d\r");
        assertThatThrownBy(() -> parse(withReturn)).hasMessageContaining("carriage return");
        assertThatThrownBy(() -> parse(Map.of("RAFTKV_DATA_DIR", "~/d"))).hasMessageContaining("only a shell replaces");

        var existing = Files.createDirectory(parent.resolve("d\r"));
        assertThat(parse(withReturn).dataDir()).isEqualTo(existing);
    }

    @Test
    void emptyDocumentsInTheFileAreIgnoredButNoSecondOne(@TempDir Path parent) throws IOException {
        var file = parent.resolve("server.yaml");
        var environment = Map.of("RAFTKV_CONFIG_FILE", file.toString());

        Files.writeString(file, "---\n# generated\n---\nname: n1\n---\n");
        assertThat(parse(environment).name()).isEqualTo("n1");

        Files.writeString(file, "name: n1\n---\nname: n2\n");
        assertThatThrownBy(() -> parse(environment)).hasMessageContaining("more than one document");
    }

    @Test
    void variablesThatKubernetesAddsForAServiceAreNotOurs() {
        assertThat(parse(Map.of(
                                "RAFTKV_SERVICE_HOST", "10.0.0.1",
                                "RAFTKV_SERVICE_PORT_CLIENT", "2379",
                                "RAFTKV_PORT", "tcp://10.0.0.1:2379",
                                "RAFTKV_PORT_2379_TCP_ADDR", "10.0.0.1",
                                "RAFTKV_PEERS_PORT_2380_TCP", "tcp://10.0.0.1:2380"))
                        .name())
                .isEqualTo("default");
    }

    @Test
    void helpAndVersionStartNothing() {
        assertThat(ServerCommand.parse(List.of("--help"), Map.of(), new PrintWriter(printed)))
                .isEmpty();
        assertThat(ServerCommand.parse(List.of("--version"), Map.of(), new PrintWriter(printed)))
                .isEmpty();
        assertThat(printed.toString())
                .contains("--initial-cluster")
                .containsPattern(
                        "raft-kv \\d+\\.\\d+.*API 3\\.7\\.0\ncommit (unknown|[0-9a-f]{12}(-dirty)?)\nbuild (unknown|\\d+)\n");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            --naem=n1                                          | unknown flag --naem: did you mean --name? see --help
            --frob                                             | unknown flag --frob; see --help
            n1                                                 | unexpected argument 'n1'; see --help
            --name                                             | --name needs a value (NAME); see --help
            --max-txn-ops=many                                 | --max-txn-ops 'many': expected a whole number
            --strict-reconfig-check=maybe                      | --strict-reconfig-check 'maybe': expected true or false
            --watch-progress-notify-interval=soon              | --watch-progress-notify-interval 'soon': expected a duration such as 500ms, 30s or 1h30m
            --watch-progress-notify-interval=9999999h          | --watch-progress-notify-interval '9999999h': expected at most 292 years
            --max-txn-ops=0                                    | --max-txn-ops 0: must be at least 1
            --bcrypt-cost=3                                    | --bcrypt-cost 3: must be between 4 and 31
            --auth-token-ttl=0                                 | --auth-token-ttl, or the ttl in --auth-token: must be at least 1 s
            --auth-token=none                                  | --auth-token 'none': expected 'simple', or 'jwt' with its options
            --auth-token=simple,ttl=5m                         | --auth-token 'simple,ttl=5m': simple tokens have no options
            --auth-token=jwt,priv-key=k                        | --auth-token 'jwt,priv-key=k': sign-method is missing, for example sign-method=RS256
            --auth-token=jwt,key=k                             | --auth-token 'jwt,key=k': 'key=k' is not one of pub-key=FILE, priv-key=FILE, sign-method=METHOD and ttl=DURATION
            --auth-token=jwt,ttl=5m,ttl=6m                     | --auth-token 'jwt,ttl=5m,ttl=6m': ttl is given twice
            --auth-token=jwt,sign-method=RS256,ttl=x           | --auth-token 'jwt,sign-method=RS256,ttl=x': ttl 'x': expected a duration such as 500ms, 30s or 1h30m
            --max-request-bytes=0                              | --max-request-bytes 0: must be between 1 and 67108864 (64 MiB)
            --max-request-bytes=3000000000                     | --max-request-bytes 3000000000: the number is too large; see --help
            --max-txn-ops=-3000000000                          | --max-txn-ops -3000000000: the number is too small; see --help
            --snapshot-count=9223372036854775808               | --snapshot-count 9223372036854775808: the number is too large; see --help
            --max-concurrent-streams=-1                        | --max-concurrent-streams -1: must be at least 1
            --auth-token-ttl=9223372036854775807               | --auth-token-ttl 9223372036854775807: must be at most 9223372036854775
            --auth-token-ttl=-9223372036854775808              | --auth-token-ttl, or the ttl in --auth-token: must be at least 1 s
            --quota-backend-bytes=2GiB                         | --quota-backend-bytes '2GiB': expected a whole number
            --auto-compaction-retention=soon                   | --auto-compaction-retention 'soon': expected a duration such as 500ms, 30s or 1h30m
            --auto-compaction-retention=5ms                    | --auto-compaction-retention 5ms: must be at least 1s, or 0
            --auto-compaction-mode=daily                       | --auto-compaction-mode 'daily': expected 'periodic' or 'revision'
            --corrupt-check-time=12                            | --corrupt-check-time '12': expected a duration such as 500ms, 30s or 1h30m
            --feature-gates=Frob=true                          | --feature-gates 'Frob=true': expected NAME=true or NAME=false, where NAME is one of CompactHashCheck, FastLeaseKeepAlive, InitialCorruptCheck, LeaseCheckpoint, LeaseCheckpointPersist, PriorityRequest, SetMemberLocalAddr, StopGRPCServiceOnDefrag, TxnModeWriteWithSharedBuffer
            --cert-file=server.crt                             | --cert-file and --key-file are both required for TLS
            --client-cert-auth                                 | --client-cert-auth needs --trusted-ca-file, the certificate authorities that sign the clients' certificates
            --client-crl-file=revoked.pem                      | --client-crl-file needs --trusted-ca-file, the certificate authorities that sign the clients' certificates
            --trusted-ca-file=ca.pem                           | --trusted-ca-file has no effect without --cert-file and --key-file: set them, too
            --auto-tls                                         | --cert-file and --auto-tls have no effect, because no URL in --listen-client-urls is https://: use https://localhost:2379
            --max-client-connections=0                         | --max-client-connections 0: must be at least 1
            --max-concurrent-streams=0                         | --max-concurrent-streams 0: must be at least 1
            --listen-client-urls=https://localhost:2379        | https://localhost:2379: https needs --cert-file and --key-file, or --auto-tls
            --listen-peer-urls=https://localhost:2380          | --listen-peer-urls https://localhost:2380: https needs --peer-cert-file, --peer-key-file and --peer-trusted-ca-file
            --peer-cert-file=x                                 | --peer-cert-file, --peer-key-file and --peer-trusted-ca-file are all required for TLS between members
            --peer-client-cert-auth                            | --peer-cert-file, --peer-key-file and --peer-trusted-ca-file are all required for TLS between members
            --listen-client-urls=unix://localhost:2379         | --listen-client-urls 'unix://localhost:2379': Unix sockets are not supported: use http://host:port
            --listen-client-urls=localhost:2379                | --listen-client-urls 'localhost:2379': expected http://host:port, such as http://10.0.0.1:2379
            --listen-client-urls=http://localhost              | --listen-client-urls 'http://localhost': expected http://host:port, such as http://10.0.0.1:2379
            --listen-client-urls=http://localhost:65536        | --listen-client-urls 'http://localhost:65536': expected http://host:port, such as http://10.0.0.1:2379
            --listen-client-urls=http://localhost:1/path       | --listen-client-urls 'http://localhost:1/path': expected http://host:port, such as http://10.0.0.1:2379
            --listen-client-urls=http://a:1,http://a:1         | --listen-client-urls 'http://a:1': this URL occurs twice
            --listen-client-urls=http://0.0.0.0:2379           | --advertise-client-urls http://0.0.0.0:2379: others cannot connect to a wildcard address; use an address or name of this machine
            --listen-metrics-urls=http://localhost:2379        | http://localhost:2379 is in both --listen-client-urls and --listen-metrics-urls: use another port
            --initial-advertise-peer-urls=http://a:1,http://a:2 | --initial-advertise-peer-urls has 2 URLs, but a member has only one peer URL
            --initial-cluster=http://localhost:2380            | --initial-cluster 'http://localhost:2380': expected name=http://host:port
            --initial-cluster=a=http://h:1,a=http://h:2        | --initial-cluster contains the name a twice: each member needs its own name and has one peer URL
            --initial-cluster=a=http://h:1,b=http://h:1        | --initial-cluster has http://h:1 for both a and b: each member needs its own peer URL
            --initial-cluster-state=old                        | --initial-cluster-state 'old': expected 'new', 'existing', 'join' or 'auto'
            --max-learners=0                                   | --max-learners 0: must be at least 1
            --snapshot-count=0                                 | --snapshot-count 0: must be at least 1
            --snapshot-catchup-entries=-1                      | --snapshot-catchup-entries -1: must not be negative
            --heartbeat-interval=0                             | --heartbeat-interval 0: must be at least 1 (milliseconds)
            --election-timeout=499                             | --election-timeout 499: must be at least 5 times --heartbeat-interval, which is 100
            --election-timeout=50001                           | --election-timeout 50001: must be at most 50000 (milliseconds)
            --log-level=loud                                   | --log-level 'loud': expected one of debug, info, warn, error
            --name=a=b                                         | --name 'a=b': must not be empty or contain '=' or ','
            """)
    void whatIsWrongIsSaidInOneLine(String flag, String message) {
        assertThatThrownBy(() -> parse(Map.of(), flag))
                .isInstanceOf(StartRefusedException.class)
                .hasMessage(message);
    }

    @Test
    void ofAFlagThatIsGivenTwiceTheLastOneWins() {
        assertThat(parse(
                                Map.of(),
                                "--max-txn-ops=1",
                                "--name=a",
                                "--max-txn-ops=2",
                                "--initial-cluster=n1=http://h:1",
                                "--name=n1",
                                "--initial-cluster=n1=http://localhost:2380")
                        .limits()
                        .maxTxnOps())
                .isEqualTo(2);
    }

    @Test
    void flagsAreReadByTheRulesOfGo() {
        var config = parse(
                Map.of(),
                "-name",
                "n1",
                "-max-txn-ops=7",
                "--strict-reconfig-check",
                "false",
                "--enable-fault-injection",
                "--initial-cluster",
                "n1=http://localhost:2380",
                "--watch-progress-notify-interval=1m1.5s");

        assertThat(config.name()).isEqualTo("n1");
        assertThat(config.limits().maxTxnOps()).isEqualTo(7);
        assertThat(config.limits().memberSafety()).isEqualTo(MembershipChange.Safety.FORCED);
        assertThat(config.faultInjection()).isEqualTo(ServerConfig.FaultInjection.ENABLED);
        assertThat(config.timers().watchProgressInterval()).isEqualTo(Duration.ofMillis(61_500));
    }

    @Test
    void aFlagWithoutItsValueDoesNotTakeTheNextFlag() {
        assertThatThrownBy(() -> parse(Map.of(), "--name", "--data-dir=x"))
                .hasMessage("--name needs a value (NAME); see --help");
    }

    @Test
    void aHostNameMayHaveAnUnderscore() {
        assertThat(parse(Map.of(), "--listen-client-urls=http://kv_1:2379/", "--advertise-client-urls=http://[::1]:1")
                        .client())
                .isEqualTo(new ServerConfig.Urls(
                        List.of(new Url(Url.Scheme.HTTP, "kv_1", 2379)), List.of(new Url(Url.Scheme.HTTP, "::1", 1))));
    }

    @Test
    void anUnsupportedFlagIsRefusedWhereverItComesFrom() throws Exception {
        var reason = "--discovery-srv 'x' is not supported: list the members in --initial-cluster";
        assertThatThrownBy(() -> parse(Map.of("RAFTKV_DISCOVERY_SRV", "x"))).hasMessage(reason);
        var file = write("discovery-srv: x\n");
        assertThatThrownBy(() -> parse(Map.of(), "--config-file", file.toString()))
                .hasMessage(reason);
    }

    @Test
    void aBadFileIsRefused() throws Exception {
        var missing = directory.resolve("missing.yaml");
        assertRefusedFile(missing, "cannot be read: no such file or directory");
        assertRefusedFile(write("name: [n1\n"), "is not valid YAML");
        assertRefusedFile(write("- n1\n"), "expected lines such as 'name: n1'");
        assertRefusedFile(write("name:\n  first: n1\n"), "'name' must have a single value");
        assertRefusedFile(
                write("naem: n1\n"),
                "--config-file contains 'naem', which does not match any flag. Did you mean name? See --help");
    }

    /** YAML would read these names as numbers, dates and truth values, and write them back in another way. */
    @ParameterizedTest
    @ValueSource(strings = {"010", "1_000", "1.10", "1e3", "0x1F", "12:30:45", "2026-01-02", "no", "On", "null-1"})
    void aNameInTheFileIsTextAsItStands(String name) throws Exception {
        var file = write("name: " + name + "\ninitial-cluster-token: " + name + "\ndata-dir: " + name + "\n");

        var config = parse(Map.of(), "--config-file=" + file);

        assertThat(config.name()).isEqualTo(name);
        assertThat(config.cluster().token()).isEqualTo(name);
        assertThat(config.dataDir()).isEqualTo(Path.of(name));
    }

    @Test
    void numbersAndTruthValuesInTheFileAreThoseOfYaml() throws Exception {
        var file =
                write("max-request-bytes: 1_000\nmax-txn-ops: '7'\nmax-learners: 010\nenable-fault-injection: yes\n");

        var config = parse(Map.of(), "--config-file=" + file);

        assertThat(config.limits()).isEqualTo(new RequestLimits(7, 1000, 10));
        assertThat(config.faultInjection()).isEqualTo(ServerConfig.FaultInjection.ENABLED);
    }

    @Test
    void theFileMayBeSavedOnWindows() throws Exception {
        var yaml = "\uFEFFname: n\u00E4 \t\r\nmax-txn-ops: 7\r\n";
        for (var encoding : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE)) {
            var file = Files.writeString(directory.resolve("raftkv.yaml"), yaml, encoding);

            // The default directory has the server's name, which is not a valid path without a UTF-8 locale.
            var config = parse(Map.of(), "--config-file=" + file, "--data-dir=data");

            assertThat(config.name()).isEqualTo("n\u00E4");
            assertThat(config.limits().maxTxnOps()).isEqualTo(7);
        }
    }

    @Test
    void aFileOfAnotherEncodingIsRefused() throws Exception {
        var latin = Files.writeString(directory.resolve("latin.yaml"), "name: n\u00E4\n", StandardCharsets.ISO_8859_1);

        assertRefusedFile(latin, "is not UTF-8 text: save it as UTF-8");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            name: n1%nlog-level:\u00A0debug   | line 2 contains a no-break space
            name:\u00A0n1                     | line 1 contains a no-break space
            name: n1\u00A0                    | line 1 contains a no-break space
            name: n1%n\u00A0log-level: debug  | line 2 contains a no-break space
            name: \u201Cn1\u201D              | line 1 contains a curly quotation mark
            """)
    void whatWasCopiedFromAWebPageIsRefused(String yaml, String message) throws Exception {
        assertRefusedFile(write(yaml.replace("%n", "\n")), message);
    }

    @Test
    void aCommentMayContainAnything() throws Exception {
        var file = write("# \u201Cn1\u201D\u00A0is the first\nname: n1 # a\u00A0b\n");

        assertThat(parse(Map.of(), "--config-file=" + file).name()).isEqualTo("n1");
    }

    private void assertRefusedFile(Path file, String message) {
        assertThatThrownBy(() -> parse(Map.of(), "--config-file=" + file))
                .isInstanceOf(StartRefusedException.class)
                .hasMessageContaining(message)
                .message()
                .hasLineCount(1);
    }

    private Path write(String yaml) throws Exception {
        return Files.writeString(directory.resolve("raftkv.yaml"), yaml);
    }

    private ServerConfig parse(Map<String, String> environment, String... arguments) {
        return ServerCommand.parse(List.of(arguments), environment, new PrintWriter(printed))
                .orElseThrow();
    }
}
