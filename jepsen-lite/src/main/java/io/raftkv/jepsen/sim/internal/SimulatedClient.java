package io.raftkv.jepsen.sim.internal;

import io.raftkv.jepsen.run.Operations;
import io.raftkv.jepsen.run.internal.ClientProcess;
import io.raftkv.jepsen.sim.machine.ClientNetwork;
import io.raftkv.jepsen.workload.Attempt.Answer;
import io.raftkv.jepsen.workload.Generator;
import io.raftkv.jepsen.workload.Invocation;
import io.raftkv.jepsen.workload.internal.NotDoneException;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.raft.sim.Fault.ClientLinks.Way;
import io.raftkv.raft.sim.Simulation;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One client, which performs one operation at a time over the {@link ClientNetwork}. Messages are also lost when the
 * server is down.
 */
final class SimulatedClient<A extends Invocation> {

    private static final long NANOS_PER_SECOND = 1_000_000_000L;

    /** No simulated server answers this often, and each attempt to begin an operation costs real time. */
    private static final double MAX_RATE = 100_000;

    private final int client;
    private final ClientProcess process;
    private final Generator<A> generator;
    private final Simulation simulation;
    private final Servers<A> servers;

    /** The servers that the client can use at the moment. */
    private final Supplier<List<Long>> asked;

    private final ClientNetwork links;
    private final AnswerWatch answers;
    private final RunSettings settings;

    /**
     * Separate random numbers for the times of requests, for their content and server, and for the network, so that a
     * change in one does not affect the others.
     */
    private final RandomGenerator pauses;

    private final RandomGenerator choices;
    private final RandomGenerator network;

    /** The place of the server that the client always uses, if it is loyal; negative until the first request. */
    private int home = -1;

    SimulatedClient(
            int client,
            ClientProcess process,
            Generator<A> generator,
            Simulation simulation,
            Servers<A> servers,
            Supplier<List<Long>> asked,
            ClientNetwork links,
            AnswerWatch answers,
            RunSettings settings) {
        this.client = client;
        this.generator = generator;
        this.process = process;
        this.simulation = simulation;
        this.servers = servers;
        this.asked = asked;
        this.links = links;
        this.answers = answers;
        this.settings = settings;
        this.pauses = simulation.random("pauses of client " + client);
        this.choices = simulation.random("client " + client);
        this.network = simulation.random("network of client " + client);
    }

    ClientProcess process() {
        return process;
    }

    /**
     * Performs one operation after the other until {@code endNanos}, {@code rate} in a second or as many as possible.
     */
    void keepAsking(LongSupplier endNanos, double rate, Predicate<Operations.Start> isWanted) {
        long pause = (long) (pauses.nextDouble() * 2 * NANOS_PER_SECOND / Math.min(rate, MAX_RATE));
        simulation.schedule(pause, () -> {
            if (simulation.now() >= endNanos.getAsLong()) {
                return;
            }
            // Drawn even if the operation is left out, so that leaving it out does not change later ones.
            A operation = generator.next(choices, client);
            int place = choosePlace();
            if (!process.waits() && isWanted.test(new Operations.Start(simulation.now(), client))) {
                var _ = begin(operation, place);
            }
            keepAsking(endNanos, rate, isWanted);
        });
    }

    /** Chooses a place in the list of servers. */
    private int choosePlace() {
        int servers = asked.get().size();
        int chosen = generator.chooseServer(choices, client, servers);
        if (client >= settings.loyal()) {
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
            if (!progress.succeeded && !process.waits()) {
                var _ = begin(operation, choosePlace()).thenRun(() -> progress.succeeded = true);
            }
            return progress.succeeded;
        };
    }

    /** Begins an operation. The result completes with the answer if it arrives in time. */
    private CompletableFuture<Answer> begin(A operation, int place) {
        long server = asked.get().get(place);
        var node = nodeOf(server);
        process.connect(place, node);
        process.invoke(operation);
        var outcome = new CompletableFuture<Answer>();
        int asker = process.number();
        long invoked = simulation.now();
        carry(Way.REQUESTS, () -> {
            CompletableFuture<Answer> answer;
            if (node != null && node.equals(nodeOf(server))) {
                answer = servers.ask(server, operation);
                answers.follow(node, asker, operation, invoked, answer);
            } else {
                answer = CompletableFuture.failedFuture(new NotDoneException("S" + server + " is not running"));
            }
            var _ = answer.whenComplete(
                    (value, failure) -> carry(Way.ANSWERS, () -> finish(operation, outcome, value, failure)));
        });
        simulation.schedule(settings.timeout().toNanos(), () -> {
            if (!outcome.isDone()) {
                process.timeOut();
                generator.ended(client, operation, null);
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
        process.complete(answer, failure);
        generator.ended(client, operation, answer);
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
