package io.raftkv.jepsen.selftest;

import io.raftkv.client.proto.etcdserverpb.AuthEnableRequest;
import io.raftkv.client.proto.etcdserverpb.AuthGrpc;
import io.raftkv.client.proto.etcdserverpb.AuthUserAddRequest;
import io.raftkv.client.proto.etcdserverpb.AuthUserGrantRoleRequest;
import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.sim.Build;
import io.raftkv.jepsen.sim.internal.SimulatedRun;
import io.raftkv.jepsen.sim.internal.SimulatedServers;
import io.raftkv.jepsen.sim.internal.Thrown;
import io.raftkv.jepsen.sim.invariant.StablePeriod;
import io.raftkv.jepsen.workload.Rpc;
import io.raftkv.jepsen.workload.Store;
import io.raftkv.jepsen.workload.internal.Etcd;
import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.MembershipChange;
import io.raftkv.raft.sim.Link;
import io.raftkv.raft.sim.SimulatedCluster;
import io.raftkv.raft.sim.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A cluster that is ready for {@link ClusterScenarios}, and the steps that they have in common.
 *
 * @param leader at the beginning of the scenario
 * @param followers the other voters, at least one
 * @param hasChecked set when a scenario has come far enough to judge an answer
 */
record ScenarioCluster(
        Simulation simulation, SimulatedServers servers, long leader, List<Long> followers, AtomicBoolean hasChecked) {

    /** Only scenarios write it. */
    static final String KEY = "drill";

    /** Longer than a server lets a request wait. */
    static final Duration TIMEOUT = Duration.ofSeconds(10);

    static final String USER = "root";
    static final String PASSWORD = "secret";

    private static final int WRITES_AT_ONCE = 10;

    /** Empty unless there is one leader, and all its voters run. */
    static Optional<ScenarioCluster> of(Simulation simulation, SimulatedServers servers) {
        var cluster = servers.cluster();
        if (cluster.leaders().size() != 1) {
            return Optional.empty();
        }
        long leader = cluster.leaders().getFirst();
        Configuration members = cluster.node(leader).raft().configuration();
        var followers =
                members.voters().stream().filter(voter -> voter != leader).toList();
        return members.isJoint()
                        || followers.isEmpty()
                        || !members.voters().stream().allMatch(cluster::isRunning)
                ? Optional.empty()
                : Optional.of(new ScenarioCluster(simulation, servers, leader, followers, new AtomicBoolean()));
    }

    /** Runs a scenario on three new servers. An exception of a server is a violation. */
    static Verdict withNew(long seed, Build build, Function<ScenarioCluster, Verdict> scenario) {
        var simulation = new Simulation(seed);
        var servers = new SimulatedServers(simulation, 3, build, SimulatedRun.usualTrace());
        servers.heal(); // no resets but those of the scripts
        try {
            simulation.runUntil(() -> !servers.cluster().leaders().isEmpty(), TIMEOUT);
            simulation.runFor(Duration.ofSeconds(1));
            return of(simulation, servers)
                    .map(scenario)
                    .orElse(new Verdict.Invalid("three servers without faults have elected no leader"));
        } catch (AssertionError broken) {
            return Thrown.finding(broken).verdict();
        } catch (RuntimeException thrown) {
            return Thrown.finding(thrown).verdict();
        }
    }

    SimulatedCluster<?> cluster() {
        return servers.cluster();
    }

    /** The gRPC services of a server, as {@link #answerTo} passes it. */
    static Rpc rpcOf(Store store) {
        return store.rpc().orElseThrow();
    }

    /** Adds {@link #USER}, and requires a login from now on. Returns the reason if that fails. */
    Optional<String> enableAuthentication() {
        Rpc rpc = rpcOf(servers.store(leader));
        var user = AuthUserAddRequest.newBuilder().setName(USER).setPassword(PASSWORD);
        var role = AuthUserGrantRoleRequest.newBuilder().setUser(USER).setRole(USER);
        var done = rpc.ask(AuthGrpc.getUserAddMethod(), user.build())
                .thenCompose(added -> rpc.ask(AuthGrpc.getUserGrantRoleMethod(), role.build()))
                .thenCompose(
                        granted -> rpc.ask(AuthGrpc.getAuthEnableMethod(), AuthEnableRequest.getDefaultInstance()));
        boolean isEnabled = await(done).isPresent();
        simulation.runFor(Duration.ofSeconds(1));
        return isEnabled ? Optional.empty() : Optional.of("S" + leader + " could not enable authentication: " + done);
    }

    /** Adds a learner below the API, because a simulated machine cannot take the id that the service chooses. */
    void addLearner(long id) {
        cluster().add(id);
        var learner = new MembershipChange.Step.AddLearner(id, SimulatedCluster.addressOf(id));
        var _ = await(cluster().node(leader).changeMembers(MembershipChange.of(learner)));
        simulation.runFor(Duration.ofSeconds(1)); // to catch up
    }

    /** Restores all links, and sends the messages that were held. */
    void heal() {
        cluster().network().heal();
        cluster().network().release();
    }

    /** Writes more entries than the log retains, and makes the store durable. */
    void compactLog(long server) {
        for (int written = 0; written <= servers.config().raft().retainedEntries(); written += WRITES_AT_ONCE) {
            var _ = answerTo(
                    server,
                    store -> CompletableFuture.allOf(Stream.generate(() -> store.put(Etcd.put(KEY, "2")))
                                    .limit(WRITES_AT_ONCE)
                                    .toArray(CompletableFuture<?>[]::new))
                            .thenApply(done -> true));
        }
        if (cluster().isRunning(server)) {
            cluster().node(server).persist();
            simulation.runFor(StablePeriod.INTERVAL);
        }
    }

    /** Cuts all links of a server. */
    void isolate(long server) {
        cluster().trace().note(simulation.now(), "drill: S" + server + " is cut off");
        for (long other : cluster().ids()) {
            if (other != server) {
                cluster().network().cut(List.of(new Link(server, other), new Link(other, server)));
            }
        }
    }

    /** Lets time pass until a request has ended. Empty if it has failed, or has taken too long. */
    <T> Optional<T> answerTo(long server, Function<Store, CompletableFuture<T>> request) {
        if (!cluster().isRunning(server)) {
            return Optional.empty();
        }
        return await(request.apply(servers.store(server)));
    }

    /** The same for a request that has been sent. */
    <T> Optional<T> await(CompletableFuture<T> answer) {
        simulation.runUntil(answer::isDone, TIMEOUT);
        return answer.state() == Future.State.SUCCESS ? Optional.of(answer.resultNow()) : Optional.empty();
    }
}
