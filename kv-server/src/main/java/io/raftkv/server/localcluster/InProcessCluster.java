package io.raftkv.server.localcluster;

import io.raftkv.server.KvServer;
import io.raftkv.server.config.ServerCommand;
import io.raftkv.server.config.ServerConfig;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * All servers of a local cluster in this JVM, for a debugger. They share a {@link PausableClock}, so nothing times out
 * while the debugger holds all threads. Their timeouts are long, in case a breakpoint holds only one thread.
 */
final class InProcessCluster implements AutoCloseable {

    private static final List<String> TIMERS = List.of("--heartbeat-interval=200", "--election-timeout=2000");

    private final PausableClock clock = PausableClock.start();
    private final List<KvServer> servers = new ArrayList<>();

    private InProcessCluster() {}

    /** Starts all servers. If one of them cannot start, none keeps running. */
    static InProcessCluster start(List<LocalMember> members, Path clusterDir) {
        var cluster = new InProcessCluster();
        try {
            cluster.startAll(members, clusterDir);
            return cluster;
        } catch (RuntimeException | Error e) {
            cluster.close();
            throw e;
        }
    }

    /** Starts them at the same time, because at its first start each server waits for a majority. */
    private void startAll(List<LocalMember> members, Path clusterDir) {
        var starts = members.stream()
                .map(member -> CompletableFuture.supplyAsync(
                        () -> KvServer.start(config(member, members, clusterDir), clock),
                        task -> Thread.ofPlatform().name(member.name()).start(task)))
                .toList();
        @Nullable RuntimeException failure = null;
        for (var start : starts) {
            try {
                servers.add(start.join());
            } catch (CompletionException e) {
                failure = e.getCause() instanceof RuntimeException refused ? refused : e;
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    private static ServerConfig config(LocalMember member, List<LocalMember> all, Path clusterDir) {
        var flags = new ArrayList<>(member.serverFlags(clusterDir, all));
        flags.addAll(TIMERS);
        return ServerCommand.parse(flags, Map.of(), new PrintWriter(Writer.nullWriter()))
                .orElseThrow();
    }

    @Override
    public void close() {
        servers.forEach(KvServer::close);
        clock.close();
    }
}
