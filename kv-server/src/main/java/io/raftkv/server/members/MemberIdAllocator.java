package io.raftkv.server.members;

import io.raftkv.server.catalog.Keyspace;
import io.raftkv.server.kv.ReplicatedStore;
import io.raftkv.server.proto.MemberAttributes;
import io.raftkv.server.proto.NewcomerAnswer.Outcome;
import io.raftkv.server.proto.NewcomerRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Tells new servers which member they are. Each id is given to only one server. A server that returns with an empty
 * data directory has lost its term and its vote, and could vote twice in one term (known bug wiped-voter).
 *
 * <p>Safe for use by any thread; nothing blocks. The futures fail like those of {@link MemberChanges}.
 */
public record MemberIdAllocator(MemberDirectory directory, MemberChanges changes, ReplicatedStore store) {

    /**
     * The answer to a new server.
     *
     * @param id the id of the server's member, or of the other member with its peer URL; 0 if there is neither
     * @param roster the members
     * @param keyspaces those that need a replica which the server would give up
     */
    public record Answer(Outcome outcome, long id, Roster roster, List<String> keyspaces) {
        /** An answer that concerns no keyspace. */
        public Answer(Outcome outcome, long id, Roster roster) {
            this(outcome, id, roster, List.of());
        }
    }

    /**
     * Finds the added member that a new server is. This is never a voter, because an added member must catch up before
     * it votes.
     */
    public CompletableFuture<Answer> join(NewcomerRequest joiningMember) {
        return directory.latest().thenCompose(roster -> {
            var member = roster.findByPeerUrl(PeerUrls.canonical(joiningMember.getPeerUrlsList()));
            if (member == null) {
                return CompletableFuture.completedFuture(new Answer(Outcome.NO_SUCH_MEMBER, 0, roster));
            }
            if (member.role() == ClusterMember.Role.VOTER) {
                return CompletableFuture.completedFuture(new Answer(Outcome.STARTED_BEFORE, 0, roster));
            }
            return claim(member.id(), joiningMember, roster);
        });
    }

    /**
     * Replaces the member at the new server's peer URL with a new member, which this server becomes. If the member was
     * already replaced, the server becomes the replacement, unless that one has already been running.
     *
     * @param replaced id of the member to replace
     */
    public CompletableFuture<Answer> replace(NewcomerRequest joiningMember, long replaced) {
        return directory.latest().thenCompose(roster -> {
            var there = roster.findByPeerUrl(PeerUrls.canonical(joiningMember.getPeerUrlsList()));
            if (there == null) {
                return CompletableFuture.completedFuture(new Answer(Outcome.NO_SUCH_MEMBER, 0, roster));
            }
            if (there.id() != replaced) {
                return roster.removed().contains(replaced)
                        ? claim(there.id(), joiningMember, roster)
                        : CompletableFuture.completedFuture(new Answer(Outcome.OTHER_MEMBER, there.id(), roster));
            }
            return changes.needing(replaced).thenCompose(needing -> {
                var stranded = needing.stream()
                        .filter(keyspace -> keyspace.replicas().stream()
                                .anyMatch(replica ->
                                        joiningMember.getReplicasList().contains(replica.server())))
                        .map(Keyspace::name)
                        .toList();
                return stranded.isEmpty()
                        ? changes.replace(replaced)
                                .thenCompose(added -> claim(added.member().id(), joiningMember, added.roster()))
                        : CompletableFuture.completedFuture(new Answer(Outcome.REPLICAS_NEEDED, 0, roster, stranded));
            });
        });
    }

    private CompletableFuture<Answer> claim(long id, NewcomerRequest joiningMember, Roster roster) {
        var attributes = MemberAttributes.newBuilder()
                .setId(id)
                .setName(joiningMember.getName())
                .addAllClientUrls(joiningMember.getClientUrlsList())
                .setClaim(joiningMember.getClaim())
                .build();
        return new MemberRecords(store)
                .claim(attributes)
                .thenApply(granted -> granted
                        ? new Answer(Outcome.ENLISTED, id, roster)
                        : new Answer(Outcome.STARTED_BEFORE, 0, roster));
    }
}
