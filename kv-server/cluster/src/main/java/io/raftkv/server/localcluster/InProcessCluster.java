package io.raftkv.server.localcluster;

import io.raftkv.raft.core.DebugText;
import io.raftkv.raft.internal.transport.PeerSurvey;
import io.raftkv.server.KvServer;
import io.raftkv.server.config.ServerCommand;
import io.raftkv.server.config.ServerConfig;
import io.raftkv.server.config.StartRefusedException;
import io.raftkv.server.members.ClusterIdentity;
import io.raftkv.server.state.RequestText;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * All servers of a local cluster in this JVM, for a debugger. They share a {@link PausableClock}, so nothing times out
 * while the debugger holds all threads. Their timeouts are long, in case a breakpoint holds only one thread.
 */
final class InProcessCluster implements AutoCloseable {

    private static final List<String> TIMERS = List.of("--heartbeat-interval=200", "--election-timeout=2000");

    /** Time for the members to publish their attributes, or for the last heartbeat to be answered. */
    private static final int SETTLE_MILLIS = 1000;

    private final PausableClock clock = PausableClock.start();
    private final List<KvServer> servers = new ArrayList<>();

    private InProcessCluster() {}

    /** Starts all servers. If one of them cannot start, none keeps running. */
    static InProcessCluster start(List<LocalMember> members, Path clusterDir) {
        System.setProperty("raftkv.peer-ping-timeout-seconds", "86400");
        System.setProperty(PeerSurvey.WAIT_PROPERTY, "false"); // each server is told all members
        var cluster = new InProcessCluster();
        try {
            cluster.startAll(members, clusterDir);
            var names = cluster.servers.stream()
                    .map(KvServer::identity)
                    .collect(Collectors.toMap(ClusterIdentity::memberId, ClusterIdentity::name));
            DebugText.use(names, new RequestText()::of);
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
        for (int i = 0; i < starts.size(); i++) {
            try {
                servers.add(starts.get(i).join());
            } catch (CompletionException e) {
                String reason = ProcessCluster.withoutAdvice(String.valueOf(
                        Objects.requireNonNullElse(e.getCause(), e).getMessage()));
                failure = new StartRefusedException(
                        members.get(i).name() + " cannot start: " + reason
                                + "; one process needs all servers, so start without --in-process and --debug to repair or remove it",
                        e);
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    /**
     * Stops the clock once all servers have applied the same log, and returns the leader. From then on there are no
     * heartbeats, so only a client's request reaches a breakpoint.
     */
    LocalMember stopClockWhenIdle(ClusterView view) throws InterruptedException {
        Optional<LocalMember> leader;
        do {
            clock.setPaused(false);
            Thread.sleep(SETTLE_MILLIS);
            clock.setPaused(true);
            var statuses = view.ask();
            leader = ClusterView.leader(statuses)
                    .filter(found -> statuses.size() == servers.size()
                            && statuses.values().stream()
                                    .allMatch(status -> status.appliedIndex()
                                            == found.getValue().lastIndex()))
                    .map(Map.Entry::getKey);
        } while (leader.isEmpty());
        Thread.sleep(SETTLE_MILLIS);
        return leader.get();
    }

    private static ServerConfig config(LocalMember member, List<LocalMember> all, Path clusterDir) {
        var flags = new ArrayList<>(member.serverFlags(clusterDir, all));
        flags.addAll(TIMERS);
        return ServerCommand.parse(flags, Map.of(), new PrintWriter(Writer.nullWriter()))
                .orElseThrow();
    }

    @Override
    public void close() {
        clock.setPaused(false); // a stop has timeouts
        servers.forEach(KvServer::close);
        clock.close();
    }
}
