package io.raftkv.jepsen.sim.internal;

import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.history.Operation;
import io.raftkv.jepsen.run.internal.Examination;
import io.raftkv.jepsen.sim.invariant.StablePeriod;
import io.raftkv.jepsen.workload.Command;
import io.raftkv.jepsen.workload.Invocation;
import io.raftkv.jepsen.workload.internal.UnknownOutcomeException;
import io.raftkv.raft.node.RaftException;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.raft.sim.SimulatedCluster;
import io.raftkv.raft.sim.Simulation;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Checks that servers answer. It follows each operation inside its server, also after the client has given up. An operation
 * must not wait for long while the server is {@linkplain StablePeriod stable}, and must end at some time, if only with an error.
 *
 * <p>Only the oldest operation of a server is judged, because later ones may wait for it. A write from before the stable period is
 * excused if its outcome turns out to be unknown: its message may have been lost, and cannot be sent again in its term, or
 * its entry may have arrived within a snapshot. For the same reason, such a write may succeed in a later term. A read can be
 * repeated in the same term, so neither applies to it.
 */
final class AnswerWatch {

    /** Longer than any workload waits on purpose. A lost read is only repeated after an election timeout, which is added. */
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** An operation inside a server. Its process and the time of its invocation identify it in the history. */
    private static final class Asked {
        private final int process;
        private final boolean isRead;
        private final long invoked;
        private final long arrived;

        /** When the stable period began in which it has waited too long; negative if there was none. */
        private long stableSince = -1;

        /** The term of that period. */
        private long stableTerm;

        Asked(int process, boolean isRead, long invoked, long arrived) {
            this.process = process;
            this.isRead = isRead;
            this.invoked = invoked;
            this.arrived = arrived;
        }
    }

    /** The operations inside one server, oldest first. */
    private static final class Waiting {
        private final SequencedSet<Asked> operations = new LinkedHashSet<>();
        private long oldestSince;
    }

    private record MissedAnswer(Asked operation, String kind, String text) {}

    private final Simulation simulation;
    private final SimulatedCluster<?> cluster;
    private final StablePeriod stable;
    private final AcknowledgedWrites acknowledged;
    private final Map<RaftNode<?>, Waiting> servers = new LinkedHashMap<>();
    private @Nullable MissedAnswer first;

    AnswerWatch(Simulation simulation, SimulatedCluster<?> cluster, AcknowledgedWrites acknowledged) {
        this.acknowledged = acknowledged;
        this.simulation = simulation;
        this.cluster = cluster;
        this.stable = new StablePeriod(simulation, cluster);
    }

    /** Begins to measure how long operations wait. Without this, only their exceptions are noticed. */
    void start() {
        stable.start();
        simulation.schedule(StablePeriod.INTERVAL.toNanos(), this::look);
    }

    /** A fault begins or ends. */
    void disturb() {
        stable.disturb();
    }

    /**
     * Follows an operation that has just arrived at a server.
     *
     * @param invoked the time of its invocation in the history
     */
    void follow(RaftNode<?> server, int process, Invocation operation, long invoked, CompletableFuture<?> answer) {
        Waiting waiting = servers.computeIfAbsent(server, unseen -> new Waiting());
        var asked = new Asked(process, isRead(operation), invoked, simulation.now());
        if (waiting.operations.isEmpty()) {
            waiting.oldestSince = simulation.now();
        }
        waiting.operations.add(asked);
        if (!asked.isRead) {
            acknowledged.follow(server.raft(), process, invoked, answer);
        }
        var _ = answer.whenComplete((value, failure) -> {
            if (waiting.operations.getFirst().equals(asked)) {
                waiting.oldestSince = simulation.now();
            }
            waiting.operations.remove(asked);
            ended(server, asked, failure == null ? null : RaftNode.causeOf(failure));
        });
    }

    private static boolean isRead(Invocation operation) {
        return operation instanceof Command<?> command
                ? command.isQuery()
                : Examination.READS.contains(operation.function());
    }

    private void ended(RaftNode<?> server, Asked asked, @Nullable Throwable failure) {
        if (failure instanceof RuntimeException thrown && Thrown.isBugOfServer(thrown)) {
            simulation.schedule(0, () -> {
                throw thrown; // ends the run like any other exception of a server
            });
        }
        boolean isEarlierWrite = !asked.isRead && asked.arrived <= asked.stableSince;
        boolean mayBeLost = isEarlierWrite
                && Thrown.causes(failure)
                        .anyMatch(cause -> cause instanceof RaftException.OutcomeUnknown
                                || cause instanceof UnknownOutcomeException);
        boolean mayBeResent = isEarlierWrite
                && server.term() > asked.stableTerm
                && Thrown.causes(failure).noneMatch(RaftException.class::isInstance);
        if (asked.stableSince >= 0 && !mayBeLost && !mayBeResent && first == null) {
            first = new MissedAnswer(
                    asked,
                    "late",
                    "S%d %s only at %.1f s, although it had been connected to a quiet majority under one leader since %.1f s"
                            .formatted(
                                    server.raft().self(),
                                    failure == null ? "answered" : "gave up (" + failure.getMessage() + ")",
                                    simulation.now() / 1e9,
                                    asked.stableSince / 1e9));
        }
    }

    private void look() {
        stable.look();
        servers.keySet().removeIf(server -> !runs(server));
        servers.forEach((server, waiting) -> {
            long waited = simulation.now() - Math.max(stable.since(server), waiting.oldestSince);
            Duration timeout = TIMEOUT.plus(server.raft().config().electionTimeout());
            if (!waiting.operations.isEmpty() && waited > timeout.toNanos()) {
                waiting.operations.getFirst().stableSince = stable.since(server);
                waiting.operations.getFirst().stableTerm = server.term();
            }
        });
        simulation.schedule(StablePeriod.INTERVAL.toNanos(), this::look);
    }

    private boolean runs(RaftNode<?> server) {
        long id = server.raft().self();
        return cluster.isRunning(id) && cluster.node(id).equals(server);
    }

    /** Whether no running server owes an answer. */
    boolean isSettled() {
        return servers.values().stream().allMatch(waiting -> waiting.operations.isEmpty());
    }

    /** The verdict, after the servers have had {@link SimulationProbe#LIMIT} without faults to settle. */
    Verdict verdict(History history) {
        MissedAnswer missed = first != null ? first : unanswered().orElse(null);
        if (missed == null) {
            return new Verdict.Valid("no request was left waiting while a majority was connected and quiet");
        }
        Operation operation = history.operations().stream()
                .filter(any -> any.invocation().process() == missed.operation().process
                        && any.invocation().timeNanos() == missed.operation().invoked)
                .findFirst()
                .orElseThrow();
        return new Verdict.Invalid(
                "%s of process %d began at %.1f s, and %s"
                        .formatted(
                                operation.invocation().function(),
                                missed.operation().process,
                                missed.operation().invoked / 1e9,
                                missed.text()),
                Set.of(missed.kind()),
                LongStream.of(operation.invokedAt(), operation.completedAt())
                        .filter(place -> place != Long.MAX_VALUE)
                        .mapToObj(Math::toIntExact)
                        .toList());
    }

    private Optional<MissedAnswer> unanswered() {
        return servers.entrySet().stream()
                .filter(server -> !server.getValue().operations.isEmpty())
                .map(server -> new MissedAnswer(
                        server.getValue().operations.getFirst(),
                        "never",
                        "S%d never answered, not even with an error; it still owes %d answers"
                                .formatted(
                                        server.getKey().raft().self(),
                                        server.getValue().operations.size())))
                .findFirst();
    }
}
