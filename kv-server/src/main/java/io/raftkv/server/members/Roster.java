package io.raftkv.server.members;

import io.raftkv.raft.core.Configuration;
import io.raftkv.server.proto.MemberAttributes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The members of the cluster, as one member knows them at a certain time.
 *
 * @param members ordered by their ids as unsigned numbers
 * @param isSettled whether the configuration is known to be committed, and so cannot be undone
 * @param started ids of members that have announced their attributes, including former members
 * @param retired ids of members whose removal was requested; if one of them is still a member, its removal is pending
 *     or was refused
 */
public record Roster(List<ClusterMember> members, boolean isSettled, Set<Long> started, SortedSet<Long> retired) {

    /** Copies the collections. */
    public Roster {
        members = List.copyOf(members);
        started = Set.copyOf(started);
        retired = Collections.unmodifiableSortedSet(new TreeSet<>(retired));
    }

    /**
     * Combines the Raft configuration with the attributes that members have announced.
     *
     * @param initialMemberNames the known names of the members that formed the cluster, for members that have announced no
     *     name
     */
    static Roster of(
            Configuration configuration,
            boolean isCommitted,
            List<MemberAttributes> told,
            SortedSet<Long> retired,
            Map<Long, String> initialMemberNames) {
        Map<Long, MemberAttributes> attributes = new HashMap<>();
        told.forEach(one -> attributes.put(one.getId(), one));
        List<ClusterMember> members = new ArrayList<>();
        for (long id : configuration.members()) {
            var own = attributes.getOrDefault(id, MemberAttributes.getDefaultInstance());
            members.add(new ClusterMember(
                    id,
                    own.getName().isEmpty() ? initialMemberNames.getOrDefault(id, "") : own.getName(),
                    PeerUrls.split(configuration.addresses().getOrDefault(id, "")),
                    own.getClientUrlsList(),
                    role(configuration, id)));
        }
        members.sort((a, b) -> Long.compareUnsigned(a.id(), b.id()));
        return new Roster(members, isCommitted, attributes.keySet(), retired);
    }

    private static ClusterMember.Role role(Configuration configuration, long id) {
        if (configuration.learners().contains(id)) {
            return ClusterMember.Role.LEARNER;
        }
        return configuration.joining().contains(id) ? ClusterMember.Role.JOINING : ClusterMember.Role.VOTER;
    }

    /** The member with this id, or null. */
    @Nullable
    ClusterMember find(long id) {
        return members.stream().filter(member -> member.id() == id).findFirst().orElse(null);
    }

    /** The member with one of these peer URLs, or null. */
    @Nullable
    ClusterMember findByPeerUrl(List<String> urls) {
        return members.stream()
                .filter(member -> !Collections.disjoint(member.peerUrls(), urls))
                .findFirst()
                .orElse(null);
    }

    /**
     * The member with this id.
     *
     * @throws MemberException if there is none
     */
    ClusterMember require(long id) {
        var member = find(id);
        if (member == null) {
            throw new MemberException(MemberError.NOT_FOUND);
        }
        return member;
    }

    /** The ids of all members with this role. */
    Set<Long> with(ClusterMember.Role role) {
        return members.stream()
                .filter(member -> member.role() == role)
                .map(ClusterMember::id)
                .collect(Collectors.toSet());
    }

    /** The ids of former members. A server with such an id must stop. */
    public SortedSet<Long> removed() {
        var removed = new TreeSet<Long>();
        if (isSettled && !members.isEmpty()) {
            retired.stream().filter(id -> find(id) == null).forEach(removed::add);
        }
        return removed;
    }
}
