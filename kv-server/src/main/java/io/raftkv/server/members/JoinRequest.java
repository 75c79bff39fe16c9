package io.raftkv.server.members;

import io.raftkv.raft.storage.Replica;
import io.raftkv.server.config.InitialMember;
import io.raftkv.server.config.ServerConfig;
import io.raftkv.server.config.StartRefusedException;
import io.raftkv.server.config.Url;
import io.raftkv.server.proto.NewcomerAnswer;
import io.raftkv.server.proto.NewcomerRequest;
import io.raftkv.server.proto.PeerMember;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A new server's request to the members of {@code --initial-cluster}. It is sent to one after another until one
 * answers.
 *
 * @param config the server's settings
 * @param request the server's names and URLs
 */
record JoinRequest(ServerConfig config, NewcomerRequest request) {

    /** A method of asking, to join or to replace a member. */
    @FunctionalInterface
    interface Asking {
        NewcomerAnswer ask(Url url, NewcomerRequest request) throws PeerClient.NoAnswerException;
    }

    /**
     * The request of a server.
     *
     * @param claim provides the number by which the cluster recognizes this server
     * @throws StartRefusedException if {@code --initial-cluster} does not contain this server
     */
    static JoinRequest of(ServerConfig config, ClaimFile claim) {
        var request = NewcomerRequest.newBuilder()
                .setName(config.name())
                .addPeerUrls(config.ownEntry().peerUrl().toString())
                .addAllClientUrls(
                        config.client().advertise().stream().map(Url::toString).toList())
                .setClaim(claim.draw())
                .build();
        return new JoinRequest(config, request);
    }

    /** The same request for a server that replaces a member. */
    JoinRequest inThePlaceOf(long member) {
        return new JoinRequest(config, request.toBuilder().setReplacedId(member).build());
    }

    /** The same request for a server that would give up the data of these replicas. */
    JoinRequest givingUp(List<Replica> replicas) {
        return new JoinRequest(
                config,
                request.toBuilder()
                        .addAllReplicas(replicas.stream().map(Replica::server).toList())
                        .build());
    }

    /** The peer URL of this server. */
    String peerUrl() {
        return request.getPeerUrls(0);
    }

    /**
     * The first answer. If the cluster knows this server's address by another name, the request is repeated with that name.
     *
     * @throws StartRefusedException if no member answers
     */
    NewcomerAnswer ask(Asking asking) {
        var reasons = new ArrayList<String>();
        for (InitialMember member : config.cluster().members()) {
            if (!member.name().equals(config.name())) {
                try {
                    var answer = asking.ask(member.peerUrl(), request);
                    var alias = answer.getOutcome() == NewcomerAnswer.Outcome.NO_SUCH_MEMBER
                            ? registeredUrl(answer.getMembersList())
                            : peerUrl();
                    return alias.equals(peerUrl())
                            ? answer
                            : asking.ask(
                                    member.peerUrl(),
                                    request.toBuilder().setPeerUrls(0, alias).build());
                } catch (PeerClient.NoAnswerException silent) {
                    reasons.add(member.peerUrl() + ": " + silent.getMessage());
                }
            }
        }
        throw new StartRefusedException(
                reasons.isEmpty()
                        ? "--initial-cluster contains only this server; add some running members, which can tell this"
                                + " server its id"
                        : "no member of --initial-cluster could tell this server its id: "
                                + String.join("; ", reasons)
                                + ". That takes a majority; if it is lost for good, see kv-server/docs/recovery.md."
                                + " Start the other members first, or correct their URLs in --initial-cluster");
    }

    /** The only peer URL among the members that leads to this server; otherwise this server's own. */
    private String registeredUrl(List<PeerMember> members) {
        var own = Url.parse("peer URL", peerUrl());
        var aliases = members.stream()
                .flatMap(member -> member.getPeerUrlsList().stream())
                .filter(url -> Url.parse("peer URL", url).isAliasOf(own))
                .toList();
        return aliases.size() == 1 ? aliases.getFirst() : peerUrl();
    }

    /** The identity that an answer gives to this server. */
    ClusterIdentity identity(NewcomerAnswer answer) {
        return new ClusterIdentity(
                answer.getClusterId(),
                answer.getMemberId(),
                config.name(),
                ClusterIdentity.Origin.NEWCOMER,
                "",
                answer.getMembersList().stream().map(JoinRequest::member).toList());
    }

    static ClusterMember member(PeerMember member) {
        return new ClusterMember(
                member.getId(), member.getName(), member.getPeerUrlsList(), List.of(), ClusterMember.Role.VOTER);
    }

    /** Formats the members for messages. */
    static String print(List<PeerMember> members) {
        return members.stream()
                .map(member -> (member.getName().isEmpty() ? Long.toHexString(member.getId()) : member.getName()) + "="
                        + String.join(",", member.getPeerUrlsList()))
                .collect(Collectors.joining(" "));
    }

    /** The id of the member with this peer URL, for messages. */
    private static String idOf(String peerUrl, List<PeerMember> members) {
        return members.stream()
                .filter(member -> member.getPeerUrlsList().contains(peerUrl))
                .map(member -> Long.toHexString(member.getId()))
                .findFirst()
                .orElse("<its id>");
    }

    /** The refusal for a server whose member has already been running. */
    StartRefusedException startedBefore(NewcomerAnswer answer) {
        return new StartRefusedException("the member with peer URL " + peerUrl()
                + " has already been running, but data directory " + config.dataDir()
                + " is empty: without its data it must not continue as the same member. Check --data-dir. If"
                + " the data is lost, rebuild this member from its peers with --rebuild-from-peers="
                + idOf(registeredUrl(answer.getMembersList()), answer.getMembersList()));
    }

    /** The refusal for an answer that this version does not support. */
    static StartRefusedException otherVersion() {
        return new StartRefusedException(
                "a member of --initial-cluster gave an answer that this version does not support; upgrade this server");
    }
}
