package io.raftkv.server.members;

import io.raftkv.raft.core.Configuration;
import io.raftkv.server.config.InitialMember;
import io.raftkv.server.config.ServerConfig;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * The permanent identity of this server and of its cluster. The ids of a new cluster and its initial members are hashes of the
 * settings of their first start (names, peer URLs, token). So all initial members know all ids without asking each other, and
 * clusters with different settings never accept each other's messages. The ids of initial members with {@code
 * --initial-cluster-state=auto} also depend on their disks, see {@link BootstrapCandidate}.
 *
 * @param clusterId 64-bit, never 0
 * @param memberId 64-bit, never 0
 * @param name this member's name
 * @param origin how it became a member
 * @param token for an initial member, distinguishes clusters with the same members; empty for a joining member
 * @param members for an initial member all initial members, for a joining member the members at that time; including this one,
 *     ordered by their ids as unsigned numbers
 */
public record ClusterIdentity(
        long clusterId, long memberId, String name, Origin origin, String token, List<ClusterMember> members) {

    /** The index of the log entry that a backup stands for in a restored cluster. */
    public static final long RESTORED_INDEX = 1;

    /** How a server became a member. */
    public enum Origin {
        /** The server formed the cluster together with others. */
        FOUNDER,
        /** The server was added to an existing cluster. */
        NEWCOMER,
        /** The server formed the cluster together with others, and all of them began with the data of a backup. */
        RESTORED
    }

    /** Copies the list. */
    public ClusterIdentity {
        members = List.copyOf(members);
    }

    /**
     * The identity of an initial member with this configuration. It does not depend on the order of {@code --initial-cluster}.
     */
    public static ClusterIdentity bootstrapping(ServerConfig config) {
        var token = config.cluster().token();
        return bootstrapping(Origin.FOUNDER, config.ownEntry(), config.cluster().members(), token, "");
    }

    /**
     * The identity of an initial member whose data comes from a backup. Initial members with different data get different cluster
     * ids, so they never form a cluster. Their member ids differ, too, so a forgotten flag names none of them. A single initial
     * member has nobody to agree with, and gets random ids.
     *
     * @param data identifies the restored data
     */
    public static ClusterIdentity restored(
            InitialMember own, List<InitialMember> initialMembers, String token, String data) {
        String unique = initialMembers.size() == 1 ? UUID.randomUUID().toString() : data;
        return bootstrapping(Origin.RESTORED, own, initialMembers, token, unique);
    }

    private static ClusterIdentity bootstrapping(
            Origin origin, InitialMember own, List<InitialMember> initialMembers, String token, String data) {
        var members = initialMembers.stream()
                .map(member -> initialMember(member, token + data))
                .toList();
        return bootstrapping(origin, initialMember(own, token + data), members, token, data);
    }

    /** The identity of one of these initial members, whose ids are already known. */
    static ClusterIdentity bootstrapping(
            Origin origin, ClusterMember own, List<ClusterMember> initialMembers, String token, String data) {
        var members = initialMembers.stream()
                .sorted((a, b) -> Long.compareUnsigned(a.id(), b.id()))
                .toList();
        var ids = String.join(",", members.stream().map(ClusterMember::hexId).toList());
        long cluster = data.isEmpty()
                ? MemberIds.hash("cluster", token, ids)
                : MemberIds.hash("restored cluster", token, ids, data);
        return new ClusterIdentity(cluster, own.id(), own.name(), origin, token, members);
    }

    private static ClusterMember initialMember(InitialMember member, String token) {
        var url = member.peerUrl().toString();
        return new ClusterMember(
                MemberIds.hash("member", token, member.name(), url),
                member.name(),
                List.of(url),
                List.of(),
                ClusterMember.Role.VOTER);
    }

    /** The same member with another name. */
    ClusterIdentity named(String newName) {
        var renamed = members.stream()
                .map(member -> member.id() == memberId
                        ? new ClusterMember(memberId, newName, member.peerUrls(), member.clientUrls(), member.role())
                        : member);
        return new ClusterIdentity(clusterId, memberId, newName, origin, token, renamed.toList());
    }

    /**
     * The first configuration in this server's log. It is empty for a joining member, which learns the members from the log.
     */
    public Configuration firstConfiguration() {
        return switch (origin) {
            case FOUNDER, RESTORED -> Configuration.of(addresses());
            case NEWCOMER -> Configuration.NONE;
        };
    }

    /** The index at which the log of this server ended before it took part in the cluster. */
    public long firstLastIndex() {
        return origin == Origin.RESTORED ? RESTORED_INDEX : 0;
    }

    /** The addresses of all members, including this one, in the format of the Raft configuration. */
    public SortedMap<Long, String> addresses() {
        var addresses = new TreeMap<Long, String>();
        members.forEach(member -> addresses.put(member.id(), PeerUrls.join(member.peerUrls())));
        return addresses;
    }

    /**
     * The addresses in this start's flags: of this member, and of the members in {@code --initial-cluster}. Members that
     * have moved find each other there, also if they have moved back to the addresses of their first start.
     */
    public Map<Long, String> addresses(ServerConfig config) {
        var addresses = new TreeMap<Long, String>();
        for (var member : members) {
            config.cluster().members().stream()
                    .filter(entry -> entry.name().equals(member.name()))
                    .forEach(entry -> addresses.put(member.id(), entry.peerUrl().toString()));
        }
        addresses.put(memberId, config.ownPeerUrl().toString());
        return addresses;
    }

    /** The known names of the members that formed the cluster. */
    public Map<Long, String> initialMemberNames() {
        return switch (origin) {
            case FOUNDER, RESTORED ->
                members.stream().collect(Collectors.toMap(ClusterMember::id, ClusterMember::name));
            case NEWCOMER -> Map.of();
        };
    }

    /** The cluster's id in lower-case hexadecimal, as shown to operators. */
    public String hexClusterId() {
        return Long.toHexString(clusterId);
    }

    /** This member's id in lower-case hexadecimal, as shown to operators. */
    public String hexMemberId() {
        return Long.toHexString(memberId);
    }

    @Override
    public String toString() {
        return "member " + hexMemberId() + " (" + name + ") of cluster " + hexClusterId();
    }
}
