package io.raftkv.jepsen.explore;

import io.raftkv.jepsen.explore.ServerState.Transition;
import io.raftkv.raft.core.Effects;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.core.LogPosition;
import io.raftkv.raft.world.Figure3;
import io.raftkv.raft.world.GuaranteeBroken;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;

/** Reports the transitions of servers to {@link Figure3}, once for each history, and checks that reads are linearizable. */
final class Histories {

    /**
     * What the servers must never contradict later.
     *
     * @param committedBeforeRead for each read, how many entries were committed when it was requested
     * @param successors the histories after the transitions that have been checked
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record History(
            Figure3 figure3,
            List<Long> committedBeforeRead,
            long[] hashes,
            IdentityHashMap<Transition, History> successors) {}

    private final Fingerprints fingerprints;
    private final Map<Long, History> known = new HashMap<>();

    Histories(Fingerprints fingerprints) {
        this.fingerprints = fingerprints;
    }

    History empty() {
        return of(new Figure3(), List.of());
    }

    private History of(Figure3 figure3, List<Long> reads) {
        long[] hashes = fingerprints.of(List.of(figure3, reads));
        return known.computeIfAbsent(hashes[0], unused -> new History(figure3, reads, hashes, new IdentityHashMap<>()));
    }

    /**
     * The history after a transition from the state {@code before}.
     *
     * @throws GuaranteeBroken if a guarantee does not hold
     */
    History after(History history, ServerState before, Transition transition) {
        if (!transition.makesHistory()) {
            return history;
        }
        History next = history.successors().get(transition);
        if (next == null) {
            var figure3 = history.figure3().copy();
            var reads = new ArrayList<>(history.committedBeforeRead());
            if (transition.event() instanceof Event.Read) {
                reads.add(figure3.committedCount());
            }
            transition.grantedReads().forEach(read -> checkRead(before.self(), read, reads));
            report(before, transition.next(), figure3);
            next = of(figure3, reads);
            history.successors().put(transition, next);
        }
        return next;
    }

    /** Whether a change of state includes anything that {@link Figure3} must know. */
    static boolean isReported(ServerState before, ServerState now) {
        return isElected(before, now)
                || now.commitIndex() > before.commitIndex()
                || !now.log().equals(before.log());
    }

    private static boolean isElected(ServerState before, ServerState now) {
        return now.isLeader() && !(before.isLeader() && before.term() == now.term());
    }

    private static void report(ServerState before, ServerState now, Figure3 figure3) {
        List<LogEntry> log = now.log();
        if (isElected(before, now)) {
            figure3.leads(now.self(), now.term());
            figure3.elected(
                    now.self(), now.term(), log.stream().map(LogEntry::position).toList()::contains);
        } else if (now.isLeader()) {
            for (LogEntry entry : before.log()) {
                if (!log.contains(entry)) {
                    figure3.deletes(now.self(), now.term(), entry.index());
                }
            }
        }
        var previous = LogPosition.ORIGIN;
        for (LogEntry entry : log) {
            figure3.stores(now.self(), entry, previous);
            previous = entry.position();
        }
        for (long index = before.commitIndex() + 1; index <= now.commitIndex(); index++) {
            figure3.commitsOnce(now.self(), now.term(), log.get((int) index - 1));
        }
    }

    private static void checkRead(long server, Effects.GrantedRead read, List<Long> committedBeforeRead) {
        long committed = committedBeforeRead.get((int) read.readId() - 1);
        GuaranteeBroken.unless(
                read.readIndex() >= committed,
                "Linearizable reads",
                "server " + server + " serves a read at index " + read.readIndex() + ", but " + committed
                        + " entries were committed when it was requested");
    }
}
