package io.raftkv.jepsen.sequence;

import static java.util.Objects.requireNonNull;

import io.raftkv.client.Credentials;
import io.raftkv.client.Endpoint;
import io.raftkv.client.KvClient;
import io.raftkv.client.KvClientConfig;
import io.raftkv.client.TlsConfig;
import io.raftkv.common.tls.SelfSigned;
import io.raftkv.server.KvServer;
import io.raftkv.server.config.ServerCommand;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The servers of {@code kv-server} in a sequence, started with flags as an operator would. They are named {@code n1} and so on, and
 * have mutual TLS on all ports if the seed is even.
 */
public final class KvCluster implements AutoCloseable {

    /** The user of the clients after {@link #enableAuth}. */
    public static final Credentials ROOT = new Credentials("root", "password of root");

    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(20);

    private final SequenceRun run;
    private final List<String> commonFlags;
    private final Path directory;
    private final Map<Integer, List<String>> flags = new TreeMap<>();
    private final Map<Integer, KvServer> running = new TreeMap<>();
    private final boolean hasTls;
    private boolean hasUsers;

    /** A cluster whose servers do not run yet. Each gets {@code commonFlags}. */
    public KvCluster(SequenceRun run, List<String> commonFlags) throws IOException {
        this(run, commonFlags, run.seed() % 2 == 0);
    }

    /** The same with or without TLS, whatever the seed is. */
    public KvCluster(SequenceRun run, List<String> commonFlags, boolean hasTls) throws IOException {
        this.hasTls = hasTls;
        this.run = run;
        this.commonFlags = commonFlags;
        this.directory = Files.createDirectory(run.newPath("cluster"));
        if (hasTls()) {
            var hosts = IntStream.rangeClosed(1, PeerNetwork.MAX_SERVERS)
                    .mapToObj(PeerNetwork::host)
                    .toList();
            SelfSigned.create("O=sequence", hosts, Duration.ofDays(365)).write(certificate(), privateKey());
        }
        run.closeAtEnd(this);
    }

    /** Creates a cluster of the first {@code size} servers. */
    public static KvCluster start(SequenceRun run, int size, List<String> commonFlags) throws Exception {
        var cluster = new KvCluster(run, commonFlags);
        run.step(
                "start",
                () -> cluster.bootstrap(IntStream.rangeClosed(1, size).boxed().toList()));
        return cluster;
    }

    /** Starts these servers as the initial members, and waits until they serve. */
    public void bootstrap(List<Integer> members) {
        run.note((hasTls() ? "with TLS " : "without TLS ") + String.join(" ", commonFlags));
        members.forEach(server -> flagsOf(server).add(initialCluster(members)));
        start(members);
        awaitService();
    }

    public boolean hasTls() {
        return hasTls;
    }

    /** The certificate of all servers and clients, which is its own CA and names no user. */
    public Path certificate() {
        return directory.resolve("certificate.pem");
    }

    public Path privateKey() {
        return directory.resolve("key.pem");
    }

    public Path dataOf(int server) {
        return directory.resolve("n" + server);
    }

    public String peerUrl(int server) {
        return url(server, run.network().peerPort());
    }

    public String clientUrl(int server) {
        return url(server, run.network().clientPort());
    }

    private String url(int server, int port) {
        return (hasTls() ? "https://" : "http://") + PeerNetwork.host(server) + ":" + port;
    }

    public Endpoint endpoint(int server) {
        return Endpoint.parse(clientUrl(server));
    }

    /** The flag that lists these members. */
    public String initialCluster(List<Integer> members) {
        return members.stream()
                .map(server -> "n" + server + "=" + peerUrl(server))
                .collect(Collectors.joining(",", "--initial-cluster=", ""));
    }

    /** The flags that {@code kvutl} needs, too, to write the directory of a server. */
    public List<String> memberFlags(int server) {
        return List.of(
                "--name=n" + server,
                "--data-dir=" + dataOf(server),
                "--initial-advertise-peer-urls=" + peerUrl(server));
    }

    /** The further flags of one server, which the caller may change before a start. */
    public List<String> flagsOf(int server) {
        return flags.computeIfAbsent(server, absent -> new ArrayList<>());
    }

    private List<String> commandLine(int server) {
        var words = new ArrayList<>(memberFlags(server));
        words.addAll(List.of(
                "--listen-peer-urls=" + peerUrl(server),
                "--listen-client-urls=" + clientUrl(server),
                "--advertise-client-urls=" + clientUrl(server),
                "--heartbeat-interval=200",
                "--peer-skip-client-san-verification", // members connect through proxies
                "--bcrypt-cost=4"));
        for (String prefix : hasTls() ? List.of("--", "--peer-") : List.<String>of()) {
            words.addAll(List.of(
                    prefix + "cert-file=" + certificate(),
                    prefix + "key-file=" + privateKey(),
                    prefix + "trusted-ca-file=" + certificate(),
                    prefix + "client-cert-auth=true"));
        }
        words.addAll(commonFlags);
        words.addAll(flagsOf(server));
        return words;
    }

    /** Starts a server in this JVM, and returns when it accepts clients. */
    public static KvServer startServer(List<String> flags) {
        return KvServer.start(ServerCommand.parse(flags, Map.of(), new PrintWriter(Writer.nullWriter()))
                .orElseThrow());
    }

    public void start(int server) {
        start(List.of(server));
    }

    /** Starts servers at the same time, and waits until they accept clients. Throws the exception of one that refuses. */
    public void start(List<Integer> servers) {
        var starts = new TreeMap<Integer, CompletableFuture<KvServer>>();
        for (int server : servers) {
            run.note("start n" + server);
            var words = commandLine(server);
            starts.put(server, SequenceRun.inBackground(() -> startServer(words)));
        }
        starts.forEach((server, start) -> running.put(server, ScenarioFailure.await("the start of n" + server, start)));
    }

    /** The servers that were started and not stopped. */
    public List<Integer> running() {
        return List.copyOf(running.keySet());
    }

    /** A server that runs. */
    public KvServer server(int server) {
        return requireNonNull(running.get(server));
    }

    /** Stops a server as SIGTERM would. */
    public void stop(int server) {
        run.note("stop n" + server);
        take(server).close();
    }

    /** See {@link SequenceRun#kill}. */
    public void kill(int server) throws Exception {
        run.kill(server, dataOf(server), take(server)::close);
    }

    private KvServer take(int server) {
        requireSound(server);
        return requireNonNull(running.remove(server));
    }

    private void requireSound(int server) {
        var failure = server(server).failure().toCompletableFuture();
        if (failure.isCompletedExceptionally()) {
            throw ScenarioFailure.mismatch("the state of n" + server, failure.exceptionNow(), "running");
        }
    }

    /** Waits until each running server answers a linearizable read. */
    public void awaitService() {
        for (int server : running()) {
            requireSound(server);
            try (var client = new KvClient(config(List.of(server)))) {
                ScenarioFailure.eventually(() -> client.get("ready"));
            }
        }
    }

    /** Waits until a running server leads the first keyspace, and returns it. */
    public int leader() {
        var byTerm = new TreeMap<Long, Integer>();
        try (var client = new KvClient(config())) {
            ScenarioFailure.until("none of the servers " + running() + " is the leader", () -> {
                for (int server : running()) {
                    var status = client.status(endpoint(server));
                    if (status.isLeader()) {
                        byTerm.put(status.raftTerm(), server);
                    }
                }
                return !byTerm.isEmpty();
            });
        }
        return byTerm.lastEntry().getValue();
    }

    /** Enables authentication in the first keyspace. */
    public void enableAuth() {
        try (var client = new KvClient(config())) {
            client.auth().addUser(ROOT);
            client.auth().addRole("root");
            client.auth().grantRole("root", "root");
            client.auth().enable();
        }
        setHasUsers(true);
    }

    /** Says whether later clients and commands log in as {@link #ROOT}. */
    public void setHasUsers(boolean hasUsers) {
        this.hasUsers = hasUsers;
    }

    /** For a client of all running servers that may do everything. */
    public KvClientConfig config() {
        return config(running());
    }

    /** The same with only these servers. */
    public KvClientConfig config(List<Integer> servers) {
        var config = anonymous(servers.stream().map(this::endpoint).toList());
        return hasUsers ? config.credentials(ROOT.user(), ROOT.password()) : config;
    }

    /** For a client without a user. */
    public KvClientConfig anonymous(List<Endpoint> endpoints) {
        var config = KvClientConfig.of(endpoints).requestTimeout(REQUEST_TIMEOUT);
        return hasTls() ? config.tls(TlsConfig.trusting(certificate()).identity(certificate(), privateKey())) : config;
    }

    /** A client with a session, until the end of the run. */
    public KvClient client(KvClientConfig config) {
        return run.closeAtEnd(KvClient.withSession(config));
    }

    /** The flags with which {@code kvctl} connects like {@link #config(List)}. */
    public List<String> kvctlFlags(List<Integer> servers) {
        var words = new ArrayList<String>();
        words.add(servers.stream().map(this::clientUrl).collect(Collectors.joining(",", "--endpoints=", "")));
        words.add("--command-timeout=" + REQUEST_TIMEOUT.toSeconds() + "s");
        if (hasTls()) {
            words.addAll(List.of("--cacert=" + certificate(), "--cert=" + certificate(), "--key=" + privateKey()));
        }
        if (hasUsers) {
            words.add("--user=" + ROOT.user() + ":" + ROOT.password());
        }
        return words;
    }

    /** Runs {@code kvctl} against all running servers, requires its success, and returns its output. */
    public String kvctl(String... words) {
        return kvctl(running(), "", List.of(words)).require(0);
    }

    /** Runs {@code kvctl} against these servers, with this standard input. */
    public CommandResult kvctl(List<Integer> servers, String input, List<String> words) {
        String command = "kvctl " + String.join(" ", words);
        run.note(command);
        var all = kvctlFlags(servers);
        all.addAll(words);
        var result = CommandResult.kvctl(input, all);
        return new CommandResult(command, result.status(), result.out(), result.err());
    }

    @Override
    public void close() {
        running().forEach(this::stop);
    }
}
