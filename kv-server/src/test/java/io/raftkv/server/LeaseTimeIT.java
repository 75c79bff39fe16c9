package io.raftkv.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftkv.client.KvException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The remaining time of a lease is that of the leader, whichever member is asked, also with TLS and users. */
class LeaseTimeIT {
    private static final Duration TTL = Duration.ofHours(1);

    /** More than a change of the leader adds. */
    private static final Duration USED = Duration.ofSeconds(6);

    @Test
    void restartedMemberPromisesNoMoreTimeThanTheOthers(@TempDir Path directory) {
        try (var cluster = new TestServers(directory, 3).withPeerTls()) {
            cluster.start(1, 2, 3);
            await().until(() ->
                    cluster.kvctl(1, "keyspace add events --replicas=3").code() == 0);
            Map<String, Long> leases = Stream.of("default", "events")
                    .collect(Collectors.toMap(name -> name, name -> grant(cluster, name)));
            Stream.of("events", "default").forEach(keyspace -> {
                cluster.kvctl(1, "--keyspace=" + keyspace + " user add root:p").ok();
                cluster.kvctl(1, "--keyspace=" + keyspace + " auth enable").ok();
            });
            leases.forEach((keyspace, id) ->
                    await().until(() -> mostLeft(cluster, keyspace, id, 1, 2, 3).compareTo(TTL.minus(USED)) <= 0));

            cluster.stop(3);
            cluster.start(3);

            leases.forEach((keyspace, id) -> {
                await().until(() -> cluster.kvctl(3, "--user=root:p --keyspace=" + keyspace + " get a")
                                .code()
                        == 0);
                // Repeated, because a new leader adds time. A member's own count would stay too high until the lease
                // ends.
                await().untilAsserted(() -> {
                    var others = mostLeft(cluster, keyspace, id, 1, 2);
                    assertThat(mostLeft(cluster, keyspace, id, 3)).as(keyspace).isLessThanOrEqualTo(others);
                });
            });
        }
    }

    private static long grant(TestServers cluster, String keyspace) {
        try (var client = cluster.client(1, keyspace)) {
            return await().ignoreExceptionsInstanceOf(KvException.class)
                    .until(() -> client.leases().grant(TTL).id(), id -> true);
        }
    }

    private static Duration mostLeft(TestServers cluster, String keyspace, long lease, int... members) {
        return IntStream.of(members)
                .mapToObj(member -> {
                    try (var client = cluster.client(member, keyspace)) {
                        return client.leases().timeToLive(lease).remaining();
                    }
                })
                .max(Duration::compareTo)
                .orElseThrow();
    }
}
