package io.raftkv.server.members;

import io.raftkv.raft.host.StoppedHost;
import io.raftkv.raft.internal.storage.FileTrouble;
import io.raftkv.raft.storage.NioDisk;
import io.raftkv.raft.storage.Replica;
import io.raftkv.raft.storage.StorageException;
import io.raftkv.raft.transport.Transport.Introductions;
import io.raftkv.server.config.ServerConfig;
import io.raftkv.server.config.StartRefusedException;
import io.raftkv.server.config.Url;
import io.raftkv.server.proto.NewcomerAnswer;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns a server whose data is damaged or lost into a new member. The order of the steps allows an interrupted rebuild
 * to be started again. First the cluster replaces the old member with a new one, after which no vote or acknowledgement
 * of the old one counts. Then the damaged data is moved aside. Finally the file {@code member} is written with the new
 * identity. All files stay inside the data directory, which may be a mount point.
 */
final class Rebuild {

    private static final Logger LOG = LoggerFactory.getLogger(Rebuild.class);

    private final ServerConfig config;
    private final PeerClient peers;
    private final long damaged;
    private final MemberFile file;
    private final ClaimFile claim;

    /**
     * Rebuilds a member.
     *
     * @param damaged id of the damaged member
     */
    Rebuild(ServerConfig config, PeerClient peers, long damaged) {
        this.config = config;
        this.peers = peers;
        this.damaged = damaged;
        this.file = new MemberFile(config.dataDir());
        this.claim = new ClaimFile(config.dataDir());
    }

    /**
     * Whether the data belongs to the damaged member, or does not say which member it belongs to. Otherwise the rebuild
     * is already done, and the flag was not removed.
     *
     * <p>Data from a backup is replaced only if a running cluster has lost the damaged member.
     */
    boolean isDue() {
        MemberFile.@Nullable Content written;
        try {
            written = file.read();
        } catch (StartRefusedException unreadable) {
            return true;
        }
        if (written != null && written.isRestored()) {
            if (isKnownToOthers()) {
                return true;
            }
            LOG.warn(
                    "ignoring --rebuild-from-peers because the data comes from a backup; remove the flag member={} dataDir={}",
                    written.identity().hexMemberId(),
                    config.dataDir());
            return false;
        }
        if (isEmpty() && config.cluster().isAutomatic()) {
            return isKnownToOthers(); // otherwise the flag is from an earlier repair, or the members are down
        }
        if (written == null || written.identity().memberId() == damaged) {
            return true;
        }
        LOG.info(
                "ignoring --rebuild-from-peers because the data belongs to another member; remove the flag"
                        + " damagedMember={} member={} dataDir={}",
                Long.toHexString(damaged),
                written.identity().hexMemberId(),
                config.dataDir());
        return false;
    }

    private boolean isEmpty() {
        return Stream.of("member", "raft/identity", "keyspaces/raft")
                .map(config.dataDir()::resolve)
                .allMatch(Files::notExists);
    }

    /** Whether the flag is from an earlier repair, and an operator has added this server as another member since. */
    private boolean wasAddedAgain(NewcomerAnswer answer) {
        return answer.getOutcome() == NewcomerAnswer.Outcome.OTHER_MEMBER
                && isEmpty()
                && answer.getMembersList().stream().noneMatch(member -> member.getId() == damaged);
    }

    /** Whether another member runs, and knows that the damaged one has been running. */
    private boolean isKnownToOthers() {
        return peers.survey(config.otherPeerUrls()).values().stream()
                .flatMap(answer -> answer.getMembersList().stream())
                .anyMatch(member -> member.getId() == damaged && member.getStarted());
    }

    /**
     * Performs the rebuild and returns the new identity. The data directory then contains this identity, and no other
     * data in use.
     *
     * @throws StartRefusedException if the other members cannot be asked or refuse, or the damaged data cannot be moved
     */
    ClusterIdentity newIdentity() {
        requireNobodyRuns();
        var data = FormerData.prepare(config, FormerData.Kind.DAMAGED);
        var joiningMember = JoinRequest.of(config, claim).inThePlaceOf(damaged).givingUp(replicas());
        var answer = joiningMember.ask((url, request) -> {
            requireSameBootstrap(url);
            var replaced = peers.replace(url, request);
            var joined = wasAddedAgain(replaced) ? peers.join(url, request) : replaced;
            return joined.getOutcome() == NewcomerAnswer.Outcome.ENLISTED ? joined : replaced;
        });
        return switch (answer.getOutcome()) {
            case ENLISTED -> {
                var identity = joiningMember.identity(answer);
                data.moveAside();
                file.write(new MemberFile.Content(identity, MemberFile.Progress.ENLISTED));
                claim.delete();
                LOG.info("rebuilding this server from its peers as a new member member={}", identity.hexMemberId());
                yield identity;
            }
            case NO_SUCH_MEMBER ->
                throw new StartRefusedException("none of the members of cluster "
                        + Long.toHexString(answer.getClusterId()) + " has the peer URL " + joiningMember.peerUrl()
                        + ", so there is no member to rebuild. If this member has moved, first run kvctl member update "
                        + Long.toHexString(damaged) + " --peer-urls=" + joiningMember.peerUrl()
                        + " and start it again. The members are "
                        + JoinRequest.print(answer.getMembersList()));
            case OTHER_MEMBER ->
                throw new StartRefusedException("--rebuild-from-peers=" + Long.toHexString(damaged)
                        + ": the member with"
                        + " peer URL " + joiningMember.peerUrl() + " is " + Long.toHexString(answer.getMemberId())
                        + "; use the id of this server's member, see kvctl member list");
            case STARTED_BEFORE ->
                throw new StartRefusedException("member " + Long.toHexString(damaged) + " was already replaced, and the"
                        + " new member at " + joiningMember.peerUrl()
                        + " has been running; if its data is"
                        + " lost, too, use its id for --rebuild-from-peers, see kvctl member list");
            case REPLICAS_NEEDED ->
                throw new StartRefusedException(
                        "--rebuild-from-peers would give up replicas that these keyspaces cannot replace: "
                                + String.join(", ", answer.getKeyspacesList())
                                + ". Nothing has changed. Start their other machines; or save"
                                + " them with 'kvutl recover " + config.dataDir()
                                + " --save=DIR' and put each back with 'kvctl keyspace"
                                + " restore'. To give them up, move "
                                + config.dataDir().resolve("keyspaces") + " away");
            case UNKNOWN, UNRECOGNIZED -> throw JoinRequest.otherVersion();
        };
    }

    /** The replicas of the other keyspaces, which may be intact. */
    private List<Replica> replicas() {
        var directory = config.dataDir().resolve("keyspaces/raft");
        try {
            return Files.notExists(directory) ? List.of() : StoppedHost.replicasIn(NioDisk.open(directory));
        } catch (IOException e) {
            throw new StartRefusedException(
                    directory + " cannot be read: " + FileTrouble.reason(e) + "; fix that and start again", e);
        }
    }

    /** Checks that no server runs as this member elsewhere, because the rebuild would exclude it from the cluster. */
    private void requireNobodyRuns() {
        if (!peers.survey(config.peer().advertise()).isEmpty()) {
            throw new StartRefusedException(
                    "another server is running at " + config.ownEntry().peerUrl()
                            + ", the peer URL of this one; stop it before rebuilding this member");
        }
    }

    /**
     * The peers may have lost their data and formed the cluster again. Then this directory can be the only copy.
     *
     * @throws PeerClient.NoAnswerException if the peer does not say where it comes from, so that it is not asked further
     */
    private void requireSameBootstrap(Url url) throws PeerClient.NoAnswerException {
        long cluster;
        Map<Long, Long> nonces;
        try {
            var written = file.read();
            if (written == null) {
                return;
            }
            cluster = written.identity().clusterId();
            nonces = StoredIdentity.nonces(config.dataDir(), written.identity());
        } catch (StartRefusedException | StorageException | IOException damage) {
            return; // that is what the rebuild is for
        }
        var answer = peers.members(url);
        if (answer.getClusterId() == cluster && Introductions.conflict(nonces, answer.getNoncesMap())) {
            throw new StartRefusedException("--rebuild-from-peers: " + url
                    + " comes from another bootstrap of cluster "
                    + Long.toHexString(answer.getClusterId()) + ", and has none of the data in " + config.dataDir()
                    + ". Nothing has changed. If that data is not the original, move it away and start again; see"
                    + " kv-server/docs/split-brain.md");
        }
    }
}
