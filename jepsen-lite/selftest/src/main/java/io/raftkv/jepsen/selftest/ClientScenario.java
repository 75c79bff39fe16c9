package io.raftkv.jepsen.selftest;

import static io.raftkv.jepsen.selftest.ScenarioCluster.PASSWORD;
import static io.raftkv.jepsen.selftest.ScenarioCluster.USER;

import io.grpc.MethodDescriptor;
import io.raftkv.client.KvClient;
import io.raftkv.client.KvClientConfig;
import io.raftkv.client.proto.etcdserverpb.AuthGrpc;
import io.raftkv.client.proto.etcdserverpb.AuthUserChangePasswordRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseLeasesRequest;
import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.sim.Build;
import io.raftkv.jepsen.sim.machine.CallFaults;
import io.raftkv.jepsen.workload.Rpc;
import io.raftkv.jepsen.workload.Store;
import io.raftkv.jepsen.workload.internal.Etcd;
import io.raftkv.raft.core.RaftConfig;
import io.raftkv.raft.node.RaftNodeConfig;
import io.raftkv.raft.sim.Link;
import io.raftkv.raft.sim.LinkConditions;
import io.raftkv.raft.sim.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Gives the client library several bad connections in a row, which random faults seldom do. Many clients work at once with a
 * cluster of their own, which always has a leader, so that each answer can be judged. One follower lags. In every second scenario
 * the clients log in, and their tokens become outdated.
 *
 * <p>A write must be applied at most once, and not at all if its failure promises that. A watch must deliver each change
 * once and in order, unless it was compacted. A lease must last while it can be renewed.
 */
final class ClientScenario {
    static final Duration TIMEOUT = Duration.ofSeconds(8);

    /** After this time, every request has ended, and every watch has had good connections for long enough. */
    private static final Duration LENGTH = Duration.ofSeconds(25);

    private static final Duration DELAY = Duration.ofNanos(300_000);
    private static final Duration LAG = Duration.ofMillis(200);

    /** Constant delays keep messages in order, as on TCP. A proposal that is overtaken would wait for its timeout. */
    static final LinkConditions IN_ORDER = LinkConditions.GOOD.withDelays(DELAY, DELAY);

    /**
     * The connections of one client.
     *
     * @param first the faults of its first calls
     * @param rest the faults of all later ones
     */
    record Script(List<CallFaults> first, CallFaults rest) {
        @Override
        public String toString() {
            return first.stream().map(callFaults -> callFaults + ", ").collect(Collectors.joining()) + "then always "
                    + rest;
        }
    }

    private final ScenarioCluster tested;
    private final RandomGenerator random;
    private final boolean hasUsers;
    private final List<String> wrong = new ArrayList<>();
    private final List<Runnable> finalChecks = new ArrayList<>();

    private ClientScenario(ScenarioCluster tested) {
        this.tested = tested;
        this.random = tested.simulation().random("client drill");
        this.hasUsers = random.nextBoolean();
    }

    /** Carries out the scenario of a seed. */
    static Verdict run(long seed, Build build) {
        return ScenarioCluster.withNew(seed, withUsualLimits(build), tested -> new ClientScenario(tested).run());
    }

    /**
     * With the small limits of other simulations, the follower that lags could fall behind by seconds and need snapshots. Requests
     * would then time out there, which would look like the library's fault.
     */
    static Build withUsualLimits(Build build) {
        return new Build() {
            @Override
            public RaftNodeConfig configure(RaftNodeConfig small) {
                RaftConfig raft =
                        small.raft().withWindows(RaftConfig.Windows.DEFAULTS).withRetainedEntries(100_000);
                return build.configure(
                        RaftNodeConfig.of(small.clusterId(), raft).withStorage(small.storage()));
            }
        };
    }

    private Verdict run() {
        if (hasUsers) {
            enableAuthentication();
        }
        tested.cluster().network().setConditions(IN_ORDER);
        var lagging = new Link(tested.leader(), tested.followers().getFirst());
        tested.cluster().network().setConditions(lagging, LinkConditions.GOOD.withDelays(LAG, LAG));
        new WriteScenario(this).begin();
        new WatchScenario(this).begin();
        new LeaseScenario(this).begin();
        tested.simulation().runFor(LENGTH);
        finalChecks.forEach(Runnable::run);
        var expiries = new ExpiryScenario(tested);
        expiries.lateRenewals()
                .or(() -> hasUsers ? Optional.empty() : expiries.checkpoint())
                .ifPresent(wrong::add);
        return wrong.isEmpty()
                ? new Verdict.Valid(finalChecks.size() + " writes, watches and leases were right over bad connections")
                : new Verdict.Invalid(wrong.getFirst());
    }

    private void enableAuthentication() {
        Rpc rpc = ScenarioCluster.rpcOf(store());
        tested.enableAuthentication().ifPresent(wrong::add);
        var change = AuthUserChangePasswordRequest.newBuilder().setName(USER).setPassword(PASSWORD);
        within(Duration.ofSeconds(3), () -> {
            var _ = rpc.ask(AuthGrpc.getUserChangePasswordMethod(), change.build());
        });
    }

    RandomGenerator random() {
        return random;
    }

    Simulation simulation() {
        return tested.simulation();
    }

    /** The leader, with all permissions and a good connection. */
    Store store() {
        return tested.servers().store(tested.leader());
    }

    /** The highest revision that any server has. */
    long revision() {
        return tested.cluster().ids().stream()
                .mapToLong(tested.servers()::revisionOf)
                .max()
                .orElseThrow();
    }

    /** The lowest one. */
    long lowestRevision() {
        return tested.cluster().ids().stream()
                .mapToLong(tested.servers()::revisionOf)
                .min()
                .orElseThrow();
    }

    /** A key as the leader has it now. */
    Optional<io.raftkv.client.proto.mvccpb.KeyValue> stored(String key) {
        return tested.servers().read(tested.leader(), Etcd.get(key)).stream()
                .flatMap(answer -> answer.getKvsList().stream())
                .findFirst();
    }

    /** Whether the leader has a lease. */
    boolean hasLease(long id) {
        var list = store().leases(LeaseLeasesRequest.getDefaultInstance());
        return tested.await(list).orElseThrow().getLeasesList().stream().anyMatch(lease -> lease.getID() == id);
    }

    /** Draws up to {@code most} of the faults, and one of {@code rests}. */
    Script script(int most, List<CallFaults> possibleFaults, List<CallFaults> rests) {
        return new Script(
                Stream.generate(() -> anyOf(possibleFaults))
                        .limit(random.nextInt(most + 1))
                        .toList(),
                anyOf(rests));
    }

    <T> T anyOf(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }

    /**
     * A client that begins with any server.
     *
     * @param scripted the methods whose calls follow the script; all others have good connections
     * @param onCall gets the faults of each such call
     */
    KvClient client(Script script, Set<MethodDescriptor<?, ?>> scripted, Consumer<CallFaults> onCall) {
        var names = scripted.stream().map(MethodDescriptor::getFullMethodName).toList();
        Iterator<CallFaults> first = script.first().iterator();
        UnaryOperator<KvClientConfig> settings =
                config -> (hasUsers ? config.credentials(USER, PASSWORD) : config).requestTimeout(TIMEOUT);
        return tested.servers().newClient(anyOf(tested.cluster().ids()), settings, method -> {
            if (!names.contains(method.getFullMethodName())) {
                return CallFaults.GOOD;
            }
            CallFaults callFaults = first.hasNext() ? first.next() : script.rest();
            onCall.accept(callFaults);
            return callFaults;
        });
    }

    /** Schedules an action for a random time from now until the limit. */
    void within(Duration limit, Runnable action) {
        simulation().schedule(random.nextLong(limit.toNanos()), action);
    }

    void atEnd(Runnable check) {
        finalChecks.add(check);
    }

    /** Records a wrong result. It does not throw, because a future would swallow that. */
    void require(boolean holds, Supplier<String> otherwise) {
        if (!holds) {
            wrong.add(otherwise.get());
        }
    }
}
