package io.raftkv.jepsen.sequence.operator;

import static io.raftkv.jepsen.sequence.ScenarioFailure.await;
import static io.raftkv.jepsen.sequence.ScenarioFailure.eventually;
import static io.raftkv.jepsen.sequence.ScenarioFailure.requireEqual;

import io.raftkv.client.Get;
import io.raftkv.client.KeyRange;
import io.raftkv.client.KvClient;
import io.raftkv.client.Member;
import io.raftkv.jepsen.sequence.CommandResult;
import io.raftkv.jepsen.sequence.KvCluster;
import io.raftkv.jepsen.sequence.PeerNetwork;
import io.raftkv.jepsen.sequence.SequenceRun;
import io.raftkv.jepsen.sequence.VirtualTime;
import io.raftkv.server.kubernetes.StatefulSetCommand;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import picocli.CommandLine;

/** A StatefulSet shrinks, and its pods run {@code kvutl statefulset shrink} at once. Exactly the surplus members must go, and no data. */
public final class StatefulSetSequence {

    private static final List<String> KEYSPACES = List.of("default", "orders");
    private static final int PODS = 5;
    private static final int REPLICAS = 3;

    private final SequenceRun run;
    private final KvCluster cluster;
    private int size = PODS;
    private int writes;

    private StatefulSetSequence(SequenceRun run) throws IOException {
        this.run = run;
        this.cluster = new KvCluster(run, List.of(), /* hasTls= */ false);
    }

    /** Runs the sequence of one seed. */
    public static void run(SequenceRun run) throws Exception {
        var set = new StatefulSetSequence(run);
        run.step("install", set::install);
        while (set.size > REPLICAS) {
            run.shuffled(
                    1,
                    Map.of(
                            "restart a pod", () -> set.runHooks(List.of(run.pick(set.members())), set.size),
                            "scale to zero", () -> set.runHooks(set.members(), 0),
                            "scale down", set::scaleDown));
            run.step("kill a pod", set::killOne);
        }
    }

    private List<Integer> members() {
        return IntStream.rangeClosed(1, size).boxed().toList();
    }

    private String peerUrl(String host) {
        return "http://" + host + ":" + run.network().peerPort();
    }

    private void install() {
        String all = members().stream()
                .map(server -> "n" + server + "=" + peerUrl(PeerNetwork.hostName(server)))
                .collect(Collectors.joining(","));
        for (int server : members()) {
            cluster.flagsOf(server).add("--initial-cluster=" + all);
            cluster.flagsOf(server).add("--initial-advertise-peer-urls=" + peerUrl(PeerNetwork.hostName(server)));
        }
        cluster.start(members());
        cluster.awaitService();
        VirtualTime.sleep(Duration.ofSeconds(3)); // until all machines are in the catalog
        cluster.kvctl("keyspace", "add", KEYSPACES.getLast());
        check();
    }

    private void scaleDown() throws Exception {
        if (run.chance(40)) {
            cluster.kill(size); // its hook never runs
        }
        size = run.random().nextInt(REPLICAS, size);
        runHooks(cluster.running().stream().filter(server -> server >= size).toList(), size);
    }

    /** The API server fails at first, in some runs. */
    private void runHooks(List<Integer> servers, int replicas) {
        run.note("the servers " + servers + " run their hooks, and the set should have " + replicas + " pods");
        var failures = new AtomicInteger(run.random().nextInt(4));
        StatefulSetCommand.Scale scale = name -> {
            if (failures.getAndDecrement() > 0) {
                throw new IOException("status 503");
            }
            return replicas;
        };
        var hooks = servers.stream()
                .map(server -> SequenceRun.inBackground(() -> hook(server, scale)))
                .toList();
        hooks.forEach(hook -> await("the end of a pod's hook", hook).require(0));
        cluster.running().stream().filter(server -> server > size).forEach(cluster::stop);
        check();
    }

    private CommandResult hook(int server, StatefulSetCommand.Scale scale) {
        String pod = "--pod=" + PeerNetwork.STATEFUL_SET + "-" + (server - 1);
        var output = new StringWriter();
        int status = new CommandLine(new StatefulSetCommand(scale))
                .setOut(new PrintWriter(output))
                .setErr(new PrintWriter(output))
                .execute("shrink", PeerNetwork.STATEFUL_SET, pod, "--peer-domain=" + peerUrl(PeerNetwork.DOMAIN));
        return new CommandResult("kvutl statefulset shrink " + pod, status, output.toString(), "");
    }

    /** The keyspace survives that only if its replicas have left the removed members. */
    private void killOne() throws Exception {
        int server = run.pick(members());
        cluster.kill(server);
        check();
        cluster.start(server);
    }

    private void check() {
        cluster.awaitService();
        try (var client = new KvClient(cluster.config())) {
            requireEqual(
                    "the members of a set of " + size + " pods",
                    client.memberList().members().stream()
                            .map(Member::name)
                            .sorted()
                            .toList(),
                    members().stream().map(server -> "n" + server).toList());
        }
        writes++;
        for (String keyspace : KEYSPACES) {
            try (var client = new KvClient(cluster.config().withKeyspace(keyspace))) {
                eventually(() -> client.put("key" + writes, ""));
                requireEqual(
                        "the number of keys in " + keyspace,
                        client.get(Get.of(KeyRange.all())).pairs().size(),
                        writes);
            }
        }
    }
}
