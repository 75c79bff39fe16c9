package io.raftkv.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.client.Member;
import io.raftkv.server.TestServers.Place;
import io.raftkv.server.backup.TestSnapshots;
import io.raftkv.server.config.ClusterStart;
import io.raftkv.server.config.StartRefusedException;
import io.raftkv.server.mvcc.KvException;
import io.raftkv.server.process.StoredContents;
import io.raftkv.server.state.MvccStore;
import io.raftkv.server.store.rocksdb.DirectoryTree;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RestoredClusterTest {
    @TempDir
    Path directory;

    private final List<Place> members =
            List.of(TestServers.place("n1"), TestServers.place("n2"), TestServers.place("n3"));

    private void restore(Path snapshot, Place member, TestServers servers) {
        TestSnapshots.restore(
                snapshot,
                "--bump-revision=0",
                "--name=" + member.name(),
                "--data-dir=" + servers.dataDir(member),
                "--initial-advertise-peer-urls=" + member.peerUrl(),
                "--initial-cluster="
                        + members.stream()
                                .map(Place::entry)
                                .map(Object::toString)
                                .collect(Collectors.joining(",")));
    }

    /** The restored members have the ids of the former ones, which the flag may name. */
    @Test
    void aForgottenFlagToRebuildDoesNotStopRestoredMembers() throws IOException, KvException {
        var snapshot = TestSnapshots.save(TestSnapshots.store(10), directory.resolve("snapshot"));
        try (var before = new TestServers(directory.resolve("before"));
                var after = new TestServers(directory.resolve("after"))) {
            members.forEach(member -> restore(snapshot, member, before));
            before.form(members);
            var formerIds = members.stream()
                    .collect(Collectors.toMap(
                            member -> member,
                            member -> before.server(member).identity().memberId()));
            members.forEach(before::stop);

            members.forEach(member -> restore(snapshot, member, after));
            var starts = members.stream()
                    .map(member -> after.startLater(
                            member, new ClusterStart.Rebuilding(formerIds.get(member), ClusterStart.EXISTING), members))
                    .toList();
            for (var start : starts) {
                assertThat(formerIds).containsValue(start.join().identity().memberId());
            }
            starts.forEach(start -> start.join().close());
        }
    }

    @Test
    void serversFormANewClusterWithTheDataOfABackup() throws IOException, KvException {
        MvccStore store = TestSnapshots.store(100);
        var snapshot = TestSnapshots.save(store, directory.resolve("snapshot"));
        try (var servers = new TestServers(directory);
                var client = TestServers.client(members)) {
            members.forEach(member -> restore(snapshot, member, servers));
            servers.form(members);

            var hash = store.hash(0);
            assertThat(StoredContents.of(client).lines())
                    .filteredOn(line -> line.startsWith("hash"))
                    .containsExactly("hash %08x over revisions %d to %d"
                            .formatted(hash.hash(), hash.compactedRevision(), hash.revision()));

            client.put("new", "value");
            var lost = members.getLast();
            long formerId = servers.server(lost).identity().memberId();
            servers.stop(lost);
            refuseToStartAgain(lost, snapshot, "has already been running", servers);
            var other = TestSnapshots.save(TestSnapshots.store(101), directory.resolve("other"));
            refuseToStartAgain(lost, other, "restore all members from the same backup", servers);

            var rebuilt = servers.start(lost, new ClusterStart.Rebuilding(formerId, ClusterStart.EXISTING), members);
            assertThat(rebuilt.identity().memberId()).isNotEqualTo(formerId);
            TestServers.awaitRole(client, rebuilt.identity().memberId(), Member.Role.VOTER);
        }
    }

    /** A member that lost its data must not return with that of a backup, since it has forgotten its votes. */
    private void refuseToStartAgain(Place member, Path snapshot, String reason, TestServers servers)
            throws IOException {
        DirectoryTree.delete(servers.dataDir(member));
        restore(snapshot, member, servers);
        assertThatThrownBy(() -> servers.start(member, ClusterStart.NEW, members))
                .isInstanceOf(StartRefusedException.class)
                .hasMessageContaining(reason);
    }
}
