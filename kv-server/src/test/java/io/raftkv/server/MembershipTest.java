package io.raftkv.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import io.raftkv.client.KvClient;
import io.raftkv.client.KvException;
import io.raftkv.client.Member;
import io.raftkv.client.RequestRefusedException;
import io.raftkv.raft.core.MembershipChange;
import io.raftkv.raft.transport.PeerSecurity;
import io.raftkv.server.TestServers.Place;
import io.raftkv.server.config.ClusterStart;
import io.raftkv.server.config.RequestLimits;
import io.raftkv.server.config.StartRefusedException;
import io.raftkv.server.members.Bootstrap;
import io.raftkv.server.members.MemberRemovedException;
import io.raftkv.server.members.PeerClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Membership changes, from the view of clients and of servers. All servers run in this JVM. */
@Tag("slow")
class MembershipTest {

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
    void whoIsAddedAndStartedCatchesUpAndVotesByItself() throws IOException {
        servers.form(List.of(first));
        try (var client = TestServers.client(List.of(first))) {
            client.put("before", "1");
            var second = TestServers.place("n2");

            var added = client.memberAdd(List.of(second.peerUrl().toString()), Member.Role.VOTER);
            assertThat(added.member().name()).isEmpty();
            assertThat(added.member().peerUrls())
                    .containsExactly(second.peerUrl().toString());
            assertThat(added.members()).hasSize(2);

            var joined = servers.start(second, ClusterStart.EXISTING, List.of(first));
            assertThat(joined.identity().memberId()).isEqualTo(added.member().id());
            TestServers.awaitRole(client, added.member().id(), Member.Role.VOTER);
            assertThat(nameOf(client, added.member().id())).isEqualTo("n2");
            try (var there = TestServers.client(List.of(second))) {
                assertThat(Objects.requireNonNull(there.get("before").first())
                                .value()
                                .toStringUtf8())
                        .isEqualTo("1");
            }

            servers.stop(second);
            servers.start(second, ClusterStart.EXISTING, List.of());
            TestServers.awaitQuorum(client);
            client.put("after", "the restart, without asking other members");
        }
    }

    @Test
    void aServerThatNobodyAddedIsToldToAddIt() throws IOException {
        servers.form(List.of(first));
        var stranger = TestServers.place("n2");

        assertThatThrownBy(() -> servers.start(stranger, ClusterStart.EXISTING, List.of(first)))
                .isInstanceOf(StartRefusedException.class)
                .hasMessageContaining("has the peer URL " + stranger.peerUrl())
                .hasMessageContaining("kvctl member add --peer-urls=" + stranger.peerUrl())
                .hasMessageContaining("n1=" + first.peerUrl())
                .message()
                .hasLineCount(1);
        assertThatThrownBy(() -> servers.start(stranger, ClusterStart.EXISTING, List.of()))
                .isInstanceOf(StartRefusedException.class)
                .hasMessageStartingWith("--initial-cluster contains only this server");
        servers.stop(first);
        assertThatThrownBy(() -> servers.start(stranger, ClusterStart.EXISTING, List.of(first)))
                .isInstanceOf(StartRefusedException.class)
                .hasMessageStartingWith(
                        "no member of --initial-cluster could tell this server its id: " + first.peerUrl() + ": ")
                .hasMessageEndingWith("Start the other members first, or correct their URLs in --initial-cluster");
    }

    @Test
    void whoIsRemovedStopsAndMayNotComeBack() {
        servers.form(initialMembers);
        try (var client = TestServers.client(initialMembers)) {
            var leader = TestServers.awaitLeader(client, initialMembers);
            var others = without(leader);
            long id = servers.server(leader).identity().memberId();

            try (var elsewhere = TestServers.client(others)) {
                var left = elsewhere.memberRemove(id);

                assertThat(left.members()).extracting(Member::name).doesNotContain(leader.name());
                await().until(() ->
                        servers.server(leader).removal().toCompletableFuture().isDone());
                TestServers.awaitQuorum(elsewhere);
                elsewhere.put("still", "works");
            }
            servers.stop(leader);
            assertThatThrownBy(() -> servers.start(leader, ClusterStart.NEW, initialMembers))
                    .isInstanceOf(MemberRemovedException.class)
                    .hasMessageContaining("was removed from the cluster");
        }
    }

    @Test
    void whoWasRemovedWhileItWasDownIsToldSoWhenItComesBack() {
        servers.form(initialMembers);
        var absent = initialMembers.getLast();
        long id = servers.server(absent).identity().memberId();
        servers.stop(absent);
        try (var client = TestServers.client(without(absent))) {
            TestServers.awaitQuorum(client);
            client.memberRemove(id);
            client.put("a", "1");

            assertThatThrownBy(() -> servers.start(absent, ClusterStart.NEW, initialMembers))
                    .isInstanceOf(MemberRemovedException.class);
        }
    }

    @Test
    void noIdIsEverUsedAgain() throws IOException {
        servers.form(List.of(first));
        try (var client = TestServers.client(List.of(first))) {
            var ids = new ArrayList<Long>();
            var urls = List.of(TestServers.place("n2").peerUrl().toString());
            for (int i = 0; i < 3; i++) {
                long id = client.memberAdd(urls, Member.Role.VOTER).member().id();
                client.memberRemove(id);
                ids.add(id);
            }
            assertThat(ids).doesNotHaveDuplicates();
        }
    }

    @Test
    void whoWasAddedDoesNotFormAClusterOfItsOwn() throws IOException {
        servers.form(List.of(first));
        var added = TestServers.place("n2");
        try (var client = TestServers.client(List.of(first))) {
            client.memberAdd(List.of(added.peerUrl().toString()), Member.Role.VOTER);
        }
        assertThatThrownBy(() -> servers.start(added, ClusterStart.NEW, List.of(first)))
                .isInstanceOf(StartRefusedException.class)
                .hasMessageContaining(first.peerUrl() + " is already running and belongs to cluster "
                        + servers.server(first).identity().hexClusterId())
                .hasMessageContaining("--initial-cluster-state=existing")
                .message()
                .hasLineCount(1);
    }

    @Test
    void aMajorityOfTheFoundersIsEnoughToBegin() {
        var third = initialMembers.getLast();
        var waiting = servers.startLater(first, ClusterStart.NEW, initialMembers);
        servers.start(initialMembers.get(1), ClusterStart.NEW, initialMembers);
        try (var one = waiting.join();
                var client = TestServers.client(without(third))) {
            client.put("a", "1");
            servers.start(third, ClusterStart.NEW, initialMembers);
            try (var there = TestServers.client(List.of(third))) {
                assertThat(there.get("a").count()).isEqualTo(1);
            }
            assertThat(one.failure().toCompletableFuture()).isNotDone();
        }
    }

    @Test
    void aServerThatEndsBeforeItKnowsWhoItIsAsksAgain() throws IOException {
        servers.form(List.of(first));
        var second = TestServers.place("n2");
        try (var client = TestServers.client(List.of(first))) {
            long id = client.memberAdd(List.of(second.peerUrl().toString()), Member.Role.VOTER)
                    .member()
                    .id();
            var config = servers.config(second, ClusterStart.EXISTING, List.of(first));
            var claim = Files.createDirectories(config.dataDir()).resolve("claim");
            Files.writeString(claim, "c1a1\n");
            new Bootstrap(config, new PeerClient(config.peerSecurity()), reason -> {}).identify();
            Files.delete(config.dataDir().resolve("member"));
            Files.writeString(claim, "c1a2\n");
            assertThatThrownBy(() -> servers.start(second, ClusterStart.EXISTING, List.of(first)))
                    .hasMessageContaining("has already been running");

            Files.writeString(claim, "c1a1\n");
            var joined = servers.start(second, ClusterStart.EXISTING, List.of(first));
            assertThat(joined.identity().memberId()).isEqualTo(id);
        }
    }

    @Test
    void aLearnerHasNoVoteUntilItIsPromoted() throws IOException {
        servers.form(List.of(first));
        try (var client = TestServers.client(List.of(first))) {
            var second = TestServers.place("n2");
            long id = client.memberAdd(List.of(second.peerUrl().toString()), Member.Role.LEARNER)
                    .member()
                    .id();
            assertThatThrownBy(() -> client.memberAdd(List.of("http://127.0.0.1:9"), Member.Role.LEARNER))
                    .hasMessage("etcdserver: too many learner members in cluster");
            assertThatThrownBy(() -> client.memberPromote(id))
                    .hasMessage("etcdserver: can only promote a learner member which is in sync with leader");

            servers.start(second, ClusterStart.EXISTING, List.of(first));
            await().ignoreExceptionsInstanceOf(RequestRefusedException.class)
                    .untilAsserted(() -> client.memberPromote(id));

            TestServers.awaitRole(client, id, Member.Role.VOTER);
            assertThatThrownBy(() -> client.memberPromote(id))
                    .hasMessage("etcdserver: can only promote a learner member");
        }
    }

    @Test
    void whatDoesNotFitTheMembersIsRefusedInEtcdsWords() {
        servers.form(List.of(first));
        try (var client = TestServers.client(List.of(first))) {
            long id = servers.server(first).identity().memberId();
            assertThatThrownBy(() -> client.memberAdd(List.of(first.peerUrl().toString()), Member.Role.VOTER))
                    .hasMessage("etcdserver: Peer URLs already exists");
            assertThatThrownBy(() -> client.memberAdd(List.of("nowhere"), Member.Role.VOTER))
                    .hasMessage("etcdserver: given member URLs are invalid");
            assertThatThrownBy(() -> client.memberRemove(7)).hasMessage("etcdserver: member not found");
            assertThatThrownBy(() -> client.memberUpdate(7, List.of("http://127.0.0.1:9")))
                    .hasMessage("etcdserver: member not found");
            assertThatThrownBy(() -> client.memberPromote(7)).hasMessage("etcdserver: member not found");
            assertThatThrownBy(() -> client.memberRemove(id))
                    .hasMessage("etcdserver: re-configuration failed due to not enough started members");
            assertThatThrownBy(() -> client.moveLeader(first.endpoint(), 7))
                    .hasMessage("etcdserver: bad leader transferee");
        }
    }

    @Test
    void aMemberIsNotRemovedWhenTooFewWouldBeLeft() {
        servers.form(initialMembers);
        var down = initialMembers.getLast();
        servers.stop(down);
        try (var client = TestServers.client(without(down))) {
            TestServers.awaitLeader(client, without(down));
            long id = servers.server(first).identity().memberId();
            // A server counts as alive for an election timeout after its last message.
            await().pollDelay(Duration.ofSeconds(1))
                    .untilAsserted(() -> assertThatThrownBy(() -> client.memberRemove(id))
                            .hasMessage("etcdserver: re-configuration failed due to not enough started members"));
        }
    }

    @Test
    void withoutTheStrictCheckAChangeWaitsUntilEnoughVotersRun() {
        var unchecked = new RequestLimits(128, 1 << 20, 1, MembershipChange.Safety.FORCED);
        servers = new TestServers(directory, new PeerSecurity.Plaintext(), unchecked);
        servers.form(initialMembers);
        var down = initialMembers.getLast();
        servers.stop(down);
        long id = servers.server(first).identity().memberId();
        try (var client = TestServers.client(without(down))) {
            TestServers.awaitLeader(client, without(down));
            assertThatThrownBy(() -> client.memberRemove(id)).isNotInstanceOf(RequestRefusedException.class);
        }
        servers.start(down, ClusterStart.NEW, initialMembers);
        try (var client = TestServers.client(without(first))) {
            // The change is lost if the leader changes before enough voters run.
            await().ignoreExceptionsInstanceOf(KvException.class)
                    .until(() -> client.memberList().members().size() == 2
                            || client.memberRemove(id).members().size() == 2);
        }
    }

    @Test
    void theLeaderHandsOverToWhomIsNamed() {
        servers.form(initialMembers);
        try (var client = TestServers.client(initialMembers)) {
            var leader = TestServers.awaitLeader(client, initialMembers);
            var target = without(leader).getFirst();
            long id = servers.server(target).identity().memberId();

            assertThatThrownBy(() -> client.moveLeader(target.endpoint(), id)).hasMessage("etcdserver: not leader");
            client.moveLeader(leader.endpoint(), id);

            await().until(() -> client.status(target.endpoint()).isLeader());
        }
    }

    @Test
    void aMemberThatMovesIsReachedWhereItIsNow() throws IOException {
        servers.form(initialMembers);
        var before = initialMembers.getLast();
        var moved = new Place(
                before.name(),
                before.clientUrl(),
                TestServers.place("elsewhere").peerUrl());
        long id = servers.server(before).identity().memberId();
        servers.stop(before);
        try (var client = TestServers.client(without(before))) {
            TestServers.awaitQuorum(client);
            client.memberUpdate(id, List.of(moved.peerUrl().toString()));
            client.put("a", "1");

            servers.start(moved, ClusterStart.NEW, List.of());

            try (var there = TestServers.client(List.of(moved))) {
                assertThat(there.get("a").count()).isEqualTo(1);
            }
        }
    }

    @Test
    void aMemberThatComesBackWithAnotherAddressGoesOnAndRegistersIt() throws IOException {
        servers.form(initialMembers);
        var before = initialMembers.getLast();
        var moved = new Place(
                before.name(),
                before.clientUrl(),
                TestServers.place("elsewhere").peerUrl());
        long id = servers.server(before).identity().memberId();
        servers.stop(before);

        servers.start(moved, ClusterStart.NEW, without(before));
        try (var there = TestServers.client(List.of(moved))) {
            TestServers.awaitQuorum(there);
            there.put("a", "1");
            await().ignoreExceptionsInstanceOf(KvException.class)
                    .until(() -> there.memberList().members().stream()
                            .anyMatch(member -> member.id() == id
                                    && member.peerUrls()
                                            .equals(List.of(moved.peerUrl().toString()))));
        }
    }

    @Test
    void theLineAboutTheStartNamesTheCurrentMembersInsteadOfTheFounders() {
        servers.form(initialMembers);
        var gone = initialMembers.getLast();
        var identity = servers.server(gone).identity();
        String remaining = servers.server(initialMembers.get(1)).identity().hexMemberId();
        try (var client = TestServers.client(without(gone))) {
            client.memberRemove(identity.memberId());
        }
        servers.stop(initialMembers.getFirst());

        try (var log = new LoggedLines(KvServer.class, Level.INFO)) {
            servers.start(initialMembers.getFirst(), ClusterStart.NEW, initialMembers);

            assertThat(log.lines())
                    .filteredOn(line -> line.startsWith("server started") && line.contains(directory.toString()))
                    .singleElement()
                    .asString()
                    .contains(remaining)
                    .doesNotContain(identity.hexMemberId());
        }
    }

    @Test
    void firstStartBesideTheDataOfAnEtcdIsPointedOut() throws IOException {
        var alone = initialMembers.getFirst();
        var ofEtcd = directory.resolve(alone.name() + ".etcd");
        Files.createDirectories(ofEtcd.resolve("member"));

        try (var log = new LoggedLines(Bootstrap.class, Level.WARN)) {
            servers.form(List.of(alone));

            assertThat(log.lines())
                    .anyMatch(line -> line.contains("starts without data") && line.contains(ofEtcd.toString()));
        }
    }

    @Test
    void allMembersMayMoveAtOnceAndBackAgain() throws IOException {
        servers.form(initialMembers);
        try (var client = TestServers.client(initialMembers)) {
            client.put("a", "1");
        }
        initialMembers.forEach(servers::stop);
        var moved = new ArrayList<Place>();
        for (var initialMember : initialMembers) {
            moved.add(new Place(
                    initialMember.name(),
                    initialMember.clientUrl(),
                    TestServers.place(initialMember.name()).peerUrl()));
        }

        assertThatAllGoOnAt(moved);
        moved.forEach(servers::stop);
        assertThatAllGoOnAt(initialMembers);
    }

    private void assertThatAllGoOnAt(List<Place> moved) {
        moved.forEach(place -> servers.start(place, ClusterStart.NEW, moved));
        try (var client = TestServers.client(moved)) {
            assertThat(client.get("a").count()).isEqualTo(1);
            var urls = moved.stream().map(place -> place.peerUrl().toString()).toList();
            await().ignoreExceptionsInstanceOf(KvException.class)
                    .untilAsserted(() -> assertThat(client.memberList().members())
                            .flatMap(io.raftkv.client.Member::peerUrls)
                            .containsExactlyInAnyOrderElementsOf(urls));
        }
    }

    private static String nameOf(KvClient client, long id) {
        return client.memberList().members().stream()
                .filter(member -> member.id() == id)
                .findFirst()
                .orElseThrow()
                .name();
    }

    private List<Place> without(Place one) {
        return initialMembers.stream().filter(place -> !place.equals(one)).toList();
    }
}
