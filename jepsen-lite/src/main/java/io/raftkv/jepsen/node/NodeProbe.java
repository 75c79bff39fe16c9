package io.raftkv.jepsen.node;

import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.history.Event;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.node.internal.EventQueue;
import io.raftkv.jepsen.node.internal.Node;
import io.raftkv.jepsen.node.internal.NodeRequest;
import io.raftkv.jepsen.node.internal.NodeWorkload;
import io.raftkv.jepsen.node.internal.RequestKinds;
import io.raftkv.jepsen.recovery.ReadBack;
import io.raftkv.jepsen.recovery.RecoveryProbe;
import io.raftkv.jepsen.run.NodeProgram;
import io.raftkv.jepsen.run.internal.Examination;
import io.raftkv.jepsen.run.internal.Recorder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Reaches the nodes of a program after the faults.
 *
 * @param runUntil lets the run go on until a condition holds
 * @param checked the checker's verdict on the history so far
 * @param atEndOfHistory runs before the requests that are no part of the history
 */
record NodeProbe(
        NodeProgram program,
        NodeWorkload workload,
        List<Node> nodes,
        Clients clients,
        EventQueue events,
        Consumer<BooleanSupplier> runUntil,
        Recorder recorder,
        Supplier<Verdict> checked,
        Runnable atEndOfHistory)
        implements RecoveryProbe {

    private static final Duration BETWEEN_ROUNDS = Duration.ofSeconds(1);

    /** How long nodes may take after the last fault to agree, and to serve again. */
    private static final Duration TO_CONVERGE = Duration.ofSeconds(10);

    private static final Duration TO_RECOVER = Duration.ofSeconds(30);

    /** Both limits grow by this many times the mean latency. */
    private static final int HOPS = 100;

    @Override
    public Duty duty() {
        return workload.converges()
                ? Duty.PROMISED_BY_ALL
                : program.isLeaderOnly() ? Duty.LEADER_ONLY : Duty.EXPECTED_OF_ALL;
    }

    @Override
    public Limits limits() {
        Duration latency = program.latency().mean().multipliedBy(HOPS);
        return new Limits(
                TO_RECOVER.plus(latency),
                (workload.converges() ? TO_CONVERGE : TO_RECOVER).plus(latency),
                BETWEEN_ROUNDS);
    }

    @Override
    public long now() {
        return events.now();
    }

    @Override
    public void pause(Duration time) {
        events.ignorePause();
        runUntil.accept(events.hasPassed(time.toNanos()));
    }

    @Override
    public History history() {
        return recorder.history();
    }

    @Override
    public boolean isWrite(Event event) {
        return NodeRequest.writes(event.function(), event.value());
    }

    @Override
    public List<String> servers() {
        return nodes.stream().map(Node::name).toList();
    }

    @Override
    public String whyUnsettled() {
        runUntil.accept(clients::areIdle);
        return "";
    }

    @Override
    public Reads readFinally() {
        events.ignorePause();
        List<Node> answered = clients.readFinally();
        runUntil.accept(clients::areIdle);
        return new Reads(
                answered.stream().map(Node::name).collect(Collectors.toSet()), Examination.lastError(history()));
    }

    @Override
    public Optional<ReadBack> readBack(Set<String> answered) {
        return Optional.of(workload.readBack(checked.get(), history(), answered));
    }

    @Override
    public boolean converges() {
        return workload.converges();
    }

    @Override
    public Kinds kinds() {
        return new RequestKinds(history(), workload.requiredKinds()).summary();
    }

    @Override
    public void retry(String kind, String server) {
        var _ = succeeds(onSuccess -> clients.demonstrate(kind, node(server), recorder, onSuccess));
    }

    @Override
    public void completeHistory(Set<String> answered) {
        atEndOfHistory.run();
    }

    @Override
    public Supplier<String> writeTo(String server) {
        return () -> {
            var aside = new Recorder(events::now);
            if (succeeds(onSuccess -> clients.writeFinally(node(server), aside, onSuccess))) {
                return "";
            }
            Event last = aside.history().events().getLast();
            return "the last " + last.function() + " ended with: " + last.error();
        };
    }

    @Override
    public boolean servesAgain(String kind, String server) {
        return succeeds(onSuccess -> clients.demonstrate(kind, node(server), new Recorder(events::now), onSuccess));
    }

    /** Sends requests, and waits for their ends. */
    private boolean succeeds(Consumer<Runnable> requests) {
        var hasSucceeded = new AtomicBoolean();
        events.ignorePause();
        requests.accept(() -> hasSucceeded.set(true));
        runUntil.accept(clients::areIdle);
        return hasSucceeded.get();
    }

    private Node node(String name) {
        return nodes.get(servers().indexOf(name));
    }
}
