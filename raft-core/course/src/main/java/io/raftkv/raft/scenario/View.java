package io.raftkv.raft.scenario;

import io.raftkv.raft.core.LogPosition;
import io.raftkv.raft.core.Raft;
import io.raftkv.raft.node.ServerState;
import java.util.List;
import java.util.stream.LongStream;

/**
 * The observable state of a server at one moment.
 *
 * @param server its id
 * @param state its state, as in the paper's Figure 2
 * @param log index and term of every entry in its log, ascending
 */
public record View(long server, ServerState state, List<LogPosition> log) {

    static View of(Raft raft) {
        var log = LongStream.rangeClosed(raft.log().firstIndex(), raft.log().lastIndex())
                .mapToObj(raft.log()::positionAt)
                .toList();
        return new View(raft.self(), ServerState.of(raft), log);
    }

    /** The log as a list of positions, such as {@code 1/t1 2/t1}; empty if the log is empty. */
    public String cells() {
        return String.join(" ", log.stream().map(View::cell).toList());
    }

    /** One position of that list. */
    public static String cell(LogPosition entry) {
        return entry.toString();
    }
}
