package io.raftkv.server.members;

import io.raftkv.raft.internal.storage.FileTrouble;
import io.raftkv.raft.internal.storage.RaftStorage;
import io.raftkv.raft.internal.transport.CreationGuard;
import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.storage.Identity;
import io.raftkv.raft.storage.StorageOptions;
import io.raftkv.raft.transport.Transport.Introductions;
import io.raftkv.server.config.ClusterStart;
import io.raftkv.server.config.InitialCluster;
import io.raftkv.server.config.ServerConfig;
import io.raftkv.server.config.StartRefusedException;
import io.raftkv.server.config.Url;
import io.raftkv.server.proto.MemberAttributes;
import io.raftkv.server.proto.MembersAnswer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Bootstraps a server: finds out which member it is, before the server takes part in the cluster. The data directory takes precedence
 * over the flags. If it is empty, the server bootstraps a new cluster with others, or asks the members of an existing
 * cluster.
 */
public final class Bootstrap {

    /** How an operator insists on a new cluster; see {@link CreationGuard.Refusal#message}. */
    public static final String ABANDON_FLAG = "--abandon-cluster=%s";

    private static final Logger LOG = LoggerFactory.getLogger(Bootstrap.class);

    private final ServerConfig config;
    private final PeerClient peers;
    private final MemberFile file;
    private final Consumer<String> waiting;

    /**
     * The enrolment of a server with this configuration.
     *
     * @param waiting receives the reason for a wait again and again, on the thread that waits
     */
    public Bootstrap(ServerConfig config, PeerClient peers, Consumer<String> waiting) {
        this.waiting = waiting;
        this.config = config;
        this.peers = peers;
        this.file = new MemberFile(config.dataDir());
    }

    /**
     * Checks whether a new initial member is in its own {@code --initial-cluster}, which needs neither ports nor other
     * members.
     *
     * @throws StartRefusedException if it is not
     */
    public void checkInitialMember() {
        if (config.cluster().startUnlessLost() instanceof ClusterStart.Bootstrapping && file.read() == null) {
            config.ownEntry();
        }
    }

    /**
     * Finds out which member this server is. Can block for several seconds, because it may have to ask other members.
     * With a flag that is set to {@code auto} or {@code join}, it blocks until the server has found its place.
     *
     * @throws StartRefusedException if the server must not start, or cannot find out which member it is
     * @throws MemberRemovedException if this member was removed from the cluster
     */
    public ClusterIdentity identify() {
        if (config.cluster().start() instanceof ClusterStart.Rebuilding rebuilding) {
            var rebuild = new Rebuild(config, peers, rebuilding.damaged());
            if (rebuild.isDue()) {
                return rebuild.newIdentity();
            }
        }
        while (true) {
            DataParts.requireComplete(config.dataDir());
            var written = file.read();
            var identity = written == null ? firstIdentity() : laterIdentity(withOwnName(written));
            if (identity != null) {
                return identity;
            }
        }
    }

    /** A restored directory that has never run takes the server's name, unless that is the name of another restored member. */
    private MemberFile.Content withOwnName(MemberFile.Content written) {
        var identity = written.identity();
        if (!written.isRestored() || identity.initialMemberNames().containsValue(config.name())) {
            return written;
        }
        LOG.info(
                "the restored member takes the name of this server restoredAs={} name={}",
                identity.name(),
                config.name());
        return new MemberFile.Content(identity.named(config.name()), written.progress());
    }

    /** Returns null if the data directory has changed meanwhile. */
    private @Nullable ClusterIdentity laterIdentity(MemberFile.Content written) {
        var identity = written.identity();
        requireSameMember(identity);
        DataParts.lostWrites(config.dataDir()).ifPresent(reason -> {
            throw new StartRefusedException(reason);
        });
        boolean rejoins = config.cluster().start() instanceof ClusterStart.RebuildingIfLost(var otherwise, var delay)
                && otherwise instanceof ClusterStart.Searching;
        boolean removed = wasRemoved(identity);
        if (removed && rejoins) {
            return new ClusterDiscovery(config, peers, written, waiting).find();
        }
        requireData(written);
        if (removed) {
            throw new MemberRemovedException(identity);
        }
        return written.isRestored() ? checkedForOtherClusters(identity) : identity;
    }

    private ClusterIdentity checkedForOtherClusters(ClusterIdentity identity) {
        new BootstrapSurvey(config, peers, identity, otherUrls(identity)).requireNoOtherCluster();
        return identity;
    }

    /** Returns null if the data directory has changed meanwhile. */
    private @Nullable ClusterIdentity firstIdentity() {
        warnOfEtcdData();
        var start = config.cluster().start();
        // If there is data but no file, this is an initial member whose first start was interrupted.
        var state = config.cluster().startUnlessLost();
        boolean founds = state instanceof ClusterStart.Bootstrapping || (hasData() && !state.equals(ClusterStart.JOIN));
        if (founds && !(start instanceof ClusterStart.RebuildingIfLost && hasRunBefore())) {
            return checkedForOtherClusters(ClusterIdentity.bootstrapping(config));
        }
        return config.cluster().isAutomatic() ? new ClusterDiscovery(config, peers, null, waiting).find() : join();
    }

    /** etcd has another default for its data directory, so its command line starts this server beside its data. */
    private void warnOfEtcdData() {
        var ofEtcd = config.dataDir().resolveSibling(config.name() + ".etcd");
        if (Files.isDirectory(ofEtcd.resolve("member"))) {
            LOG.warn(
                    "this server starts without data, beside that of an etcd of the same name. To take that data over, save a"
                            + " snapshot of the etcd and restore it with kvutl directory={}",
                    ofEtcd);
        }
    }

    /** Whether another server knows that a member with this server's peer URL has been running. */
    private boolean hasRunBefore() {
        var own = config.ownEntry().peerUrl().toString();
        return peers.survey(config.otherPeerUrls()).values().stream()
                .flatMap(answer -> answer.getMembersList().stream())
                .anyMatch(member ->
                        member.getStarted() && member.getPeerUrlsList().contains(own));
    }

    /**
     * Asks the other initial members whether this server may form the cluster with them. A server that is not an initial member
     * asks nobody, and neither does one that has taken part before. Must be called before the node creates its data.
     *
     * @return the other initial members if this server has not been {@link #started} yet, so that it must wait until it may
     *     take part; otherwise null
     * @throws StartRefusedException if the server must not form this cluster
     * @throws MemberRemovedException if this member was removed from the cluster
     */
    public @Nullable BootstrapSurvey askInitialMembers(ClusterIdentity identity) {
        var written = file.read();
        if (written != null && !written.isRestored()) {
            return null;
        }
        // Even if there is data: a server that had lost its disk may have written it before it was refused.
        var survey = new BootstrapSurvey(config, peers, identity, otherUrls(identity));
        survey.refuseIfAnyoneObjects();
        return survey;
    }

    /**
     * Records which members have taken part in the cluster, if the data is from a release that did not record it. This
     * server then refuses these members at once if they return without their data. Must be called before the node opens
     * the data.
     *
     * @param announced the members that have been running
     */
    public void noteParticipants(ClusterIdentity identity, Disk disk, List<MemberAttributes> announced) {
        if (!hasData()
                || announced.isEmpty()
                || Files.exists(raftDirectory(config).resolve("participants"))) {
            return;
        }
        var owner = new Identity(identity.clusterId(), identity.memberId());
        try (var storage = RaftStorage.open(disk, owner, StorageOptions.DEFAULTS)) {
            announced.forEach(member -> storage.participants().add(member.getId()));
        }
    }

    /** Records that the server takes part in the cluster. From now on it cannot start without its data. */
    public void started(ClusterIdentity identity) {
        var content = new MemberFile.Content(identity, MemberFile.Progress.STARTED);
        if (!content.equals(file.read())) {
            file.write(content);
        }
        if (config.cluster().isAutomatic()) {
            new ClaimFile(config.dataDir()).delete(); // of a start that was interrupted
        }
    }

    /**
     * Records which member a backup is being restored for. The caller then writes the data, and {@code raft/} last.
     * Before that, the server refuses to start.
     */
    public static void restore(Path dataDir, ClusterIdentity identity) {
        new MemberFile(dataDir).write(new MemberFile.Content(identity, MemberFile.Progress.ENLISTED));
    }

    /** Lets the only member of a restored cluster start without asking the servers in {@code --initial-cluster}. */
    public static void markStarted(Path dataDir, ClusterIdentity identity) {
        new MemberFile(dataDir).write(new MemberFile.Content(identity, MemberFile.Progress.STARTED));
    }

    /** Recognizes the wrong data directory. Operators often delete the flags for the first start, so these may be missing. */
    private void requireSameMember(ClusterIdentity written) {
        String token = config.cluster().token();
        var start = config.cluster().startUnlessLost();
        boolean sameCluster = written.origin() != ClusterIdentity.Origin.FOUNDER
                || !(start instanceof ClusterStart.Bootstrapping || start instanceof ClusterStart.Searching)
                || token.equals(InitialCluster.DEFAULT_TOKEN)
                || token.equals(written.token());
        if (!written.name().equals(config.name()) || !sameCluster) {
            throw new StartRefusedException("data directory " + config.dataDir() + " belongs to " + written
                    + (written.token().isEmpty() ? "" : ", token " + written.token()) + ", not to " + config.name()
                    + ", token " + token
                    + "; check --data-dir, --name and --initial-cluster-token");
        }
    }

    private void requireData(MemberFile.Content written) {
        if (written.isRestored() && !hasData()) {
            throw new StartRefusedException("data directory " + config.dataDir()
                    + " is incomplete, because restoring a backup into it was interrupted: delete the directory, and"
                    + " restore the backup again");
        }
        if (written.progress() == MemberFile.Progress.STARTED && !hasData()) {
            throw new StartRefusedException("data directory " + config.dataDir() + " belongs to " + written.identity()
                    + ", but its directory raft is missing or empty: without it this server has forgotten its"
                    + " votes and must not continue as the same member. Restore the directory from a copy of"
                    + " its latest state, or rebuild this member from its peers with --rebuild-from-peers="
                    + written.identity().hexMemberId());
        }
    }

    /** Whether the data directory belongs to a server that has joined a cluster or was about to. */
    public boolean hasData() {
        return Files.exists(raftDirectory(config).resolve("identity"));
    }

    static Path raftDirectory(ServerConfig config) {
        return config.dataDir().resolve("raft");
    }

    /**
     * A check without guarantee: the other members may be down, or may not know about the removal yet. In that case the
     * server finds out while it runs.
     */
    private boolean wasRemoved(ClusterIdentity identity) {
        return peers.survey(otherUrls(identity)).values().stream()
                .anyMatch(answer -> isRemoved(answer, identity) && !isOfOtherBootstrap(answer, identity));
    }

    private boolean isOfOtherBootstrap(MembersAnswer answer, ClusterIdentity identity) {
        try {
            return Introductions.conflict(StoredIdentity.nonces(config.dataDir(), identity), answer.getNoncesMap());
        } catch (IOException e) {
            throw new StartRefusedException(
                    "data directory " + config.dataDir() + " cannot be read: " + FileTrouble.reason(e)
                            + "; fix that, and start the server again",
                    e);
        }
    }

    static void refuseIfIn(MembersAnswer answer, ClusterIdentity identity) {
        if (isRemoved(answer, identity)) {
            throw new MemberRemovedException(identity);
        }
    }

    /** Whether an answer says that this member was removed from the cluster. */
    public static boolean isRemoved(MembersAnswer answer, ClusterIdentity identity) {
        return answer.getClusterId() == identity.clusterId()
                && answer.getRemovedList().contains(identity.memberId());
    }

    /** Asks the members which of them this server is. */
    private ClusterIdentity join() {
        var claim = new ClaimFile(config.dataDir());
        var joiningMember = JoinRequest.of(config, claim);
        var answer = joiningMember.ask(peers::join);
        return switch (answer.getOutcome()) {
            case ENLISTED -> {
                var identity = joiningMember.identity(answer);
                file.write(new MemberFile.Content(identity, MemberFile.Progress.ENLISTED));
                claim.delete();
                yield identity;
            }
            case NO_SUCH_MEMBER ->
                throw new StartRefusedException("none of the members of cluster "
                        + Long.toHexString(answer.getClusterId()) + " has the peer URL " + joiningMember.peerUrl()
                        + "; add this server first (kvctl member add --peer-urls=" + joiningMember.peerUrl()
                        + "), or correct --initial-advertise-peer-urls. The members are "
                        + JoinRequest.print(answer.getMembersList()));
            case STARTED_BEFORE -> throw joiningMember.startedBefore(answer);
            case OTHER_MEMBER, REPLICAS_NEEDED, UNKNOWN, UNRECOGNIZED -> throw JoinRequest.otherVersion();
        };
    }

    /** The peer URLs of other members, from the data directory and from the flags. */
    private Set<Url> otherUrls(ClusterIdentity identity) {
        var urls = PeerUrls.except(identity.memberId(), identity.addresses());
        urls.addAll(config.otherPeerUrls());
        config.peer().advertise().forEach(urls::remove);
        return urls;
    }
}
