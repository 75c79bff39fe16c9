package io.raftkv.jepsen.sim.invariant;

import io.raftkv.jepsen.run.internal.KeyspaceTally;
import io.raftkv.server.catalog.Assignment;
import io.raftkv.server.catalog.Catalog;
import io.raftkv.server.catalog.Keyspace;
import io.raftkv.server.catalog.Machine;
import java.util.HashSet;
import java.util.Set;
import java.util.function.LongPredicate;

/** Counts the moves, drains and losses that the servers complete, by comparing each catalog with the one before. */
public final class CatalogWatch {

    private final LongPredicate isMachineLost;
    private final Set<Long> forgotten = new HashSet<>();
    private long moves;
    private long movesOnRequest;
    private long movesDuringFaults;
    private long drains;
    private long lostReplicas;
    private boolean isHealed;

    public CatalogWatch(LongPredicate isMachineLost) {
        this.isMachineLost = isMachineLost;
    }

    /** The faults are over. */
    public void heal() {
        isHealed = true;
    }

    public void compare(Catalog before, Catalog after) {
        for (Machine machine : before.machines()) {
            if (machine.hasReported() && !after.machine(machine.id()).hasReported()) {
                forgotten.add(machine.id());
            }
        }
        Set<Long> left = new HashSet<>();
        for (Keyspace old : before.keyspaces()) {
            Keyspace keyspace = after.keyspace(old.group());
            if (keyspace != null && keyspace.initialMembers().equals(old.initialMembers())) {
                old.replicas().stream()
                        .filter(replica -> keyspace.replica(replica.server()) == null)
                        .filter(replica -> !isMachineLost.test(replica.machine()))
                        .forEach(replica -> {
                            countDeparture(old, replica);
                            left.add(replica.machine());
                        });
            }
        }
        drains += left.stream().filter(machine -> isDrained(machine, after)).count();
    }

    private void countDeparture(Keyspace old, Assignment replica) {
        if (replica.isLost()) {
            lostReplicas++;
        } else if (old.votes(replica)) {
            moves++;
            movesOnRequest += old.replicas().getLast().byHand() ? 1 : 0;
            movesDuringFaults += isHealed ? 0 : 1;
        }
    }

    private static boolean isDrained(long machine, Catalog catalog) {
        return catalog.machine(machine).draining()
                && catalog.keyspaces().stream().allMatch(keyspace -> keyspace.replicaOn(machine) == null);
    }

    public KeyspaceTally tally() {
        return new KeyspaceTally(moves, movesOnRequest, movesDuringFaults, drains, forgotten.size(), lostReplicas);
    }
}
