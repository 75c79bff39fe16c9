package io.raftkv.jepsen.sim.internal;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.Raft;
import io.raftkv.raft.node.Environment;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.raft.node.RaftNodeConfig;
import io.raftkv.raft.sim.SimulatedGroup;
import io.raftkv.server.api.admission.Responses;
import io.raftkv.server.state.KvResult;
import io.raftkv.server.state.KvStateMachine;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * What the tester knows about the Raft group of one keyspace, whatever the catalog says. It checks each of its steps.
 */
final class SimulatedKeyspace {

    /** Names the label that a client means. Servers pass on only a few headers, and a simulated client needs no other use of this one. */
    static final String LABEL_HEADER = "authorization";

    private static final Metadata.Key<String> LABEL = Metadata.Key.of(LABEL_HEADER, Metadata.ASCII_STRING_MARSHALLER);

    private final String label;
    private final int wantedReplicas;
    private final LongPredicate isMachineLost;
    private final LongSupplier clock;
    private final Consumer<String> trace;
    private final SimulatedGroup group;

    /** The machines of all replicas that have ever started. This and the next fields are by server. */
    private final Map<Long, Long> started = new TreeMap<>();

    /** The latest configuration of each replica that has not been deleted. */
    private final Map<Long, Configuration> configurations = new HashMap<>();

    /** Replicas that will never run again. */
    private final Set<Long> dead = new HashSet<>();

    /** Replicas that have failed at some time. Their group may give them up. */
    private final Set<Long> troubled = new HashSet<>();

    /** Replicas that first started on a machine that still ran, although a fault had already doomed it. */
    private final Set<Long> doomed = new HashSet<>();

    private long term;
    private long lastTurn;

    SimulatedKeyspace(
            String label, int wantedReplicas, LongPredicate isMachineLost, LongSupplier clock, Consumer<String> trace) {
        this.label = label;
        this.wantedReplicas = wantedReplicas;
        this.isMachineLost = isMachineLost;
        this.clock = clock;
        this.trace = trace;
        this.group = new SimulatedGroup(this::legend, this::observe);
    }

    /** The guarantees name servers by their ids in the group, which are not those of their machines. */
    private String legend() {
        return started.entrySet().stream()
                .map(each -> each.getKey() + " on S" + each.getValue())
                .collect(Collectors.joining(", ", "keyspace " + label + " (servers ", ")"));
    }

    /** Its name in the history. */
    String label() {
        return label;
    }

    RaftNode<KvResult> start(long machine, RaftNodeConfig config, Environment hosted, KvStateMachine stateMachine) {
        long server = config.raft().self();
        if (started.put(server, machine) == null && isMachineLost.test(machine)) {
            doomed.add(server);
        }
        note(server, "starts");
        return group.start(config, hosted, stateMachine);
    }

    /**
     * A request names its keyspace only by name, so it may reach one that had this name earlier, or has it later. That is no
     * fault of the servers, but the history could not tell it from one.
     */
    <Q, A> ServerCall.Listener<Q> refuseNamesakes(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        String meant = Objects.requireNonNullElse(headers.get(LABEL), label);
        headers.discardAll(LABEL);
        return meant.equals(label) || !nameIn(meant).equals(nameIn(label))
                ? next.startCall(call, headers)
                : Responses.refuse(
                        call, Status.NOT_FOUND.withDescription("the request for " + meant + " has reached " + label));
    }

    /** The name of the keyspace with this label. */
    static String nameIn(String label) {
        return label.replaceFirst("\\..*", "");
    }

    /** An empty directory is created for a replica. */
    void created(long server) {
        if (started.containsKey(server)) {
            throw new AssertionError("keyspace " + label + ": " + nameOf(server)
                    + " has run before, and is created again empty, so it has forgotten its votes and entries");
        }
        dead.remove(server);
    }

    /** The data of a replica is gone, on purpose or not. */
    void deleted(long server) {
        if (dead.add(server) && configurations.remove(server) != null) {
            note(server, "is deleted");
        }
    }

    /** A replica has failed or could not start, because of its disk. */
    void failed(long server) {
        troubled.add(server);
    }

    /** Whether a replica has lost its data or its machine. */
    boolean isDead(long server) {
        Long machine = started.get(server);
        return dead.contains(server) || (machine != null && isMachineLost.test(machine));
    }

    /** Whether every living replica needs one that was doomed from its start, and whose machine is now gone. */
    boolean dependsOnDoomedReplica(LongPredicate isMachineGone) {
        Set<Long> gone = doomed.stream()
                .filter(server -> !dead.contains(server) && isMachineGone.test(started.getOrDefault(server, 0L)))
                .collect(Collectors.toSet());
        return !gone.isEmpty()
                && configurations().stream().noneMatch(members -> members.isMajority(id -> !gone.contains(id)));
    }

    /** The configurations that living replicas use, or would use if they started. */
    List<Configuration> configurations() {
        return configurations.entrySet().stream()
                .filter(each ->
                        !isDead(each.getKey()) && !each.getValue().voters().isEmpty())
                .map(Map.Entry::getValue)
                .toList();
    }

    /** Whether no loop of any replica has run for this long. A node that does not rest runs for each heartbeat. */
    boolean hasRestedFor(Duration time) {
        return clock.getAsLong() - lastTurn >= time.toNanos();
    }

    private void observe(Raft raft) {
        lastTurn = clock.getAsLong();
        if (dead.contains(raft.self())) {
            return;
        }
        Configuration members = raft.configuration();
        Configuration before = configurations.put(raft.self(), members);
        if (!raft.isLeader()) {
            return;
        }
        if (raft.currentTerm() > term) {
            term = raft.currentTerm();
            note(raft.self(), "leads term " + term);
        }
        if (before != null && !members.equals(before)) {
            note(raft.self(), "changes the members to " + members);
            requireEnoughVoters(before, members);
        }
    }

    /** Otherwise a move would make the keyspace less safe than it was. */
    private void requireEnoughVoters(Configuration before, Configuration after) {
        for (long voter : before.voters()) {
            boolean works = !isDead(voter) && !troubled.contains(voter) && started.containsKey(voter);
            if (works && !after.voters().contains(voter) && after.voters().size() < wantedReplicas) {
                throw new AssertionError("keyspace " + label + ": " + nameOf(voter) + " works, but is removed, which"
                        + " leaves " + after.voters().size() + " of " + wantedReplicas + " voters");
            }
        }
    }

    private void note(long server, String what) {
        trace.accept("keyspace " + label + ": " + nameOf(server) + " " + what);
    }

    private String nameOf(long server) {
        return "replica " + server + " on S" + started.get(server);
    }
}
