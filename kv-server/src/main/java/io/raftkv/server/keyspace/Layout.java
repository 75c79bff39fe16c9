package io.raftkv.server.keyspace;

import io.raftkv.server.catalog.Assignment;
import io.raftkv.server.catalog.Catalog;
import io.raftkv.server.catalog.Keyspace;
import io.raftkv.server.catalog.Machine;
import io.raftkv.server.proto.CatalogChange;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A catalog together with the members of the first keyspace: what is where, and where more would fit. Immutable. */
final class Layout {

    /** A machine with at least this share of another one's free space counts as having as much. */
    private static final double ALIKE = 0.8;

    private final Catalog catalog;
    private final SortedMap<Long, String> names;
    private final Map<Long, Integer> replicas = new HashMap<>();
    private final Map<Long, Integer> leaders = new HashMap<>();
    private final long copies;

    /** Takes the names of all members, by id. */
    Layout(Catalog catalog, SortedMap<Long, String> names) {
        this.catalog = catalog;
        this.names = names;
        for (Keyspace keyspace : catalog.keyspaces()) {
            keyspace.staying().forEach(replica -> replicas.merge(replica.machine(), 1, Integer::sum));
            Assignment leader = keyspace.replica(keyspace.preferred() == 0 ? keyspace.leader() : keyspace.preferred());
            if (leader != null) {
                leaders.merge(leader.machine(), 1, Integer::sum);
            }
        }
        this.copies = catalog.keyspaces().stream()
                .filter(keyspace -> keyspace.isMoving() && hasMajority(keyspace))
                .flatMap(keyspace -> keyspace.staying().stream().filter(replica -> !keyspace.votes(replica)))
                .filter(this::works)
                .count();
    }

    Layout after(CatalogChange change) {
        return new Layout(catalog.after(change), names);
    }

    Catalog catalog() {
        return catalog;
    }

    List<Machine> members() {
        return names.keySet().stream().map(catalog::machine).toList();
    }

    boolean isMember(long machine) {
        return names.containsKey(machine);
    }

    String nameOf(long machine) {
        return names.getOrDefault(machine, Long.toHexString(machine));
    }

    Machine machineOf(Assignment replica) {
        return catalog.machine(replica.machine());
    }

    /** How many replicas a machine will have when the moves that have begun are complete. */
    int replicasOn(long machine) {
        return replicas.getOrDefault(machine, 0);
    }

    /** How many keyspaces a machine will lead when the preferred replicas have taken over. */
    int leadersOn(long machine) {
        return leaders.getOrDefault(machine, 0);
    }

    /** Whether a replica runs or is about to, as far as the catalog knows. */
    boolean works(Assignment replica) {
        return !replica.isLost()
                && isMember(replica.machine())
                && machineOf(replica).isUp();
    }

    long workingVoters(Keyspace keyspace) {
        return keyspace.replicas().stream()
                .filter(keyspace::votes)
                .filter(this::works)
                .count();
    }

    boolean hasMajority(Keyspace keyspace) {
        return keyspace.isMajority(this::works);
    }

    /**
     * Whether a keyspace has a majority only thanks to a replica that is leaving. If its group has begun to remove that one,
     * it also needs a majority of the others (P 6), and the catalog cannot tell whether it has.
     */
    boolean reliesOnLeavingReplica(Keyspace keyspace) {
        var staying = keyspace.staying().stream().filter(keyspace::votes).toList();
        return hasMajority(keyspace)
                && staying.size() >= keyspace.wantedReplicas()
                && 2 * staying.stream().filter(this::works).count() <= staying.size();
    }

    /**
     * The silent machines that may have acknowledged writes which no working replica of a keyspace has, or may still be
     * acknowledging some. If the working replicas are part of every majority, there are none. A drained machine does not count,
     * because an operator has given up its replicas.
     */
    List<Long> silentWithWrites(Keyspace keyspace) {
        // During a move, the group may count other voters than the catalog does.
        boolean mayBeOutvoted =
                keyspace.isMoving() ? !hasMajority(keyspace) : keyspace.isMajority(replica -> !works(replica));
        return keyspace.replicas().stream()
                .filter(replica -> mayBeOutvoted && replica.mayHaveData())
                .map(this::machineOf)
                .filter(machine -> isMember(machine.id()) && !machine.isUp() && !machine.draining())
                .map(Machine::id)
                .toList();
    }

    /** How many replicas are being copied to their machines. */
    long copies() {
        return copies;
    }

    /** The machines that can take a new replica, and do not fail together with any of {@code others}. */
    List<Machine> apartFrom(List<Machine> others) {
        return members().stream()
                .filter(machine -> machine.hasReported() && machine.isUp() && !machine.draining())
                .filter(machine -> others.stream().noneMatch(machine::failsWith))
                .toList();
    }

    /** Of the machines with the most free space, the one with the fewest replicas. */
    Optional<Machine> best(List<Machine> candidates) {
        return candidates.stream()
                .max(Comparator.comparingLong(Machine::roomBytes))
                .flatMap(roomiest -> candidates.stream()
                        .filter(machine -> hasAsMuchSpace(machine, roomiest))
                        .min(Comparator.<Machine>comparingInt(machine -> replicasOn(machine.id()))
                                .thenComparingLong(machine -> -machine.roomBytes())));
    }

    /** The staying replica that a keyspace needs least, above all one on a machine that is in the way. Null if none. */
    @Nullable
    Assignment mostDispensable(Keyspace keyspace, Predicate<Machine> isInTheWay) {
        return keyspace.staying().stream()
                .max(Comparator.<Assignment, Boolean>comparing(replica -> isInTheWay.test(machineOf(replica)))
                        .thenComparing(replica -> !keyspace.votes(replica))
                        .thenComparing(replica -> !works(replica))
                        .thenComparing(replica -> machineOf(replica).draining())
                        .thenComparingInt(replica -> replicasOn(replica.machine()))
                        .thenComparing(replica -> replica.server() != keyspace.leader()))
                .orElse(null);
    }

    static boolean hasAsMuchSpace(Machine machine, Machine other) {
        return machine.roomBytes() >= ALIKE * other.roomBytes();
    }
}
