package io.raftkv.jepsen.sim;

import io.raftkv.jepsen.run.KeyspaceTally;
import io.raftkv.server.catalog.Assignment;
import io.raftkv.server.catalog.Catalog;
import io.raftkv.server.catalog.Keyspace;
import io.raftkv.server.catalog.Machine;
import java.util.HashSet;
import java.util.Set;
import java.util.function.LongPredicate;

/** Counts the moves, drains and losses that the servers complete, by comparing each catalog with the one before. */
final class CatalogWatch {

    private final LongPredicate isMachineLost;
    private final Set<Long> forgotten = new HashSet<>();
    private long moves;
    private long movesOnRequest;
    private long movesDuringFaults;
    private long drains;
    private long lostReplicas;
    private boolean isHealed;

    CatalogWatch(LongPredicate isMachineLost) {
        this.isMachineLost = isMachineLost;
    }

    /** The faults are over. */
    void heal() {
        isHealed = true;
    }

    void compare(Catalog before, Catalog after) {
        for (Machine machine : before.machines()) {
            if (machine.hasReported() && !after.machine(machine.id()).hasReported()) {
                forgotten.add(machine.id());
            }
        }
        for (Keyspace old : before.keyspaces()) {
            Keyspace keyspace = after.keyspace(old.group());
            if (keyspace != null && keyspace.founders().equals(old.founders())) {
                old.replicas().stream()
                        .filter(replica -> keyspace.replica(replica.server()) == null)
                        .filter(replica -> !isMachineLost.test(replica.machine()))
                        .forEach(replica -> countDeparture(old, replica, after));
            }
        }
    }

    private void countDeparture(Keyspace old, Assignment replica, Catalog after) {
        if (replica.isLost()) {
            lostReplicas++;
        } else if (old.votes(replica)) {
            moves++;
            movesOnRequest += old.replicas().getLast().byHand() ? 1 : 0;
            movesDuringFaults += isHealed ? 0 : 1;
        }
        if (after.machine(replica.machine()).draining()
                && after.keyspaces().stream().allMatch(keyspace -> keyspace.replicaOn(replica.machine()) == null)) {
            drains++;
        }
    }

    KeyspaceTally tally() {
        return new KeyspaceTally(moves, movesOnRequest, movesDuringFaults, drains, forgotten.size(), lostReplicas);
    }
}
