package io.raftkv.server.members;

import io.raftkv.client.internal.ControlCharacters;
import io.raftkv.server.config.ClusterStart;
import io.raftkv.server.config.ServerConfig;
import io.raftkv.server.config.StartRefusedException;
import io.raftkv.server.config.Url;
import io.raftkv.server.proto.CandidateAnswer;
import io.raftkv.server.proto.MembersAnswer;
import io.raftkv.server.proto.NewcomerAnswer;
import io.raftkv.server.proto.NewcomerRequest;
import io.raftkv.server.proto.PeerMember;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One search of a server without usable data for its place: as an initial member, as a new member, or in the place of a member
 * whose data is lost.
 *
 * <p>A cluster is formed only if <em>every</em> initial member answers that it has no data, and that no member of an existing
 * cluster connects to it. A majority would not be
 * enough: when a cluster of one grows to three, the two new servers are a majority, and the silent one has the data.
 * Everything else is decided by a majority of the running cluster, see {@link Admission}. The server never takes an id
 * that was used with another disk.
 */
final class ClusterDiscovery {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterDiscovery.class);

    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(1);
    private static final Duration REMINDER = Duration.ofSeconds(30);

    private final ServerConfig config;
    private final PeerClient peers;
    private final MemberFile.@Nullable Content removed;
    private final Consumer<String> waiting;
    private final MemberFile file;
    private final ClaimFile claim;
    private final JoinRequest question;
    private final CandidateAnswer own;
    private final BootstrapCandidate candidate;

    /** The member whose data this server lacks, and since when that is known; 0 before. */
    private long lost;

    private long lostSince;
    private String logged = "";
    private long loggedAt;

    /**
     * Prepares a search.
     *
     * @param removed the content of the file {@code member} if that member was removed; null if there is no file
     * @param waiting receives the reason whenever the server has to wait
     */
    ClusterDiscovery(
            ServerConfig config, PeerClient peers, MemberFile.@Nullable Content removed, Consumer<String> waiting) {
        this.config = config;
        this.peers = peers;
        this.removed = removed;
        this.waiting = waiting;
        this.file = new MemberFile(config.dataDir());
        this.claim = new ClaimFile(config.dataDir());
        boolean searches = config.cluster().startUnlessLost() instanceof ClusterStart.Searching;
        var request = JoinRequest.of(config, claim).request().toBuilder()
                .setToken(config.cluster().token())
                .setAdds(searches)
                .build();
        this.question = new JoinRequest(config, request);
        this.own = CandidateAnswer.newBuilder()
                .setId(BootstrapCandidate.idOf(request))
                .setFounders(
                        searches && !hasFormerData()
                                ? ClusterIdentity.bootstrapping(config).clusterId()
                                : 0)
                .build();
        this.candidate = new BootstrapCandidate(own, config.cluster().abandoned());
    }

    private boolean hasFormerData() {
        return removed != null || Files.exists(Bootstrap.raftDirectory(config).resolve("identity"));
    }

    /**
     * Blocks until this server has an identity, and stores it.
     *
     * @return null if other content has appeared in the data directory, such as that of a volume
     * @throws StartRefusedException if the server has lost its data and must not rebuild its member, or cannot use its
     *     data directory
     */
    @Nullable
    ClusterIdentity find() {
        var former = hasFormerData()
                ? FormerData.prepare(config, removed == null ? FormerData.Kind.DAMAGED : FormerData.Kind.REMOVED)
                : null;
        var identity = search();
        if (identity == null || !isUnchanged()) {
            LOG.info("the data directory has changed, examining it again dataDir={}", config.dataDir());
            return null;
        }
        if (former != null) {
            former.moveAside();
        }
        file.write(new MemberFile.Content(identity, MemberFile.Progress.ENLISTED));
        claim.delete();
        LOG.info(
                "{} member={} cluster={}",
                identity.origin() == ClusterIdentity.Origin.FOUNDER
                        ? "forming a new cluster, because no member of --initial-cluster had data"
                        : "joining the cluster as a new member",
                identity.hexMemberId(),
                identity.hexClusterId());
        return identity;
    }

    private @Nullable ClusterIdentity search() {
        candidate.listen(peers, config.peer().listen());
        try (candidate) {
            var pause = Pause.RETRY;
            while (isUnchanged()) {
                var identity = attempt();
                if (identity != null) {
                    return identity;
                }
                Pause.beforeStart(pause);
                pause = pause.compareTo(LONGEST_PAUSE) < 0 ? pause.plus(Pause.RETRY) : pause;
            }
            return null;
        }
    }

    private boolean isUnchanged() {
        return Objects.equals(file.read(), removed)
                && DataParts.isComplete(config.dataDir())
                && claim.has(request().getClaim());
    }

    private NewcomerRequest request() {
        return question.request();
    }

    private @Nullable ClusterIdentity attempt() {
        var answers = peers.survey(config.otherPeerUrls());
        if (answers.isEmpty()) {
            return own.getFounders() == 0
                    ? waitFor("no other member of --initial-cluster answers; start them, or correct their URLs")
                    : found();
        }
        var clusters = answers.values().stream()
                .map(MembersAnswer::getClusterId)
                .distinct()
                .toList();
        if (clusters.size() > 1
                || (removed != null && clusters.getFirst() != removed.identity().clusterId())) {
            var places = answers.entrySet().stream()
                    .map(each -> each.getKey() + " is in "
                            + Long.toHexString(each.getValue().getClusterId()))
                    .toList();
            return waitFor("the members of --initial-cluster belong to different clusters: " + String.join(", ", places)
                    + "; correct this flag, or stop the servers of a cluster that a recovery has replaced");
        }
        var asInitialMember = foundedWithThisServer(List.copyOf(answers.values()));
        return asInitialMember != null ? asInitialMember : join(answers);
    }

    private @Nullable ClusterIdentity found() {
        if (!config.cluster().startUnlessLost().equals(ClusterStart.AUTO) && !candidate.isAskedToInit()) {
            return report(
                    "no cluster found; start its members. If it is a new one, run 'kvutl init' once; if its data is lost,"
                            + " see kv-server/docs/recovery.md");
        }
        var current = candidate.currentAnswer();
        if (!current.getRefusal().isEmpty()) {
            return waitFor("no member of --initial-cluster answers, but " + current.getRefusal());
        }
        var candidates = peers.candidates(config.otherPeerUrls());
        var silent = config.otherPeerUrls().stream()
                .filter(url -> !candidates.containsKey(url))
                .toList();
        if (!silent.isEmpty()) {
            return waitFor("no cluster found, and a new one is formed only when all members of --initial-cluster run"
                    + " without data; start " + silent);
        }
        var initialMembers = new ArrayList<ClusterMember>();
        for (var entry : config.cluster().members()) {
            var answer = candidates.getOrDefault(entry.peerUrl(), current);
            if (answer.getFounders() != own.getFounders()
                    || answer.getId() == 0
                    || initialMembers.stream().anyMatch(other -> other.id() == answer.getId())) {
                return waitFor(
                        entry.peerUrl() + " would not form the same cluster; all initial members need the same"
                                + " --initial-cluster and --initial-cluster-token, --initial-cluster-state=auto or join, and no data");
            }
            if (!answer.getRefusal().isEmpty()) {
                return waitFor(entry.peerUrl() + " would not form a cluster: "
                        + ControlCharacters.escape(answer.getRefusal()));
            }
            if (answer.getIsListening()) {
                return null;
            }
            initialMembers.add(new ClusterMember(
                    answer.getId(),
                    entry.name(),
                    List.of(entry.peerUrl().toString()),
                    List.of(),
                    ClusterMember.Role.VOTER));
        }
        return initialMember(initialMembers);
    }

    /** The identity of this server if another initial member was faster, and has counted this server in; otherwise null. */
    private @Nullable ClusterIdentity foundedWithThisServer(List<MembersAnswer> answers) {
        boolean hasRun = answers.stream()
                .flatMap(answer -> answer.getMembersList().stream())
                .anyMatch(member -> member.getId() == own.getId() && member.getStarted());
        return answers.stream()
                .map(MembersAnswer::getFoundersList)
                .filter(initialMembers -> !hasRun
                        && initialMembers.stream().anyMatch(initialMember -> initialMember.getId() == own.getId()))
                .map(initialMembers -> initialMember(
                        initialMembers.stream().map(JoinRequest::member).toList()))
                .findFirst()
                .orElse(null);
    }

    private ClusterIdentity initialMember(List<ClusterMember> initialMembers) {
        var self = new ClusterMember(
                own.getId(), config.name(), List.of(question.peerUrl()), List.of(), ClusterMember.Role.VOTER);
        return ClusterIdentity.bootstrapping(
                ClusterIdentity.Origin.FOUNDER,
                self,
                initialMembers,
                config.cluster().token(),
                "");
    }

    private @Nullable ClusterIdentity join(Map<Url, MembersAnswer> answers) {
        var request = request().toBuilder()
                .setReplacedId(isDelayOver() || isNamedByFlag(lost) ? lost : 0)
                .build();
        var reasons = new ArrayList<String>();
        for (var url : answers.keySet()) {
            try {
                return accept(peers.admit(url, request));
            } catch (PeerClient.NoAnswerException refused) {
                reasons.add(url + ": " + refused.getMessage());
            }
        }
        return waitFor("the cluster has not admitted this server: " + String.join("; ", reasons)
                + ". If it has lost its majority for good, see kv-server/docs/recovery.md");
    }

    private boolean isNamedByFlag(long member) {
        return config.cluster().start() instanceof ClusterStart.Rebuilding rebuilding && rebuilding.damaged() == member;
    }

    private boolean isDelayOver() {
        return lost != 0
                && config.cluster().start() instanceof ClusterStart.RebuildingIfLost rebuilding
                && Duration.ofNanos(System.nanoTime() - lostSince).compareTo(rebuilding.delay()) >= 0;
    }

    private @Nullable ClusterIdentity accept(NewcomerAnswer answer) {
        return switch (answer.getOutcome()) {
            case ENLISTED -> question.identity(answer);
            case NO_SUCH_MEMBER ->
                waitFor("no member has the peer URL of this server; add it (kvctl member add " + config.name()
                        + " --peer-urls=" + question.peerUrl() + ")");
            case STARTED_BEFORE, OTHER_MEMBER -> awaitData(answer);
            case REPLICAS_NEEDED, UNKNOWN, UNRECOGNIZED -> throw JoinRequest.otherVersion();
        };
    }

    private @Nullable ClusterIdentity awaitData(NewcomerAnswer answer) {
        long member = answer.getMembersList().stream()
                .filter(other -> other.getPeerUrlsList().contains(question.peerUrl()))
                .mapToLong(PeerMember::getId)
                .findFirst()
                .orElse(0);
        if (member != lost) {
            lost = member;
            lostSince = System.nanoTime();
        }
        if (isNamedByFlag(member)) {
            return null; // the next attempt replaces it
        }
        if (!(config.cluster().start() instanceof ClusterStart.RebuildingIfLost rebuilding)) {
            throw question.startedBefore(answer);
        }
        return waitFor("data directory " + config.dataDir() + " lacks the data of member " + Long.toHexString(lost)
                + "; if its volume is not mounted yet, mount it. Otherwise this server replaces the member after "
                + rebuilding.delay().toSeconds() + " s (--rebuild-delay)");
    }

    /** Reports why this attempt has no result, also to {@code kvutl init}. */
    private @Nullable ClusterIdentity waitFor(String reason) {
        candidate.waitsFor(reason);
        return report(reason);
    }

    private @Nullable ClusterIdentity report(String reason) {
        waiting.accept(reason);
        // Texts of gRPC contain times, which must not make each attempt look new.
        var gist = reason.replaceAll("[0-9]+\\.[0-9]+s|[0-9]+ns", "");
        long now = System.nanoTime();
        if (!gist.equals(logged) || now - loggedAt > REMINDER.toNanos()) {
            LOG.warn("waiting to become a member: {}", reason);
            logged = gist;
            loggedAt = now;
        }
        return null;
    }
}
