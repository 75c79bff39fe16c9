package io.raftkv.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannelBuilder;
import io.raftkv.client.Alarm;
import io.raftkv.client.Credentials;
import io.raftkv.client.Endpoint;
import io.raftkv.client.Get;
import io.raftkv.client.KeyRange;
import io.raftkv.client.KvClient;
import io.raftkv.client.KvClientConfig;
import io.raftkv.client.Member;
import io.raftkv.client.Permission;
import io.raftkv.client.Put;
import io.raftkv.client.RequestRefusedException;
import io.raftkv.client.ctl.KvctlRun;
import io.raftkv.client.ctl.apply.ApplyCommand;
import io.raftkv.client.proto.etcdserverpb.AlarmRequest;
import io.raftkv.client.proto.etcdserverpb.AlarmType;
import io.raftkv.client.proto.etcdserverpb.MaintenanceGrpc;
import io.raftkv.server.config.ClusterStart;
import io.raftkv.server.config.Retention;
import io.raftkv.server.config.ServerConfig;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** {@code kvctl apply} with real servers. */
@Tag("slow")
class ApplyTest {
    private static final int KILLED = 137;
    private static final long QUOTA = 1 << 20;

    private final TestServers.Place first = TestServers.place("n1");
    private final List<String> lines = new CopyOnWriteArrayList<>();

    @TempDir
    Path directory;

    private TestServers servers;
    private KvClient client;
    private boolean killsAfterEachChange;
    private Endpoint given = first.endpoint();
    private UnaryOperator<List<Endpoint>> network = UnaryOperator.identity();
    private Credentials operator;
    private Runnable onLine = () -> {};

    @BeforeEach
    void start() {
        servers = new TestServers(directory);
        servers.set(new ServerConfig.Maintenance(QUOTA, Retention.EVERYTHING, Duration.ZERO, false));
        servers.form(List.of(first));
        client = TestServers.client(List.of(first));
    }

    @AfterEach
    void stop() {
        client.close();
        servers.close();
    }

    @Test
    void usersAndRolesEndAsDeclaredThoughEachRunIsKilledAfterOneChange() throws IOException {
        client.auth().addRole("old");
        client.auth().addRole("app");
        client.auth().grantPermission("app", new Permission(Permission.Type.READWRITE, KeyRange.prefix("/app/")));
        client.auth().grantPermission("app", new Permission(Permission.Type.READ, KeyRange.all()));
        client.auth().addUserWithoutPassword("gone");
        client.auth().addUserWithoutPassword("web");
        client.auth().grantRole("web", "old");
        Files.writeString(directory.resolve("secret"), "s3cret\r\n");
        String file = """
            auth: true
            roles:
              - name: app
                permissions: [{type: read, prefix: /app/}, {type: write, key: /log}]
            users:
              - {name: root, password-file: secret}
              - {name: web, roles: [app]}
            """;

        killsAfterEachChange = true;
        for (int runs = 0; runs < 20 && apply(file) == KILLED; runs++) {
            assertThat(lines).hasSize(runs + 1);
        }

        assertThat(lines)
                .containsExactly(
                        "grant write on key \"/log\" to role app",
                        "add user root",
                        "grant role root to user root",
                        "grant role app to user web",
                        "revoke role old from user web",
                        "grant read on prefix \"/app/\" to role app",
                        "revoke read on all keys from role app",
                        "delete role old",
                        "delete user gone",
                        "enable authentication",
                        "nothing to do");
        try (var root = new KvClient(config().credentials("root", "s3cret"))) {
            assertThat(root.auth().users().names()).containsExactly("root", "web");
            assertThat(root.auth().rolesOf("web").names()).containsExactly("app");
        }
        assertThat(apply("users: []")).isEqualTo(1);
        assertThat(lines.getLast()).contains("user name is empty");
    }

    @Test
    void roleThatExistsNowhereIsRefusedBeforeAnyChange() {
        client.auth().addUserWithoutPassword("web");

        assertThat(apply("users: [{name: web2, roles: [typo]}]")).isEqualTo(1);

        assertThat(lines).singleElement().asString().contains("the role 'typo' does not exist");
        assertThat(client.auth().users().names()).containsExactly("web");
    }

    @Test
    void newPasswordOfRootWithoutTheOldOneIsNamedAsTheCause() throws IOException {
        String file = "{auth: true, users: [{name: root, password-file: secret}]}";
        Files.writeString(directory.resolve("secret"), "old");
        assertThat(apply(file)).isZero();
        Files.writeString(directory.resolve("secret"), "new");

        assertThat(apply(file)).isEqualTo(1);

        assertThat(lines.getLast()).contains("give the old one with --user");
    }

    @Test
    void rootWhoHadNoPasswordCanLogInAfterAuthenticationIsEnabled() throws IOException {
        client.auth().addUserWithoutPassword("root");
        Files.writeString(directory.resolve("secret"), "s3cret");

        assertThat(apply("{auth: true, users: [{name: root, password-file: secret}]}"))
                .as("%s", lines)
                .isZero();

        try (var root = new KvClient(config().credentials("root", "s3cret"))) {
            assertThat(root.auth().status().enabled()).isTrue();
        }
    }

    @Test
    void lastUserWhoCanLogInStaysIfThePasswordOfRootCannotBeSet() throws IOException {
        operator = new Credentials("admin", "old");
        client.auth().addUser(operator);
        client.auth().addUserWithoutPassword("root");
        client.auth().grantRole("admin", "root");
        client.auth().grantRole("root", "root");
        client.auth().enable();
        Files.writeString(directory.resolve("secret"), "s3cret");

        assertThat(apply("users: [{name: root, password-file: secret}]")).isEqualTo(1);

        try (var admin = new KvClient(config().credentials("admin", "old"))) {
            assertThat(admin.auth().rolesOf("admin").names()).containsExactly("root");
        }
        assertThat(lines.getLast()).contains("'change the password of user root' had no effect");
    }

    /** Members advertise localhost by default, which is another machine for an operator who uses a tunnel. */
    @Test
    void otherClusterAtTheClientUrlOfAMemberIsNeverChanged() {
        var stranger = TestServers.place("stranger");
        servers.form(List.of(stranger));
        given = Endpoint.parse("tunnel:2379");
        // Each client is at its last endpoint, as after failures of the others.
        network = endpoints -> List.of((endpoints.getLast().equals(given) ? first : stranger).endpoint());
        try (var other = TestServers.client(List.of(stranger))) {
            other.auth().addRole("theirs");
            client.auth().addRole("ours");

            assertThat(apply("roles: []")).isZero();

            assertThat(other.auth().roles().names()).containsExactly("theirs");
            assertThat(client.auth().roles().names()).isEmpty();
        }
    }

    @Test
    void newMemberVotesBeforeTheOldOneIsRemovedThoughThatIsTheOnlyEndpoint() {
        var second = TestServers.place("n2");
        var third = TestServers.place("n3");
        var growth = CompletableFuture.supplyAsync(() -> apply(members(first, second)));
        await().until(() -> lines.stream().anyMatch(line -> line.startsWith("wait for n2 to start")));
        assertThat(lines.getLast())
                .contains(
                        " --listen-peer-urls=" + second.peerUrl(),
                        " --initial-advertise-peer-urls=" + second.peerUrl());
        servers.start(second, ClusterStart.EXISTING, List.of(first));
        assertThat(growth.join()).isZero();

        var replacement = CompletableFuture.supplyAsync(() -> apply(members(second, third)));
        await().until(() -> lines.stream().anyMatch(line -> line.startsWith("wait for n3 to start")));
        assertThat(client.memberList().members()).hasSize(3);
        servers.start(third, ClusterStart.EXISTING, List.of(first, second));
        assertThat(replacement.join()).as("%s", lines).isZero();

        try (var remaining = TestServers.client(List.of(second, third))) {
            assertThat(remaining.memberList().members())
                    .allMatch(member -> member.role() == Member.Role.VOTER)
                    .extracting(Member::name)
                    .containsExactlyInAnyOrder("n2", "n3");
        }
    }

    @Test
    void neitherADryRunNorTheFileOfAnotherClusterChangesAnything() {
        client.auth().addRole("kept");

        assertThat(apply("roles: []", "--dry-run")).isZero();
        assertThat(lines).containsExactly("delete role kept");
        assertThat(apply("roles: []\n" + members(TestServers.place("n1")))).isEqualTo(1);
        assertThat(lines.getLast()).contains("check --endpoints");
        assertThat(apply("quota-backend-bytes: 5")).isEqualTo(1);
        assertThat(lines.getLast()).endsWith("restart n1 with --quota-backend-bytes=5; it has " + QUOTA);
        assertThat(client.auth().roles().names()).containsExactly("kept");
    }

    @Test
    void alarmEndsOnlyWhenThereIsRoomAgain() {
        var random = new Random(1);
        var value = new byte[100_000];
        assertThatThrownBy(() -> {
                    while (true) {
                        random.nextBytes(value);
                        client.put(Put.of(ByteString.copyFromUtf8("k"), ByteString.copyFrom(value)));
                    }
                })
                .isInstanceOf(RequestRefusedException.class);
        await().until(() -> !client.alarmList().alarms().isEmpty());

        assertThat(apply("alarms: none\nkeep-revisions: 1")).as("%s", lines).isZero();

        assertThat(client.alarmList().alarms()).isEmpty();
        assertThatThrownBy(() -> client.get(Get.of("k").atRevision(2))).hasMessageContaining("compacted");
        assertThat(apply("alarms: none\nkeep-revisions: 1")).isZero();
        assertThat(lines.getLast()).isEqualTo("nothing to do");
        client.put("k", "fits");
    }

    @Test
    void alarmOfDifferentDataIsNeverDisarmed() {
        long id = servers.server(first).identity().memberId();
        raise(AlarmType.NOSPACE, id);
        raise(AlarmType.CORRUPT, id);

        assertThat(apply("alarms: none")).isEqualTo(1);
        assertThat(lines.getLast()).contains("has the alarm CORRUPT");
        assertThat(client.alarmList().alarms()).hasSize(2);

        // What apply sends if the second alarm is raised after it has made its plan.
        client.alarmDisarm(Alarm.Type.NOSPACE);
        assertThat(client.alarmList().alarms()).extracting(Alarm::type).containsExactly(Alarm.Type.CORRUPT);
    }

    @Test
    void neitherTheQuotaNorTheRoomOfASilentMemberIsGuessed() {
        var url = TestServers.place("n2").peerUrl().toString();
        long silent =
                client.memberAdd(List.of(url), Member.Role.LEARNER).member().id();
        raise(AlarmType.NOSPACE, silent);

        assertThat(apply("quota-backend-bytes: " + QUOTA)).isEqualTo(1);
        assertThat(lines.getLast()).contains("check the quota of member", "does not answer");
        assertThat(apply("alarms: none")).isEqualTo(1);
        assertThat(lines.getLast()).contains("NOSPACE stays", "does not answer");
        assertThat(client.alarmList().alarms()).hasSize(1);

        client.memberRemove(silent);
        assertThat(apply("alarms: none")).as("%s", lines).isZero();
    }

    @Test
    void rootWithOnlyACertificateMayBeDeclaredButIsNotLockedOut() throws IOException {
        String file = "{auth: true, users: [{name: root}, {name: admin, password-file: secret, roles: [root]}]}";
        Files.writeString(directory.resolve("secret"), "s3cret");

        assertThat(apply(file)).isEqualTo(1);
        assertThat(lines.getLast()).contains("by hand", "kvctl auth enable");
        assertThat(client.auth().status().enabled()).isFalse();

        client.auth().enable();
        operator = new Credentials("admin", "s3cret");
        assertThat(apply(file)).as("%s", lines).isZero();
    }

    @Test
    void diffPrintsThePlanAndEndsWithOneUntilItIsApplied() {
        var file = write("roles: [{name: app}]");
        Function<String, KvctlRun> kvctl = command -> KvctlRun.of(
                List.of(command, "-f", file.toString(), "--endpoints=" + first.endpoint(), "--command-timeout=1m"));

        assertThat(kvctl.apply("diff")).isEqualTo(new KvctlRun(1, List.of("add role app"), ""));
        assertThat(kvctl.apply("apply"))
                .isEqualTo(new KvctlRun(0, List.of("add role app", "as declared after 1 change"), ""));
        assertThat(kvctl.apply("diff")).isEqualTo(new KvctlRun(0, List.of(), ""));
    }

    /** Each reaction runs on the command's thread, so the file is in a known state in each round. */
    @Test
    void watchCorrectsTheClusterAndIgnoresHalfAFile() {
        var reactions = new ArrayDeque<Runnable>(List.of(
                () -> write("roles: [{name: a}]"),
                () -> {},
                () -> {},
                () -> client.auth().deleteRole("a"),
                () -> write("roles: ["),
                () -> write("roles: []"),
                () -> write("roles: [{name: a}, {name: b}]")));
        onLine = () -> {
            if (lines.getLast().endsWith("add role b")) {
                throw new CancellationException();
            }
            Objects.requireNonNullElse(reactions.poll(), () -> {}).run();
        };

        assertThat(apply("roles: [{name: half}]", "--watch", "--interval=0.001s"))
                .isEqualTo(KILLED);

        assertThat(lines)
                .map(line -> line.replaceFirst("^\\S+Z ", "").replaceFirst(".*(not valid YAML).*", "$1"))
                .containsExactly(
                        "the file counts if it is still the same in the next round",
                        "the file has changed",
                        "add role a",
                        "as declared",
                        "add role a",
                        "not valid YAML",
                        "the file has changed",
                        "add role b");
    }

    @Test
    void watchDoesNotPrintAStepThatIsLeftLikeOneThatIsDone() {
        onLine = () -> {
            if (lines.size() == 2) {
                throw new CancellationException();
            }
        };

        apply("quota-backend-bytes: " + 2 * QUOTA, "--watch", "--interval=0.001s");

        assertThat(lines.getLast()).contains("Z not as declared: ", "--quota-backend-bytes");
    }

    private void raise(AlarmType type, long member) {
        var channel = ManagedChannelBuilder.forAddress(
                        first.clientUrl().host(), first.clientUrl().port())
                .usePlaintext()
                .build();
        try {
            var _ = MaintenanceGrpc.newBlockingStub(channel)
                    .alarm(AlarmRequest.newBuilder()
                            .setAction(AlarmRequest.AlarmAction.ACTIVATE)
                            .setMemberID(member)
                            .setAlarm(type)
                            .build());
        } finally {
            channel.shutdownNow();
        }
    }

    private static String members(TestServers.Place... places) {
        return Stream.of(places)
                .map(place -> "  - {name: " + place.name() + ", peer-urls: ['" + place.peerUrl() + "']}\n")
                .collect(Collectors.joining("", "members:\n", ""));
    }

    private KvClientConfig config() {
        return KvClientConfig.of(List.of(first.endpoint())).requestTimeout(Duration.ofMinutes(1));
    }

    private Path write(String declaration) {
        try {
            return Files.writeString(directory.resolve("cluster.yaml"), declaration);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private int apply(String declaration, String... flags) {
        Path file = write(declaration);
        var command = new ApplyCommand(
                () -> List.of(given),
                (endpoints, user) -> {
                    var config = KvClientConfig.of(network.apply(endpoints)).requestTimeout(Duration.ofSeconds(10));
                    var login = user == null ? operator : user;
                    return new KvClient(login == null ? config : config.credentials(login.user(), login.password()));
                },
                InputStream.nullInputStream());
        var output = new PrintWriter(Writer.nullWriter()) {
            @Override
            public void println(String line) {
                lines.add(line);
                onLine.run();
                if (killsAfterEachChange && !line.matches("nothing to do|kvctl .*")) {
                    throw new CancellationException();
                }
            }
        };
        return new CommandLine(command)
                .registerConverter(Duration.class, text -> Duration.parse("PT" + text))
                .setOut(output)
                .setErr(output)
                .setExecutionExceptionHandler((failure, line, parsed) -> {
                    assertThat(failure).isInstanceOf(CancellationException.class);
                    return KILLED;
                })
                .execute(Stream.concat(Stream.of("-f", file.toString(), "--wait=2m"), Stream.of(flags))
                        .toArray(String[]::new));
    }
}
