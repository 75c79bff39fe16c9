package io.raftkv.jepsen.sequence.operator;

import static io.raftkv.jepsen.sequence.ScenarioFailure.eventually;
import static io.raftkv.jepsen.sequence.ScenarioFailure.mismatch;
import static java.util.Objects.requireNonNull;

import io.raftkv.client.KvClient;
import io.raftkv.jepsen.sequence.CommandResult;
import io.raftkv.jepsen.sequence.KvCluster;
import io.raftkv.jepsen.sequence.PeerNetwork;
import io.raftkv.jepsen.sequence.SequenceRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A cluster with its model, and the actions that all steps share. Between steps, three voters have all replicas. */
final class Operator {

    static final String DEFAULT = "default";
    static final int SIZE = 3;

    /** The settings of a keyspace other than the first. */
    record Settings(int replicas, int quotaMegabytes, int rate) {}

    final SequenceRun run;
    final KvCluster cluster;
    final boolean hasAuth;
    final Map<String, KeyspaceModel> models = new TreeMap<>(Map.of(DEFAULT, new KeyspaceModel()));
    final Map<String, Settings> settings = new TreeMap<>();

    Operator(SequenceRun run, KvCluster cluster, boolean hasAuth) {
        this.run = run;
        this.cluster = cluster;
        this.hasAuth = hasAuth;
    }

    KeyspaceModel model(String keyspace) {
        return requireNonNull(models.get(keyspace));
    }

    String anyKeyspace() {
        return run.pick(List.copyOf(settings.keySet()));
    }

    int anyServer() {
        return run.pick(cluster.running());
    }

    int unusedServer() {
        var numbers = run.random().ints(1, PeerNetwork.MAX_SERVERS + 1);
        return numbers.filter(it -> !cluster.running().contains(it)).findFirst().orElseThrow();
    }

    String id(int server) {
        return cluster.server(server).identity().hexMemberId();
    }

    /** Records random settings that do not limit the workload, and returns their flags. */
    List<String> newSettings(String keyspace, int replicas) {
        var random = run.random();
        var chosen = new Settings(replicas, random.nextInt(100, 900), random.nextInt(5_000, 9_000));
        settings.put(keyspace, chosen);
        return List.of("--replicas=" + replicas, "--quota=" + chosen.quotaMegabytes + "MB", "--rate=" + chosen.rate);
    }

    void resize(String keyspace, int replicas) {
        kvctl(0, "keyspace set", keyspace, newSettings(keyspace, replicas));
    }

    /** Requires an exit status, and returns the output. Each argument is a word, or a list of words. */
    String kvctl(int status, String command, Object... arguments) {
        return cluster.kvctl(cluster.running(), "", words(command, arguments)).require(status);
    }

    CommandResult kvutl(String command, Object... arguments) {
        run.note("kvutl " + String.join(" ", words(command, arguments)));
        return CommandResult.kvutl(words(command, arguments));
    }

    static List<String> words(String command, Object... arguments) {
        var rest = Stream.of(arguments).flatMap(it -> it instanceof List<?> list ? list.stream() : Stream.of(it));
        return Stream.concat(Stream.of(command.split(" ", -1)), rest.map(String::valueOf))
                .toList();
    }

    /** Waits until a keyspace serves, and uses it through a random server. */
    void use(String keyspace, Consumer<KvClient> action) {
        use(keyspace, anyServer(), action);
    }

    private void use(String keyspace, int server, Consumer<KvClient> action) {
        run.note("use " + keyspace + " at n" + server);
        try (var client = KvClient.withSession(cluster.config(List.of(server)).withKeyspace(keyspace))) {
            eventually(() -> client.get("ready"));
            action.accept(client);
        }
    }

    /** Makes so many random changes in each keyspace. */
    void work(int changes) {
        work(changes, cluster.running());
    }

    /** The same through only these servers. */
    void work(int changes, List<Integer> servers) {
        models.forEach((name, model) -> use(
                name,
                run.pick(servers),
                client -> IntStream.range(0, changes).forEach(i -> model.change(client, run))));
    }

    /** Compares each keyspace at each running server with its model. */
    void checkContents() {
        for (int server : cluster.running()) {
            models.forEach((name, model) -> use(name, server, it -> model.check(" of " + name + " at n" + server, it)));
        }
    }

    /** Accepts the revision of a keyspace if it was raised to the floor of a time since {@code begun}. */
    void expectRaised(String keyspace, Instant begun) {
        use(keyspace, client -> {
            long revision = client.get("ready").header().revision();
            var time = Instant.parse("2025-01-01T00:00:00Z").plus(20 * revision, ChronoUnit.MICROS);
            if (time.isBefore(begun.truncatedTo(ChronoUnit.MILLIS)) || time.isAfter(Instant.now())) {
                throw mismatch("the revision of " + keyspace, revision, "the floor of a time since " + begun);
            }
            model(keyspace).raiseTo(revision);
        });
    }

    /** Replaces the flags of a server that is down, and starts it. */
    void start(int server, String... flags) {
        var members = Stream.concat(cluster.running().stream(), Stream.of(server));
        var all = words("--initial-cluster-state=join", cluster.initialCluster(members.toList()), List.of(flags));
        cluster.flagsOf(server).clear();
        cluster.flagsOf(server).addAll(all);
        cluster.start(server);
    }

    void restart(int server, String... flags) throws Exception {
        cluster.kill(server);
        start(server, flags);
    }

    List<Integer> killAll() throws Exception {
        var servers = cluster.running();
        for (int server : servers) {
            cluster.kill(server);
        }
        return servers;
    }

    /** Moves a data directory aside, and returns its new path. */
    Path moveAside(int server) throws IOException {
        return Files.move(cluster.dataOf(server), run.newPath("n" + server));
    }

    /** Lets empty servers join until the cluster has its usual size. */
    void grow() {
        while (cluster.running().size() < SIZE) {
            int server = unusedServer();
            if (hasAuth && !cluster.hasTls()) { // nothing identifies the server
                eventually(() -> kvctl(0, "member add n" + server, "--peer-urls", cluster.peerUrl(server)));
            }
            start(server);
        }
    }
}
