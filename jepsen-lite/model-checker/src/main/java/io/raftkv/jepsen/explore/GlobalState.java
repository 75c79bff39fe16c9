package io.raftkv.jepsen.explore;

import io.raftkv.jepsen.explore.Histories.History;
import io.raftkv.raft.core.LogPosition;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A state of the cluster.
 *
 * @param used how many events of each bounded kind have happened, as {@link Choices} counts them
 * @param last what has happened last; null where the search begins
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record GlobalState(
        LocalState[] servers,
        SentMessages network,
        History history,
        long used,
        @Nullable Step last) {

    /** An event, and the one before it. */
    record Step(@Nullable Step previous, TraceStep happened) {

        /** All events from where the search begins up to this one. */
        List<TraceStep> way() {
            var way = new ArrayList<TraceStep>();
            for (Step step = this; step != null; step = step.previous()) {
                way.addFirst(step.happened());
            }
            return way;
        }
    }

    /** The same with another state of one server. */
    GlobalState with(int position, LocalState server) {
        var changed = servers.clone();
        changed[position] = server;
        return new GlobalState(changed, network, history, used, last);
    }

    /** The events that lead here from where the search begins, and then {@code more}. */
    List<TraceStep> way(List<TraceStep> more) {
        var way = new ArrayList<TraceStep>(last == null ? List.of() : last.way());
        way.addAll(more);
        return way;
    }

    /** The same for states that differ only in the names of the servers. */
    long hash() {
        long least = Long.MAX_VALUE;
        for (int renaming = 0; renaming < history.hashes().length; renaming++) {
            long sum = network.hashes()[renaming] + 31 * history.hashes()[renaming] + used;
            for (LocalState server : servers) {
                sum += server.hashes()[renaming];
            }
            least = Math.min(least, Fingerprints.mix(sum));
        }
        return least;
    }

    /**
     * Whether, if all servers crashed now, a majority of them would vote for one that lacks a committed entry (P
     * 5.4.1).
     */
    boolean endangersCommittedEntry() {
        LogPosition committed = history.guarantees().lastCommitted();
        for (LocalState candidate : servers) {
            int votes = 0;
            for (LocalState voter : servers) {
                votes += candidate.lastDurable().isAtLeastAsUpToDateAs(voter.lastDurable()) ? 1 : 0;
            }
            if (votes > servers.length / 2 && !candidate.keeps(committed)) {
                return true;
            }
        }
        return false;
    }
}
