package io.raftkv.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.client.KvClient;
import io.raftkv.client.KvClientConfig;
import io.raftkv.client.Op;
import io.raftkv.client.Put;
import io.raftkv.client.Txn;
import io.raftkv.client.ctl.KvctlRun;
import io.raftkv.server.TestServers.Place;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** {@code kvctl --keyspace} for a keyspace that has neither ports nor a host name of its own, and so no client URLs. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class KvctlInKeyspaceTest {
    private static final int QUOTA = 1 << 20;

    private final List<Place> places = List.of(TestServers.place("n1"), TestServers.place("n2"));
    private final String all =
            places.getFirst().endpoint() + "," + places.getLast().endpoint();
    private Path directory;
    private TestServers servers;
    private KvClient events;

    @BeforeAll
    void start(@TempDir Path temporary) {
        directory = temporary;
        servers = new TestServers(directory);
        servers.form(places);
        var added = kvctl(all, "keyspace", "add", "events", "--replicas=2", "--quota=" + QUOTA);
        assertThat(added.code()).as(added.err()).isZero();
        events = new KvClient(
                KvClientConfig.of(all.split(",")).withKeyspace("events").requestTimeout(Duration.ofMinutes(1)));
    }

    @AfterAll
    void stop() {
        events.close();
        servers.close();
    }

    @Test
    void commandForAllMembersReachesEachReplicaAtItsMachine() {
        var status =
                kvctl(places.getFirst().endpoint().toString(), "--keyspace=events", "endpoint", "status", "--cluster");

        assertThat(status.code()).as(status.err()).isZero();
        assertThat(status.out())
                .map(line -> Long.parseUnsignedLong(line.split(", ", -1)[1], 16))
                .containsExactlyInAnyOrderElementsOf(events.memberList().members().stream()
                        .map(member -> member.id())
                        .toList());
    }

    @Test
    void commandThatUndoesADeletionWorksAsItIsPrinted() {
        events.txn(Txn.when()
                .then(IntStream.range(0, 100)
                        .mapToObj(key -> Put.of("many/" + key, ""))
                        .toArray(Op[]::new)));

        String hint =
                kvctl(all, "--keyspace=events", "del", "--prefix", "many/").err();
        var words = hint.substring(hint.lastIndexOf("kvctl "))
                .strip()
                .replace("'", "")
                .split(" ", -1);
        KvctlRun.of(Stream.concat(Stream.of(words).skip(1), Stream.of("--command-timeout=1m"))
                .toList());

        assertThat(events.get("many/99").first()).isNotNull();
    }

    @Test
    void applyDisarmsTheAlarmAndSaysHowToSetTheQuota() throws IOException {
        assertThatThrownBy(() -> events.put("large", "x".repeat(QUOTA + 1))).hasMessageContaining("space exceeded");
        var file = Files.writeString(directory.resolve("events.yaml"), "{alarms: none, quota-backend-bytes: 7}");

        var run = kvctl(all, "--keyspace=events", "apply", "-f", file.toString());

        assertThat(run.out()).containsExactly("disarm the alarm NOSPACE");
        assertThat(run.err()).contains("run 'kvctl keyspace set events --quota 7'; it has " + QUOTA);
        assertThat(events.alarmList().alarms()).isEmpty();
    }

    private static KvctlRun kvctl(String endpoints, String... words) {
        return KvctlRun.of(
                Stream.concat(Stream.of("--endpoints=" + endpoints, "--command-timeout=1m"), Stream.of(words))
                        .toList());
    }
}
