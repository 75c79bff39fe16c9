package io.raftkv.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftkv.client.KvClient;
import io.raftkv.client.KvClientConfig;
import io.raftkv.client.KvException;
import io.raftkv.server.config.ClusterStart;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Clients write through a machine without a replica of their keyspace, while the other machines are restarted. */
@ExtendWith(PatientAwaits.class)
@Tag("slow")
class ForwardingDuringRestartsIT {

    private static final int WRITERS = 12;
    private static final int ROUNDS = 3;

    private final List<TestServers.Place> places =
            Stream.of("n1", "n2", "n3", "n4").map(TestServers::place).toList();
    private final AtomicLong writes = new AtomicLong();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isOver = new AtomicBoolean();

    /** Other failures are allowed, because a slow machine can cause an election. */
    @Test
    void machineThatStopsCutsOffNoForwardedWrite(@TempDir Path directory) {
        try (var servers = new TestServers(directory)) {
            servers.form(places);
            try (var admin = TestServers.client(places)) {
                TestServers.awaitQuorum(admin);
                admin.keyspaces().add("events", 3, 0);
            }
            var hosts = await().until(() -> hostsOfReplicas(servers), found -> found.size() == 3);
            var without = places.stream().filter(place -> !hosts.contains(place));
            var config =
                    KvClientConfig.of(without.map(TestServers.Place::endpoint).toList());
            try (var client = new KvClient(config.withKeyspace("events"));
                    var writers = Executors.newCachedThreadPool()) {
                try {
                    for (int i = 0; i < WRITERS; i++) {
                        writers.execute(() -> write(client));
                    }
                    for (int i = 0; i < ROUNDS * hosts.size(); i++) {
                        restart(servers, hosts.get(i % hosts.size()));
                    }
                } finally {
                    isOver.set(true);
                }
            }
        }

        assertThat(failures).noneMatch(failure -> failure.contains("connection lost"));
    }

    private List<TestServers.Place> hostsOfReplicas(TestServers servers) {
        return places.stream()
                .filter(place -> Files.exists(servers.dataDir(place).resolve("keyspaces")))
                .toList();
    }

    private void restart(TestServers servers, TestServers.Place place) {
        long before = writes.get();
        await().until(() -> writes.get() > before + 1_000);
        servers.stop(place);
        servers.start(place, ClusterStart.NEW, places);
    }

    private void write(KvClient client) {
        while (!isOver.get()) {
            try {
                client.put("key", "value");
                writes.incrementAndGet();
            } catch (KvException failed) {
                failures.add(failed.toString());
            }
        }
    }
}
