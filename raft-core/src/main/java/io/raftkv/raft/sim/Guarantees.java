package io.raftkv.raft.sim;

import io.raftkv.raft.core.Log;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.core.LogPosition;
import io.raftkv.raft.core.Raft;
import io.raftkv.raft.world.Figure3;
import io.raftkv.raft.world.GuaranteeBroken;
import java.util.ArrayList;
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

        Broken(String guarantee, String what) {
            super(guarantee + " (P Figure 3) is violated: " + what);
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

    /** A node would take a runtime exception for a failure of its own, and only stop itself. */
    private static void translating(Runnable report) {
        try {
            report.run();
        } catch (GuaranteeBroken broken) {
            throw new Broken(broken.guarantee(), broken.what());
        }
    }

    private void report(long server, long term, boolean leads, Log log) {
        Seen seen = servers.computeIfAbsent(server, unseen -> new Seen());
        if (leads) {
            figure3.leads(server, term);
        }
        List<LogPosition> termRuns = log.termRuns();
        if (log.lastIndex() != seen.lastIndex || !termRuns.equals(seen.termRuns)) {
            long common = Math.min(log.lastIndex(), commonPrefix(seen, log.firstIndex(), termRuns));
            if (leads && seen.leaderOfTerm == term && common < seen.lastIndex) {
                figure3.leaderDeletes(server, term, common + 1);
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
    private static long commonPrefix(Seen seen, long firstIndex, List<LogPosition> nowRuns) {
        long from = Math.max(seen.firstIndex, firstIndex);
        List<LogPosition> before = from == seen.firstIndex ? seen.termRuns : behind(from, seen.termRuns);
        List<LogPosition> now = from == firstIndex ? nowRuns : behind(from, nowRuns);
        for (int i = 0; i < Math.max(before.size(), now.size()); i++) {
            boolean both = i < before.size() && i < now.size();
            if (!both || !before.get(i).equals(now.get(i))) {
                long changedBefore = i < before.size() ? before.get(i).index() : Long.MAX_VALUE;
                long changedNow = i < now.size() ? now.get(i).index() : Long.MAX_VALUE;
                return Math.min(seen.lastIndex, Math.min(changedBefore, changedNow) - 1);
            }
        }
        return seen.lastIndex;
    }

    /** The runs of terms as if the log began with {@code firstIndex}. */
    private static List<LogPosition> behind(long firstIndex, List<LogPosition> runs) {
        var behind = new ArrayList<LogPosition>();
        for (LogPosition run : runs) {
            if (run.index() <= firstIndex) {
                behind.clear();
                behind.add(new LogPosition(firstIndex, run.term()));
            } else {
                behind.add(run);
            }
        }
        return behind;
    }
}
