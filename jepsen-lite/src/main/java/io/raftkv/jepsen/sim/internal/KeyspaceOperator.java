package io.raftkv.jepsen.sim.internal;

import io.raftkv.client.proto.raftkv.AddKeyspaceRequest;
import io.raftkv.client.proto.raftkv.DrainMachineRequest;
import io.raftkv.client.proto.raftkv.KeyspacePlan;
import io.raftkv.client.proto.raftkv.MoveKeyspaceRequest;
import io.raftkv.client.proto.raftkv.RemoveKeyspaceRequest;
import io.raftkv.jepsen.workload.internal.KeyspacesWorkload;
import io.raftkv.raft.core.MembershipChange;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.raft.sim.SimulatedCluster;
import io.raftkv.raft.sim.Simulation;
import io.raftkv.raft.sim.Target;
import io.raftkv.server.catalog.CatalogException;
import io.raftkv.server.catalog.Keyspace;
import io.raftkv.server.keyspace.KeyspaceAdmin;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Makes the requests of an operator, one after the other. Each is repeated, at any machine, until it is done or
 * refused. At the start of a run, it adds the machines that do not vote, and the keyspaces of the workload.
 */
final class KeyspaceOperator {

    private static final long PAUSE_NANOS = Duration.ofMillis(200).toNanos();
    private static final long TIMEOUT_NANOS = Duration.ofSeconds(2).toNanos();

    /** How often a move is requested, if it is refused. */
    private static final int MOVE_ATTEMPTS = 25;

    /** A request to a machine, and whether it was done. */
    private record Request(LongFunction<CompletableFuture<?>> call, CompletableFuture<Boolean> outcome) {}

    private final Simulation simulation;
    private final KeyspaceServers servers;
    private final RandomGenerator random;
    private final int nodes;
    private final Deque<Request> requests = new ArrayDeque<>();

    /** The names that must be in the catalog, because they were added and not removed since. */
    private final Set<String> promised = new TreeSet<>();

    /** The names whose removal was sent twice. The first request may arrive late, and remove a successor. */
    private final Set<String> endangered = new HashSet<>();

    private final BooleanSupplier hasBegun;
    private CompletableFuture<?> underWay = CompletableFuture.completedFuture(null);
    private long askedAt;
    private boolean insists = true;

    KeyspaceOperator(Simulation simulation, KeyspaceServers servers, int nodes) {
        this.simulation = simulation;
        this.servers = servers;
        this.random = simulation.random("operator");
        this.nodes = nodes;
        for (long id = servers.cluster().ids().size() + 1L; id <= nodes; id++) {
            addLearner(id);
        }
        var added = KeyspacesWorkload.NAMES.stream().map(this::add).toList();
        this.hasBegun = added.getLast();
        simulation.schedule(PAUSE_NANOS, this::keepWorking);
    }

    /** Whether the machines and keyspaces of the start have been added. */
    boolean hasBegun() {
        return hasBegun.getAsBoolean();
    }

    boolean isDone() {
        return requests.isEmpty();
    }

    List<String> promised() {
        return promised.stream().filter(name -> !endangered.contains(name)).toList();
    }

    private void addLearner(long id) {
        servers.cluster().add(id);
        var change = MembershipChange.of(new MembershipChange.Step.AddLearner(id, SimulatedCluster.addressOf(id)));
        var _ = request(machine ->
                servers.members().filter(members -> members.contains(id)).isPresent()
                        ? CompletableFuture.completedFuture(id)
                        : servers.cluster().node(machine).changeMembers(change));
    }

    /** Like the following methods, returns at once. The result says later whether the request was done. */
    BooleanSupplier add(String name) {
        var add = AddKeyspaceRequest.newBuilder()
                .setName(name)
                .setReplicas(KeyspacesWorkload.replicasOf(name, nodes))
                .build();
        return request(
                machine -> adminOf(machine)
                        .add(add)
                        .exceptionallyCompose(failure -> RaftNode.causeOf(failure) instanceof CatalogException refused
                                        && refused.kind() == CatalogException.Kind.ALREADY_EXISTS
                                ? CompletableFuture.completedFuture(KeyspacePlan.getDefaultInstance())
                                : CompletableFuture.failedFuture(failure)),
                isDone -> {
                    if (isDone) {
                        promised.add(name);
                    }
                });
    }

    BooleanSupplier remove(String name) {
        var remove = RemoveKeyspaceRequest.newBuilder().setName(name).build();
        var isRepeated = new AtomicBoolean();
        return request(machine -> {
            promised.remove(name);
            if (isRepeated.getAndSet(true)) {
                endangered.add(name);
            }
            return adminOf(machine).remove(remove);
        });
    }

    /** After a refusal, asks again for the next machine that has no replica of the keyspace. */
    BooleanSupplier move(String name, Target to) {
        var hasBegunToMove = new AtomicBoolean();
        move(name, to, 0, hasBegunToMove);
        return hasBegunToMove::get;
    }

    private void move(String name, Target to, int refusals, AtomicBoolean hasBegunToMove) {
        LongFunction<CompletableFuture<?>> call = machine -> {
            Keyspace keyspace = servers.catalog().named(name);
            List<Long> free = servers.machinesFrom(to).stream()
                    .map(KeyspaceMachine::id)
                    .filter(id -> keyspace == null || keyspace.replicaOn(id) == null)
                    .toList();
            return adminOf(machine)
                    .move(MoveKeyspaceRequest.newBuilder()
                            .setName(name)
                            .setTo(Long.toHexString(free.isEmpty() ? machine : free.get(refusals % free.size())))
                            .build());
        };
        var _ = request(call, isDone -> {
            hasBegunToMove.set(isDone);
            if (!isDone && refusals + 1 < MOVE_ATTEMPTS) {
                simulation.schedule(PAUSE_NANOS, () -> {
                    if (insists) {
                        move(name, to, refusals + 1, hasBegunToMove);
                    }
                });
            }
        });
    }

    /** From now on, a refused move is not requested again. */
    void stopInsisting() {
        insists = false;
    }

    BooleanSupplier drain(Target target, boolean isActive) {
        var each = new ArrayList<BooleanSupplier>();
        for (long id : target.in(servers.cluster())) {
            var drain = DrainMachineRequest.newBuilder()
                    .setMachine(Long.toHexString(id))
                    .setUndo(!isActive)
                    .build();
            each.add(
                    request(machine -> isActive || servers.catalog().machine(id).draining()
                            ? adminOf(machine).drain(drain)
                            : CompletableFuture.completedFuture(id)));
        }
        return () -> each.stream().anyMatch(BooleanSupplier::getAsBoolean);
    }

    private KeyspaceAdmin adminOf(long machine) {
        return new KeyspaceAdmin(servers.firstKeyspaceOf(machine));
    }

    private BooleanSupplier request(LongFunction<CompletableFuture<?>> call) {
        return request(call, isDone -> {});
    }

    private BooleanSupplier request(LongFunction<CompletableFuture<?>> call, Consumer<Boolean> whenEnded) {
        var request = new Request(call, new CompletableFuture<>());
        var _ = request.outcome().thenAccept(whenEnded);
        requests.add(request);
        simulation.schedule(0, this::ask);
        return () -> request.outcome().getNow(false);
    }

    private void keepWorking() {
        servers.losses().retireRemovedMachines();
        ask();
        simulation.schedule(PAUSE_NANOS, this::keepWorking);
    }

    private void ask() {
        Request request = requests.peek();
        if (request == null || (!underWay.isDone() && simulation.now() - askedAt < TIMEOUT_NANOS)) {
            return;
        }
        var cluster = servers.cluster();
        var able = cluster.ids().stream()
                .filter(id -> cluster.isRunning(id) && cluster.node(id).status().leader() != 0)
                .filter(id -> !servers.losses().isRetired(id))
                .toList();
        if (!able.isEmpty()) {
            askedAt = simulation.now();
            underWay = request.call()
                    .apply(able.get(random.nextInt(able.size())))
                    .whenComplete(
                            (answer, failure) -> ended(request, failure == null ? null : RaftNode.causeOf(failure)));
        }
    }

    private void ended(Request request, @Nullable Throwable failure) {
        if (failure instanceof RuntimeException thrown && Thrown.isBugOfServer(thrown)) {
            servers.fail(new AssertionError("a request of the operator has failed: " + thrown, thrown));
        }
        if ((failure == null || failure instanceof CatalogException) && requests.remove(request)) {
            request.outcome().complete(failure == null);
            underWay = request.outcome();
            simulation.schedule(0, this::ask);
        }
    }
}
