package io.raftkv.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.client.KvClient;
import io.raftkv.server.config.ClusterStart;
import io.raftkv.server.config.Url;
import io.raftkv.server.members.MemberRemovedException;
import io.raftkv.server.process.DataArchive;
import io.raftkv.server.process.FixedPorts;
import io.raftkv.server.process.SessionCalls;
import io.raftkv.server.process.StoredContents;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Servers open data written by earlier releases. {@code src/test/resources/data/README.md} describes the archives. */
class RecordedDataTest {

    @RegisterExtension
    final FixedPorts ports = new FixedPorts();

    @TempDir
    Path directory;

    RecordedDataTest() throws IOException {}

    @ParameterizedTest
    @ValueSource(strings = {"34057d1", "0ea6b72"})
    void dataOfAnEarlierReleaseOpensWithEverythingInIt(String archive) throws IOException {
        DataArchive.unpack(archive, directory);
        var recorded = DataArchive.contents(directory);
        var removed = place(2);
        var members = List.of(place(1), place(3), place(4));
        try (var servers = new TestServers(directory);
                var client = TestServers.client(members)) {
            servers.form(members);

            var found = StoredContents.of(client);

            assertThat(withoutHash(found.lines())).containsExactlyElementsOf(withoutHash(recorded.lines()));
            assertThat(found.appliedIndex()).isGreaterThan(recorded.appliedIndex());
            assertThatThrownBy(() -> servers.start(removed, ClusterStart.NEW, members))
                    .isInstanceOf(MemberRemovedException.class);
        }
    }

    @Test
    void writeOfASessionThatWasOpenIsStillExecutedOnlyOnce() throws IOException {
        DataArchive.unpack("fd0e883-session", directory);
        var recorded = DataArchive.contents(directory);
        var members = List.of(place(1), place(2), place(3));
        try (var servers = new TestServers(directory);
                var client = TestServers.client(members)) {
            servers.form(members);
            assertThat(withoutHash(StoredContents.of(client).lines()))
                    .containsExactlyElementsOf(withoutHash(recorded.lines()));

            long session = Long.parseLong(value(client, "session"));
            var keys = List.of("session", "only in the log");
            for (int i = 0; i < keys.size(); i++) {
                var written = client.get(keys.get(i)).first();
                long revision =
                        SessionCalls.put(client.endpoints().getFirst(), session, i + 1, keys.get(i), "once more");
                assertThat(revision).isEqualTo(written.modRevision());
                assertThat(client.get(keys.get(i)).first()).isEqualTo(written);
            }
        }
    }

    @Test
    void clusterThatCouldNotReadItsNestedTxnsComesBack() throws IOException {
        DataArchive.unpack("34057d1-nested-txns", directory);
        var recorded = DataArchive.contents(directory);
        var members = List.of(place(1), place(2), place(3));
        try (var servers = new TestServers(directory);
                var client = TestServers.client(members)) {
            servers.form(members);

            assertThat(withoutHash(StoredContents.of(client).lines())).containsAll(withoutHash(recorded.lines()));
            assertThat(value(client, "deep")).isEqualTo("value");
        }
    }

    /** The releases that wrote the archives computed another hash. All members must have the same. */
    private static List<String> withoutHash(List<String> lines) {
        assertThat(lines).filteredOn(line -> line.startsWith("hash")).hasSize(1);
        return lines.stream().filter(line -> !line.startsWith("hash")).toList();
    }

    private static String value(KvClient client, String key) {
        return client.get(key).pairs().getFirst().value().toStringUtf8();
    }

    private static TestServers.Place place(int number) throws IOException {
        var free = TestServers.place("n" + number);
        return new TestServers.Place(
                free.name(), free.clientUrl(), new Url(Url.Scheme.HTTP, "127.0.0.1", FixedPorts.peerPort(number)));
    }
}
