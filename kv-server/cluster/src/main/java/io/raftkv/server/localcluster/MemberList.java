package io.raftkv.server.localcluster;

import io.raftkv.raft.transport.PeerSecurity;
import io.raftkv.server.config.Url;
import io.raftkv.server.members.PeerClient;
import io.raftkv.server.proto.MembersAnswer;
import io.raftkv.server.proto.PeerMember;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The members of a local cluster as its servers know them. They can differ from those in the {@link ClusterFile}, because any client
 * can change them.
 *
 * @param members empty if no server has answered
 * @param isConfirmed whether a majority has confirmed that the list is the latest
 */
record MemberList(long clusterId, List<PeerMember> members, boolean isConfirmed) {

    static final MemberList UNKNOWN = new MemberList(0, List.of(), false);

    /** Asks these servers at their peer ports, which need no login. A confirmation is a step of Raft, so it is asked for only in doubt. */
    static MemberList ask(List<LocalMember> asked, List<LocalMember> expected) {
        if (asked.isEmpty()) {
            return UNKNOWN;
        }
        var peers = new PeerClient(new PeerSecurity.Plaintext());
        var urls = asked.stream().map(MemberList::urlOf).toList();
        var lists = of(peers.survey(urls));
        if (lists.stream().distinct().count() == 1 && lists.getFirst().isExactly(expected)) {
            return lists.getFirst();
        }
        // Over slow links, or during an election, no majority confirms a list in time.
        return Stream.concat(of(peers.confirmedSurvey(urls)).stream(), lists.stream())
                .findFirst()
                .orElse(UNKNOWN);
    }

    /** The latest first, as far as that can be told: members are removed for good, and between two removals they are only added. */
    private static List<MemberList> of(Map<Url, MembersAnswer> answers) {
        return answers.values().stream()
                .filter(answer -> answer.getMembersCount() > 0)
                .sorted(Comparator.comparingInt(MembersAnswer::getRemovedCount)
                        .thenComparingInt(MembersAnswer::getMembersCount)
                        .reversed())
                .map(answer -> new MemberList(answer.getClusterId(), answer.getMembersList(), answer.getConfirmed()))
                .toList();
    }

    static Url urlOf(LocalMember server) {
        return Url.parse("peer URL", server.peerUrl());
    }

    /** The name of a member; its id if it has never started. */
    static String nameOf(PeerMember member) {
        return member.getName().isEmpty() ? Long.toHexString(member.getId()) : member.getName();
    }

    private boolean isExactly(List<LocalMember> servers) {
        return members.size() == servers.size() && outside(servers).isEmpty();
    }

    /** A member has no name until it has started, and a client can change its URL. */
    static boolean is(PeerMember member, LocalMember server) {
        return member.getName().equals(server.name())
                || member.getPeerUrlsList().contains(server.peerUrl());
    }

    Optional<PeerMember> find(LocalMember server) {
        return members.stream().filter(member -> is(member, server)).findFirst();
    }

    /** Whether the list is known, and does not have this server. */
    boolean lacks(LocalMember server) {
        return !members.isEmpty() && find(server).isEmpty();
    }

    /** The members that are none of these servers. */
    List<PeerMember> outside(List<LocalMember> servers) {
        return members.stream()
                .filter(member -> servers.stream().noneMatch(server -> is(member, server)))
                .toList();
    }
}
