package io.raftkv.server.catalog;

import io.raftkv.server.proto.CatalogChange;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * All keyspaces but the first, and the machines that carry them. Immutable.
 *
 * <p>Groups and replicas get their ids from one counter, so no id is ever used twice. Even an old catalog therefore
 * knows for certain that something {@linkplain #hasIssued was removed}.
 */
public final class Catalog {

    /** The name of the first keyspace. */
    public static final String FIRST_NAME = "default";

    /** The group of the first keyspace. */
    public static final long FIRST_GROUP = 1;

    /** The maximum number of keyspaces besides the first. It must be the same on all members. */
    public static final int MAX_KEYSPACES = 1000;

    /** The maximum number of replicas that a keyspace can ask for. */
    public static final int MAX_REPLICAS = 7;

    /** The highest rate that a keyspace can have, in requests per second. */
    public static final int MAX_RATE = 1_000_000;

    /** The catalog of a cluster that has never had another keyspace. */
    public static final Catalog EMPTY = new Catalog(FIRST_GROUP, new TreeMap<>(), new TreeMap<>(), new TreeMap<>());

    private final long lastId;
    private final SortedMap<Long, Keyspace> keyspaces;
    private final SortedMap<Long, Machine> machines;

    /** By group; only for the keyspaces that have a rate. */
    private final SortedMap<Long, Integer> rates;

    /** Takes ownership of the maps. */
    Catalog(
            long lastId,
            SortedMap<Long, Keyspace> keyspaces,
            SortedMap<Long, Machine> machines,
            SortedMap<Long, Integer> rates) {
        this.lastId = lastId;
        this.keyspaces = keyspaces;
        this.machines = machines;
        this.rates = rates;
    }

    /**
     * The catalog after a change.
     *
     * @throws CatalogException if the change is invalid, or no longer fits
     */
    public Catalog after(CatalogChange change) {
        return new CatalogRules(this).apply(change);
    }

    /** Whether anything was ever recorded. */
    public boolean isUsed() {
        return lastId > FIRST_GROUP || !machines.isEmpty();
    }

    /** Whether a group or a replica has got this id. If so, and it is not listed, it was removed for good. */
    public boolean hasIssued(long id) {
        return id > FIRST_GROUP && id <= lastId;
    }

    /** The keyspaces, from the oldest to the newest. */
    public Collection<Keyspace> keyspaces() {
        return Collections.unmodifiableCollection(keyspaces.values());
    }

    /** The keyspace with this group id, or null. */
    public @Nullable Keyspace keyspace(long group) {
        return keyspaces.get(group);
    }

    /** The keyspace with this name, or null. Searches all of them. */
    public @Nullable Keyspace named(String name) {
        for (Keyspace keyspace : keyspaces.values()) {
            if (keyspace.name().equals(name)) {
                return keyspace;
            }
        }
        return null;
    }

    /** The requests per second that each replica of a keyspace admits; 0 if there is no limit. */
    public int rateOf(long group) {
        return rates.getOrDefault(group, 0);
    }

    /** The machines that have a record, ordered by id. */
    public Collection<Machine> machines() {
        return Collections.unmodifiableCollection(machines.values());
    }

    /** The machine with this member id; one that has not reported if it has no record. */
    public Machine machine(long id) {
        Machine known = machines.get(id);
        return known == null ? Machine.unknown(id) : known;
    }

    /**
     * Whether a keyspace needs initial members: it has none, or too many of them cannot start. An initial member that is still
     * planned has never run, and one that was {@linkplain Trouble#NEVER_USED never used} has stored nothing. So if the others
     * are no majority, the group has never committed an entry, and it has no data to lose.
     */
    public boolean needsInitialMembers(Keyspace keyspace) {
        long absent = keyspace.replicas().stream()
                .filter(keyspace::votes)
                .filter(initialMember -> initialMember.stage() == Assignment.Stage.PLANNED
                        ? initialMember.isLost()
                                || !machine(initialMember.machine()).isUp()
                        : Trouble.of(initialMember.trouble()) == Trouble.NEVER_USED)
                .count();
        return 2 * absent >= keyspace.initialMembers().size();
    }

    /**
     * The keyspaces that need their replica on a machine, because their other voters that work are no majority. A damaged
     * replica counts, because it may be the last copy.
     *
     * @param remains which other machines stay in the cluster
     */
    public List<Keyspace> needing(long machine, LongPredicate remains) {
        return keyspaces.values().stream()
                .filter(keyspace -> {
                    Assignment there = keyspace.replicaOn(machine);
                    return there != null && keyspace.votes(there) && there.mayHaveData();
                })
                .filter(keyspace -> !keyspace.isMajority(other -> other.machine() != machine
                        && !other.isLost()
                        && remains.test(other.machine())
                        && machine(other.machine()).isUp()))
                .toList();
    }

    long lastId() {
        return lastId;
    }

    SortedMap<Long, Keyspace> keyspacesByGroup() {
        return keyspaces;
    }

    SortedMap<Long, Machine> machinesById() {
        return machines;
    }

    SortedMap<Long, Integer> ratesByGroup() {
        return rates;
    }

    Catalog withRate(long group, int rate) {
        var next = new TreeMap<>(rates);
        next.compute(group, (same, old) -> rate == 0 ? null : rate);
        return new Catalog(lastId, keyspaces, machines, next);
    }

    Catalog with(Keyspace keyspace) {
        var next = new TreeMap<>(keyspaces);
        next.put(keyspace.group(), keyspace);
        long highest =
                keyspace.replicas().stream().mapToLong(Assignment::server).reduce(keyspace.group(), Math::max);
        return new Catalog(Math.max(lastId, highest), next, machines, rates);
    }

    Catalog with(Machine machine) {
        var next = new TreeMap<>(machines);
        next.put(machine.id(), machine);
        return new Catalog(lastId, keyspaces, next, rates);
    }

    Catalog withoutKeyspace(long group) {
        var next = new TreeMap<>(keyspaces);
        next.remove(group);
        return new Catalog(lastId, next, machines, rates).withRate(group, 0);
    }

    Catalog withoutMachine(long id) {
        var next = new TreeMap<>(machines);
        next.remove(id);
        return new Catalog(lastId, keyspaces, next, rates);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other
                || (other instanceof Catalog that
                        && lastId == that.lastId
                        && keyspaces.equals(that.keyspaces)
                        && machines.equals(that.machines)
                        && rates.equals(that.rates));
    }

    @Override
    public int hashCode() {
        return Objects.hash(lastId, keyspaces, machines, rates);
    }

    @Override
    public String toString() {
        return "catalog of " + keyspaces.values() + " on " + machines.values();
    }
}
