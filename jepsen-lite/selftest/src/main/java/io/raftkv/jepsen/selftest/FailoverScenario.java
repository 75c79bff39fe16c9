package io.raftkv.jepsen.selftest;

import io.raftkv.client.Get;
import io.raftkv.client.KeyRange;
import io.raftkv.client.KvClient;
import io.raftkv.client.Lease;
import io.raftkv.client.Put;
import io.raftkv.client.Watch;
import io.raftkv.client.Watcher;
import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.sim.Build;
import io.raftkv.jepsen.sim.machine.CallFaults;
import io.raftkv.raft.sim.SimulatedCluster;
import io.raftkv.raft.sim.Simulation;
import io.raftkv.raft.sim.internal.Partitions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.random.RandomGenerator;

/**
 * Takes the leader away from random servers, while clients of the library begin at all of them, a learner included. A majority always
 * remains, so every client must find it: logins, reads and writes succeed, watches go on, and leases last.
 */
final class FailoverScenario {

    private static final int ROUNDS = 6;
    private static final long LEARNER = 4;
    private static final int MAX_READS_AT_ONCE = 5;

    /** After this time, the majority has a leader, and all other servers know that they have none. */
    private static final Duration ELECTION = Duration.ofSeconds(10);

    /** Enough for an election, and for a request that times out at each server of the minority. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** A server that knows that it has no leader must refuse at once, so a client only waits for its own backoff. */
    private static final Duration PROMPT = Duration.ofSeconds(2);

    private final ScenarioCluster tested;
    private final Simulation simulation;
    private final SimulatedCluster<?> cluster;
    private final RandomGenerator random;
    private final List<KvClient> clients = new ArrayList<>();
    private final List<String> wrong = new ArrayList<>();
    private String fault = "";
    private boolean hasUsers;
    private int keys;
    private int withoutLeader;
    private int duringElection;

    private FailoverScenario(ScenarioCluster tested) {
        this.tested = tested;
        this.simulation = tested.simulation();
        this.cluster = tested.cluster();
        this.random = simulation.random("failover");
    }

    /** Carries out the scenario of a seed. */
    static Verdict run(long seed, Build build) {
        return ScenarioCluster.withNew(
                seed, ClientScenario.withUsualLimits(build), tested -> new FailoverScenario(tested).run());
    }

    private Verdict run() {
        cluster.network().setConditions(ClientScenario.IN_ORDER);
        tested.addLearner(LEARNER);
        for (int round = 0; round < ROUNDS && wrong.isEmpty(); round++) {
            if (round == ROUNDS / 2) { // not earlier, because a login finds the leader for all later requests
                tested.enableAuthentication().ifPresent(wrong::add);
                hasUsers = true;
            }
            round("failover/" + keys++);
        }
        return wrong.isEmpty()
                ? new Verdict.Valid(withoutLeader + " clients began at a server without a leader, and " + duringElection
                        + " during an election")
                : new Verdict.Invalid(wrong.getFirst());
    }

    private void round(String watched) {
        cluster.ids().forEach(server -> watchAndRenew(server, watched));
        simulation.runFor(PROMPT);
        fault = injectFault();
        for (long server : cluster.ids()) {
            writeAndRead(server, TIMEOUT);
            giveUpAndRetry(server);
            simulation.schedule(random.nextLong(PROMPT.toNanos()), () -> writeAndRead(server, TIMEOUT));
        }
        simulation.runFor(ELECTION);
        cluster.ids().forEach(server -> writeAndRead(server, PROMPT));
        cluster.ids().forEach(this::readAtOnce);
        expect("a write", LEARNER, PROMPT, clientAt(LEARNER).putAsync(Put.of(watched, "1")));
        simulation.runFor(TIMEOUT);
        clients.forEach(KvClient::close);
        clients.clear();
        tested.heal();
        cluster.ids().forEach(cluster::restart);
        simulation.runFor(PROMPT);
    }

    /** Hits one voter, mostly the leader, and often the learner with it. Returns a description. */
    private String injectFault() {
        long any = random.nextLong(1, LEARNER);
        long voter = random.nextBoolean()
                ? any
                : cluster.leaders().stream().findFirst().orElse(any);
        List<Long> hit = random.nextBoolean() ? List.of(voter) : List.of(voter, LEARNER);
        List<Long> others =
                cluster.ids().stream().filter(id -> !hit.contains(id)).toList();
        String names = (cluster.leaders().contains(voter) ? "the leader S" : "the follower S")
                + voter
                + (hit.contains(LEARNER) ? " and the learner S" + LEARNER : "");
        if (random.nextInt(4) == 0) {
            hit.forEach(cluster::crash);
            return "a power loss of " + names;
        }
        boolean isOneWay = random.nextInt(3) == 0;
        cluster.network().cut(isOneWay ? Partitions.oneWay(others, hit) : Partitions.groups(List.of(hit, others)));
        return (isOneWay ? "a loss of all messages to " : "a partition around ") + names;
    }

    /** Each has its own client, so that neither is led to another server by the other. */
    private void watchAndRenew(long server, String key) {
        var watcher = clientAt(server).watchAsync(Watch.of(KeyRange.prefix(key)));
        expect("the event of a watch", server, TIMEOUT, watcher.thenCompose(Watcher::nextAsync));
        var lease = clientAt(server).leaseAsync(TIMEOUT);
        var renewed = new CompletableFuture<Boolean>();
        var _ = lease.thenCompose(Lease::lost)
                .whenComplete((lost, failure) -> renewed.completeExceptionally(
                        failure != null ? failure : new IllegalStateException("the lease was lost")));
        simulation.schedule(TIMEOUT.plus(PROMPT).toNanos(), () -> renewed.complete(true));
        expect("the renewal of a lease", server, TIMEOUT.plus(ELECTION), renewed);
    }

    /** Writes a new key, and reads it with another client that begins at the same server. */
    private void writeAndRead(long server, Duration limit) {
        withoutLeader +=
                cluster.isRunning(server) && cluster.node(server).raft().leader() == 0 ? 1 : 0;
        duringElection += cluster.leaders().isEmpty() ? 1 : 0;
        String key = "written/" + keys++;
        var done = clientAt(server)
                .putAsync(Put.of(key, "1"))
                .thenCompose(written -> clientAt(server).getAsync(Get.of(key)))
                .thenAccept(read -> {
                    if (read.pairs().size() != 1 || read.pairs().getFirst().version() != 1) {
                        throw new IllegalStateException(
                                key + " must have version 1, but the read shows " + read.pairs());
                    }
                });
        expect("a write and a read", server, limit, done);
    }

    /** Calls that fail together must move their client on only as far as one call does, or it skips servers that work. */
    private void readAtOnce(long server) {
        var alone = answeringServer(clientAt(server));
        KvClient shared = clientAt(server);
        int reads = random.nextInt(2, MAX_READS_AT_ONCE + 1);
        for (int i = 0; i < reads; i++) {
            var done = answeringServer(shared).thenAcceptBoth(alone, (seen, expected) -> {
                if (!seen.equals(expected)) {
                    throw new IllegalStateException("one ends at S" + seen + ", and a single read at S" + expected);
                }
            });
            expect(reads + " concurrent reads at the first server that works", server, PROMPT, done);
        }
    }

    private static CompletableFuture<Long> answeringServer(KvClient client) {
        return client.getAsync(Get.of("any")).thenApply(read -> read.header().memberId());
    }

    /** The first write may time out, perhaps in its login or while it opens its session. That must not affect a later one. */
    private void giveUpAndRetry(long server) {
        KvClient client = clientAt(server, PROMPT.dividedBy(2));
        Put put = Put.of("retried", "1");
        var _ = client.putAsync(put);
        simulation.schedule(ELECTION.toNanos(), () -> expect("its second write", server, PROMPT, client.putAsync(put)));
    }

    private KvClient clientAt(long server) {
        return clientAt(server, TIMEOUT);
    }

    private KvClient clientAt(long server, Duration timeout) {
        clients.add(tested.servers()
                .newClient(
                        server,
                        config -> (hasUsers
                                        ? config.credentials(ScenarioCluster.USER, ScenarioCluster.PASSWORD)
                                        : config)
                                .requestTimeout(timeout),
                        method -> CallFaults.GOOD));
        return clients.getLast();
    }

    private void expect(String what, long server, Duration limit, CompletableFuture<?> result) {
        simulation.schedule(limit.toNanos(), () -> {
            if (result.state() != Future.State.SUCCESS) {
                wrong.add("a client that " + (hasUsers ? "logs in" : "begins") + " at S" + server + " must complete "
                        + what + " within " + limit.toSeconds()
                        + " s despite " + fault + ", but "
                        + (result.state() == Future.State.FAILED
                                ? "fails: " + result.exceptionNow().getMessage()
                                : "still waits")
                        + "; leaders: " + cluster.leaders());
            }
        });
    }
}
