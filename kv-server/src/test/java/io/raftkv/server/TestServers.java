package io.raftkv.server;

import static org.awaitility.Awaitility.await;

import io.raftkv.client.Endpoint;
import io.raftkv.client.KvClient;
import io.raftkv.client.KvClientConfig;
import io.raftkv.client.KvException;
import io.raftkv.client.Member;
import io.raftkv.common.FreePorts;
import io.raftkv.raft.transport.PeerSecurity;
import io.raftkv.raft.transport.PeerTlsPolicy;
import io.raftkv.server.config.AuthSettings;
import io.raftkv.server.config.ClientConnections;
import io.raftkv.server.config.ClientSecurity;
import io.raftkv.server.config.ClusterStart;
import io.raftkv.server.config.InitialCluster;
import io.raftkv.server.config.InitialMember;
import io.raftkv.server.config.KeyspaceSettings;
import io.raftkv.server.config.LogLevel;
import io.raftkv.server.config.RequestLimits;
import io.raftkv.server.config.RequestLogs;
import io.raftkv.server.config.ServerConfig;
import io.raftkv.server.config.ServerTimers;
import io.raftkv.server.config.StartRefusedException;
import io.raftkv.server.config.Url;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/** Servers in this JVM that are, or become, members of one cluster. For use by one thread. */
final class TestServers implements AutoCloseable {

    private static final ServerTimers TIMERS =
            new ServerTimers(Duration.ofMillis(50), Duration.ofMillis(500), Duration.ofMinutes(10));

    /** The addresses of a server. */
    record Place(String name, Url clientUrl, Url peerUrl) {
        Endpoint endpoint() {
            return new Endpoint(clientUrl.host(), clientUrl.port());
        }

        InitialMember entry() {
            return new InitialMember(name, peerUrl);
        }
    }

    private final Path directory;
    private final PeerSecurity security;
    private final RequestLimits limits;
    private ServerConfig.Maintenance maintenance = ServerConfig.Maintenance.DEFAULTS;
    private String token = "tests";
    private final Map<String, KvServer> running = new LinkedHashMap<>();

    TestServers(Path directory) {
        this(directory, new PeerSecurity.Plaintext());
    }

    TestServers(Path directory, PeerSecurity security) {
        this(directory, security, RequestLimits.DEFAULTS);
    }

    TestServers(Path directory, PeerSecurity security, RequestLimits limits) {
        this.directory = directory;
        this.security = security;
        this.limits = limits;
    }

    /** From now on, servers start with these settings. */
    void set(ServerConfig.Maintenance newUpkeep) {
        maintenance = newUpkeep;
    }

    /** From now on, servers start with this {@code --initial-cluster-token}. */
    void setToken(String newToken) {
        token = newToken;
    }

    /** Chooses addresses for a server, with ports that are currently free. */
    static Place place(String name) {
        var ports = FreePorts.pick(2);
        return new Place(
                name,
                new Url(Url.Scheme.HTTP, "127.0.0.1", ports.get(0)),
                new Url(Url.Scheme.HTTP, "127.0.0.1", ports.get(1)));
    }

    Path dataDir(Place place) {
        return directory.resolve(place.name());
    }

    /** The same addresses, with TLS for other members. */
    static Place secured(Place place) {
        return new Place(
                place.name(),
                place.clientUrl(),
                new Url(
                        Url.Scheme.HTTPS,
                        place.peerUrl().host(),
                        place.peerUrl().port()));
    }

    /** The configuration of a server; {@code others} is in the order of {@code --initial-cluster}. */
    ServerConfig config(Place place, ClusterStart start, List<Place> others) {
        var members = new ArrayList<InitialMember>();
        members.add(place.entry());
        others.stream().filter(other -> !other.equals(place)).map(Place::entry).forEach(members::add);
        return new ServerConfig(
                place.name(),
                dataDir(place),
                new ServerConfig.Urls(List.of(place.clientUrl()), List.of(place.clientUrl())),
                new ServerConfig.Urls(List.of(place.peerUrl()), List.of(place.peerUrl())),
                security,
                new ClientSecurity.Plaintext(),
                ClientConnections.DEFAULTS,
                new InitialCluster(members, token, start, false),
                TIMERS,
                limits,
                ServerConfig.LogKeeping.DEFAULTS,
                List.of(),
                LogLevel.INFO,
                ServerConfig.FaultInjection.DISABLED,
                maintenance,
                AuthSettings.DEFAULTS,
                null,
                RequestLogs.DEFAULTS,
                KeyspaceSettings.DEFAULTS,
                PeerTlsPolicy.DEFAULT,
                null);
    }

    /** Forms a cluster, and waits until all members know the leader and all names are known. */
    void form(List<Place> places) {
        startTogether(places).forEach((place, server) -> running.put(place.name(), server));
        try (var client = client(places)) {
            await().ignoreExceptionsInstanceOf(KvException.class)
                    .until(() -> client.memberList().members().stream()
                            .allMatch(member -> !member.clientUrls().isEmpty()));
        }
    }

    /** Starts all servers at the same time, because at their first start founders wait for each other. */
    private Map<Place, KvServer> startTogether(List<Place> places) {
        var starts = new LinkedHashMap<Place, CompletableFuture<KvServer>>();
        places.forEach(place -> starts.put(place, startLater(place, ClusterStart.NEW, places)));
        var servers = new LinkedHashMap<Place, KvServer>();
        try {
            starts.forEach((place, start) -> servers.put(place, joinInterruptibly(start)));
        } catch (CompletionException failed) {
            throw failed.getCause() instanceof StartRefusedException refused ? refused : failed;
        }
        return servers;
    }

    /** Like {@link CompletableFuture#join}, which would ignore the end of a test's time limit. */
    static <T> T joinInterruptibly(CompletableFuture<T> start) {
        try {
            return start.get();
        } catch (ExecutionException failed) {
            throw new CompletionException(failed.getCause());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while servers were starting", interrupted);
        }
    }

    /** Starts a server that may have to wait for others. The caller must stop it. */
    CompletableFuture<KvServer> startLater(Place place, ClusterStart start, List<Place> others) {
        return CompletableFuture.supplyAsync(
                () -> KvServer.start(config(place, start, others), PatientClock.SHARED),
                task -> Thread.ofPlatform().daemon().name(place.name()).start(task));
    }

    KvServer start(Place place, ClusterStart start, List<Place> others) {
        var server = KvServer.start(config(place, start, others), PatientClock.SHARED);
        running.put(place.name(), server);
        return server;
    }

    KvServer server(Place place) {
        return running.get(place.name());
    }

    void stop(Place place) {
        running.remove(place.name()).close();
    }

    static KvClient client(List<Place> places) {
        return new KvClient(
                KvClientConfig.of(places.stream().map(Place::endpoint).toList()).requestTimeout(Duration.ofMinutes(1)));
    }

    /**
     * Waits until the client's server knows a leader that has a majority. A write that it forwards to a former one would end
     * with an unknown outcome, while this read is repeated.
     */
    static void awaitQuorum(KvClient client) {
        await("a majority").ignoreExceptionsInstanceOf(KvException.class).until(() -> client.get("any") != null);
    }

    /** Waits until a member is listed with this role. */
    static void awaitRole(KvClient client, long id, Member.Role role) {
        await("member " + Long.toHexString(id) + " is " + role)
                .ignoreExceptionsInstanceOf(KvException.class)
                .until(() -> client.memberList().members().stream()
                        .anyMatch(member -> member.id() == id && member.role() == role));
    }

    /** Waits until the servers at these places agree on a leader, and returns its place. */
    static Place awaitLeader(KvClient client, List<Place> places) {
        return await("a leader")
                .ignoreExceptionsInstanceOf(KvException.class)
                .until(
                        () -> places.stream()
                                .filter(place -> client.status(place.endpoint()).isLeader())
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    @Override
    public void close() {
        running.values().forEach(KvServer::close);
    }
}
