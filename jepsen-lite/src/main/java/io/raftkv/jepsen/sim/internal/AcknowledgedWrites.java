package io.raftkv.jepsen.sim.internal;

import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.history.Event;
import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.history.Operation;
import io.raftkv.jepsen.report.internal.ValueText;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.core.Raft;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Knows which operations of clients the entries of the log stand for, so that the loss of an entry can be told in their terms. */
final class AcknowledgedWrites {

    /** More marks would hide the first loss in a drawing. */
    private static final int MAX_MARKED = 4;

    /** The entry of a write was proposed by its server, and committed there between the request and the answer. */
    private record Write(Invocation invocation, long server, long committedBefore, long committedAfter) {
        boolean mayBe(LogEntry entry) {
            return entry.proposer() == server && entry.index() > committedBefore && entry.index() <= committedAfter;
        }
    }

    private record Invocation(int process, long time) {}

    /** In the order of their answers, which at one server is that of their entries. */
    private final List<Write> writes = new ArrayList<>();

    /** Follows a write that has just arrived at a server. {@code invoked} is its time in the history. */
    void follow(Raft server, int process, long invoked, CompletableFuture<?> answer) {
        long before = server.log().commitIndex();
        var _ = answer.thenRun(() -> writes.add(new Write(
                new Invocation(process, invoked),
                server.self(),
                before,
                server.log().commitIndex())));
    }

    /** Adds to a violation the acknowledged operations among the committed entries that it has lost. */
    Verdict withLost(Verdict.Invalid violation, List<LogEntry> entries, History history) {
        var left = new ArrayList<>(writes.reversed());
        var invocations = new HashSet<Invocation>();
        for (LogEntry entry : entries.reversed()) {
            left.stream().filter(write -> write.mayBe(entry)).findFirst().ifPresent(write -> {
                left.remove(write);
                invocations.add(write.invocation());
            });
        }
        List<Operation> lost = history.operations().stream()
                .filter(operation -> operation.outcome() == EventType.OK
                        && invocations.contains(new Invocation(
                                operation.invocation().process(),
                                operation.invocation().timeNanos())))
                .sorted(Comparator.comparingLong(Operation::completedAt))
                .toList();
        if (lost.isEmpty()) {
            return violation;
        }
        Event first = Objects.requireNonNull(lost.getFirst().completion());
        return new Verdict.Invalid(
                violation.explanation()
                        + String.format(
                                Locale.ROOT,
                                "\n  this loses %s of clients, beginning with process %d's %s, acknowledged at %.3f s",
                                ValueText.count(lost.size(), "write", "writes"),
                                first.process(),
                                ValueText.shortened(ValueText.call(lost.getFirst()), 80),
                                first.timeNanos() / 1e9),
                violation.kinds(),
                lost.stream()
                        .limit(MAX_MARKED)
                        .flatMap(operation -> Stream.of((int) operation.invokedAt(), (int) operation.completedAt()))
                        .toList());
    }
}
