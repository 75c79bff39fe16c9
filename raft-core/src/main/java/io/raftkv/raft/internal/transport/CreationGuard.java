package io.raftkv.raft.internal.transport;

import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.LogPosition;
import io.raftkv.raft.transport.Transport;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a cluster may be created beside the servers that a {@link PeerSurvey} has found. Bootstrap, restore and
 * recovery all use this rule. Raft cannot help here: it keeps one cluster consistent, and knows nothing of a second one.
 *
 * @param clusterId that of the new cluster; 0 if it will be a random one
 * @param otherMembers the ids of its initial members, without this server
 * @param source what a recovery takes its data from; null for a bootstrap or a restore
 * @param abandoned the ids of clusters that the operator gives up. Unlike a switch, an id that stays in a configuration
 *     cannot harm the next cluster
 */
public record CreationGuard(
        long clusterId, Set<Long> otherMembers, @Nullable Source source, Set<Long> abandoned) {

    /**
     * The data that is left of a cluster.
     *
     * @param servers whose directories they are
     * @param configuration the latest one in the best log
     * @param lastEntry the end of that log; null if it does not show whether another member has newer data
     */
    public record Source(
            long clusterId,
            Map<Long, Long> nonces,
            Set<Long> servers,
            Configuration configuration,
            @Nullable LogPosition lastEntry) {

        /** Whether a server belongs to this cluster, or has not said where it belongs. */
        public boolean mayInclude(PeerState peer) {
            return peer.id() == 0
                    || (peer.clusterId() == clusterId && !Transport.Introductions.conflict(nonces, peer.nonces()));
        }

        /** Stricter than P 5.4.1, which needs a majority: a longer log of an earlier term may have committed entries. */
        private boolean mayBeBehind(PeerState peer) {
            LogPosition its = peer.lastEntry();
            return its == null || lastEntry == null || its.term() > lastEntry.term() || its.index() > lastEntry.index();
        }
    }

    /**
     * Why the cluster must not be created.
     *
     * @param reason names the servers, and says what to do
     * @param cluster the one that the operator would have to abandon; empty if that would not help
     */
    public record Refusal(String reason, OptionalLong cluster) {

        /** The reason and the way to insist, which is {@code setting} with the cluster's hexadecimal id for {@code %s}. */
        public String message(String setting) {
            return cluster.isEmpty()
                    ? reason
                    : reason + ". To go on regardless and give up what only they have, use "
                            + setting.replace("%s", Long.toHexString(cluster.getAsLong()));
        }
    }

    /**
     * Applies the rule.
     *
     * @param running the result of the survey
     * @param warnings receives a line if the cluster may be created although other servers run
     * @return empty if it may be created
     */
    public Optional<Refusal> check(List<PeerState> running, Consumer<String> warnings) {
        // A late initial member does not create its own cluster again. The handshake decides whether it may take part.
        boolean isLate =
                running.stream().anyMatch(peer -> peer.clusterId() == clusterId && otherMembers.contains(peer.id()));
        var ofSource = running.stream()
                .filter(peer -> source != null && source.mayInclude(peer))
                .toList();
        var ofOthers = running.stream()
                .filter(peer ->
                        peer.id() != 0 && !ofSource.contains(peer) && !(isLate && peer.clusterId() == clusterId))
                .toList();
        Optional<Refusal> refusal =
                checkSource(ofSource).or(() -> checkOtherClusters(ofOthers)).or(() -> checkSilent(running));
        var leftOut = Stream.concat(ofSource.stream(), ofOthers.stream()).toList();
        if (refusal.isEmpty() && !leftOut.isEmpty()) {
            warnings.accept("these servers are running and are left out, with any writes that only they have: "
                    + names(leftOut) + ". Stop them, or they may continue their cluster");
        }
        return refusal;
    }

    private Optional<Refusal> checkSource(List<PeerState> members) {
        if (source == null || members.isEmpty() || abandoned.contains(source.clusterId())) {
            return Optional.empty();
        }
        var present = new HashSet<>(source.servers());
        members.forEach(peer -> present.add(peer.id()));
        var unidentified = members.stream().filter(peer -> peer.id() == 0).toList();
        var ahead = members.stream().filter(source::mayBeBehind).toList();
        String reason;
        if (source.configuration().isMajority(present::contains)
                || members.stream().anyMatch(PeerState::hasLeader)) {
            reason = "other members are running, and the cluster has not lost its majority: " + names(members)
                    + ". Start the stopped members as usual";
        } else if (!unidentified.isEmpty()) {
            reason = "other members may be running, because their addresses accept connections, but give no answer: "
                    + names(unidentified) + ". Stop them, or check the TLS settings for peers";
        } else if (!ahead.isEmpty()) {
            reason = "other members are running, and may have newer data: " + names(ahead)
                    + ". Stop them, and recover from all data directories";
        } else {
            return Optional.empty();
        }
        return Optional.of(new Refusal(reason, OptionalLong.of(source.clusterId())));
    }

    /** Several initial members wait for a majority of answers, but a single one would begin at once. */
    private Optional<Refusal> checkSilent(List<PeerState> running) {
        var silent = running.stream().filter(peer -> peer.id() == 0).toList();
        if (silent.isEmpty() || source != null || !otherMembers.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new Refusal(
                "members may be running, because these addresses accept connections, but give no answer: "
                        + names(silent)
                        + ". Stop them, check the TLS settings for peers, or take them out of this server's list",
                OptionalLong.empty()));
    }

    private Optional<Refusal> checkOtherClusters(List<PeerState> peers) {
        return peers.stream()
                .map(PeerState::clusterId)
                .filter(other -> other == clusterId || !abandoned.contains(other))
                .findFirst()
                .map(other -> new Refusal(
                        "cluster " + Long.toHexString(other) + " exists, and these members of it are running: "
                                + names(peers.stream()
                                        .filter(peer -> peer.clusterId() == other)
                                        .toList())
                                + ". " + adviceOn(other),
                        other == clusterId ? OptionalLong.empty() : OptionalLong.of(other)));
    }

    private String adviceOn(long other) {
        return source != null && other == source.clusterId()
                ? "They come from another bootstrap; stop them if this server has the original data"
                : "Let this server join it as a new member, or stop them if that cluster is obsolete";
    }

    private static String names(List<PeerState> peers) {
        return peers.stream().map(PeerState::toString).collect(Collectors.joining(", "));
    }
}
