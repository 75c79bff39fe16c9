package io.raftkv.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftkv.client.Credentials;
import io.raftkv.client.Member;
import io.raftkv.client.ctl.KvctlRun;
import io.raftkv.raft.transport.PeerSecurity;
import io.raftkv.server.TestServers.Place;
import io.raftkv.server.config.ClusterStart;
import io.raftkv.server.config.StartRefusedException;
import io.raftkv.server.config.Url;
import io.raftkv.server.members.PeerClient;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Servers whose flags are set to {@code auto} find their place. All servers run in this JVM. */
@Tag("slow")
class AutomaticPlaceTest {

    /** Turns on the tests that run only at night. */
    static final String SLOW = "raftkv.place.all";

    private static final ClusterStart REBUILDING = new ClusterStart.RebuildingIfLost(ClusterStart.AUTO, Duration.ZERO);

    @TempDir
    Path directory;

    private final Place first = TestServers.place("n1");
    private final Place second = TestServers.place("n2");
    private final Place third = TestServers.place("n3");
    private final List<Place> all = List.of(first, second, third);
    private final List<Starting> starts = new ArrayList<>();
    private TestServers servers;

    /** A server that may wait for ever. */
    private record Starting(Thread thread, CompletableFuture<KvServer> result) {
        KvServer server() throws Exception {
            return result.get(2, TimeUnit.MINUTES);
        }

        long id() throws Exception {
            return server().identity().memberId();
        }

        void stop() throws InterruptedException {
            thread.interrupt();
            thread.join();
            var _ = result.thenAccept(KvServer::close);
        }
    }

    @BeforeEach
    void prepare() {
        servers = new TestServers(directory);
    }

    @AfterEach
    void close() throws InterruptedException {
        for (var start : starts) {
            start.stop();
        }
        servers.close();
    }

    @Test
    void twoNewServersWaitForTheSilentOneThatHasTheData() throws Exception {
        long cluster = servers.start(first, ClusterStart.AUTO, List.of(first))
                .identity()
                .clusterId();
        try (var client = TestServers.client(List.of(first))) {
            client.put("a", "1");
        }
        servers.stop(first);

        var joiningMembers = List.of(start(second, REBUILDING, all), start(third, REBUILDING, all));
        awaitReason(second, "start [" + first.peerUrl() + "]");
        awaitReason(third, "start [" + first.peerUrl() + "]");
        assertThat(page(second, "/livez")).isEqualTo("200 ok\n");
        servers.start(first, ClusterStart.AUTO, all);

        try (var client = TestServers.client(List.of(second, third))) {
            for (var joiningMember : joiningMembers) {
                assertThat(joiningMember.server().identity().clusterId()).isEqualTo(cluster);
                TestServers.awaitRole(client, joiningMember.id(), Member.Role.VOTER);
            }
            assertThat(client.get("a").count()).isEqualTo(1);
        }
    }

    @Test
    void aMemberIsReplacedOnlyIfItsDataStaysAwayAndTheFlagAllowsIt() throws Exception {
        var initialMembers =
                all.stream().map(place -> start(place, ClusterStart.AUTO, all)).toList();
        long former = initialMembers.getLast().id();
        try (var client = TestServers.client(List.of(first, second))) {
            for (var initialMember : initialMembers) {
                initialMember.server();
            }
            await().ignoreExceptions().until(() -> page(third, "/readyz").startsWith("200"));
            client.put("a", "1");
            initialMembers.getLast().stop();
            var volume = Files.move(servers.dataDir(third), directory.resolve("volume"));

            assertThatThrownBy(() -> servers.start(third, ClusterStart.AUTO, all))
                    .isInstanceOf(StartRefusedException.class)
                    .hasMessageContaining("--rebuild-from-peers=" + Long.toHexString(former));

            // The volume is mounted late.
            var patient = start(third, new ClusterStart.RebuildingIfLost(ClusterStart.AUTO, Duration.ofHours(1)), all);
            awaitReason(third, "if its volume is not mounted yet");
            for (var name : List.of("raft", "store", "member")) {
                Files.move(volume.resolve(name), servers.dataDir(third).resolve(name));
            }
            assertThat(patient.id()).isEqualTo(former);
            patient.stop();
            Files.move(servers.dataDir(third), directory.resolve("lost"));

            var misnamed = start(new Place("other", third.clientUrl(), third.peerUrl()), REBUILDING, all.subList(0, 2));
            awaitReason(third, "has the name n3");
            misnamed.stop();

            long id = start(third, REBUILDING, all).id();
            assertThat(client.memberList().members())
                    .extracting(Member::id)
                    .hasSize(3)
                    .contains(id)
                    .doesNotContain(former);
        }
    }

    @Test
    @EnabledIfSystemProperty(named = SLOW, matches = "true")
    void aServerWithoutDataWaitsIfTheClusterHasNoMajority() throws Exception {
        servers.form(List.of(first, second));
        servers.stop(second);
        Files.move(servers.dataDir(second), directory.resolve("lost"));

        start(second, REBUILDING, List.of(first));

        awaitReason(second, "lost its majority for good, see kv-server/docs/recovery.md");
        assertThat(servers.dataDir(second).resolve("member")).doesNotExist();
    }

    @Test
    @EnabledIfSystemProperty(named = SLOW, matches = "true")
    void aRemovedServerJoinsAgainAndKeepsOnlyItsLatestFormerData() throws Exception {
        servers.start(first, ClusterStart.AUTO, List.of(first));
        try (var client = TestServers.client(List.of(first))) {
            for (int removals = 0; removals < 2; removals++) {
                var server = servers.start(second, REBUILDING, List.of(first));
                TestServers.awaitRole(client, server.identity().memberId(), Member.Role.VOTER);
                client.memberRemove(server.identity().memberId());
                servers.stop(second);
            }
            long id =
                    servers.start(second, REBUILDING, List.of(first)).identity().memberId();
            TestServers.awaitRole(client, id, Member.Role.VOTER);
        }
        try (var files = Files.list(servers.dataDir(second))) {
            assertThat(files.map(file -> file.getFileName().toString().replaceAll("-.*", "")))
                    .containsExactlyInAnyOrder("member", "raft", "store", "removed");
        }
    }

    @Test
    @EnabledIfSystemProperty(named = SLOW, matches = "true")
    void aMemberIsAlsoReplacedWithTheOtherStatesOfTheCluster() throws IOException {
        servers.form(all);
        for (var state : List.of(ClusterStart.NEW, ClusterStart.EXISTING)) {
            long former = servers.server(third).identity().memberId();
            servers.stop(third);
            Files.move(servers.dataDir(third), directory.resolve("lost-" + former));

            var server = servers.start(third, new ClusterStart.RebuildingIfLost(state, Duration.ZERO), all);

            assertThat(server.identity().memberId()).isNotEqualTo(former);
            await().until(() -> page(third, "/readyz").startsWith("200"));
        }
    }

    @Test
    void newDisksFormAClusterWithOtherIds() throws IOException {
        var before = servers.start(first, ClusterStart.AUTO, List.of(first)).identity();
        servers.stop(first);
        Files.move(servers.dataDir(first), directory.resolve("lost"));

        var after = servers.start(first, ClusterStart.AUTO, List.of(first)).identity();

        assertThat(after.clusterId()).isNotEqualTo(before.clusterId());
        assertThat(after.memberId()).isNotEqualTo(before.memberId());
    }

    @Test
    void foundersWithDifferentListsFormNoCluster() {
        start(first, ClusterStart.AUTO, List.of(second));
        start(second, ClusterStart.AUTO, all);

        awaitReason(first, "would not form the same cluster");
    }

    @Test
    void aFounderThatWaitsIsAliveButNotReady() {
        start(first, ClusterStart.NEW, all);

        awaitReason(first, "waiting for the other initial members");
        assertThat(page(first, "/livez?verbose")).startsWith("200");
        assertThat(page(first, "/health"))
                .as("kvctl diagnose looks for these words")
                .startsWith("503")
                .contains("not a member yet: ");
    }

    @Test
    @EnabledIfSystemProperty(named = SLOW, matches = "true")
    void aClusterWithUsersAdmitsNoUnknownServer() {
        servers.form(List.of(first));
        try (var client = TestServers.client(List.of(first))) {
            client.auth().addUser(new Credentials("root", "secret"));
            client.auth().addRole("root");
            client.auth().grantRole("root", "root");
            client.auth().enable();
        }

        start(second, ClusterStart.AUTO, List.of(first));

        awaitReason(second, "only root can change its members");
    }

    @Test
    void aServerJoinsAClusterWithUsersOnlyAfterRootHasAddedIt() throws Exception {
        servers.start(first, ClusterStart.AUTO, List.of(first));
        var root = new Credentials("root", "secret");
        try (var client = TestServers.client(List.of(first))) {
            TestServers.awaitQuorum(client);
            client.auth().addUser(root);
            client.auth().grantRole("root", "root");
            client.auth().enable();
        }

        var joining = start(second, ClusterStart.AUTO, List.of(first));
        awaitReason(second, "kvctl member add " + second.name() + " --peer-urls=" + second.peerUrl());
        var added = KvctlRun.of(List.of(
                "--endpoints=" + first.endpoint(),
                "--command-timeout=60s",
                "--user=root:secret",
                "member",
                "add",
                second.name(),
                "--peer-urls=" + second.peerUrl()));

        assertThat(added.code()).as(added.err()).isZero();
        assertThat(joining.server().identity().clusterId())
                .isEqualTo(servers.server(first).identity().clusterId());
    }

    @Test
    @EnabledIfSystemProperty(named = SLOW, matches = "true")
    void aClusterWithUsersRebuildsAMemberByItsIdButDismissesNone() {
        servers.form(all);
        var lost = servers.server(third).identity();
        try (var client = TestServers.client(all)) {
            client.auth().addUser(new Credentials("root", "secret"));
            client.auth().grantRole("root", "root");
            client.auth().enable();
        }
        try (var client = TestServers.client(List.of(first))) {
            await().untilAsserted(
                            () -> assertThatThrownBy(() -> client.get("a")).hasMessageContaining("user name"));
        }
        servers.stop(third);
        var peers = new PeerClient(new PeerSecurity.Plaintext());

        assertThatThrownBy(() -> peers.dismiss(first.peerUrl(), lost.clusterId(), lost.memberId()))
                .hasMessageContaining("only root can change its members");
        var rebuilt = servers.start(third, new ClusterStart.Rebuilding(lost.memberId(), ClusterStart.EXISTING), all);
        assertThat(rebuilt.identity().memberId()).isNotEqualTo(lost.memberId());
    }

    @Test
    @EnabledIfSystemProperty(named = SLOW, matches = "true")
    void aRequestForAnotherClusterDismissesNoMember() {
        var member = servers.start(first, ClusterStart.AUTO, List.of(first)).identity();
        var peers = new PeerClient(new PeerSecurity.Plaintext());

        assertThatThrownBy(() -> peers.dismiss(first.peerUrl(), member.clusterId() + 1, member.memberId()))
                .hasMessageContaining("this server is " + member);
    }

    @Test
    void aServerWithAnotherTokenIsNotAdmitted() {
        servers.start(first, ClusterStart.AUTO, List.of(first));
        servers.setToken("another");

        start(second, ClusterStart.AUTO, List.of(first));

        awaitReason(second, "another --initial-cluster-token");
    }

    @Test
    @EnabledIfSystemProperty(named = SLOW, matches = "true")
    void aServerIsAdmittedOnlyAtAUrlForWhichItHasACertificate() throws Exception {
        servers = new TestServers(directory, PeerTlsTest.selfSigned(directory));
        var member = TestServers.secured(first);
        servers.start(member, ClusterStart.AUTO, List.of(member));
        var byName = new Url(Url.Scheme.HTTPS, "localhost", second.peerUrl().port());

        start(new Place("n2", second.clientUrl(), byName), ClusterStart.AUTO, List.of(member));
        start(TestServers.secured(third), ClusterStart.AUTO, List.of(member)).server();

        awaitReason(second, "check its address and its certificate");
    }

    private Starting start(Place place, ClusterStart start, List<Place> others) {
        var result = new CompletableFuture<KvServer>();
        var thread = Thread.ofPlatform().daemon().name(place.name()).start(() -> {
            try {
                result.complete(KvServer.start(servers.config(place, start, others), PatientClock.SHARED));
            } catch (RuntimeException refused) {
                result.completeExceptionally(refused);
            }
        });
        starts.add(new Starting(thread, result));
        return starts.getLast();
    }

    private static void awaitReason(Place place, String reason) {
        await().untilAsserted(() ->
                assertThat(page(place, "/readyz")).startsWith("503").contains(reason));
    }

    /** The status and the text of a page, or why there is none. */
    private static String page(Place place, String path) {
        try {
            var connection = (HttpURLConnection)
                    URI.create(place.clientUrl() + path).toURL().openConnection();
            int status = connection.getResponseCode();
            try (var body = status == 200 ? connection.getInputStream() : connection.getErrorStream()) {
                return status + " " + new String(body.readAllBytes(), StandardCharsets.UTF_8);
            }
        } catch (IOException down) {
            return down.toString();
        }
    }
}
