package io.raftkv.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannelBuilder;
import io.raftkv.client.Member;
import io.raftkv.raft.internal.storage.RaftStorage;
import io.raftkv.raft.storage.Identity;
import io.raftkv.raft.storage.NioDisk;
import io.raftkv.raft.storage.StorageOptions;
import io.raftkv.raft.transport.PeerSecurity;
import io.raftkv.server.TestServers.Place;
import io.raftkv.server.config.ClusterStart;
import io.raftkv.server.config.StartRefusedException;
import io.raftkv.server.members.Bootstrap;
import io.raftkv.server.members.PeerClient;
import io.raftkv.server.proto.NewcomerRequest;
import io.raftkv.server.proto.PeerDiscoveryGrpc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members that have lost their data are refused, and can be rebuilt. All servers run in this JVM. */
@Tag("slow")
class LostDataTest {

    @TempDir
    Path directory;

    private TestServers servers;
    private Place first;
    private List<Place> initialMembers;

    @BeforeEach
    void form() throws IOException {
        servers = new TestServers(directory);
        first = TestServers.place("n1");
        initialMembers = List.of(first, TestServers.place("n2"), TestServers.place("n3"));
    }

    @AfterEach
    void close() {
        servers.close();
    }

    @Test
    void whoHasLostItsDataMayNotGoOnAsTheSameMember() throws IOException {
        servers.form(initialMembers);
        var wiped = initialMembers.getLast();
        var rebuilding =
                "--rebuild-from-peers=" + servers.server(wiped).identity().hexMemberId();
        servers.stop(wiped);

        delete(servers.dataDir(wiped));
        assertThatThrownBy(() -> servers.start(wiped, ClusterStart.NEW, initialMembers))
                .isInstanceOf(StartRefusedException.class)
                .hasMessageContaining("is empty")
                .hasMessageContaining(rebuilding);
        assertThatThrownBy(() -> servers.start(wiped, ClusterStart.EXISTING, initialMembers))
                .isInstanceOf(StartRefusedException.class)
                .hasMessageContaining("has already been running")
                .hasMessageContaining(rebuilding);
    }

    @Test
    void aFounderWithoutDataTakesNoPartUntilAMajorityOfTheFoundersHasAnswered() throws Exception {
        servers.form(initialMembers);
        var wiped = initialMembers.getLast();
        initialMembers.forEach(servers::stop);
        delete(servers.dataDir(wiped));

        // The two servers with data are a majority, but one of them may not know everything that the third one did.
        var starting = servers.startLater(wiped, ClusterStart.NEW, initialMembers);
        servers.start(first, ClusterStart.NEW, initialMembers);
        assertThatThrownBy(() -> starting.get(2, TimeUnit.SECONDS))
                .isInstanceOfAny(TimeoutException.class, ExecutionException.class);
        servers.start(initialMembers.get(1), ClusterStart.NEW, initialMembers);

        assertThatThrownBy(() -> starting.get(2, TimeUnit.MINUTES))
                .cause()
                .isInstanceOf(StartRefusedException.class)
                .hasMessageContaining("has already been running");
    }

    @Test
    void whoHasLostItsDataIsRefusedAgainAfterItHasWaited() throws Exception {
        servers.form(initialMembers);
        var wiped = initialMembers.getLast();
        try (var client = TestServers.client(List.of(first))) {
            client.memberList(); // so that the first server knows who has been running
        }
        initialMembers.forEach(servers::stop);
        delete(servers.dataDir(wiped));
        // Data of a release that did not remember the participants.
        for (var other : without(wiped)) {
            Files.delete(servers.dataDir(other).resolve("raft/participants"));
        }

        var waiting = servers.startLater(wiped, ClusterStart.NEW, initialMembers);
        await().until(() -> Files.exists(servers.dataDir(wiped).resolve("raft/identity")));
        servers.start(first, ClusterStart.NEW, initialMembers);
        assertThatThrownBy(() -> waiting.get(2, TimeUnit.MINUTES)).hasMessageContaining("has already been running");
        servers.start(initialMembers.get(1), ClusterStart.NEW, initialMembers);

        assertThatThrownBy(() -> servers.start(wiped, ClusterStart.NEW, initialMembers))
                .isInstanceOf(StartRefusedException.class)
                .hasMessageContaining("has already been running");
    }

    @Test
    void whoHasTakenPartIsRememberedInDataOfAnEarlierRelease() throws IOException {
        servers.form(initialMembers);
        try (var client = TestServers.client(List.of(first))) {
            client.memberList(); // so that the first server knows who has been running
        }
        var own = servers.server(first).identity();
        var others = without(first).stream()
                .map(place -> servers.server(place).identity().memberId())
                .toList();
        initialMembers.forEach(servers::stop);
        var raft = servers.dataDir(first).resolve("raft");
        Files.delete(raft.resolve("participants"));

        servers.start(first, ClusterStart.NEW, initialMembers);
        servers.stop(first);

        var owner = new Identity(own.clusterId(), own.memberId());
        try (var storage = RaftStorage.open(NioDisk.open(raft), owner, StorageOptions.DEFAULTS)) {
            assertThat(others).allMatch(storage.participants()::contains);
        }
    }

    @Test
    void whoHasLostItsDataIsRefusedEvenIfMembersOfAnEarlierReleaseLetItTakePart() throws IOException {
        servers.form(initialMembers);
        try (var client = TestServers.client(List.of(first))) {
            client.memberList(); // so that the first server knows who has been running
        }
        var wiped = initialMembers.getLast();
        var identity = servers.server(wiped).identity();
        initialMembers.forEach(servers::stop);
        delete(servers.dataDir(wiped));
        var config = servers.config(wiped, ClusterStart.NEW, initialMembers);
        var survey = new Bootstrap(config, new PeerClient(new PeerSecurity.Plaintext()), reason -> {})
                .askInitialMembers(identity);
        without(wiped).forEach(place -> servers.start(place, ClusterStart.NEW, initialMembers));

        var takesPart = CompletableFuture.<Void>completedFuture(null);
        assertThatThrownBy(() -> Objects.requireNonNull(survey).await(takesPart, reason -> {}))
                .isInstanceOf(StartRefusedException.class)
                .hasMessageContaining("has already been running");
    }

    @Test
    void withoutItsLogAMemberDoesNotStart() throws IOException {
        servers.form(List.of(first));
        servers.stop(first);
        delete(servers.dataDir(first).resolve("raft"));

        assertThatThrownBy(() -> servers.start(first, ClusterStart.NEW, List.of(first)))
                .isInstanceOf(StartRefusedException.class)
                .hasMessageContaining("its directory raft is missing");
    }

    @Test
    void whoIsRebuiltIsANewMemberWithAllTheData() throws IOException {
        servers.form(initialMembers);
        var damaged = initialMembers.getLast();
        long formerId = servers.server(damaged).identity().memberId();
        try (var client = TestServers.client(without(damaged))) {
            client.put("a", "1");
            servers.stop(damaged);

            var rebuild = new ClusterStart.Rebuilding(formerId, ClusterStart.EXISTING);
            var rebuilt = servers.start(damaged, rebuild, initialMembers);

            long id = rebuilt.identity().memberId();
            assertThat(id).isNotEqualTo(formerId);
            TestServers.awaitRole(client, id, Member.Role.VOTER);
            assertThat(client.memberList().members())
                    .hasSize(3)
                    .extracting(Member::id)
                    .doesNotContain(formerId);
            try (var there = TestServers.client(List.of(damaged))) {
                assertThat(there.get("a").count()).isEqualTo(1);
            }
            assertThat(names(servers.dataDir(damaged)))
                    .anyMatch(name -> name.startsWith("damaged-"))
                    .doesNotContain("claim");

            servers.stop(damaged);
            servers.start(damaged, rebuild, initialMembers);
            assertThat(servers.server(damaged).identity().memberId()).isEqualTo(id);
        }
    }

    @Test
    void whoRunsIsNotRebuilt() {
        servers.form(initialMembers);
        long id = servers.server(first).identity().memberId();
        assertThatThrownBy(() ->
                        servers.start(first, new ClusterStart.Rebuilding(id, ClusterStart.EXISTING), initialMembers))
                .isInstanceOf(StartRefusedException.class)
                .hasMessageContaining("another server is running at " + first.peerUrl());

        // The request of a server with a copy of the flags, which cannot reach that URL and so has noticed nothing.
        var request = NewcomerRequest.newBuilder()
                .setName(first.name())
                .addPeerUrls(first.peerUrl().toString())
                .setClaim(1)
                .setReplacedId(id)
                .build();
        var other = initialMembers.getLast().peerUrl();
        var channel = ManagedChannelBuilder.forAddress(other.host(), other.port())
                .usePlaintext()
                .build();
        try {
            assertThatThrownBy(() -> PeerDiscoveryGrpc.newBlockingStub(channel).replace(request))
                    .hasMessageContaining("member " + Long.toHexString(id) + " is still running");
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void onlyTheMemberThatIsReachedThereIsRebuilt() throws IOException {
        servers.form(initialMembers);
        var lost = initialMembers.getLast();
        long other = servers.server(first).identity().memberId();
        servers.stop(lost);
        delete(servers.dataDir(lost));

        assertThatThrownBy(() ->
                        servers.start(lost, new ClusterStart.Rebuilding(other, ClusterStart.EXISTING), initialMembers))
                .isInstanceOf(StartRefusedException.class)
                .hasMessageContaining("use the id of this server's member");
        assertThat(names(servers.dataDir(lost))).noneMatch(name -> name.startsWith("damaged-"));
    }

    @Test
    void whoHasLostItsDataAndItsAddressIsToldToRegisterTheNewOneFirst() {
        servers.form(initialMembers);
        var lost = initialMembers.getLast();
        long id = servers.server(lost).identity().memberId();
        servers.stop(lost);
        var moved = TestServers.place("elsewhere");
        var rebuild = new ClusterStart.Rebuilding(id, ClusterStart.EXISTING);

        assertThatThrownBy(() -> servers.start(moved, rebuild, without(lost)))
                .isInstanceOf(StartRefusedException.class)
                .hasMessageContaining(
                        "kvctl member update " + Long.toHexString(id) + " --peer-urls=" + moved.peerUrl());

        try (var client = TestServers.client(without(lost))) {
            client.memberUpdate(id, List.of(moved.peerUrl().toString()));
            long newId = servers.start(moved, rebuild, without(lost)).identity().memberId();
            TestServers.awaitRole(client, newId, Member.Role.VOTER);
        }
    }

    private List<Place> without(Place one) {
        return initialMembers.stream().filter(place -> !place.equals(one)).toList();
    }

    private static List<String> names(Path directory) throws IOException {
        try (var files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).toList();
        }
    }

    private static void delete(Path directory) throws IOException {
        try (var files = Files.walk(directory)) {
            for (var file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
