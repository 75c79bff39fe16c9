package io.raftkv.jepsen.sequence.clients;

import static io.raftkv.jepsen.sequence.ScenarioFailure.await;
import static io.raftkv.jepsen.sequence.ScenarioFailure.eventually;

import io.raftkv.client.Delete;
import io.raftkv.client.Get;
import io.raftkv.client.KeyRange;
import io.raftkv.client.KeyValue;
import io.raftkv.client.KvClient;
import io.raftkv.client.KvClientConfig;
import io.raftkv.client.Put;
import io.raftkv.client.Txn;
import io.raftkv.jepsen.sequence.CommandResult;
import io.raftkv.jepsen.sequence.KvCluster;
import io.raftkv.jepsen.sequence.SequenceRun;
import io.raftkv.jepsen.sequence.VirtualTime;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The keyspace of a run, with a client for root. In a command line, each space separates two arguments. */
final class TestedStore {
    static final List<Integer> SERVERS = List.of(1, 2, 3);

    final KvCluster cluster;
    final String keyspace;
    final KvClient client;
    private final SequenceRun run;
    private final Map<String, Integer> turns = new HashMap<>();

    TestedStore(SequenceRun run, KvCluster cluster) {
        this.run = run;
        this.cluster = cluster;
        this.keyspace = run.seed() % 2 == 0 ? "" : "named";
        this.client = cluster.client(config(SERVERS).credentials("root", KvCluster.ROOT.password()));
    }

    void start() {
        cluster.bootstrap(SERVERS);
        cluster.enableAuth();
        if (!keyspace.isEmpty()) {
            cluster.client(cluster.config()).keyspaces().addWithAuth(keyspace, SERVERS.size(), 1L << 28, 0);
        }
        awaitService();
    }

    KvClientConfig config(List<Integer> servers) {
        return keyspace.isEmpty()
                ? cluster.config(servers)
                : cluster.config(servers).withKeyspace(keyspace);
    }

    /** Returns the choices in turn. Each seed begins two further, so two seeds that ask twice get four. */
    <T> T next(String purpose, List<T> choices) {
        return choices.get(Math.floorMod(2 * run.seed() + turns.merge(purpose, 1, Integer::sum), choices.size()));
    }

    long revision() {
        return client.get("any").header().revision();
    }

    /** The pairs with a prefix, by their keys; revision 0 is the current one. */
    Map<String, KeyValue> pairs(String prefix, long revision) {
        var pairs = new TreeMap<String, KeyValue>();
        var found = client.get(Get.of(KeyRange.prefix(prefix)).atRevision(revision));
        found.pairs().forEach(pair -> pairs.put(pair.key().toStringUtf8(), pair));
        return pairs;
    }

    /** A value that needs quoting, and that no log may contain. */
    String value() {
        return "secret" + run.pick(List.of("\"", "\\", "\t", "é"))
                + run.random().nextInt(3);
    }

    /** Makes random changes, and returns the revision after them. */
    long change(int times, long lease) {
        for (int i = 0; i < times; i++) {
            var put = Put.of(run.pick(RandomRange.KEYS), value()).lease(run.chance(40) ? lease : 0);
            client.txn(Txn.when().then(run.chance(80) ? put : Delete.of(put.key())));
        }
        return revision();
    }

    CommandResult kvctl(String line, String input) {
        String flag = keyspace.isEmpty() ? "" : "--keyspace=" + keyspace + " ";
        return cluster.kvctl(SERVERS, input, List.of((flag + line).split(" +", -1)));
    }

    /** Starts a command that does not end by itself. The result interrupts it, and returns what it has printed. */
    Supplier<CommandResult> begin(String line) {
        String password = KvCluster.ROOT.password(); // make-mirror asks for it
        var result = new CompletableFuture<CommandResult>();
        var thread = Thread.ofPlatform().daemon().start(() -> result.complete(kvctl(line, password)));
        VirtualTime.sleep(Duration.ofSeconds(1));
        return () -> {
            thread.interrupt();
            return await("the end of kvctl " + line, result);
        };
    }

    /** An empty expectation in the next format for this kind of output. */
    ExpectedOutput expect(String kind) {
        return new ExpectedOutput(this, next(kind, List.of("simple", "json", "table", "fields")), run.chance(25));
    }

    /** Kills or isolates the leader or this client's server, and logs in at once. Repairs it after {@code meanwhile}. */
    void withFault(Runnable meanwhile) throws Exception {
        String fault = next("fault", List.of("kill the leader", "isolate the leader", "kill the server in use"));
        long inUse = client.get("any").header().memberId();
        int victim = SERVERS.getFirst();
        for (int server : SERVERS) {
            var status = client.status(cluster.endpoint(server));
            boolean isInUse = status.header().memberId() == inUse;
            victim = (fault.endsWith("leader") ? status.isLeader() : isInUse) ? server : victim;
        }
        run.note(fault + ", n" + victim);
        if (fault.startsWith("kill")) {
            cluster.kill(victim);
        } else {
            run.network().isolate(victim);
        }
        kvctl("get any", "").require(0);
        client.get("any");
        meanwhile.run();
        if (fault.startsWith("kill")) {
            cluster.start(victim);
        }
        awaitService();
    }

    /** Ends all partitions, and waits until each server answers. */
    void awaitService() {
        run.network().heal();
        for (int server : SERVERS) {
            try (var direct = new KvClient(config(List.of(server)))) {
                eventually(() -> direct.get("any"));
            }
        }
    }
}
