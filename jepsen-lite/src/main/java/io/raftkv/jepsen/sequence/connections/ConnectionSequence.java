package io.raftkv.jepsen.sequence.connections;

import static io.raftkv.jepsen.sequence.ScenarioFailure.eventually;
import static io.raftkv.jepsen.sequence.ScenarioFailure.requireEqual;
import static io.raftkv.jepsen.sequence.ScenarioFailure.until;
import static io.raftkv.jepsen.sequence.connections.Client.LARGE_BYTES;

import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.raftkv.client.KvClient;
import io.raftkv.jepsen.sequence.KvCluster;
import io.raftkv.jepsen.sequence.SequenceRun.Step;
import io.raftkv.jepsen.sequence.SequenceRun;
import io.raftkv.jepsen.sequence.connections.Client.Protocol;
import io.raftkv.raft.tls.Identity;
import io.raftkv.raft.tls.PemFile;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Lets calls to n1 end badly, in each protocol, both directly and forwarded to the keyspace {@code remote}. After each
 * step, the same connections must give right answers, and the servers must have released all memory and watches.
 */
public final class ConnectionSequence {
    private static final List<Integer> VALUE_BYTES = List.of(2, 400, 2_000, 17_000, LARGE_BYTES);

    private final SequenceRun run;
    private final Limits limits;
    private final KvCluster cluster;
    private final KvClient admin;
    private final Map<String, Step> steps = new HashMap<>();
    private final List<Client> clients = new ArrayList<>();
    private final List<Pages> pages = new ArrayList<>();
    private @Nullable SslContext tls;
    private long scrapeBytes;
    private int host;

    private ConnectionSequence(SequenceRun run) throws IOException {
        this.run = run;
        this.limits = new Limits(run);
        var file = Files.write(run.newPath("limits.yaml"), limits.configFile());
        this.cluster = new KvCluster(run, List.of("--config-file=" + file, "--keyspace-domain=kv.example"));
        this.admin =
                run.closeAtEnd(new KvClient(cluster.config(List.of(2)).credentials("root", KvCluster.ROOT.password())));
    }

    /** Runs all steps in a random order. */
    public static void run(SequenceRun run) throws Exception {
        var sequence = new ConnectionSequence(run);
        run.step("start", sequence::start);
        sequence.runSteps();
    }

    private void runSteps() throws Exception {
        var bad = new BadCalls(run, limits);
        add("refused calls", () -> clients.forEach(bad::refused));
        add("oversized calls", () -> clients.forEach(bad::oversized));
        add("cancelled calls", () -> http2().forEach(bad::cancelled));
        add("padded calls", () -> bad.padded(run.pick(http2())));
        add("unread responses", () -> http2().forEach(bad::unread));
        add("lost connections", this::loseConnections);
        add("limits", this::reachLimits);
        add("no leader", this::loseLeader);
        add("moved keyspace", () -> List.of(1, host, host == 2 ? 3 : 2).forEach(this::move));
        run.shuffled(1, steps);
        run.step("limits", this::reachLimits);
    }

    private void add(String name, Step step) {
        steps.put(name, () -> {
            step.run();
            run.note("using the same connections again");
            clients.forEach(client -> client.use(run.pick(VALUE_BYTES)));
            eventually(() -> pages.getFirst().requireIdle(scrapeBytes));
            eventually(() -> pages.get(host - 1).requireIdle(scrapeBytes));
        });
    }

    private void start() throws IOException {
        String url =
                cluster.clientUrl(1).replaceFirst("\\d+$", "" + run.network().sparePort());
        Collections.addAll(cluster.flagsOf(1), "--keyspace-urls=remote=" + url, "--grpc-keepalive-min-time=500ms");
        Collections.addAll(cluster.flagsOf(1), "--grpc-keepalive-interval=4s", "--grpc-keepalive-timeout=6s");
        if (cluster.hasTls()) {
            var own = Identity.read(new PemFile("", cluster.certificate()), new PemFile("", cluster.privateKey()));
            var context = SslContextBuilder.forClient().trustManager(own.chain());
            tls = context.keyManager(own.privateKey(), own.chain()).build();
        }
        cluster.bootstrap(List.of(1, 2, 3));
        cluster.enableAuth();
        admin.keyspaces().addWithAuth("remote", 1, 0, 0);
        until("the keyspace remote has no replica", () -> !replicas().isEmpty());
        move(replicas().contains("n2") ? 3 : 2);
        connectAll();
    }

    private Connection connect(int server) {
        return new Connection(server, run.network().clientPort(), tls, true);
    }

    private void connectAll() {
        cluster.running().forEach(server -> pages.add(new Pages(server, connect(server))));
        scrapeBytes = pages.getFirst().scrape().sum("raftkv_client_memory_bytes");
        for (var protocol : Protocol.values()) {
            Collections.addAll(clients, new Client(run, tls, protocol, false), new Client(run, tls, protocol, true));
        }
        clients.forEach(client -> client.logIn().use(2));
    }

    private List<Client> http2() {
        return clients.stream()
                .filter(each -> each.protocol != Protocol.JSON_HTTP1)
                .toList();
    }

    private List<Client> direct() {
        return http2().stream().filter(each -> !each.isForwarded).toList();
    }

    private List<String> replicas() {
        var keyspace = admin.keyspaces().status("remote").keyspaces().getLast();
        return keyspace.replicas().stream().map(replica -> replica.machine()).toList();
    }

    /** A watch must end when its replica leaves, so that its client can open it again. */
    private void move(int server) {
        run.note("move the keyspace remote to n" + server);
        var watches = http2().stream()
                .filter(each -> each.isForwarded)
                .map(Client::watch)
                .toList();
        admin.keyspaces().move("remote", "", "n" + server);
        eventually(() -> requireEqual("the machines of the keyspace remote", replicas(), List.of("n" + server)));
        host = server;
        watches.forEach(watch -> watch.expect("UNAVAILABLE"));
        clients.forEach(client -> client.logIn().use(2));
    }

    private void reachLimits() {
        http2().forEach(limits::requireCalls);
        int own = limits.of("watches-per-connection");
        var watches = http2().stream()
                .map(each -> Limits.fillWatches(each, each.isGrpc() ? own : limits.of("watches") - own))
                .toList();
        pages.getFirst().scrape().requireSum("raftkv_watches ", limits.of("watches"));
        watches.forEach(Call::cancel);
        var more = new ArrayList<Connection>();
        int max = limits.of("client-connections");
        for (int open = clients.size() + 1; open <= max; open++) {
            more.add(connect(1));
            requireEqual(
                    "whether n1 accepts connection " + (open + 1) + " of " + max,
                    more.getLast().ping(1),
                    open < max);
        }
        more.forEach(Connection::drop);
    }

    private void loseConnections() {
        for (var protocol : Protocol.values()) {
            var client = new Client(run, tls, protocol, run.chance(50)).logIn();
            client.watch();
            client.open(Rpc.PUT).send(Rpc.prefix(0, LARGE_BYTES));
            client.connection.drop();
        }
    }

    private void loseLeader() {
        String[] needsLeader = {"hasleader=true", "grpc-metadata-hasleader=true"};
        var watches = direct().stream().map(client -> client.watch(needsLeader)).toList();
        run.network().isolate(1);
        watches.forEach(watch -> watch.expect("UNAVAILABLE: no leader"));
        direct().forEach(client -> client.call(Rpc.PUT, client.key, needsLeader).expect("UNAVAILABLE: no leader"));
        pages.getFirst().scrape().requireSum("etcd_server_has_leader", 0);
        run.network().heal();
        cluster.awaitService();
        pages.getFirst().scrape().requireSum("etcd_server_has_leader", 1);
    }
}
