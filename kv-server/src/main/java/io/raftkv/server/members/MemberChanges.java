package io.raftkv.server.members;

import io.raftkv.raft.core.MembershipChange;
import io.raftkv.raft.core.MembershipChange.Step;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.server.catalog.CatalogException;
import io.raftkv.server.catalog.Keyspace;
import io.raftkv.server.kv.ReplicatedStore;
import io.raftkv.server.permissions.Access;
import io.raftkv.server.permissions.Caller;
import io.raftkv.server.proto.InternalRequest;
import io.raftkv.server.proto.RetireMember;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Changes the members of the cluster. Requests are checked against the current members first, to return the error
 * messages that clients know. The leader then checks again that the change is possible.
 *
 * <p>Two requests that are checked at the same time do not see each other, so two members can be added with the same
 * peer URL. This does not harm the cluster, because only one server can be reached there. Remove the other member.
 *
 * <p>The caller of {@code store} needs the role root. A configuration takes effect when it is appended (D 4.1), so it
 * cannot be refused when it is applied. Instead, each attempt to append it directly follows a check against the latest
 * users and roles.
 *
 * <p>Safe for use by any thread; nothing blocks. The futures fail with a {@link MemberException}, or with a {@link
 * io.raftkv.raft.node.RaftException} if the cluster could not make the change.
 *
 * @param ids creates the ids of new members
 * @param maxLearners the maximum number of learners, not counting members that will vote as soon as they have
 *     caught up
 * @param safety whether adding or removing a member is refused if too few voters would be running afterwards. The
 *     other changes are always checked
 */
public record MemberChanges(
        RaftNode<?> node,
        MemberDirectory directory,
        ReplicatedStore store,
        MemberIds ids,
        int maxLearners,
        MembershipChange.Safety safety) {

    /**
     * The time between the announcement of a removal and the removal itself. The member uses it to finish open
     * requests, because it receives nothing from the cluster afterwards.
     */
    public static final Duration NOTICE = Duration.ofMillis(300);

    /**
     * The result of adding a member.
     *
     * @param member the new member
     * @param roster all members
     */
    public record Added(ClusterMember member, Roster roster) {}

    /** The same changes at the request of a client. */
    public MemberChanges as(Caller client) {
        return new MemberChanges(node, directory, store.as(client), ids, maxLearners, safety);
    }

    /**
     * Adds a member.
     *
     * @param peerUrls where the other members can reach it
     * @param role {@link ClusterMember.Role#LEARNER}; with any other role the member votes as soon as it has caught up
     */
    public CompletableFuture<Added> add(List<String> peerUrls, ClusterMember.Role role) {
        return latest().thenCompose(roster -> {
            var urls = PeerUrls.canonical(peerUrls);
            if (roster.findByPeerUrl(urls) != null) {
                throw new MemberException(MemberError.PEER_URLS_EXIST);
            }
            if (role == ClusterMember.Role.LEARNER
                    && roster.with(ClusterMember.Role.LEARNER).size() >= maxLearners) {
                throw new MemberException(MemberError.TOO_MANY_LEARNERS);
            }
            long id = ids.draw(urls, roster);
            return make(change(add(id, urls, role)), MemberError.ID_EXISTS)
                    .thenApply(after -> new Added(after.require(id), after));
        });
    }

    private static Step add(long id, List<String> urls, ClusterMember.Role role) {
        var address = PeerUrls.join(urls);
        return role == ClusterMember.Role.LEARNER ? new Step.AddLearner(id, address) : new Step.Join(id, address);
    }

    /**
     * Removes a member, which may be the leader or this one. Fails with a {@link CatalogException} if a keyspace needs its
     * replica there. That is checked again before each attempt, because another member may have been removed meanwhile.
     */
    public CompletableFuture<Roster> remove(long id) {
        return latest().thenCompose(roster -> {
            roster.require(id);
            requireAnotherVoter(roster, id);
            return requireDispensable(id)
                    .thenCompose(dispensable -> retire(id))
                    .thenCompose(retired -> directory.timer().apply(NOTICE))
                    .thenCompose(noticed -> new ConfigurationChange(
                                    node,
                                    directory.timer(),
                                    () -> permitted().thenCompose(caller -> requireDispensable(id)))
                            .make(change(new Step.Remove(id)), MemberError.NOT_FOUND))
                    .thenCompose(directory::after);
        });
    }

    private CompletableFuture<?> requireDispensable(long id) {
        return needing(id).thenAccept(keyspaces -> {
            if (!keyspaces.isEmpty() && safety == MembershipChange.Safety.KEEP_LIVING_QUORUM) {
                throw new CatalogException(
                        CatalogException.Kind.FAILED_PRECONDITION,
                        "without this member, these keyspaces would have no majority: "
                                + keyspaces.stream().map(Keyspace::name).collect(Collectors.joining(", "))
                                + ". Run 'kvctl keyspace drain --shrink " + Long.toHexString(id)
                                + "' first. If its machine is"
                                + " lost, recover, restore or remove them; see kvctl keyspace status");
            }
        });
    }

    /** The keyspaces that would have no majority without a member. Others whose removal has begun count as removed. */
    CompletableFuture<List<Keyspace>> needing(long id) {
        if (store.local().catalog().keyspaces().isEmpty()) {
            return CompletableFuture.completedFuture(List.of());
        }
        return new MemberRecords(store).retired().thenApply(retired -> {
            var members = node.status().configuration().members();
            return store.local().catalog().needing(id, other -> members.contains(other) && !retired.contains(other));
        });
    }

    /** Changes the peer URLs of a member. */
    public CompletableFuture<Roster> move(long id, List<String> peerUrls) {
        return latest().thenCompose(roster -> {
            roster.require(id);
            var urls = PeerUrls.canonical(peerUrls);
            var there = roster.findByPeerUrl(urls);
            if (there != null && there.id() != id) {
                throw new MemberException(MemberError.PEER_URLS_EXIST);
            }
            return make(MembershipChange.of(new Step.Move(id, PeerUrls.join(urls))), MemberError.NOT_FOUND);
        });
    }

    /** Turns a learner that has caught up into a voter. */
    public CompletableFuture<Roster> promote(long id) {
        return latest().thenCompose(roster -> {
            if (roster.require(id).role() == ClusterMember.Role.VOTER) {
                throw new MemberException(MemberError.NOT_A_LEARNER);
            }
            return make(MembershipChange.of(new Step.Promote(id)), MemberError.NOT_A_LEARNER);
        });
    }

    /**
     * Replaces a member that has lost its data with a new one, in a single change that keeps peer URLs and role. If the
     * old member was a voter, the new one is a voter immediately. It counts as missing until it has the log, as the old
     * member did.
     *
     * @param formerId names the member by its id, so that a request that is repeated cannot replace the replacement
     */
    CompletableFuture<Added> replace(long formerId) {
        return latest().thenCompose(roster -> {
            var former = roster.find(formerId);
            if (former == null) {
                throw new MemberException(MemberError.NOT_FOUND);
            }
            requireAnotherVoter(roster, former.id());
            long id = ids.draw(former.peerUrls(), roster);
            var change = MembershipChange.of(new Step.Remove(former.id()), substitute(id, former));
            return retire(former.id())
                    .thenCompose(retired -> make(change, MemberError.NOT_FOUND))
                    .thenApply(after -> new Added(after.require(id), after));
        });
    }

    private static Step substitute(long id, ClusterMember former) {
        var address = PeerUrls.join(former.peerUrls());
        return switch (former.role()) {
            case VOTER -> new Step.AddVoter(id, address);
            case LEARNER -> new Step.AddLearner(id, address);
            case JOINING -> new Step.Join(id, address);
        };
    }

    /** The check follows the read, so that a client without the permission learns nothing about the members. */
    private CompletableFuture<Roster> latest() {
        return directory.latest().thenCompose(roster -> permitted().thenApply(caller -> roster));
    }

    private CompletableFuture<Caller> permitted() {
        return store.require(Access::requireRoot);
    }

    /** Marks an id as retired on all members, so that no other member ever gets it. */
    private CompletableFuture<RetireMember> retire(long id) {
        var request = InternalRequest.newBuilder()
                .setRetireMember(RetireMember.newBuilder().setId(id));
        return store.proposeAsCaller(request.build(), RetireMember.class);
    }

    private MembershipChange change(Step step) {
        return new MembershipChange(List.of(step), safety);
    }

    private CompletableFuture<Roster> make(MembershipChange change, MemberError ifImpossible) {
        return new ConfigurationChange(node, directory.timer(), this::permitted)
                .make(change, ifImpossible)
                .thenCompose(directory::after);
    }

    /** The last voter cannot be removed, because the cluster could not commit anything without it. */
    private static void requireAnotherVoter(Roster roster, long id) {
        var voters = roster.with(ClusterMember.Role.VOTER);
        if (voters.contains(id) && voters.size() == 1) {
            throw new MemberException(MemberError.NOT_ENOUGH_STARTED);
        }
    }

    /** Transfers the leadership from a node to another voter, at a client's request. */
    public static CompletableFuture<Void> moveLeader(RaftNode<?> node, long target) {
        var status = node.status();
        if (status.leader() != status.self()) {
            return CompletableFuture.failedFuture(new MemberException(MemberError.NOT_LEADER));
        }
        if (!status.configuration().voters().contains(target)) {
            return CompletableFuture.failedFuture(new MemberException(MemberError.BAD_TRANSFEREE));
        }
        return target == status.self()
                ? CompletableFuture.completedFuture(null)
                : node.transferLeadership(target).thenAccept(leader -> {});
    }
}
