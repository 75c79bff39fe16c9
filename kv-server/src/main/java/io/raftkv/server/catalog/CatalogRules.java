package io.raftkv.server.catalog;

import static io.raftkv.server.catalog.CatalogException.Kind.ALREADY_EXISTS;
import static io.raftkv.server.catalog.CatalogException.Kind.FAILED_PRECONDITION;
import static io.raftkv.server.catalog.CatalogException.Kind.INVALID_ARGUMENT;
import static io.raftkv.server.catalog.CatalogException.Kind.NOT_FOUND;

import io.raftkv.server.catalog.Assignment.Stage;
import io.raftkv.server.proto.CatalogChange;
import io.raftkv.server.proto.StoredMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * How a command changes the catalog. Its sender may have known an older catalog, or may repeat it, so each command is
 * checked against the current one. These rules are part of the state machine, and must be the same on all members.
 */
record CatalogRules(Catalog catalog) {

    static final Pattern DNS_LABEL = Pattern.compile("[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?");

    Catalog apply(CatalogChange change) {
        return switch (change.getChangeCase()) {
            case ADD -> catalog.with(add(change.getAdd(), /* copiesAuth= */ false));
            case ADD_WITH_RATE -> add(change.getAddWithRate(), /* copiesAuth= */ false);
            case ADD_WITH_AUTH -> add(change.getAddWithAuth(), /* copiesAuth= */ true);
            case RESTORE -> restore(change.getRestore());
            case CONFIGURE -> configure(change.getConfigure());
            case REMOVE -> catalog.withoutKeyspace(keyspace(change.getRemove()).group());
            case FOUND -> catalog.with(found(change.getFound()));
            case MOVE -> catalog.with(move(change.getMove()));
            case REPORT -> catalog.with(report(change.getReport()));
            case PREFER -> catalog.with(prefer(change.getPrefer()));
            case DESCRIBE -> catalog.with(describe(change.getDescribe()));
            case JUDGE -> catalog.with(judge(change.getJudge()));
            case DRAIN ->
                catalog.with(drain(change.getDrain().getId(), change.getDrain().getDraining(), /* shrinks= */ false));
            case SHRINK -> catalog.with(drain(change.getShrink(), /* draining= */ true, /* shrinks= */ true));
            case FORGET -> catalog.withoutMachine(change.getForget());
            case CHANGE_NOT_SET -> throw new CatalogException(INVALID_ARGUMENT, "the change is empty");
        };
    }

    private Catalog add(CatalogChange.AddWithRate add, boolean copiesAuth) {
        return with(add(add.getAdd(), copiesAuth), add.getRate());
    }

    private Keyspace add(CatalogChange.Add add, boolean copiesAuth) {
        String name = add.getName();
        require(
                DNS_LABEL.matcher(name).matches(),
                INVALID_ARGUMENT,
                "the name of a keyspace must be a DNS label: 1 to 63 lower-case letters, digits and inner hyphens");
        require(
                !name.equals(Catalog.FIRST_NAME) && catalog.named(name) == null,
                ALREADY_EXISTS,
                "keyspace " + name + " already exists");
        requireSize(add.getReplicas(), add.getQuotaBytes());
        require(
                catalog.keyspaces().size() < Catalog.MAX_KEYSPACES,
                FAILED_PRECONDITION,
                "the cluster has reached its limit of " + Catalog.MAX_KEYSPACES + " keyspaces; remove one first");
        return new Keyspace(
                catalog.lastId() + 1,
                name,
                add.getReplicas(),
                add.getQuotaBytes(),
                new TreeMap<>(),
                List.of(),
                0,
                0,
                0,
                copiesAuth,
                0);
    }

    /** The initial members are not planned, so no machine ever creates an empty replica in their place. */
    private Catalog restore(CatalogChange.Restore restore) {
        var rest = new CatalogRules(
                restore.getReplaces() == 0
                        ? catalog
                        : catalog.withoutKeyspace(
                                keyspace(restore.getReplaces()).group()));
        Keyspace added = rest.add(restore.getAdd().getAdd(), /* copiesAuth= */ false);
        require(
                restore.getMachinesCount() >= 1 && restore.getMachinesCount() <= added.wantedReplicas(),
                INVALID_ARGUMENT,
                "keyspace " + added.name() + " needs 1 to " + added.wantedReplicas() + " founders");
        var initialMembers = new TreeMap<Long, Long>();
        var replicas = new ArrayList<Assignment>();
        for (long machine : restore.getMachinesList()) {
            long server = added.group() + 1 + replicas.size();
            initialMembers.put(server, machine);
            replicas.add(Assignment.planned(server, machine, false).at(Stage.VOTER));
        }
        var restored = new Keyspace(
                added.group(),
                added.name(),
                added.wantedReplicas(),
                added.quotaBytes(),
                initialMembers,
                replicas,
                0,
                0,
                initialMembers.firstKey(),
                added.copiesAuth(),
                restore.getOrigin());
        return rest.with(restored, restore.getAdd().getRate());
    }

    private static void requireSize(int replicas, long quotaBytes) {
        require(
                replicas >= 1 && replicas <= Catalog.MAX_REPLICAS,
                INVALID_ARGUMENT,
                "a keyspace can have 1 to " + Catalog.MAX_REPLICAS + " replicas");
        require(quotaBytes >= 0, INVALID_ARGUMENT, "the quota must not be negative");
    }

    /** With a lower number of replicas, one that is being moved would leave before its successor votes. */
    private Catalog configure(CatalogChange.Configure wanted) {
        Keyspace old = keyspace(wanted.getGroup());
        int replicas = wanted.hasReplicas() ? wanted.getReplicas() : old.wantedReplicas();
        long quotaBytes = wanted.hasQuotaBytes() ? wanted.getQuotaBytes() : old.quotaBytes();
        requireSize(replicas, quotaBytes);
        require(
                replicas >= old.wantedReplicas() || !old.isMoving(),
                FAILED_PRECONDITION,
                "a replica of " + old.name() + " is joining or leaving; ask for fewer replicas when that is done");
        return with(
                old.withSize(replicas, quotaBytes), wanted.hasRate() ? wanted.getRate() : catalog.rateOf(old.group()));
    }

    private Catalog with(Keyspace keyspace, int rate) {
        require(
                rate >= 0 && rate <= Catalog.MAX_RATE,
                INVALID_ARGUMENT,
                "the rate must be 1 to " + Catalog.MAX_RATE + " requests per second, or 0 for no limit");
        return catalog.with(keyspace).withRate(keyspace.group(), rate);
    }

    /** New initial members are a new, empty group, so they replace only one that has never had a leader. */
    private Keyspace found(CatalogChange.Found found) {
        Keyspace old = keyspace(found.getGroup());
        require(catalog.needsInitialMembers(old), FAILED_PRECONDITION, "keyspace " + old.name() + " is already placed");
        require(
                found.getMachinesCount() >= 1 && found.getMachinesCount() <= old.wantedReplicas(),
                INVALID_ARGUMENT,
                "keyspace " + old.name() + " needs 1 to " + old.wantedReplicas() + " founders");
        var initialMembers = new TreeMap<Long, Long>();
        var replicas = new ArrayList<Assignment>();
        for (long machine : found.getMachinesList()) {
            requirePlace(replicas, machine);
            long server = catalog.lastId() + 1 + replicas.size();
            initialMembers.put(server, machine);
            replicas.add(Assignment.planned(server, machine, false));
        }
        return new Keyspace(
                old.group(),
                old.name(),
                old.wantedReplicas(),
                old.quotaBytes(),
                initialMembers,
                replicas,
                0,
                0,
                initialMembers.firstKey(),
                old.copiesAuth(),
                0);
    }

    private Keyspace move(CatalogChange.Move move) {
        Keyspace keyspace = keyspace(move.getGroup());
        require(
                !keyspace.initialMembers().isEmpty(),
                FAILED_PRECONDITION,
                "keyspace " + keyspace.name() + " is not placed yet");
        Assignment returning = keyspace.replicaOn(move.getTo());
        if (move.getServer() != 0) {
            Assignment old = replica(keyspace, move.getServer());
            require(!old.isLeaving(), FAILED_PRECONDITION, "that replica is already leaving");
            require(!move.getReason().isEmpty(), INVALID_ARGUMENT, "a move needs a reason");
            keyspace = keyspace.with(old.leaving(move.getReason()));
            if (move.getTo() == 0) {
                require(
                        old.isLost()
                                || keyspace.staying().size() >= keyspace.wantedReplicas()
                                || (catalog.machine(old.machine()).shrinks()
                                        && !keyspace.staying().isEmpty()),
                        FAILED_PRECONDITION,
                        "only a lost or surplus replica leaves without a successor");
                return keyspace;
            }
        }
        require(
                keyspace.staying().size() < keyspace.wantedReplicas(),
                FAILED_PRECONDITION,
                "keyspace " + keyspace.name() + " has all its replicas");
        if (returning != null && returning.isLeaving() && !returning.isLost()) {
            requirePlace(keyspace.without(returning).replicas(), move.getTo());
            return keyspace.with(returning.leaving(""));
        }
        requirePlace(keyspace.replicas(), move.getTo());
        return keyspace.with(Assignment.planned(catalog.lastId() + 1, move.getTo(), move.getByHand()));
    }

    /** A replica that is leaving still occupies its machine, but not its failure domain. */
    private void requirePlace(List<Assignment> others, long id) {
        Machine machine = catalog.machine(id);
        require(machine.hasReported(), FAILED_PRECONDITION, "that machine has not reported yet; is it running?");
        require(!machine.draining(), FAILED_PRECONDITION, "that machine is drained; undrain it first");
        for (Assignment other : others) {
            require(other.machine() != id, FAILED_PRECONDITION, "that machine already has a replica of the keyspace");
            require(
                    other.isLeaving() || !machine.failsWith(catalog.machine(other.machine())),
                    FAILED_PRECONDITION,
                    "the keyspace already has a replica in failure domain " + machine.failureDomain());
        }
    }

    private Keyspace report(CatalogChange.Report report) {
        Keyspace keyspace = keyspace(report.getGroup());
        Assignment replica = replica(keyspace, report.getServer());
        return switch (report.getEvent()) {
            case CREATED -> replica.stage() == Stage.PLANNED ? keyspace.with(replica.at(Stage.CREATED)) : keyspace;
            case VOTES -> replica.stage() == Stage.CREATED ? keyspace.with(replica.at(Stage.VOTER)) : keyspace;
            case LEADS ->
                report.getTerm() > keyspace.term()
                        ? keyspace.withLeadership(replica.server(), report.getTerm(), keyspace.preferred())
                        : keyspace;
            case LOST -> keyspace.with(replica.withTrouble(report.getTrouble()));
            case RECOVERED -> keyspace.with(replica.withTrouble(""));
            case LEFT -> replica.isLeaving() ? keyspace.without(replica) : keyspace;
            case NOTHING, UNRECOGNIZED -> throw new CatalogException(INVALID_ARGUMENT, "the report is empty");
        };
    }

    private Keyspace prefer(CatalogChange.Prefer prefer) {
        Keyspace keyspace = keyspace(prefer.getGroup());
        if (prefer.getServer() != 0) {
            Assignment replica = replica(keyspace, prefer.getServer());
            require(!replica.isLeaving() && !replica.isLost(), FAILED_PRECONDITION, "that replica cannot lead");
        }
        return keyspace.withLeadership(keyspace.leader(), keyspace.term(), prefer.getServer());
    }

    private Machine describe(StoredMachine told) {
        Machine old = catalog.machine(told.getId());
        return new Machine(
                old.id(),
                true,
                told.getFailureDomain(),
                told.getRoomBytes(),
                old.health(),
                old.draining(),
                old.shrinks());
    }

    private Machine judge(StoredMachine told) {
        Machine old = catalog.machine(told.getId());
        var health = CatalogRecords.decode(told).health();
        return new Machine(
                old.id(),
                old.hasReported(),
                old.failureDomain(),
                old.roomBytes(),
                health,
                old.draining(),
                old.shrinks());
    }

    private Machine drain(long id, boolean draining, boolean shrinks) {
        Machine old = catalog.machine(id);
        return new Machine(
                id, old.hasReported(), old.failureDomain(), old.roomBytes(), old.health(), draining, shrinks);
    }

    private Keyspace keyspace(long group) {
        Keyspace keyspace = catalog.keyspace(group);
        if (keyspace == null) {
            throw new CatalogException(NOT_FOUND, "the keyspace was removed");
        }
        return keyspace;
    }

    private static Assignment replica(Keyspace keyspace, long server) {
        Assignment replica = keyspace.replica(server);
        if (replica == null) {
            throw new CatalogException(NOT_FOUND, "the replica was removed");
        }
        return replica;
    }

    private static void require(boolean condition, CatalogException.Kind kind, String reason) {
        if (!condition) {
            throw new CatalogException(kind, reason);
        }
    }
}
