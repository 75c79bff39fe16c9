package io.raftkv.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftkv.client.Member;
import io.raftkv.server.config.ClusterStart;
import io.raftkv.server.config.ServerCommand;
import io.raftkv.server.config.ServerConfig;
import io.raftkv.server.config.StartRefusedException;
import io.raftkv.server.config.Url;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** As in etcd, two spellings of a peer URL are the same if their hosts have the same address. */
class PeerUrlAliasTest {

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"http://localhost:2380", "http://LOCALHOST:2380", "http://[::ffff:127.0.0.1]:2380"})
    void ownEntryMayHaveAnotherNameOfTheAdvertisedAddress(String advertised) {
        var config = config(advertised);

        assertThat(config.ownEntry().peerUrl()).hasToString("http://127.0.0.1:2380");
        assertThat(config.ownPeerUrl()).hasToString("http://127.0.0.1:2380");
        assertThat(config.otherPeerUrls()).map(Url::toString).containsExactly("http://127.0.0.3:2380");
    }

    @ParameterizedTest
    @ValueSource(strings = {"http://localhost:2381", "http://127.0.0.2:2380", "http://127.0.0.3:2380"})
    void ownEntryWithAnotherAddressIsRefused(String advertised) {
        assertThatThrownBy(config(advertised)::ownEntry).isInstanceOf(StartRefusedException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"kv_1", "kv-", "kv.1a", "stack_kv.1.0abc", "kv1.example."})
    void aHostMayHaveEveryNameThatDnsAllows(String host) {
        assertThat(Url.parse("--flag", "http://" + host + ":2380").host()).isEqualTo(host);
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.256", "10.0.0", "kv..1", ".kv", "kv 1", "user@kv", "user:secret@kv"})
    void aMistypedHostIsRefused(String host) {
        assertThatThrownBy(() -> Url.parse("--flag", "http://" + host + ":2380"))
                .isInstanceOf(StartRefusedException.class);
    }

    @Test
    @Tag("slow")
    void aMemberKeepsTheUrlOfTheInitialClusterAlsoWhenItSwitchesToTls() throws Exception {
        try (var servers = new TestServers(directory, 1)) {
            var byName = servers.peerUrl(1).replace("127.0.0.1", "localhost");
            servers.startWith(1, "--initial-advertise-peer-urls=" + byName);
            try (var client = servers.client(1, "default")) {
                assertThat(client.memberList().members().getFirst().peerUrls()).containsExactly(servers.peerUrl(1));
                servers.stop(1);

                var secured = servers.peerUrl(1).replace("http:", "https:");
                servers.startWith(
                        1,
                        "--peer-auto-tls=true",
                        "--listen-peer-urls=" + secured,
                        "--initial-cluster=n1=" + secured,
                        "--initial-advertise-peer-urls=" + byName.replace("http:", "https:"));

                await().ignoreExceptions()
                        .untilAsserted(() -> assertThat(
                                        client.memberList().members().getFirst().peerUrls())
                                .containsExactly(secured));
            }
        }
    }

    @Test
    @Tag("slow")
    void aServerJoinsAsTheMemberThatWasAddedByAnotherName() {
        try (var servers = new TestServers(directory)) {
            var first = TestServers.place("n1");
            var second = TestServers.place("n2");
            servers.form(List.of(first));
            try (var client = TestServers.client(List.of(first))) {
                var byName = "http://localhost:" + second.peerUrl().port();
                long id = client.memberAdd(List.of(byName), Member.Role.VOTER)
                        .member()
                        .id();

                var joined = servers.start(second, ClusterStart.EXISTING, List.of(first));

                assertThat(joined.identity().memberId()).isEqualTo(id);
                TestServers.awaitRole(client, id, Member.Role.VOTER);
            }
        }
    }

    @Test
    @Tag("slow")
    void aRestoreTakesTheUrlOfTheInitialCluster() {
        try (var servers = new TestServers(directory, 1)) {
            var snapshot = directory.resolve("snapshot.db");
            servers.start(1);
            assertThat(servers.kvctl(1, "snapshot save " + snapshot).code()).isZero();

            var restore = TestServers.kvutl("snapshot restore " + snapshot + " --data-dir=" + directory.resolve("new")
                    + " --name=n1 --initial-cluster=n1=http://127.0.0.1:2380"
                    + " --initial-advertise-peer-urls=http://localhost:2380");

            assertThat(restore.code()).as(restore.text()).isZero();
            assertThat(directory.resolve("new/member"))
                    .content()
                    .contains("127.0.0.1:2380")
                    .doesNotContain("localhost");
        }
    }

    private static ServerConfig config(String advertised) {
        var flags = List.of(
                "--name=n1",
                "--initial-advertise-peer-urls=" + advertised,
                "--initial-cluster=n1=http://127.0.0.1:2380,n2=http://127.0.0.3:2380");
        return ServerCommand.parse(flags, Map.of(), new PrintWriter(Writer.nullWriter()))
                .orElseThrow();
    }
}
