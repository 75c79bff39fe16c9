package io.raftkv.jepsen.sim;

import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.run.Operations;
import io.raftkv.jepsen.run.Recorder;
import io.raftkv.jepsen.workload.Attempt.Answer;
import io.raftkv.jepsen.workload.Behaviour;
import io.raftkv.jepsen.workload.Invocation;
import io.raftkv.jepsen.workload.NotDoneException;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.raft.sim.Fault.ClientLinks.Way;
import io.raftkv.raft.sim.Simulation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One client, which performs one operation at a time over the {@link ClientNetwork}. Messages are also lost when the
 * server is down. As in Jepsen, the client continues under another process number after an unknown outcome or a restart
 * of its server, because the guarantees of a session end with its connection.
 */
final class SimulatedClient<A extends Invocation> {

    private static final long NANOS_PER_SECOND = 1_000_000_000L;

    private final int client;
    private final int processesPerRound;
    private final Behaviour<A> behaviour;
    private final Simulation simulation;
    private final Servers<A> servers;

    /** The servers that the client can use at the moment. */
    private final Supplier<List<Long>> asked;

    private final ClientNetwork links;
    private final Recorder recorder;
    private final AnswerWatch answers;
    private final Surroundings surroundings;

    /**
     * Separate random numbers for the times of requests, for their content and server, and for the network, so that a
     * change in one does not affect the others.
     */
    private final RandomGenerator pauses;

    private final RandomGenerator choices;
    private final RandomGenerator network;

    private int process;

    /**
     * For each place in the list of servers, the node to which the client was last connected. A restarted server is
     * another node.
     */
    private final Map<Integer, RaftNode<?>> connections = new HashMap<>();

    /** The place of the server that the client always uses, if it is loyal; negative until the first request. */
    private int home = -1;

    private @Nullable A underWay;
    private long began;

    SimulatedClient(
            int client,
            int processesPerRound,
            Behaviour<A> behaviour,
            Simulation simulation,
            Servers<A> servers,
            Supplier<List<Long>> asked,
            ClientNetwork links,
            Recorder recorder,
            AnswerWatch answers,
            Surroundings surroundings) {
        this.client = client;
        this.processesPerRound = processesPerRound;
        this.behaviour = behaviour;
        this.process = client;
        this.simulation = simulation;
        this.servers = servers;
        this.asked = asked;
        this.links = links;
        this.recorder = recorder;
        this.answers = answers;
        this.surroundings = surroundings;
        this.pauses = simulation.random("pauses of client " + client);
        this.choices = simulation.random("client " + client);
        this.network = simulation.random("network of client " + client);
    }

    /** Whether an operation is in progress. */
    boolean waits() {
        return underWay != null;
    }

    /** The number of operations begun so far. */
    long began() {
        return began;
    }

    /**
     * Performs one operation after the other until {@code endNanos}, {@code rate} in a second or as many as possible.
     */
    void keepAsking(LongSupplier endNanos, double rate, Operations operations) {
        long pause = (long) (pauses.nextDouble() * 2 * NANOS_PER_SECOND / rate);
        simulation.schedule(pause, () -> {
            if (simulation.now() >= endNanos.getAsLong()) {
                return;
            }
            // Drawn even if the operation is left out, so that leaving it out does not change later ones.
            A operation = behaviour.next(choices, client);
            int place = choosePlace();
            if (underWay == null && operations.include(new Operations.Start(simulation.now(), client))) {
                var unused = begin(operation, place);
            }
            keepAsking(endNanos, rate, operations);
        });
    }

    /** Chooses a place in the list of servers. */
    private int choosePlace() {
        int servers = asked.get().size();
        int chosen = behaviour.chooseServer(choices, client, servers);
        if (client >= surroundings.loyal()) {
            return chosen;
        }
        home = home < 0 ? client % servers : home;
        return home;
    }

    /** Repeats an operation. The result says whether it has succeeded. */
    BooleanSupplier untilItSucceeds(A operation) {
        var progress = new Object() {
            private boolean succeeded;
        };
        return () -> {
            if (!progress.succeeded && underWay == null) {
                var unused = begin(operation, choosePlace()).thenRun(() -> progress.succeeded = true);
            }
            return progress.succeeded;
        };
    }

    /** Begins an operation. The result completes with the answer if it arrives in time. */
    private CompletableFuture<Answer> begin(A operation, int place) {
        began++;
        underWay = operation;
        long server = asked.get().get(place);
        var node = nodeOf(server);
        var former = node == null ? connections.remove(place) : connections.put(place, node);
        if (former != null && !former.equals(node)) {
            process += processesPerRound;
        }
        recorder.invoked(process, operation);
        var outcome = new CompletableFuture<Answer>();
        int asker = process;
        long invoked = simulation.now();
        carry(Way.REQUESTS, () -> {
            CompletableFuture<Answer> answer;
            if (node != null && node.equals(nodeOf(server))) {
                answer = servers.ask(server, operation);
                answers.follow(node, asker, invoked, answer);
            } else {
                answer = CompletableFuture.failedFuture(new NotDoneException("S" + server + " is not running"));
            }
            var unused = answer.whenComplete(
                    (value, failure) -> carry(Way.ANSWERS, () -> finish(operation, outcome, value, failure)));
        });
        simulation.schedule(surroundings.patience().toNanos(), () -> {
            if (!outcome.isDone()) {
                underWay = null;
                recorder.timedOut(process, operation);
                behaviour.ended(client, operation, null);
                process += processesPerRound;
                outcome.cancel(false);
            }
        });
        return outcome;
    }

    private @Nullable RaftNode<?> nodeOf(long server) {
        return servers.cluster().isRunning(server) ? servers.cluster().node(server) : null;
    }

    /** Handles an answer. One that arrives after the timeout is ignored. */
    private void finish(
            A operation, CompletableFuture<Answer> outcome, @Nullable Answer answer, @Nullable Throwable failure) {
        if (outcome.isDone()) {
            return;
        }
        underWay = null;
        if (recorder.completed(process, operation, answer, failure) == EventType.INFO) {
            process += processesPerRound;
        }
        behaviour.ended(client, operation, answer);
        if (answer != null) {
            outcome.complete(answer);
        } else {
            outcome.cancel(false);
        }
    }

    private void carry(Way way, Runnable arrival) {
        links.carry(client + 1, way, network, arrival);
    }
}
