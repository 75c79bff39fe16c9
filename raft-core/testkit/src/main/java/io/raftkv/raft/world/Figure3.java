package io.raftkv.raft.world;

import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.core.LogPosition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * Checks the five guarantees of the paper's Figure 3. The caller reports what each server does, and a report that
 * contradicts an earlier one throws {@link GuaranteeBroken}. Every entry is remembered, so a contradiction is found even
 * after a crash or a compaction has removed the evidence from the logs.
 */
public final class Figure3 {

    /** An entry, the entry before it, and the first server that had it. */
    private record Stored(LogEntry entry, LogPosition previous, long server) {}

    /** An entry, the first server that committed it, and that server's term at the time. */
    private record Committed(LogPosition position, long server, long term) {}

    private record Applied(LogEntry entry, long server) {}

    private record Request(long proposer, long number) {}

    private final Map<Long, Long> leaderOfTerm = new HashMap<>();
    private final Map<LogPosition, Stored> stored = new HashMap<>();
    private final List<Committed> committed = new ArrayList<>();
    private final Map<Long, Applied> appliedAtIndex = new HashMap<>();
    private final Map<Request, Long> indexOfRequest = new HashMap<>();

    /** An independent checker that knows the same, for a search that tries several futures. */
    public Figure3 copy() {
        var copy = new Figure3();
        copy.leaderOfTerm.putAll(leaderOfTerm);
        copy.stored.putAll(stored);
        copy.committed.addAll(committed);
        copy.appliedAtIndex.putAll(appliedAtIndex);
        copy.indexOfRequest.putAll(indexOfRequest);
        return copy;
    }

    /** Election Safety: at most one leader can be elected in a given term. */
    public void leads(long server, long term) {
        Long other = leaderOfTerm.putIfAbsent(term, server);
        if (other != null && other != server) {
            throw new GuaranteeBroken(
                    "Election Safety", "term " + term + " has two leaders: " + other + " and " + server);
        }
    }

    /** Leader Append-Only: a leader never overwrites or deletes entries in its log; it only appends new entries. */
    public void deletes(long server, long term, long fromIndex) {
        if (Objects.equals(leaderOfTerm.get(term), server)) {
            throw new GuaranteeBroken(
                    "Leader Append-Only",
                    "server " + server + " deletes its entries from index " + fromIndex + " on while it leads term "
                            + term);
        }
    }

    /**
     * Log Matching: if two logs contain an entry with the same index and term, then the logs are identical in all
     * entries up through the given index. By induction, it is enough to compare each entry and the position before it.
     */
    public void stores(long server, LogEntry entry, LogPosition previous) {
        Stored first = stored.putIfAbsent(entry.position(), new Stored(entry, previous, server));
        compareContent(server, entry);
        if (first != null && !first.previous().equals(previous)) {
            throw new GuaranteeBroken(
                    "Log Matching",
                    "server " + server + " stores " + describe(entry) + " after an entry of term " + previous.term()
                            + ", but server " + first.server() + " stored it after one of term "
                            + first.previous().term());
        }
    }

    void compareContent(long server, LogEntry entry) {
        Stored first = stored.get(entry.position());
        if (first != null && !first.entry().equals(entry)) {
            throw new GuaranteeBroken(
                    "Log Matching",
                    "server " + server + " stores " + describe(entry) + ", but server " + first.server()
                            + " stored a different one: " + describe(first.entry()),
                    entry.position());
        }
    }

    /**
     * Leader Completeness: if a log entry is committed in a given term, then that entry will be present in the logs of
     * the leaders for all higher-numbered terms.
     *
     * @param has whether an entry is in the new leader's log or snapshot
     */
    public void elected(long server, long term, Predicate<LogPosition> has) {
        for (Committed known : committed) {
            if (known.term() < term && !has.test(known.position())) {
                throw new GuaranteeBroken(
                        "Leader Completeness",
                        "server " + server + " leads term " + term + " without " + describe(known.position())
                                + ", which server " + known.server() + " committed in term " + known.term(),
                        known.position());
            }
        }
    }

    /**
     * What State Machine Safety relies on: all servers commit the same entry at an index. Each server reports its
     * entries in order. A snapshot counts as its last entry, and must first be reported to {@link #hasSnapshot}.
     */
    public void commits(long server, long term, LogPosition position) {
        if (position.index() > committed.size()) {
            committed.add(new Committed(position, server, term));
        }
        Committed first = committed.get((int) position.index() - 1);
        if (!first.position().equals(position)) {
            throw new GuaranteeBroken(
                    "State Machine Safety",
                    "server " + server + " commits " + describe(position) + ", but server " + first.server()
                            + " committed " + describe(first.position()),
                    first.position());
        }
    }

    /** Also checks that a request takes effect at most once. For servers that never reuse the number of a request. */
    public void commitsOnce(long server, long term, LogEntry entry) {
        commits(server, term, entry.position());
        if (entry.proposal() != 0) {
            Long index = indexOfRequest.putIfAbsent(new Request(entry.proposer(), entry.proposal()), entry.index());
            if (index != null && index != entry.index()) {
                throw new GuaranteeBroken(
                        "At most once",
                        "server " + server + " commits " + describe(entry)
                                + ", but that request is already committed at index " + index);
            }
        }
    }

    /** A snapshot contains only committed entries. */
    public void hasSnapshot(long server, LogPosition lastIncluded) {
        requireCommitted(server, "has a snapshot up to", lastIncluded);
    }

    /**
     * State Machine Safety: if a server has applied a log entry at a given index to its state machine, no other server
     * will ever apply a different log entry for the same index.
     */
    public void applies(long server, LogEntry entry) {
        Applied first = appliedAtIndex.putIfAbsent(entry.index(), new Applied(entry, server));
        if (first != null && !first.entry().equals(entry)) {
            throw new GuaranteeBroken(
                    "State Machine Safety",
                    "server " + server + " applies " + describe(entry) + ", but server " + first.server()
                            + " applied a different one: " + describe(first.entry()),
                    first.entry().position());
        }
        requireCommitted(server, "applies", entry.position());
    }

    private void requireCommitted(long server, String action, LogPosition position) {
        if (position.index() > committed.size()) {
            throw new GuaranteeBroken(
                    "State Machine Safety",
                    "server " + server + " " + action + " " + describe(position) + ", which no server has committed");
        }
    }

    /** The committed entries from this one on, as far as a server has reported them; none if it is not committed. */
    public List<LogEntry> committedFrom(LogPosition first) {
        var entries = new ArrayList<LogEntry>();
        boolean hasBegun = false;
        for (Committed known : committed) {
            hasBegun |= known.position().equals(first);
            Stored found = stored.get(known.position());
            if (hasBegun && found != null) {
                entries.add(found.entry());
            }
        }
        return entries;
    }

    /** How many entries are known to be committed by any server. */
    public long committedCount() {
        return committed.size();
    }

    /** The last entry that any server has committed, or the origin. */
    public LogPosition lastCommitted() {
        return committed.isEmpty() ? LogPosition.ORIGIN : committed.getLast().position();
    }

    private String describe(LogPosition position) {
        Stored known = stored.get(position);
        return known == null ? "entry " + position.index() + " of term " + position.term() : describe(known.entry());
    }

    static String describe(LogEntry entry) {
        String content = switch (entry.type()) {
            case NO_OP -> "a leader's no-op";
            case CONFIGURATION -> "a configuration";
            case COMMAND -> "a command sent to server " + entry.proposer();
        };
        return "entry " + entry.index() + " of term " + entry.term() + " (" + content + ")";
    }
}
