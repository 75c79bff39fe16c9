package io.raftkv.jepsen.sequence.connections;

import static io.raftkv.jepsen.sequence.ScenarioFailure.await;
import static io.raftkv.jepsen.sequence.ScenarioFailure.eventually;
import static io.raftkv.jepsen.sequence.ScenarioFailure.require;
import static io.raftkv.jepsen.sequence.ScenarioFailure.requireEqual;
import static io.raftkv.jepsen.sequence.ScenarioFailure.until;
import static io.raftkv.jepsen.sequence.connections.Client.LARGE_BYTES;

import com.google.protobuf.ByteString;
import io.netty.handler.ssl.SslContext;
import io.raftkv.client.KvClient;
import io.raftkv.client.proto.etcdserverpb.RangeResponse;
import io.raftkv.jepsen.sequence.KvCluster;
import io.raftkv.jepsen.sequence.SequenceRun;
import io.raftkv.jepsen.sequence.SequenceRun.Step;
import io.raftkv.jepsen.sequence.VirtualTime;
import io.raftkv.jepsen.sequence.connections.Client.Protocol;
import io.raftkv.raft.internal.http2.Http2;
import io.raftkv.server.faults.Wire;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lets calls to n1 end badly, in each protocol, both directly and forwarded to the keyspace {@code remote}. After each
 * step, the same connections must give right answers, and the servers must have released all memory and watches.
 */
public final class ConnectionSequence {
    private static final List<Integer> VALUE_BYTES = List.of(2, 400, 2_000, 17_000, LARGE_BYTES);
    private static final int BURST = 10;
    private static final int STALLED_CLIENTS = 6;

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

    /** Runs all steps in a random order, and then restarts n1 for those that need other settings. */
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
        add("rate limit", () -> limitRate(clients.get(1)));
        add("no leader", this::loseLeader);
        add("alarms", this::raiseAlarms);
        add("moved keyspace", () -> List.of(1, host, host == 2 ? 3 : 2).forEach(this::move));
        run.shuffled(1, steps);
        run.step("limits", this::reachLimits);
        run.step("graceful restart", this::restart);
        steps.keySet().retainAll(List.of("cancelled calls"));
        add("full memory", this::fillMemory);
        run.shuffled(1, steps);
        run.step("silent peer", this::silencePeer);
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
            var certificates = Certificates.install(run, cluster);
            tls = Certificates.context(certificates.common(), certificates.common());
            add("certificates", certificates::check);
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
        clients.clear();
        pages.clear();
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

    /** Some clients disconnect, one pings too often, and one no longer answers pings. */
    private void loseConnections() {
        for (var protocol : Protocol.values()) {
            var client = new Client(run, tls, protocol, run.chance(50)).logIn();
            client.watch();
            client.open(Rpc.PUT).send(Rpc.prefix(0, LARGE_BYTES));
            client.connection.drop();
        }
        var silent = new Client(run, tls, Protocol.GRPC, run.chance(50)).logIn();
        silent.watch();
        run.closeAtEnd(silent.connection::drop);
        silent.connection.channel.config().setAutoRead(false);
        var eager = connect(1);
        for (int early = -4; early <= 3; early++) {
            VirtualTime.sleep(Duration.ofMillis(early > 0 ? 1 : 2_000));
            requireEqual(
                    "whether n1 answers after " + Math.max(0, early) + " early pings", eager.ping(early), early < 3);
        }
    }

    private void limitRate(Client client) {
        int rate = run.random().nextInt(1, 3);
        setRate(rate);
        long begin = System.nanoTime();
        for (int i = 0; i < BURST + 2 * rate; i++) {
            client.call(Rpc.RANGE, "key: 'a'").expect("OK");
        }
        requireEqual("the seconds for a burst and twice the rate", Math.round((System.nanoTime() - begin) / 1e9), 2L);
        Limits.fillWatches(client, limits.of("watches-per-connection")).cancel();
        client.call(Rpc.RANGE, "key: 'a'").expect("OK"); // takes the last token
        var waiting = List.of(client.call(Rpc.RANGE, "key: 'a'"), client.call(Rpc.RANGE, "key: 'a'"));
        client.call(Rpc.PUT, client.key).expect(Limits.TOO_MANY); // it would wait for more than a second
        waiting.forEach(call -> call.expect("OK|" + Limits.TOO_MANY));
        setRate(0);
    }

    private void setRate(int rate) {
        admin.keyspaces().setRate("remote", rate);
        VirtualTime.sleep(Duration.ofSeconds(2)); // until the replica has learned of it
    }

    private void loseLeader() {
        String[] needsLeader = {"hasleader=true", "grpc-metadata-hasleader=true"};
        var watches = direct().stream().map(client -> client.watch(needsLeader)).toList();
        run.network().isolate(1);
        run.network().isolate(2); // otherwise n1 would pass its calls to the majority
        watches.forEach(watch -> watch.expect("UNAVAILABLE: no leader"));
        direct().forEach(client -> client.call(Rpc.PUT, client.key, needsLeader).expect("UNAVAILABLE: no leader"));
        pages.getFirst().requireHealth("default", "no leader");
        pages.getFirst().scrape().requireSum("etcd_server_has_leader", 0);
        run.network().heal();
        pages.forEach(server -> eventually(() -> server.requireHealth("default", "healthy")));
        pages.getFirst().scrape().requireSum("etcd_server_has_leader", 1);
    }

    /** The host gets a peer URL that leads through a proxy. When that is silent, forwarded watches must end. */
    private void silencePeer() {
        var wire = new Wire();
        int port = run.network().proxyFor(host, run.network().peerPort(), wire, wire);
        String url = cluster.peerUrl(host).replaceFirst("\\d+$", "" + port);
        long member = cluster.client(cluster.config())
                .status(cluster.endpoint(host))
                .header()
                .memberId();
        cluster.kvctl("member", "update", Long.toHexString(member), "--peer-urls=" + url);
        cluster.awaitService();
        VirtualTime.sleep(Duration.ofSeconds(2)); // until n1 uses the new URL
        var forwarded = clients.stream().filter(each -> each.isForwarded).toList();
        var watches = forwarded.stream().map(client -> client.logIn().watch()).toList();
        wire.cut();
        watches.forEach(watch -> watch.expect("UNAVAILABLE"));
        wire.mend();
        forwarded.forEach(client -> eventually(() -> client.requireValue(client.call(Rpc.RANGE, client.key))));
        eventually(() -> pages.getFirst().requireIdle(scrapeBytes));
        eventually(() -> pages.get(host - 1).requireIdle(scrapeBytes));
    }

    private void raiseAlarms() {
        for (var client : http2()) {
            String alarm = client.isGrpc() ? "NOSPACE" : "CORRUPT";
            run.note("alarm " + alarm + " by " + client);
            long member = client.call(Rpc.RANGE, "key: 'a'")
                    .next(RangeResponse.newBuilder())
                    .getHeader()
                    .getMemberId();
            String request = "memberID: " + Long.toUnsignedString(member) + " alarm: " + alarm;
            client.call(Rpc.ALARM, request + " action: ACTIVATE").expect("OK");
            client.call(Rpc.PUT, client.key).expect(client.isGrpc() ? "RESOURCE_EXHAUSTED" : "DATA_LOSS");
            pages.getFirst().requireHealth("default", client.isForwarded ? "healthy" : alarm);
            pages.getFirst().requireHealth("remote", client.isForwarded ? alarm : "healthy");
            pages.getFirst().scrape().requireSum("raftkv_alarms{alarm=\"" + alarm, client.isForwarded ? 0 : 1);
            client.call(Rpc.ALARM, request + " action: DEACTIVATE").expect("OK");
        }
        pages.getFirst().requireSum("grpc_server_handled_total{grpc_code=\"DataLoss\",grpc_method=\"Put\"", 1);
    }

    /** Afterwards flags override the file, and half of the seeds use the other implementation of HTTP/2. */
    private void restart() {
        var client = clients.get(run.random().nextInt(2));
        var finished = client.open(Rpc.RANGE).send(ByteString.EMPTY);
        var unfinished = client.open(Rpc.RANGE).send(ByteString.EMPTY);
        var watches = clients.stream().map(Client::watch).toList();
        var stop = SequenceRun.inBackground(Executors.callable(() -> cluster.stop(1)));
        watches.forEach(watch -> watch.expect("UNAVAILABLE: server stopped"));
        client.requireValue(finished.finish(Rpc.RANGE.encode(client.key, true)));
        unfinished.expect("UNAVAILABLE: server stopped");
        await("the stop of n1", stop);
        Collections.addAll(cluster.flagsOf(1), "--max-request-bytes=" + (32 << 20), "--max-client-connections=20");
        cluster.flagsOf(1).add("--max-waiting-requests=100");
        System.setProperty(Http2.PROPERTY, (run.seed() & 2) == 0 ? "lean" : "grpc-netty");
        cluster.start(1);
        System.clearProperty(Http2.PROPERTY);
        cluster.awaitService();
        connectAll();
    }

    /** Stalled clients announce requests, which count twice, for all of the budget but its reserve of a sixteenth. */
    private void fillMemory() {
        var n1 = pages.getFirst();
        long size = (n1.sum("raftkv_client_memory_limit_bytes") / 16 * 15 - LARGE_BYTES / 2) / STALLED_CLIENTS / 2;
        clients.forEach(client -> client.write(LARGE_BYTES));
        var stalled = Stream.generate(() -> new Client(run, tls, Protocol.GRPC, false).logIn())
                .limit(STALLED_CLIENTS)
                .toList();
        stalled.forEach(client -> client.open(Rpc.PUT).send(Rpc.prefix(0, (int) size)));
        eventually(() -> n1.scrape().requireSum("raftkv_answers_bytes", 2 * size * STALLED_CLIENTS));
        clients.forEach(client -> client.call(Rpc.RANGE, "key: 'a'").expect("OK"));
        String large = "key: 'large' value: '" + "x".repeat(LARGE_BYTES) + "'";
        http2().forEach(client -> client.call(Rpc.PUT, large).cancel());
        var writes =
                direct().stream().map(client -> client.call(Rpc.PUT, large)).toList();
        var reads = clients.stream()
                .map(client -> Map.entry(client, client.call(Rpc.RANGE, client.key)))
                .toList();
        n1.scrape().requireSum("raftkv_client_evictions_total", 0);
        reads.forEach(read -> read.getKey().requireValue(read.getValue()));
        writes.forEach(write -> write.expect("OK"));
        require(n1.scrape().sum("raftkv_client_evictions_total") > 0, "n1 served large calls beyond its memory budget");
        stalled.forEach(client -> client.connection.drop());
    }
}
