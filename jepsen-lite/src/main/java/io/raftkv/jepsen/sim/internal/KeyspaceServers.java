package io.raftkv.jepsen.sim.internal;

import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.run.internal.KeyspaceTally;
import io.raftkv.jepsen.sim.Build;
import io.raftkv.jepsen.sim.invariant.CatalogWatch;
import io.raftkv.jepsen.sim.invariant.SmokeCheck;
import io.raftkv.jepsen.sim.invariant.TookEffect;
import io.raftkv.jepsen.sim.machine.SimulatedMachine;
import io.raftkv.jepsen.workload.Attempt;
import io.raftkv.jepsen.workload.Attempt.Answer;
import io.raftkv.jepsen.workload.Store;
import io.raftkv.jepsen.workload.internal.Etcd;
import io.raftkv.jepsen.workload.internal.KeyspacesWorkload;
import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.raft.node.RaftNodeConfig;
import io.raftkv.raft.sim.Fault;
import io.raftkv.raft.sim.SimulatedCluster;
import io.raftkv.raft.sim.Simulation;
import io.raftkv.raft.sim.Target;
import io.raftkv.raft.sim.Trace;
import io.raftkv.server.catalog.Catalog;
import io.raftkv.server.catalog.Keyspace;
import io.raftkv.server.keyspace.ControlSettings;
import io.raftkv.server.keyspace.FirstKeyspace;
import io.raftkv.server.kv.ReplicatedStore;
import io.raftkv.server.observe.HttpEndpoints;
import io.raftkv.server.state.MvccStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Key-value servers with several keyspaces. The catalog, the control plane, the hosts, the replicas, and the routing
 * and forwarding of requests are those of a real server.
 *
 * <p>Requests name their keyspace in a header, never by port or host name. Forwarding takes no time. Each replica has its
 * own store in memory. Only the first keyspace is checked for prompt answers and for durability, and only its messages
 * appear in reports.
 *
 * <p>The controller replaces the replicas of a silent machine after at most 10 s, so ordinary faults cause moves too.
 * Only one machine is lost at a time. Unless its disk is corrupted, the loss waits until every keyspace has a majority
 * without it.
 */
final class KeyspaceServers implements Servers<Attempt> {

    private final Simulation simulation;
    private final SimulatedServers first;
    private final Build build;
    private final KeyspacesWorkload workload;
    private final ControlSettings settings;
    private final KeyspaceOperator operator;
    private final KeyspaceLosses losses;
    private final OutdatedCatalogs outdatedCatalogs;
    private final CatalogWatch watch;
    private final SortedMap<Long, KeyspaceMachine> machines = new TreeMap<>();

    /** All keyspaces that have ever been in a catalog, by group. */
    private final SortedMap<Long, SimulatedKeyspace> keyspaces = new TreeMap<>();

    private final Map<String, Long> groupsByLabel = new HashMap<>();
    private final Map<String, Integer> countsByName = new HashMap<>();

    /** The newest catalog that any machine has applied, and the index of an entry that led to it. */
    private Catalog catalog = Catalog.EMPTY;

    private long catalogIndex;

    /** The labels of the keyspaces that must serve after the faults. */
    private final List<String> recovered = new ArrayList<>();

    /**
     * Starts {@code nodes} machines. Three or five of them vote in the first keyspace, and the others join as learners.
     */
    KeyspaceServers(Simulation simulation, int nodes, Build build, Trace trace, KeyspacesWorkload workload) {
        var random = simulation.random("settings of keyspaces");
        this.simulation = simulation;
        this.build = build;
        this.workload = workload;
        this.first = new SimulatedServers(
                simulation, nodes >= 5 && random.nextBoolean() ? 5 : Math.min(nodes, 3), build, trace);
        // Both are so short that an ordinary fault makes the controller replace and balance replicas.
        this.settings = new ControlSettings(
                "", Duration.ofMillis(random.nextLong(1_500, 10_000)), Duration.ofMillis(random.nextLong(8_000)));
        this.losses = new KeyspaceLosses(this);
        this.outdatedCatalogs = new OutdatedCatalogs(simulation, this);
        this.watch = new CatalogWatch(losses::isLost);
        cluster().ids().forEach(this::boot);
        cluster().afterEachStart(this::boot);
        this.operator = new KeyspaceOperator(simulation, this, nodes);
    }

    private void boot(long id) {
        if (losses.isRetired(id)) {
            return;
        }
        FirstKeyspace keyspace = firstKeyspaceOf(id);
        MvccStore store = keyspace.store();
        store.onCatalogChange(() -> {
            noticeKeyspaces(store.catalog());
            simulation.schedule(0, () -> keepIfNewer(store)); // its applied index is current by then
        });
        machines.computeIfAbsent(id, any -> new KeyspaceMachine(id, this, simulation.random("replicas of S" + id)))
                .boot(config(), keyspace, settings);
    }

    FirstKeyspace firstKeyspaceOf(long id) {
        return machineOf(id).first().withCatalog();
    }

    SimulatedMachine machineOf(long id) {
        return first.machineOf(id);
    }

    private void noticeKeyspaces(Catalog applied) {
        for (Keyspace keyspace : applied.keyspaces()) {
            if (!keyspaces.containsKey(keyspace.group())) {
                int count = countsByName.merge(keyspace.name(), 1, Integer::sum);
                String label = count == 1 ? keyspace.name() : keyspace.name() + "." + count;
                keyspaces.put(
                        keyspace.group(),
                        new SimulatedKeyspace(
                                label, keyspace.wantedReplicas(), losses::isLost, simulation::now, this::note));
                groupsByLabel.put(label, keyspace.group());
                workload.use(keyspace.name(), label);
            }
        }
    }

    private void keepIfNewer(MvccStore store) {
        if (store.state().appliedIndex() > catalogIndex) {
            catalogIndex = store.state().appliedIndex();
            watch.compare(catalog, store.catalog());
            catalog = store.catalog();
        }
    }

    // For the other classes about keyspaces.

    /** The configuration of the first keyspace's server that has started last. */
    RaftNodeConfig config() {
        return first.config();
    }

    Catalog catalog() {
        return catalog;
    }

    SimulatedKeyspace keyspace(long group) {
        return Objects.requireNonNull(keyspaces.get(group));
    }

    /** The machines that have not been replaced or retired, whether they are members or not. */
    List<KeyspaceMachine> machines() {
        return machines.values().stream()
                .filter(machine -> cluster().identityOf(machine.id()) == machine.id())
                .filter(machine -> !losses.isRetired(machine.id()))
                .toList();
    }

    /** The same, beginning with the first one of a target, or the next one if it is retired. Empty if it hits none. */
    List<KeyspaceMachine> machinesFrom(Target target) {
        List<Long> hit = target.in(cluster());
        if (hit.isEmpty()) {
            return List.of();
        }
        var all = new ArrayList<>(machines());
        long earlier = all.stream().filter(each -> each.id() < hit.getFirst()).count();
        Collections.rotate(all, (int) -earlier);
        return List.copyOf(all);
    }

    /** The members of the first keyspace; empty if it has no leader, or they are changing. */
    Optional<Configuration> members() {
        return AffordableDamage.settledMembers(cluster());
    }

    KeyspaceOperator operator() {
        return operator;
    }

    KeyspaceLosses losses() {
        return losses;
    }

    OutdatedCatalogs outdatedCatalogs() {
        return outdatedCatalogs;
    }

    void note(String text) {
        cluster().trace().note(simulation.now(), text);
    }

    /** Ends the run, also if the caller's exceptions are caught. */
    void fail(AssertionError error) {
        simulation.schedule(0, () -> {
            throw error;
        });
    }

    // For the run.

    @Override
    public SimulatedCluster<?> cluster() {
        return first.cluster();
    }

    @Override
    public CompletableFuture<Answer> ask(long server, Attempt attempt) {
        String label = KeyspacesWorkload.labelOf(attempt);
        if (label.equals(KeyspacesWorkload.FIRST)) {
            return first.ask(server, attempt);
        }
        return attempt.action().apply(store(server, label));
    }

    private Store store(long server, String label) {
        Store routed = first.grpcStore(
                server,
                rpc -> rpc.with(HttpEndpoints.KEYSPACE_HEADER, SimulatedKeyspace.nameIn(label))
                        .with(SimulatedKeyspace.LABEL_HEADER, label));
        return anyReplicaOf(groupsByLabel.getOrDefault(label, 0L), machinesFrom(new Target.Server(server)))
                .map(replica -> build.frontEnd(routed, replica.data()))
                .orElse(routed);
    }

    /** Reads from every keyspace, and uses the watches, leases, locks and sessions of one keyspace, whether this server has a replica of it or not. */
    @Override
    public CompletableFuture<?> checkUp(long server) {
        if (recovered.isEmpty()) {
            return probe(server);
        }
        CompletableFuture<?> reached = probe(server);
        for (String label : recovered) {
            Store store = store(server, label);
            reached = reached.thenCompose(done -> store.range(Etcd.get("route"))
                    .exceptionallyCompose(
                            failure -> CompletableFuture.failedFuture(new IllegalStateException("a read fails with '"
                                    + RaftNode.causeOf(failure).getMessage() + "'" + whyUnserved(label)))));
        }
        Store store = store(server, recovered.get((int) (server % recovered.size())));
        return reached.thenCompose(
                done -> new SmokeCheck(store, first.nextCheckupKey(), /* isThorough= */ false).begin());
    }

    @Override
    public String whyUnserved(Attempt operation) {
        return whyUnserved(KeyspacesWorkload.labelOf(operation));
    }

    private String whyUnserved(String label) {
        Keyspace keyspace = catalog.keyspace(groupsByLabel.getOrDefault(label, 0L));
        return keyspace == null
                ? ""
                : new KeyspaceRecovery(simulation, this, BooleanSupplier::getAsBoolean).whyUnserved(keyspace);
    }

    @Override
    public CompletableFuture<?> probe(long server) {
        return first.probe(server);
    }

    @Override
    public Optional<Fault> accept(Fault fault) {
        return TookEffect.wouldMiss(cluster(), fault) ? Optional.empty() : losses.accept(fault);
    }

    /** Most losses are affordable only between moves. Damage does not wait, because its machine may run again by then. */
    @Override
    public boolean postpones(Fault fault) {
        return !(fault instanceof Fault.DiskCorrupt);
    }

    @Override
    public Optional<KeyspaceTally> tally() {
        return Optional.of(watch.tally());
    }

    @Override
    public BooleanSupplier inject(Fault.OfService fault) {
        if (fault instanceof Fault.AddKeyspace || fault instanceof Fault.MoveReplica || fault instanceof Fault.Drain) {
            outdatedCatalogs.expectReplicas();
        }
        return switch (fault) {
            case Fault.AddKeyspace(var name) -> operator.add(name);
            case Fault.RemoveKeyspace(var name) -> operator.remove(name);
            case Fault.MoveReplica(var name, var to) -> operator.move(name, to);
            case Fault.Drain(var target, var isActive) -> operator.drain(target, isActive);
            case Fault.LoseMachine(var target) -> losses.loseMachine(target);
            case Fault.LoseReplica(var name, var target) -> losses.loseReplica(name, target);
            case Fault.Compact(long keep) -> compact(keep);
            default -> first.inject(fault);
        };
    }

    /** Compacts each keyspace through one of its replicas. */
    private BooleanSupplier compact(long keep) {
        var answers = new ArrayList<CompletableFuture<?>>();
        cluster().leaders().forEach(id -> answers.add(compact(first.replicated(id), first.storeOf(id), keep)));
        for (Keyspace keyspace : catalog.keyspaces()) {
            anyReplicaOf(keyspace.group(), machines())
                    .ifPresent(replica -> answers.add(compact(replica.requests(), replica.data(), keep)));
        }
        return () -> answers.stream().anyMatch(answer -> answer.state() == Future.State.SUCCESS);
    }

    /** Most keyspaces have fewer revisions than a fault wants to keep. */
    private static CompletableFuture<?> compact(ReplicatedStore replicated, MvccStore store, long keep) {
        long revision = store.state().revision();
        return replicated.compact(Etcd.compact(revision - keep % revision));
    }

    private static Optional<KeyspaceMachine.Running> anyReplicaOf(long group, List<KeyspaceMachine> machines) {
        return machines.stream()
                .flatMap(machine -> machine.replicaOf(group).stream())
                .findFirst();
    }

    /** Machines stay drained, so that the end of the run shows whether they are empty. */
    @Override
    public void heal() {
        first.heal();
        operator.stopInsisting();
        outdatedCatalogs.heal();
        watch.heal();
    }

    @Override
    public long healedAt() {
        return first.healedAt();
    }

    @Override
    public @Nullable Verdict settle(Predicate<BooleanSupplier> await) {
        var recovery = new KeyspaceRecovery(simulation, this, await);
        Verdict refusal = recovery.run();
        keyspaces.forEach((group, keyspace) -> {
            Keyspace listed = catalog.keyspace(group);
            if (listed == null
                    || listed.initialMembers().isEmpty()
                    || recovery.justificationOf(listed).isPresent()) {
                workload.giveUp(keyspace.label());
            } else {
                recovered.add(keyspace.label());
            }
        });
        return refusal;
    }

    @Override
    public String stateOf(long server) {
        return first.stateOf(server) + ", catalog "
                + Integer.toHexString(first.storeOf(server).catalog().toString().hashCode());
    }

    @Override
    public String differenceOf(List<Long> ids) {
        return first.differenceOf(ids);
    }
}
