package io.raftkv.jepsen.node;

import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.history.Event;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.node.internal.EventQueue;
import io.raftkv.jepsen.node.internal.Node;
import io.raftkv.jepsen.node.internal.NodeRequest;
import io.raftkv.jepsen.node.internal.NodeWorkload;
import io.raftkv.jepsen.node.internal.ReadBack;
import io.raftkv.jepsen.node.internal.RequestKinds;
import io.raftkv.jepsen.run.Plan;
import io.raftkv.jepsen.run.internal.Examination;
import io.raftkv.jepsen.run.internal.Recorder;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Checks that the nodes serve again when the clients have stopped and all faults are healed.
 *
 * @param runUntil lets the run go on until a condition holds
 * @param checked the checker's verdict on the history so far
 */
record NodeRecovery(
        Plan plan,
        NodeWorkload workload,
        List<Node> nodes,
        Clients clients,
        EventQueue events,
        Consumer<BooleanSupplier> runUntil,
        Supplier<History> history,
        Supplier<Verdict> checked) {

    private static final long BETWEEN_ROUNDS_NANOS = 1_000_000_000;

    /** How long nodes may take after the last fault to agree, and to serve again. */
    private static final Duration TO_CONVERGE = Duration.ofSeconds(10);

    private static final Duration TO_RECOVER = Duration.ofSeconds(30);

    /** Both limits grow by this many times the mean latency. */
    private static final int HOPS = 100;

    /** The verdict on the recovery so far, and what the nodes that have answered hold. */
    record Reads(Verdict verdict, ReadBack data, List<Node> answered) {}

    /** The time for the final reads. */
    Duration limit() {
        return withLatency(workload.converges() ? TO_CONVERGE : TO_RECOVER);
    }

    /** Repeats the final requests until their answers settle the matter or the time is up. */
    Reads ofReads() {
        runUntil.accept(clients::areIdle);
        long begun = events.now();
        Duration allowed = limit();
        for (int round = 1; ; round++) {
            boolean isLast = events.now() - begun >= allowed.toNanos();
            List<Node> first = readFinally();
            List<Node> answered = workload.converges() && first.size() == nodes.size() ? confirm(first) : first;
            // Any node's answer can reveal a bug, so one that is still catching up gets a second chance.
            boolean needsAll = workload.converges() || (round == 1 && !isLast);
            boolean serves = needsAll ? answered.size() == nodes.size() : !answered.isEmpty();
            List<String> names = answered.stream().map(Node::name).toList();
            var data = ReadBack.of(workload, checked.get(), history.get(), names);
            List<String> absent =
                    data.isGood() ? ReadBack.absentServers(history.get().events(), names) : List.of();
            if (serves && (isLast || (!data.mayHeal() && absent.isEmpty()))) {
                Verdict verdict = absent.isEmpty()
                        ? new Verdict.Valid(answered.size() + " of " + nodes.size() + " nodes answered at the end")
                        : ReadBack.stayedAway(absent, allowed);
                return new Reads(verdict, data, answered);
            }
            if (isLast) {
                var silence = new Verdict.Invalid(nodes.stream()
                                .filter(node -> !answered.contains(node))
                                .map(Node::name)
                                .collect(Collectors.joining(", "))
                        + " did not answer the final requests with success" + after(allowed)
                        + Examination.lastError(history.get()));
                return new Reads(silence, data, answered);
            }
            awaitNextRound();
        }
    }

    /**
     * Requires that some node accepts a write, unless the run has failed already. This comes after the reads, because a write
     * could make a node send what it has failed to send before.
     *
     * @param ofReads is returned if there is nothing to add
     */
    Verdict ofWrites(Verdict ofReads) {
        if (!workload.isReplicated()
                || !(ofReads instanceof Verdict.Valid && checked.get() instanceof Verdict.Valid)
                || kinds().isAnyRefused()) {
            return ofReads;
        }
        long begun = events.now();
        Duration allowed = withLatency(TO_RECOVER);
        var hasWritten = new AtomicBoolean();
        String outcome = "";
        for (int round = 0; events.now() - begun < allowed.toNanos(); round++) {
            // Perhaps only one node serves; or all do, but abort writes that come at once.
            List<Node> asked = round % 2 == 0 ? nodes : List.of(nodes.get(round / 2 % nodes.size()));
            var aside = new Recorder(events::now);
            events.ignorePause();
            clients.writeFinally(asked, aside, () -> hasWritten.set(true));
            runUntil.accept(() -> hasWritten.get() || clients.areIdle());
            if (hasWritten.get()) {
                return ofReads;
            }
            Event last = aside.history().events().getLast();
            outcome = "; the last " + last.function() + " ended with: " + last.error();
            awaitNextRound();
        }
        return NodeRequest.hasWritten(history.get())
                ? new Verdict.Invalid(
                        "the nodes answered the final reads, but accepted no write in the next "
                                + allowed.toMillis() / 1e3 + " s" + outcome,
                        Set.of("writes"),
                        List.of())
                : new Verdict.Unknown("no node has ever accepted a write, so writes were not tested" + outcome);
    }

    /** After the faults, retries each type of operation that never succeeded. Sets must not grow after their final reads. */
    void retryUnsuccessfulOperations(List<Node> serving) {
        if (workload.converges()) {
            return;
        }
        for (String kind : kinds().unlucky()) {
            for (int i = 0;
                    i < NodeWorkload.FINAL_TRIES * serving.size()
                            && kinds().unlucky().contains(kind);
                    i++) {
                events.ignorePause();
                clients.demonstrate(kind, serving.get(i % serving.size()));
                runUntil.accept(clients::areIdle);
            }
        }
    }

    private RequestKinds kinds() {
        return new RequestKinds(history.get(), workload.requiredKinds());
    }

    private Duration withLatency(Duration limit) {
        return limit.plus(
                Objects.requireNonNull(plan.spec().program()).latency().mean().multipliedBy(HOPS));
    }

    private String after(Duration time) {
        return ", " + time.toMillis() / 1e3 + " s after "
                + (plan.schedule().steps().isEmpty() ? "the clients stopped" : "all faults were healed");
    }

    private void awaitNextRound() {
        events.ignorePause();
        runUntil.accept(events.hasPassed(BETWEEN_ROUNDS_NANOS));
    }

    /** Sends the final requests once, and returns the nodes that have answered all of them. */
    private List<Node> readFinally() {
        List<Node> answered = clients.readFinally();
        runUntil.accept(clients::areIdle);
        return answered;
    }

    /** Asks again while the answers are right. A node that answers none of these requests has confirmed nothing. */
    private List<Node> confirm(List<Node> answered) {
        var again = new HashSet<Node>();
        for (int i = 0; i < NodeWorkload.CONFIRMATIONS; i++) {
            if (!(checked.get() instanceof Verdict.Valid)) {
                return answered;
            }
            events.ignorePause();
            again.addAll(readFinally());
        }
        return answered.stream().filter(again::contains).toList();
    }
}
