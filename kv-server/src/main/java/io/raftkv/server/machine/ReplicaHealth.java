package io.raftkv.server.machine;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.raftkv.client.proto.etcdserverpb.AlarmType;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.server.api.route.RoutingTable;
import io.raftkv.server.config.Url;
import io.raftkv.server.keyspace.FirstKeyspace;
import io.raftkv.server.keyspace.ReplicaSurvey;
import io.raftkv.server.members.PeerClient;
import io.raftkv.server.replica.Replica;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** How the replicas of all keyspaces are doing, on this machine and on the others. Safe for use by any thread. */
public final class ReplicaHealth implements ReplicaSurvey {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaHealth.class);

    private final ThisMachine machine;
    private final FirstKeyspace first;
    private final RoutingTable table;

    /** The replicas that run here, by the names of their keyspaces. */
    private final Map<String, Replica> local = new ConcurrentHashMap<>();

    /** The meter for the condition of each keyspace. Guarded by this object's lock. */
    private final Map<Map.Entry<String, String>, Meter> meters = new HashMap<>();

    ReplicaHealth(ThisMachine machine, FirstKeyspace first, RoutingTable table) {
        this.machine = machine;
        this.first = first;
        this.table = table;
    }

    /** Includes a replica until the result is closed. */
    AutoCloseable include(String keyspace, Replica replica) {
        local.put(keyspace, replica);
        return () -> local.remove(keyspace, replica);
    }

    /** Brings the meters up to date. Every machine has them for all keyspaces, so one without any running replica shows, too. */
    public synchronized void updateMeters() {
        var registry = machine.meters().registry();
        var conditions = first.conditions();
        meters.entrySet()
                .removeIf(each ->
                        !conditions.entrySet().contains(each.getKey()) && registry.remove(each.getValue()) != null);
        conditions.forEach((name, condition) -> meters.computeIfAbsent(
                Map.entry(name, condition),
                absent -> Gauge.builder("raftkv.keyspace.condition", () -> 1)
                        .description(
                                "1 for the condition of each keyspace, as far as this machine has applied the catalog")
                        .tags("keyspace", name, "condition", condition)
                        .register(registry)));
    }

    /** The keyspaces besides the first that cannot take writes or are damaged, with the reasons. Knows the alarms and damage of local replicas only. */
    public SortedMap<String, String> troubles() {
        var troubles = new TreeMap<String, String>();
        first.conditions().forEach((name, condition) -> {
            Replica replica = local.get(name);
            if (condition.equals("no_majority")) {
                troubles.put(name, "no majority");
            } else if (replica != null && replica.store().isDamaged()) {
                troubles.put(name, "damaged files");
            } else if (replica != null && !alarmsOf(replica).isEmpty()) {
                troubles.put(name, "ALARM " + String.join(" ", alarmsOf(replica)));
            }
        });
        return troubles;
    }

    private static List<String> alarmsOf(Replica replica) {
        return Stream.of(AlarmType.NOSPACE, AlarmType.CORRUPT)
                .filter(replica.store().alarms()::has)
                .map(AlarmType::name)
                .toList();
    }

    @Override
    public CompletableFuture<Map<Long, State>> ask(Collection<Long> machines, boolean confirm) {
        var states = new ConcurrentHashMap<Long, State>();
        var questions = machines.stream()
                .map(id -> id == machine.identity().memberId()
                        ? askHere(confirm, states)
                        : CompletableFuture.runAsync(
                                () -> askPeer(id, confirm, states),
                                Thread.ofPlatform().daemon()::start))
                .toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(questions).thenApply(all -> states);
    }

    private CompletableFuture<?> askHere(boolean confirm, Map<Long, State> states) {
        return CompletableFuture.allOf(local.values().stream()
                .map(replica -> (confirm ? isCurrent(replica.node()) : CompletableFuture.completedFuture(false))
                        .thenAccept(isCurrent -> states.put(
                                replica.node().status().self(),
                                new State(
                                        isCurrent,
                                        alarmsOf(replica),
                                        replica.store().auth().isEnabled()))))
                .toArray(CompletableFuture<?>[]::new));
    }

    private static CompletableFuture<Boolean> isCurrent(RaftNode<?> node) {
        return node.read()
                .handle((index, failure) -> failure == null
                        && node.status().configuration().isVoter(node.status().self()))
                .completeOnTimeout(false, PeerClient.CONFIRMATION.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void askPeer(long id, boolean confirm, Map<Long, State> states) {
        for (Url url : table.peerUrlsOf(id)) {
            try {
                var answer = machine.peers().replicas(url, confirm);
                if (answer.getClusterId() == machine.identity().clusterId() && answer.getMemberId() == id) {
                    answer.getReplicasList()
                            .forEach(each -> states.put(
                                    each.getServer(),
                                    new State(each.getIsCurrent(), each.getAlarmsList(), each.getRequiresUser())));
                    return;
                }
            } catch (PeerClient.NoAnswerException silent) {
                LOG.debug("a member did not describe its replicas url={} cause={}", url, silent.getMessage());
            }
        }
    }
}
