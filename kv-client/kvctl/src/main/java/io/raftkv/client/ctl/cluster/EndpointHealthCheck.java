package io.raftkv.client.ctl.cluster;

import io.raftkv.client.Endpoint;
import io.raftkv.client.Get;
import io.raftkv.client.KvClient;
import io.raftkv.client.KvException;
import io.raftkv.client.ctl.command.GlobalOptions;
import io.raftkv.client.ctl.format.EndpointHealth;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether servers are healthy: each must answer a linearizable read, for which it needs a leader and a majority, and
 * the cluster must have no alarm.
 */
public final class EndpointHealthCheck {
    /** etcdctl reads the same key. It need not exist. */
    private static final Get READ = Get.of("health");

    private final GlobalOptions kvctl;

    EndpointHealthCheck(GlobalOptions kvctl) {
        this.kvctl = kvctl;
    }

    /** Checks all endpoints at the same time, so an unreachable one delays the result by one timeout only. */
    List<EndpointHealth> of(List<Endpoint> endpoints) {
        // Virtual threads that all load classes can deadlock on their carriers.
        try (var threads =
                Executors.newThreadPerTaskExecutor(Thread.ofPlatform().daemon().factory())) {
            var checks =
                    endpoints.stream().map(endpoint -> start(endpoint, threads)).toList();
            return checks.stream().map(CompletableFuture::join).toList();
        }
    }

    /** Connects in the calling thread, which may have to ask for a password. */
    private CompletableFuture<EndpointHealth> start(Endpoint endpoint, ExecutorService threads) {
        var client = kvctl.connect(List.of(endpoint));
        return CompletableFuture.supplyAsync(
                () -> {
                    try (client) {
                        return check(endpoint, client);
                    }
                },
                threads);
    }

    private static EndpointHealth check(Endpoint endpoint, KvClient client) {
        long start = System.nanoTime();
        var problem = failureOfRead(client);
        var took = Duration.ofNanos(System.nanoTime() - start);
        return new EndpointHealth(endpoint, took, problem == null ? alarms(client) : problem);
    }

    /** Why a linearizable read fails; null if a majority confirms it. */
    public static @Nullable String failureOfRead(KvClient client) {
        try {
            client.get(READ);
            return null;
        } catch (KvException e) {
            // The server checks the user's permissions only after it has confirmed the read with a majority.
            return e.code().equals("PERMISSION_DENIED") ? null : e.getMessage();
        }
    }

    private static @Nullable String alarms(KvClient client) {
        try {
            var alarms = client.alarmList().alarms();
            return alarms.isEmpty()
                    ? null
                    : alarms.stream()
                            .map(alarm -> alarm.type().name())
                            .collect(Collectors.joining(" ", "Active Alarm(s): ", ""));
        } catch (KvException e) {
            return "cannot list the alarms: " + e.getMessage();
        }
    }
}
