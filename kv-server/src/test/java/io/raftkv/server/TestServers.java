package io.raftkv.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftkv.client.Endpoint;
import io.raftkv.client.KvClient;
import io.raftkv.client.KvClientConfig;
import io.raftkv.client.KvException;
import io.raftkv.client.Member;
import io.raftkv.client.ctl.KvctlRun;
import io.raftkv.common.FreePorts;
import io.raftkv.raft.internal.transport.PeerTlsPolicy;
import io.raftkv.raft.transport.PeerSecurity;
import io.raftkv.server.backup.command.Kvutl;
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
import io.raftkv.server.config.ServerCommand;
import io.raftkv.server.config.ServerConfig;
import io.raftkv.server.config.ServerTimers;
import io.raftkv.server.config.StartRefusedException;
import io.raftkv.server.config.Url;
import io.raftkv.server.store.rocksdb.DirectoryTree;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Servers in this JVM that are, or become, members of one cluster, and the commands of their operator. */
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

    /** The exit code of a command, and all that it has printed. */
    record Said(int code, String text) {
        String ok() {
            assertThat(code).as(text).isZero();
            return text;
        }

        String failed() {
            assertThat(code).as(text).isNotZero();
            return text;
        }
    }

    private final Path directory;
    private final PeerSecurity security;
    private final RequestLimits limits;
    private ServerConfig.Maintenance maintenance = ServerConfig.Maintenance.DEFAULTS;
    private String token = "tests";
    private final Map<String, KvServer> running = new ConcurrentHashMap<>();
    private final List<Place> numbered = new ArrayList<>();
    private boolean hasPeerTls;

    /** With members that are numbered from 1. */
    TestServers(Path directory, int size) {
        this(directory);
        IntStream.rangeClosed(1, size).forEach(member -> numbered.add(place("n" + member)));
    }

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
                new InitialCluster(members, token, start, false, Set.of()),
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
        together(places.stream().map(place -> () -> start(place, ClusterStart.NEW, places)));
        try (var client = client(places)) {
            await().ignoreExceptionsInstanceOf(KvException.class)
                    .until(() -> client.memberList().members().stream()
                            .allMatch(member -> !member.clientUrls().isEmpty()));
        }
    }

    /** Starts all servers at the same time, because at their first start founders wait for each other. */
    private static void together(Stream<Runnable> starts) {
        try {
            starts.map(start -> CompletableFuture.runAsync(
                            start, Thread.ofPlatform().daemon()::start))
                    .toList()
                    .forEach(TestServers::joinInterruptibly);
        } catch (CompletionException failed) {
            throw failed.getCause() instanceof StartRefusedException refused ? refused : failed;
        }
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

    // Numbered members, which start from flags.

    /** Its members will use TLS between each other. */
    TestServers withPeerTls() {
        hasPeerTls = true;
        return this;
    }

    Path data(int member) {
        return directory.resolve("n" + member);
    }

    String endpoint(int member) {
        return numbered.get(member - 1).clientUrl().authority();
    }

    String peerUrl(int member) {
        return (hasPeerTls ? "https" : "http") + "://"
                + numbered.get(member - 1).peerUrl().authority();
    }

    String initialCluster() {
        return IntStream.rangeClosed(1, numbered.size())
                .mapToObj(each -> "n" + each + "=" + peerUrl(each))
                .collect(Collectors.joining(","));
    }

    KvServer server(int member) {
        return running.get("n" + member);
    }

    void start(int... members) {
        together(IntStream.of(members).mapToObj(member -> () -> startWith(member)));
    }

    void startWith(int member, String... moreFlags) {
        var flags = new ArrayList<>(List.of(
                "--name=n" + member,
                "--data-dir=" + data(member),
                "--listen-client-urls=http://" + endpoint(member),
                "--advertise-client-urls=http://" + endpoint(member),
                "--listen-peer-urls=" + peerUrl(member),
                "--initial-advertise-peer-urls=" + peerUrl(member),
                "--initial-cluster=" + initialCluster(),
                "--peer-auto-tls=" + hasPeerTls,
                "--bcrypt-cost=4"));
        flags.addAll(List.of(moreFlags));
        running.put(
                "n" + member,
                KvServer.start(
                        ServerCommand.parse(flags, Map.of(), new PrintWriter(Writer.nullWriter()))
                                .orElseThrow(),
                        PatientClock.SHARED));
    }

    void stop(int... members) {
        IntStream.of(members)
                .parallel()
                .mapToObj(member -> running.remove("n" + member))
                .filter(Objects::nonNull)
                .forEach(KvServer::close);
    }

    /** What a power cut would leave of an idle server: a complete log, and a store as of its last flush. */
    void copyWhileRunning(int member, Path target) throws IOException {
        // Even when idle, RocksDB merges its tables. A copy that overlaps with that shows no single moment.
        while (!copyIfUnchanged(data(member), target)) {
            DirectoryTree.delete(target);
        }
    }

    private static boolean copyIfUnchanged(Path source, Path target) throws IOException {
        Files.createDirectories(target);
        try {
            var before = filesWithSizesOfTables(source);
            for (Path file : before.keySet()) {
                Files.copy(file, target.resolve(source.relativize(file)));
            }
            return before.equals(filesWithSizesOfTables(source));
        } catch (NoSuchFileException | UncheckedIOException e) {
            if (!Files.isDirectory(source)
                    || !(e instanceof NoSuchFileException || e.getCause() instanceof NoSuchFileException)) {
                throw e;
            }
            return false;
        }
    }

    /** Each directory stands before its files. Files other than tables have the size 0, because logs may grow. */
    private static Map<Path, Long> filesWithSizesOfTables(Path directory) throws IOException {
        var sizes = new LinkedHashMap<Path, Long>();
        try (var files = Files.walk(directory)) {
            for (Path file : files.skip(1).toList()) {
                sizes.put(file, file.toString().endsWith(".sst") ? Files.size(file) : 0);
            }
        }
        return sizes;
    }

    KvClient client(int member, String keyspace) {
        return new KvClient(KvClientConfig.of(endpoint(member))
                .dialTimeout(Duration.ofMinutes(1))
                .requestTimeout(Duration.ofMinutes(1))
                .withKeyspace(keyspace)
                .credentials("root", "p"));
    }

    /** Runs a line of words at one member. */
    Said kvctl(int member, String line) {
        var words = new ArrayList<>(List.of("--endpoints=" + endpoint(member), "--command-timeout=60s"));
        words.addAll(List.of(line.split(" ", -1)));
        var run = KvctlRun.of(words);
        return new Said(
                run.code(), run.out().stream().map(each -> each + "\n").collect(Collectors.joining()) + run.err());
    }

    static Said kvutl(String line) {
        var bytes = new ByteArrayOutputStream();
        var output = new PrintStream(bytes, true, StandardCharsets.UTF_8);
        int code = Kvutl.run(line.split(" ", -1), output, output);
        return new Said(code, bytes.toString(StandardCharsets.UTF_8));
    }

    String page(int member, String path) throws IOException, InterruptedException {
        try (var http = HttpClient.newHttpClient()) {
            var answer = http.send(
                    HttpRequest.newBuilder(URI.create("http://" + endpoint(member) + path))
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
            return answer.statusCode() + " " + answer.body();
        }
    }

    @Override
    public void close() {
        running.values().parallelStream().forEach(KvServer::close);
        running.clear();
    }
}
