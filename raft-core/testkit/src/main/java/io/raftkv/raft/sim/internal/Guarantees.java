package io.raftkv.raft.sim.internal;

import io.raftkv.raft.core.Log;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.core.LogPosition;
import io.raftkv.raft.core.Raft;
import io.raftkv.raft.core.TermRuns;
import io.raftkv.raft.world.Figure3;
import io.raftkv.raft.world.GuaranteeBroken;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks the five guarantees of {@link Figure3} on the servers of a simulation, after each of their events. Each
 * check examines only what has changed on that server since the last one.
 */
public final class Guarantees {

    /** Thrown when a guarantee is violated. */
    public static final class Broken extends AssertionError {
        private static final long serialVersionUID = 1;

        private final transient List<LogEntry> lost;

        public Broken(String guarantee, String what) {
            this(guarantee, what, List.of());
        }

        private Broken(String guarantee, String what, List<LogEntry> lost) {
            super(guarantee + " (P Figure 3) is violated: " + what);
            this.lost = lost;
        }

        private Broken(String message) {
            super(message);
            this.lost = List.of();
        }

        /** The committed entries that a server lacks or has replaced, in their order; empty if none is concerned. */
        public List<LogEntry> lost() {
            return lost;
        }

        /** The same violation, with the name of its group. */
        public Broken in(String group) {
            return new Broken(group + ": " + getMessage());
        }
    }

    /** A server's state at its last check. */
    private static final class Seen {
        private List<LogPosition> termRuns = List.of();
        private long firstIndex = 1;
        private long lastIndex;
        private long leaderOfTerm;
        private long commitIndex;
    }

    private final Map<Long, Seen> servers = new HashMap<>();
    private final Figure3 figure3 = new Figure3();

    /** All servers begin with a snapshot up to this entry, which counts as committed. */
    public void beginAfter(LogPosition start) {
        for (long index = 1; index <= start.index(); index++) {
            figure3.commits(0, start.term(), new LogPosition(index, start.term()));
        }
    }

    /** The server has restarted, so its memory is lost. */
    public void restarted(long server) {
        servers.remove(server);
    }

    /**
     * Checks one server.
     *
     * @throws Broken if a guarantee is violated
     */
    public void check(Raft raft) {
        translating(() -> report(raft.self(), raft.currentTerm(), raft.isLeader(), raft.log()));
    }

    /**
     * Checks an entry that a server applies to its state machine.
     *
     * @throws Broken if State Machine Safety is violated
     */
    public void applied(long server, LogEntry entry) {
        translating(() -> figure3.applies(server, entry));
    }

    /** A simulation is a test, so it reports a violation as an {@link AssertionError}. */
    private void translating(Runnable report) {
        try {
            report.run();
        } catch (GuaranteeBroken broken) {
            throw new Broken(broken.guarantee(), broken.what(), figure3.committedFrom(broken.position()));
        }
    }

    private void report(long server, long term, boolean leads, Log log) {
        Seen seen = servers.computeIfAbsent(server, unseen -> new Seen());
        if (leads) {
            figure3.leads(server, term);
        }
        List<LogPosition> termRuns = log.termRuns();
        if (log.lastIndex() != seen.lastIndex || !termRuns.equals(seen.termRuns)) {
            long common = termRuns.equals(seen.termRuns)
                    ? Math.min(seen.lastIndex, log.lastIndex())
                    : commonPrefix(seen, log);
            if (leads && seen.leaderOfTerm == term && common < seen.lastIndex) {
                figure3.deletes(server, term, common + 1);
            }
            reportEntries(server, log, common + 1);
            seen.termRuns = termRuns;
            seen.firstIndex = log.firstIndex();
            seen.lastIndex = log.lastIndex();
        }
        if (log.commitIndex() != seen.commitIndex) {
            LogPosition start = log.snapshot().lastIncluded();
            figure3.hasSnapshot(server, start);
            for (long index = Math.max(seen.commitIndex + 1, start.index()); index <= log.commitIndex(); index++) {
                figure3.commits(server, term, log.positionAt(index));
            }
            seen.commitIndex = log.commitIndex();
        }
        if (leads && seen.leaderOfTerm != term) {
            figure3.elected(server, term, log::contains);
        }
        seen.leaderOfTerm = leads ? term : 0;
    }

    private void reportEntries(long server, Log log, long fromIndex) {
        for (long index = fromIndex; index <= log.lastIndex(); index++) {
            if (log.isInMemory(index)) {
                figure3.stores(server, log.entries(index, index, 0).getFirst(), log.positionAt(index - 1));
            }
        }
    }

    /**
     * The last index up to which a log is unchanged, as far as this can be checked: compacted entries were committed,
     * and are checked as such.
     */
    private static long commonPrefix(Seen seen, Log log) {
        long common = Math.min(seen.lastIndex, log.lastIndex());
        long first = Math.max(seen.firstIndex, log.firstIndex());
        var before = new TermRuns(new LogPosition(seen.firstIndex - 1, 0), seen.termRuns);
        // Two logs can begin to differ only where a term begins in one of them.
        for (List<LogPosition> runs : List.of(seen.termRuns, log.termRuns())) {
            for (LogPosition run : runs) {
                long index = Math.max(first, run.index());
                if (index <= common && before.termAt(index) != log.termAt(index)) {
                    common = index - 1;
                }
            }
        }
        return common;
    }
}
