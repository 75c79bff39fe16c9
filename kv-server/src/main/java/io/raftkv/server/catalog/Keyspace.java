package io.raftkv.server.catalog;

import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.host.RaftHost;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A keyspace in the catalog.
 *
 * @param group the id of its Raft group, above 1
 * @param name a DNS label
 * @param wantedReplicas how many replicas it should have
 * @param quotaBytes the maximum size of its store; 0 for that of the first keyspace
 * @param initialMembers the first configuration of its group, as machines by server id. Empty until the controller has placed
 *     the keyspace; changes only while it {@linkplain Catalog#needsInitialMembers needs new ones}
 * @param replicas at most one for each machine, from the oldest to the newest
 * @param leader the replica that has last reported that it leads; 0 if none has, or if it has left
 * @param term the term of that report; 0 until the keyspace has had a leader
 * @param preferred the replica that should take over the leadership; 0 if there is none, or once it has done so
 * @param copiesAuth whether it begins with the users and roles of the first keyspace
 * @param origin for a keyspace that was restored into a running cluster, the id of the store that the machine of its
 *     initial member has prepared for it; otherwise 0
 */
public record Keyspace(
        long group,
        String name,
        int wantedReplicas,
        long quotaBytes,
        SortedMap<Long, Long> initialMembers,
        List<Assignment> replicas,
        long leader,
        long term,
        long preferred,
        boolean copiesAuth,
        long origin) {

    /** Copies the collections. */
    public Keyspace {
        initialMembers = Collections.unmodifiableSortedMap(new TreeMap<>(initialMembers));
        replicas = List.copyOf(replicas);
    }

    /** The first configuration of its group. */
    public Configuration firstConfiguration() {
        var addresses = new TreeMap<Long, String>();
        initialMembers.forEach((server, machine) -> addresses.put(server, RaftHost.addressOf(machine)));
        return Configuration.of(addresses);
    }

    /** Whether a keyspace can have this name. */
    public static boolean isName(String text) {
        return CatalogRules.DNS_LABEL.matcher(text).matches();
    }

    /** The replica with this server id, or null. */
    public @Nullable Assignment replica(long server) {
        return replicas.stream()
                .filter(each -> each.server() == server)
                .findFirst()
                .orElse(null);
    }

    /** The replica on this machine, or null. */
    public @Nullable Assignment replicaOn(long machine) {
        for (Assignment replica : replicas) {
            if (replica.machine() == machine) {
                return replica;
            }
        }
        return null;
    }

    /** The replicas that are not leaving. */
    public List<Assignment> staying() {
        return replicas.stream().filter(each -> !each.isLeaving()).toList();
    }

    /** Whether a replica counts for the majority. An initial member does so even before it has started. */
    public boolean votes(Assignment replica) {
        return replica.stage() == Assignment.Stage.VOTER || initialMembers.containsKey(replica.server());
    }

    /** Whether the voters that pass a test are a majority. */
    public boolean isMajority(Predicate<Assignment> test) {
        var voters = replicas.stream().filter(this::votes).toList();
        return 2 * voters.stream().filter(test).count() > voters.size();
    }

    /** Whether a replica is joining or leaving. */
    public boolean isMoving() {
        return replicas.stream().anyMatch(each -> each.isLeaving() || !votes(each));
    }

    /** Adds a replica, or replaces the one with its id. */
    Keyspace with(Assignment replica) {
        return withReplicas(
                replica(replica.server()) == null
                        ? Stream.concat(replicas.stream(), Stream.of(replica))
                        : replicas.stream().map(each -> each.server() == replica.server() ? replica : each));
    }

    Keyspace without(Assignment replica) {
        return withReplicas(replicas.stream().filter(each -> each.server() != replica.server()));
    }

    private Keyspace withReplicas(Stream<Assignment> replicasFromNowOn) {
        var next = replicasFromNowOn.toList();
        boolean keepsLeader = next.stream().anyMatch(each -> each.server() == leader);
        boolean keepsPreferred =
                next.stream().anyMatch(each -> each.server() == preferred && !each.isLeaving() && !each.isLost());
        return new Keyspace(
                group,
                name,
                wantedReplicas,
                quotaBytes,
                initialMembers,
                next,
                keepsLeader ? leader : 0,
                term,
                keepsPreferred ? preferred : 0,
                copiesAuth,
                origin);
    }

    Keyspace withSize(int newReplicas, long newQuotaBytes) {
        return new Keyspace(
                group,
                name,
                newReplicas,
                newQuotaBytes,
                initialMembers,
                replicas,
                leader,
                term,
                preferred,
                copiesAuth,
                origin);
    }

    Keyspace withLeadership(long newLeader, long newTerm, long newPreferred) {
        return new Keyspace(
                group,
                name,
                wantedReplicas,
                quotaBytes,
                initialMembers,
                replicas,
                newLeader,
                newTerm,
                newPreferred == newLeader ? 0 : newPreferred,
                copiesAuth,
                origin);
    }

    /** The id by which clients know this keyspace. It differs from that of the cluster and of all its other keyspaces. */
    public long clusterIdIn(long cluster) {
        return cluster
                ^ (group * 0x9e3779b97f4a7c15L); // any odd number would do, but another would change existing ids
    }
}
