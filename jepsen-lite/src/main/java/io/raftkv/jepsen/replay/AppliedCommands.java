package io.raftkv.jepsen.replay;

import io.raftkv.jepsen.workload.Command;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.session.ClientSessions;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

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

    /** A client sends a command or a query. */
    public void sent(Command<R> command) {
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
        return ClientSessions.commandIn(entry.payload())
                .map(payload -> new Applied<>(
                        new LogEntry(
                                entry.index(), entry.term(), entry.type(), entry.proposer(), entry.proposal(), payload),
                        commands.getOrDefault(payload, Command.of("command", Fields.hex(payload), payload))));
    }

    List<Command<R>> queries() {
        return List.copyOf(queries.values());
    }
}
