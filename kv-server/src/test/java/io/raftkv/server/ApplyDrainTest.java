package io.raftkv.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftkv.client.ctl.KvctlRun;
import io.raftkv.server.TestServers.Place;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code kvctl apply} removes a member whose machine has replicas of other keyspaces. */
@Tag("slow")
class ApplyDrainTest {
    private final List<Place> places =
            Stream.of("n1", "n2", "n3").map(TestServers::place).toList();

    @Test
    @Timeout(300)
    void drainThatCannotFinishIsShownAndEndsWithTheWait(@TempDir Path directory) throws IOException {
        var file = Files.writeString(
                directory.resolve("two.yaml"),
                places.stream()
                        .limit(2)
                        .map(place -> "- {name: " + place.name() + ", peer-urls: ['" + place.peerUrl() + "']}\n")
                        .collect(Collectors.joining("", "members:\n", "")));
        try (var servers = new TestServers(directory)) {
            servers.form(places);
            assertThat(kvctl("keyspace", "add", "events").code()).isZero();
            servers.stop(places.getFirst());
            await("a degraded keyspace")
                    .until(() -> kvctl("keyspace", "list").out().toString().contains("degraded"));

            var run = kvctl("apply", "-f", file.toString(), "--wait=1s");

            assertThat(run.out()).as(run.err()).anyMatch(line -> line.startsWith("wait for the replicas of events"));
            assertThat(run.err()).contains("not as declared: cannot remove member n3");
            assertThat(run.code()).isOne();
        }
    }

    private KvctlRun kvctl(String... words) {
        return KvctlRun.of(Stream.concat(
                        Stream.of("--endpoints=" + places.get(1).endpoint(), "--command-timeout=1m"), Stream.of(words))
                .toList());
    }
}
