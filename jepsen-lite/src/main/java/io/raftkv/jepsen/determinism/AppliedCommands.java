package io.raftkv.jepsen.determinism;

import io.raftkv.jepsen.history.Event;
import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.history.Operation;
import io.raftkv.jepsen.workload.Command;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.internal.node.VersionSwitch;
import io.raftkv.raft.session.ClientSessions;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** What the clients of a run have sent, and the order in which the servers have applied it. */
public final class AppliedCommands<R> {
    /** How many different questions a replay asks. */
    private static final int MAX_QUERIES = 64;

    /** A command in the log, without the header of its session. */
    record Applied<R>(LogEntry entry, Command<R> command) {
        @Override
        public String toString() {
            return "'" + Answers.nameOf(command) + "' (log entry " + entry.index() + ")";
        }
    }

    private final Map<ByteBuffer, Command<R>> commands = new HashMap<>();
    private final Map<ByteBuffer, Command<R>> queries = new LinkedHashMap<>();
    private final NavigableMap<Long, LogEntry> log = new TreeMap<>();

    /** The bytes of a command by its function, key and value; empty for a query, and if those do not determine them. */
    private final Map<List<@Nullable Object>, Optional<ByteBuffer>> payloads = new HashMap<>();

    /** A client sends a command or a query. */
    public void sent(Command<R> command) {
        payloads.merge(
                Arrays.asList(command.function(), command.key(), command.value()),
                command.isQuery()
                        ? Optional.empty()
                        : Optional.of(command.payload().duplicate()),
                (earlier, later) -> earlier.equals(later) ? earlier : Optional.empty());
        if (!command.isQuery()) {
            commands.putIfAbsent(command.payload().duplicate(), command);
        } else if (queries.size() < MAX_QUERIES) {
            queries.putIfAbsent(command.payload().duplicate(), command);
        }
    }

    /** A server applies entries. */
    public void applied(List<LogEntry> entries) {
        entries.forEach(entry -> log.putIfAbsent(entry.index(), entry));
    }

    /** The first command after an index, as a message names it. */
    public String nameOfFirstAfter(long index) {
        return Optional.ofNullable(log.higherEntry(index))
                .flatMap(next -> unwrapped(next.getValue()))
                .map(Applied::toString)
                .orElse("a command");
    }

    /** The commands in the order of the log. One that its session has repeated is there once. */
    List<Applied<R>> inOrder() {
        var inSessions = new HashSet<ByteBuffer>();
        return log.values().stream()
                .flatMap(entry -> unwrapped(entry)
                        .filter(applied ->
                                applied.entry().payload().equals(entry.payload()) || inSessions.add(entry.payload()))
                        .stream())
                .toList();
    }

    /** A command that the test has proposed by itself has no name. */
    private Optional<Applied<R>> unwrapped(LogEntry entry) {
        OptionalInt version = VersionSwitch.in(entry.payload());
        if (version.isPresent()) {
            return Optional.of(
                    new Applied<>(entry, Command.of("switch to version", (long) version.getAsInt(), entry.payload())));
        }
        return ClientSessions.commandIn(entry.payload())
                .map(payload -> new Applied<>(
                        new LogEntry(
                                entry.index(), entry.term(), entry.type(), entry.proposer(), entry.proposal(), payload),
                        commands.getOrDefault(payload, Command.of("command", Fields.hex(payload), payload))));
    }

    /**
     * Turns unknown outcomes into failures where the log proves them: if it has a command no more often than clients got an
     * answer to that command, no unanswered copy was applied. A checker tries every unknown operation at every later point,
     * and would soon run out of time.
     */
    public History withKnownFailures(History history) {
        var appliedWithoutAnswer = new HashMap<ByteBuffer, Integer>();
        inOrder().forEach(applied -> appliedWithoutAnswer.merge(applied.entry().payload(), 1, Integer::sum));
        for (Operation operation : history.operations()) {
            Event end = operation.completion();
            if (end != null && end.type() == EventType.OK) {
                payloadOf(operation.invocation())
                        .ifPresent(payload -> appliedWithoutAnswer.merge(payload, -1, Integer::sum));
            }
        }
        return new History(history.events().stream()
                .map(event -> event.type() == EventType.INFO
                                && !event.isNemesis()
                                && payloadOf(event)
                                        .filter(payload -> appliedWithoutAnswer.getOrDefault(payload, 0) <= 0)
                                        .isPresent()
                        ? asFailure(event)
                        : event)
                .toList());
    }

    private Optional<ByteBuffer> payloadOf(Event event) {
        return payloads.getOrDefault(Arrays.asList(event.function(), event.key(), event.value()), Optional.empty());
    }

    private static Event asFailure(Event event) {
        return new Event(
                event.timeNanos(),
                event.process(),
                EventType.FAIL,
                event.function(),
                event.key(),
                event.value(),
                event.error());
    }

    List<Command<R>> queries() {
        return List.copyOf(queries.values());
    }
}
