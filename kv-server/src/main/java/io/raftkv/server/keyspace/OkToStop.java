package io.raftkv.server.keyspace;

import io.raftkv.raft.core.Configuration;
import io.raftkv.server.catalog.Assignment;
import io.raftkv.server.catalog.Catalog;
import io.raftkv.server.catalog.Keyspace;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Whether a machine may go down now.
 *
 * @param first the members of the first keyspace
 * @param isCurrent whether the replica with this member id runs, votes and has caught up
 * @param returns whether the machine will come back with its data
 */
record OkToStop(Layout layout, Configuration first, LongPredicate isCurrent, long machine, boolean returns) {
    /** With fewer voters, each is needed for a majority. */
    private static final int FAULT_TOLERANT_VOTERS = 3;

    /** Sentences that say why it must keep running; none if it may go down. */
    List<String> obstacles() {
        var obstacles = new ArrayList<String>();
        // A cluster of one or two could otherwise never be restarted.
        boolean mayPause = returns
                && first.voters().size() < FAULT_TOLERANT_VOTERS
                && first.voters().stream().allMatch(this::isCurrentOrThis);
        if (first.isVoter(machine) && !mayPause && !first.isMajority(id -> id != machine && isCurrent.test(id))) {
            obstacles.add(Catalog.FIRST_NAME + ": "
                    + lack(first.voters().stream()
                            .filter(id -> !isCurrentOrThis(id))
                            .toList()));
        }
        for (Keyspace keyspace : layout.catalog().keyspaces()) {
            String obstacle = obstacleIn(keyspace);
            if (obstacle != null) {
                obstacles.add(keyspace.name() + ": " + obstacle);
            }
        }
        return obstacles;
    }

    private boolean isCurrentOrThis(long id) {
        return id == machine || isCurrent.test(id);
    }

    private @Nullable String obstacleIn(Keyspace keyspace) {
        Assignment here = keyspace.replicaOn(machine);
        if (here == null) {
            return null;
        }
        if (here.isLost()) {
            return returns || !here.mayHaveData() || keyspace.isMajority(other -> isCurrent.test(other.server()))
                    ? null
                    : "its replica on " + layout.nameOf(machine)
                            + " cannot run, but may have the only copy of the latest"
                            + " writes; recover, restore or remove the keyspace first";
        }
        // The group may already count a vote of which the catalog does not know.
        for (Assignment replica : keyspace.staying()) {
            if (!keyspace.votes(replica) && layout.works(replica)) {
                return "its replica on " + layout.nameOf(replica.machine()) + " is still being copied";
            }
        }
        if (!keyspace.votes(here)
                || keyspace.isMajority(other -> !other.equals(here) && isCurrent.test(other.server()))) {
            return null;
        }
        var absent = keyspace.replicas().stream()
                .filter(other -> keyspace.votes(other) && !other.equals(here) && !isCurrent.test(other.server()))
                .map(Assignment::machine)
                .toList();
        boolean isComplete = keyspace.replicas().size()
                >= Math.min(keyspace.wantedReplicas(), layout.members().size());
        // Waiting helps neither a keyspace that is just too small, nor one that serves nobody anyway.
        boolean isTooSmall = absent.isEmpty() && isComplete;
        boolean isDown = !layout.hasMajority(keyspace) && !isCurrent.test(here.server());
        if (returns && (isTooSmall || isDown)) {
            return null;
        }
        return lack(absent) + (isTooSmall ? "; drain the machine first" : "");
    }

    private String lack(List<Long> absent) {
        return "it would have no majority without " + layout.nameOf(machine)
                + (absent.isEmpty()
                        ? ""
                        : ", because these are down or behind: "
                                + absent.stream().map(layout::nameOf).collect(Collectors.joining(", ")));
    }
}
